using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>What programs of attempts without a result wrote last stays with the workflow and is shown on every node.</summary>
public sealed class AttemptTailsTests
{
    private const string Tried = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1},"retry":{"max_attempts":3,"backoff_ms":10}}]}""";

    [Fact]
    public void Every_attempt_shows_what_its_program_wrote_also_those_before_a_success()
    {
        var runs = 0;
        var cluster = new KernelCluster(3)
        {
            Tool = (_, _) => ++runs < 3 ? ToolOutcome.Failed("SHELL_EXIT", $"no {runs}", retryable: true) : null,
            Written = attempt => new OutputTail(Encoding.UTF8.GetBytes($"out {attempt.Attempt}"), new byte[] { 0xE9 }),
        };
        var id = Submit(cluster);
        cluster.RunFor(5_000);
        foreach (var node in (int[])[1, 2, 3])
        {
            var task = Show(cluster, node, id);
            Assert.Equal(TaskState.Succeeded, task.State);
            Assert.Equal([(2, "SHELL_EXIT", "no 2", "out 2"), (1, "SHELL_EXIT", "no 1", "out 1")], task.Attempts.Select(static attempt => (attempt.Attempt, attempt.Failure.Code, attempt.Failure.Message, Out(attempt))));
            Assert.All(task.Attempts, static attempt => Assert.Equal([0xE9], attempt.Written.StandardError.ToArray()));
        }
    }

    [Fact]
    public void A_cancelled_attempt_shows_what_its_program_wrote()
    {
        var cluster = new KernelCluster(3) { Written = static _ => new OutputTail("so far"u8.ToArray(), default) };
        var id = Submit(cluster, """{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":60000}}]}""");
        cluster.RunFor(500);
        cluster.Ask(2, new CancelCommand("default", id));
        cluster.RunFor(2_000);
        var attempt = Assert.Single(Show(cluster, 3, id).Attempts);
        Assert.Equal(("CANCELLED", "so far"), (attempt.Failure.Code, Out(attempt)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Of_many_attempts_with_much_to_say_the_newest_stay()
    {
        const int Attempts = 600;
        var much = new byte[OutputTail.BytesMax];
        var cluster = new KernelCluster(1)
        {
            Tool = static (_, _) => ToolOutcome.Failed("SHELL_EXIT", "no", retryable: true),
            Written = _ => new OutputTail(much, much),
        };
        var id = Submit(cluster, Tried.Replace("\"max_attempts\":3,\"backoff_ms\":10", $"\"max_attempts\":{Attempts},\"backoff_ms\":1,\"max_backoff_ms\":1", StringComparison.Ordinal));
        cluster.RunFor(60_000);
        var kept = cluster.Replicas[new NodeId(1)].Find(id)!.All.Where(static cell => cell.Key.Kind == CellKind.OutputTail).ToList();
        Assert.Equal(Attempts, kept.Count);
        Assert.InRange(kept.Sum(static cell => (long)cell.Payload.Length), OutputTail.OfWorkflowBytesMax - (4 * OutputTail.BytesMax), OutputTail.OfWorkflowBytesMax);
        Assert.Equal(2 * OutputTail.BytesMax, OutputTail.Decode(kept[^1].Payload)!.Length);
        Assert.True(OutputTail.Decode(kept[0].Payload)!.IsEmpty);
        var shown = Show(cluster, 1, id).Attempts;
        Assert.Equal(Attempts, shown[0].Attempt);
        Assert.InRange(shown.Sum(static attempt => attempt.Written.Length), AttemptView.OfTaskBytesMax / 2, AttemptView.OfTaskBytesMax);
    }

    private static string Out(AttemptView attempt) => Encoding.UTF8.GetString(attempt.Written.StandardOutput.Span);

    private static WorkflowId Submit(KernelCluster cluster, string document = Tried) =>
        Assert.IsType<Submitted>(cluster.Ask(1, KernelCluster.Submission(document))).Id;

    private static TaskView Show(KernelCluster cluster, int node, WorkflowId id) =>
        Assert.IsType<Shown>(cluster.Ask(node, new GetCommand("default", id, TimeSpan.Zero) { Task = "a" })).View.Tasks.Single();
}
