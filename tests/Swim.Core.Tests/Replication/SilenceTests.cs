using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>Tasks whose executors give no sign: what is asked, and when nothing is hoped for any more.</summary>
public sealed class SilenceTests
{
    private static readonly string[] Documents = [Document(atMostOnce: true), Document(atMostOnce: false)];

    [Fact]
    public void An_executor_that_is_up_and_silent_for_half_a_minute_has_lost_nothing()
    {
        foreach (var document in Documents)
        {
            var (cluster, submit) = Running(document);
            cluster.Loses = static send => send.Message is AttemptsRunning;
            cluster.RunFor(30_000);
            Assert.Equal((TaskState.Running, 1, 1), Show(cluster, submit));
            cluster.Loses = static _ => false;
            cluster.RunFor(60_000);
            Assert.Equal((TaskState.Succeeded, 1, 1), Show(cluster, submit));
        }
    }

    [Fact]
    public void Of_a_dead_executor_only_a_task_that_may_run_again_is_given_up_at_once()
    {
        var (cluster, submit) = Running(Documents[1]);
        cluster.Kill(ExecutorOf(cluster, submit));
        cluster.RunFor(1_000);
        Assert.Equal((TaskState.Running, 2, 2), Show(cluster, submit));

        (cluster, submit) = Running(Documents[0]);
        cluster.Kill(ExecutorOf(cluster, submit));
        cluster.RunFor(50_000);
        Assert.Equal((TaskState.Running, 1, 1), Show(cluster, submit));
        cluster.RunFor(20_000);
        Assert.Equal((TaskState.Failed, 1, 1), Show(cluster, submit));
    }

    [Fact]
    public void An_executor_that_was_stopped_in_order_is_not_waited_for()
    {
        var (cluster, submit) = Running(Documents[0]);
        cluster.Stop(ExecutorOf(cluster, submit));
        cluster.RunFor(1_000);
        Assert.Equal((TaskState.Failed, 1, 1), Show(cluster, submit));
    }

    [Fact]
    public void Where_an_end_changes_after_all_every_owner_tells_of_both_and_the_log_too()
    {
        var (cluster, submit) = Running(Documents[0]);
        var executor = ExecutorOf(cluster, submit);
        cluster.Cut(executor);
        cluster.RunFor(69_000);
        Assert.Contains(cluster.Replicas.Values, replica => replica.Peek(submit.Id)?.Tasks[0] is { State: TaskState.Failed, Failure.Code: "LOST" });
        cluster.Heal();
        cluster.RunFor(20_000);
        Assert.Equal((TaskState.Succeeded, 1, 1), Show(cluster, submit));
        Assert.Contains(cluster.Notices.OfType<WinnerFlipped>(), static flip => (flip.From, flip.To) == (TaskState.Failed, TaskState.Succeeded));
        var reports = cluster.Replicas.Values.Select(replica => replica.Peek(submit.Id)).OfType<WorkflowView>().Select(static view => view.Merges!).ToList();
        Assert.True(reports.Count >= 3);
        Assert.All(reports, static report => Assert.Equal([(1, true, ""), (1, false, "LOST")], Assert.Single(report.Tasks).Runs.Select(static run => (run.Attempt, run.IsSuccess, run.ErrorCode))));
    }

    private static string Document(bool atMostOnce) => $$"""{"name":"long","tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":70000},"timeout_ms":90000,"at_most_once":{{(atMostOnce ? "true" : "false")}} }]}""";

    private static (KernelCluster, SubmitCommand) Running(string document)
    {
        var cluster = new KernelCluster(4);
        var submit = KernelCluster.Submission(document);
        Assert.IsType<Submitted>(cluster.Ask(1, submit));
        cluster.RunFor(2_000);
        return (cluster, submit);
    }

    private static int ExecutorOf(KernelCluster cluster, SubmitCommand submit) => (int)Find(cluster, submit).Executor.Value;

    private static (TaskState, int Attempt, int Started) Show(KernelCluster cluster, SubmitCommand submit) =>
        Find(cluster, submit) is var task ? (task.State, task.Attempt, cluster.Started) : default;

    // An owner that may be down holds what it held.
    private static TaskView Find(KernelCluster cluster, SubmitCommand submit) =>
        cluster.Replicas.Values.Select(replica => replica.Peek(submit.Id)).OfType<WorkflowView>().Select(static view => view.Tasks[0])
            .MaxBy(static task => (task.State.IsTerminal(), task.Attempt, task.State))!;
}
