using Google.Protobuf;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Grpc;
using Xunit;

namespace Swim.Node.Tests.Grpc;

/// <summary>A workflow of any size comes in messages that stock clients take, and is whole again once they are put together.</summary>
[Trait("Speed", "Slow")]
public sealed class TaskPagesTests
{
    private const int StockBytesMax = 4 << 20;

    /// <summary>Tasks, dependencies of the last one, bytes of the output.</summary>
    public static TheoryData<int, int, int> Sizes => new() { { 3, 2, 10 }, { 100_000, 10, 2 << 20 }, { 60_000, 59_999, 0 } };

    [Theory]
    [MemberData(nameof(Sizes))]
    [Trait("Speed", "Long")]
    public void Pages_together_are_the_workflow(int tasks, int dependencies, int outputBytes)
    {
        var view = Of(WorkflowState.Running, tasks, dependencies, outputBytes);
        var (seen, token, pages) = (new List<string>(), "", 0);
        do
        {
            var page = TaskPages.PageOf(ProtoMapping.ToProto(view), 0, token);
            Assert.InRange(page.CalculateSize(), 1, StockBytesMax - 1);
            Assert.Equal(pages++ == 0 ? outputBytes : 0, page.OutputJson.Length);
            // One that comes again brings the rest of its dependencies.
            foreach (var task in page.Tasks) seen.AddRange(task.Tool.Length == 0 ? task.DependsOn : task.DependsOn.Prepend(task.Id));
            token = page.NextPageToken;
        }
        while (token.Length > 0);

        Assert.Equal(view.Tasks.SelectMany(static task => task.DependsOn.Prepend(task.Id)), seen);
        Assert.Equal(tasks > 3, pages > 1);
    }

    [Fact]
    public void A_page_has_no_more_tasks_than_asked_for()
    {
        var view = Of(WorkflowState.Running, 10, 2, 5);
        var first = TaskPages.PageOf(ProtoMapping.ToProto(view), 4, "");
        var second = TaskPages.PageOf(ProtoMapping.ToProto(view), 6, first.NextPageToken);
        Assert.Equal((4, 6, ""), (first.Tasks.Count, second.Tasks.Count, second.NextPageToken));
        Assert.Equal(view.Tasks.Select(static task => task.Id), first.Tasks.Concat(second.Tasks).Select(static task => task.Id));
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(100_000, 5)]
    [InlineData(60_000, 59_999)]
    [Trait("Speed", "Long")]
    public void Parts_of_an_event_are_the_event_and_the_last_has_its_token(int tasks, int dependencies)
    {
        var feed = new WatchFeed(ByteString.Empty);
        var snapshot = feed.Next(Of(WorkflowState.Running, tasks, dependencies, 100))!;
        var delta = feed.Next(Of(WorkflowState.Cancelled, tasks, dependencies, 100))!;
        foreach (var news in new[] { snapshot, delta })
        {
            var parts = TaskPages.SplitEvent(news).Select(static part => (Bytes: part.CalculateSize(), part.More, part.ResumeToken, Tasks: (part.Snapshot?.Tasks ?? part.Delta.Tasks).ToList())).ToList();
            Assert.All(parts, static part => Assert.InRange(part.Bytes, 1, StockBytesMax - 1));
            Assert.All(parts.SkipLast(1), static part => Assert.Equal((true, 0), (part.More, part.ResumeToken.Length)));
            Assert.Equal((false, news.ResumeToken), (parts[^1].More, parts[^1].ResumeToken));
            Assert.Equal((news.Snapshot?.Tasks ?? news.Delta.Tasks).SelectMany(static task => task.DependsOn), parts.SelectMany(static part => part.Tasks).SelectMany(static task => task.DependsOn));
            Assert.Equal(tasks, parts.SelectMany(static part => part.Tasks).DistinctBy(static task => task.Id).Count());
            Assert.Equal(tasks > 2, parts.Count > 1);
        }
    }

    private static WorkflowView Of(WorkflowState state, int tasks, int dependencies, int outputBytes)
    {
        var names = Enumerable.Range(0, tasks).Select(static number => $"t{number}-{new string('n', 100)}").ToList();
        var shown = names.Select((name, number) => new TaskView(
            name, "builtin:echo", number == tasks - 1 ? names[..dependencies] : [], state == WorkflowState.Running ? TaskState.Pending : TaskState.Cancelled, 0, NodeId.None, default, 0, null, 0, 0));
        return new WorkflowView(new WorkflowId(1, 2), "default", "large", state, [.. shown], new byte[outputBytes].Select(static _ => (byte)'1').ToArray(), 1, 1, 0, AckLevel.K);
    }
}
