using System.Text;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class StepPageTests
{
    [Fact]
    public void Every_node_shows_what_has_become_of_each_step()
    {
        var run = new HandRun(nodes: 2, replicas: 1);
        var dueMs = run.Cluster.NowMs + 5_000;
        run.Decide(Call(1, """{"n":1}"""), Wait(2, "go"), Wait(3, "late", dueMs), Wait(4, deadlineMs: dueMs), Wait(5, "never"));
        run.Succeed(run.Take("step"), "7");
        run.Decide(Call(6));
        run.Fail(run.Take("step"), "DOWN");
        run.Decide(new DecisionCommand(CommandKind.Cancel, 5));
        run.Signal("go", "8");
        run.Decide();
        run.Decide(Wait(7, "more"), Call(8));
        run.Take("step");
        run.Cluster.RunFor(100);

        string[] expected =
        [
            """Task Succeeded {"n":1}7""", "Event Succeeded 8", "Event TimedOut", "Delay Succeeded", "Event Cancelled", "Task Failed {}DOWN",
            "Event Waiting", "Task Running {}",
        ];
        Assert.All([1, 2], node => Assert.Equal(expected, Read(run, All(run), node).Steps.Select(TextOf)));
        var page = Read(run, All(run));
        Assert.Equal((0, 8, 2, 1), (page.Next, page.StepCount, page.OpenCount, page.FailedCount));
        Assert.InRange(page.Steps[3].FinishedMs - page.Steps[3].StartedMs, 4_000, 6_000);
        Assert.Equal([6], NumbersOf(Read(run, All(run) with { Failed = true })));
        Assert.Equal([6, 7, 8], NumbersOf(Read(run, All(run) with { Failed = true, Open = true })));
    }

    [Fact]
    public void A_blocked_run_shows_the_result_that_it_has_not_received()
    {
        var run = new HandRun();
        run.Decide(Call(1));
        run.Succeed(run.Take("step"), "7");
        run.Fail(run.Take("method"), "UNREADABLE_VALUE");
        Assert.Equal("Task Ended {}7", TextOf(Assert.Single(Read(run, All(run) with { Open = true }).Steps)));
        Assert.IsType<Refused>(run.Cluster.Ask(1, All(run) with { Namespace = "other" }));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_most_steps_come_in_pages_and_the_open_ones_in_one()
    {
        var run = new HandRun();
        var numbers = Enumerable.Range(1, JournalLimits.StepsMax).ToList();
        var cancels = numbers.Where(static step => step % 20_000 != 0).Select(static step => new DecisionCommand(CommandKind.Cancel, step));
        run.Decide([.. numbers.Select(static step => Wait(step)), .. cancels]);

        var pages = PagesOf(run);
        Assert.Equal(50, pages.Count);
        Assert.Equal(numbers, pages.SelectMany(NumbersOf));
        Assert.Equal([20_000, 40_000], NumbersOf(Read(run, All(run) with { Open = true })));
        Assert.Equal(40_000, Read(run, All(run) with { Open = true, Limit = 1 }).Next);
        Assert.Empty(Read(run, All(run) with { From = int.MaxValue }).Steps);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Large_values_shorten_the_pages_and_are_whole_only_on_request()
    {
        var run = new HandRun();
        var large = $"\"{new string('ü', (1 << 20) - 1)}\"";
        for (var step = 1; step <= 4; step++)
        {
            run.Decide(Call(step, large));
            run.Succeed(run.Take("step"), large);
        }

        run.Decide(Return());
        var pages = PagesOf(run);
        Assert.Equal([1, 2, 3, 4], pages.SelectMany(NumbersOf));
        Assert.All(pages, static page => Assert.InRange(page.Steps.Count, 1, 2));
        Assert.All(pages.SelectMany(static page => page.Steps), static row =>
        {
            Assert.InRange(row.Size, 1, 1_000);
            Assert.Equal((2 << 20, $"\"{new string('ü', 158)}…"), (row.Result!.Bytes, row.Result.Summary));
        });
        var whole = Assert.Single(Read(run, All(run) with { From = 2, WithWholeValues = true }).Steps);
        Assert.Equal($"Task Succeeded {large}{large}", TextOf(whole));
    }

    [Theory]
    [InlineData("""{"swim-extra":[1]}""", "{}")]
    [InlineData("""{"a":1,"swim-extra":[1]}""", """{"a":1}""")]
    [InlineData("""{"a":1,"swim-extra":[1],"z":2}""", """{"a":1,"z":2}""")]
    [InlineData("""{"a":{"swim-extra":1}}""", """{"a":{"swim-extra":1}}""")]
    [InlineData("""{"swim-extra":""", """{"swim-extra":""")]
    public void The_values_of_an_undo_are_no_arguments(string input, string arguments) =>
        Assert.Equal(arguments, Encoding.UTF8.GetString(StepArgumentJson.Of(Encoding.UTF8.GetBytes(input)).Span));

    private static ListStepsCommand All(HandRun run) => new("default", run.Id, 0, ListStepsCommand.LimitMax);

    private static StepPage Read(HandRun run, ListStepsCommand list, int node = 1) => Assert.IsType<StepPage>(run.Cluster.Ask(node, list));

    private static List<StepPage> PagesOf(HandRun run)
    {
        List<StepPage> pages = [Read(run, All(run))];
        while (pages[^1].Next > 0) pages.Add(Read(run, All(run) with { From = pages[^1].Next }));
        return pages;
    }

    private static IEnumerable<int> NumbersOf(StepPage page) => page.Steps.Select(static row => row.View.Step);

    private static string TextOf(StepRow row) => $"{row.Kind} {row.State} {TextOf(row.Arguments)}{TextOf(row.Result)}{row.Code}".Trim();

    private static string TextOf(StepValueView? value) => value is null ? "" : Encoding.UTF8.GetString(value.Json.Span);
}
