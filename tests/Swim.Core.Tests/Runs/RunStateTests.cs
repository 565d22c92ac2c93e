using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Runs;

/// <summary>A change costs a look at its task and at those that depend on it.</summary>
public sealed class RunStateTests
{
    // Else one task between two wide layers would cost their product.
    [Fact]
    public void A_late_end_before_a_skipped_task_does_not_reach_those_after_it()
    {
        const int Late = 1, Hub = 2, Leaf = 3;
        var cluster = new KernelCluster(1);
        var submit = KernelCluster.Submission("""
            {"tasks": [
              {"id": "bad", "tool": "builtin:fail", "arguments": {"message": "no", "retryable": false}},
              {"id": "late", "tool": "builtin:delay", "arguments": {"ms": 2000}},
              {"id": "hub", "tool": "builtin:echo", "arguments": {"value": 1}, "depends_on": ["bad", "late"]},
              {"id": "leaf", "tool": "builtin:echo", "arguments": {"value": 1}, "depends_on": ["hub"]},
              {"id": "open", "tool": "builtin:delay", "arguments": {"ms": 20000}}]}
            """);
        Assert.IsType<Submitted>(cluster.Ask(1, submit));
        cluster.RunFor(1_000);
        var tasks = Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", submit.Id, TimeSpan.Zero))).View.Tasks;
        var run = cluster.Replicas.Values.Single().Find(submit.Id)!.Run!;
        var shown = run.ViewCache = new TaskViewCache(tasks.Count);
        shown.Set(Hub, tasks[Hub], default);
        shown.Set(Leaf, tasks[Leaf], default);
        Assert.Equal((TaskState.Skipped, false), (run[Leaf], run[Late].IsTerminal()));

        cluster.RunFor(2_000);

        Assert.Equal(TaskState.Succeeded, run[Late]);
        Assert.Null(shown[Hub]);
        Assert.Same(tasks[Leaf], shown[Leaf]);
    }
}
