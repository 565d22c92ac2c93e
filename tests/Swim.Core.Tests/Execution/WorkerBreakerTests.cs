using Swim.Core.Contract;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

public sealed class WorkerBreakerTests
{
    [Theory, InlineData(true, true, 5), InlineData(true, false, 40), InlineData(false, true, 40)]
    public void A_worker_gets_no_more_tasks_after_five_retryable_failures(bool hasBreakers, bool isRetryable, int given)
    {
        var node = new WorkerKernel(hasBreakers);
        node.Connect();
        var work = node.Submission(40);
        node.Ask(work);

        Assert.Equal(given, Serve(node, 20, attempt => node.End(attempt, hasFailed: true, isRetryable)));
        var why = Assert.IsType<Explained>(node.Ask(new ExplainCommand("default", work.Id, "t39"))).Tasks[0].Text;
        Assert.Equal(given < 40, why.Contains("circuit breaker is open", StringComparison.Ordinal));
    }

    [Fact]
    public void A_bad_probe_doubles_the_pause_and_two_good_ones_end_it()
    {
        var node = new WorkerKernel(hasBreakers: true);
        node.Connect(slots: 3);
        node.Ask(node.Submission(40));
        void Fail(AssignToWorker attempt) => node.End(attempt, hasFailed: true, isRetryable: true);

        Assert.InRange(Serve(node, 25, Fail), 5, 7);
        Assert.Equal(1, Serve(node, 60, Fail));
        node.Pass(15_000);
        var atOnce = new List<int>();
        while (atOnce.Count < 3)
        {
            atOnce.Add(node.Assigned.Count);
            node.End(node.Assigned.Dequeue());
            node.Pass(1_000);
        }

        Assert.Equal([1, 1, 3], atOnce);
    }

    [Fact]
    public void The_other_workers_take_the_tasks_of_a_broken_one()
    {
        var node = new WorkerKernel(hasBreakers: true);
        var (broken, failed) = (node.Connect(), 0);
        node.Connect();
        node.Ask(node.Submission(40));

        var given = Serve(node, 20, attempt =>
        {
            failed += attempt.Connection == broken ? 1 : 0;
            node.End(attempt, hasFailed: attempt.Connection == broken, isRetryable: true);
        });

        Assert.Equal((40, 5), (given, failed));
    }

    private static int Serve(WorkerKernel node, int seconds, Action<AssignToWorker> end)
    {
        var given = 0;
        for (var step = 0; step < 10 * seconds; step++)
        {
            for (; node.Assigned.TryDequeue(out var attempt); given++) end(attempt);
            node.Pass(100);
        }

        return given;
    }
}
