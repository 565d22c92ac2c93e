using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class WorkerChoiceTests
{
    private const long Newer = 100;

    private int _steps;

    [Theory, InlineData(1, 1), InlineData(3, 1), InlineData(3, 2), InlineData(3, 3)]
    public void A_run_that_took_a_change_goes_to_an_older_worker_only_while_there_is_no_other(int nodes, int ofNewer)
    {
        var run = new HandRun(nodes);
        Connect(run, ofNewer, Newer, version: 3);
        Continue(run, run.Take("method"), needs: 2);
        for (var round = 0; round < 5; round++)
        {
            var given = run.TryTake("method", 500)!;
            Assert.Equal((Newer, 1, 2), (given.Assignment.Connection, given.Assignment.Dispatch.Attempt.Attempt, given.Request.MinVersion));
            if (round == 4) run.Cluster.Say(ofNewer, Newer, new WorkerDrains());
            Continue(run, given);
        }

        for (var attempt = 0; attempt < 5; attempt++) run.Fail(run.Take("method"), "WORKER_TOO_OLD");
        Assert.Equal("WORKER_TOO_OLD", run.Status.BlockedCode);

        Connect(run, ofNewer, Newer + 1, version: 2);
        Assert.Equal(Newer + 1, run.TryTake("method", 1_000)?.Assignment.Connection);
    }

    [Fact]
    public void A_run_waits_unblocked_for_a_newer_worker_that_is_busy()
    {
        var run = new HandRun();
        var first = run.Take("method");
        HandlerOffer[] handlers = [new("a:method") { Version = 2 }, new("a:long")];
        run.Cluster.Say(1, Newer, new WorkerHello("busy", [new("a", 1, handlers)], [], []) { IsInProcess = true });
        run.Cluster.Ask(1, KernelCluster.Submission("""{"tasks":[{"id":"t","tool":"a:long"}]}""", "other"));
        var other = run.Take("long");

        Continue(run, first, needs: 2);
        Assert.Null(run.TryTake("method"));
        Assert.Equal("", run.Status.BlockedCode);

        run.Succeed(other, "1");
        Assert.Equal(Newer, run.Take("method").Assignment.Connection);
    }

    [Theory, InlineData(1), InlineData(3)]
    public void Decisions_stay_with_one_worker_until_one_fails(int nodes)
    {
        var run = new HandRun(nodes);
        for (var worker = 0; worker < 6; worker++) Connect(run, 1 + (worker % nodes), Newer + worker, version: 2);
        Continue(run, run.Take("method"), needs: 2);

        var given = run.Take("method");
        var chosen = given.Assignment.Connection;
        for (var round = 0; round < 20; round++)
        {
            Continue(run, given);
            given = run.Take("method");
            Assert.Equal(chosen, given.Assignment.Connection);
        }

        run.Fail(given, "BUG");
        Assert.NotEqual(chosen, run.Take("method").Assignment.Connection);
    }

    private static void Connect(HandRun run, int node, long connection, int version)
    {
        var pool = new ServedPool("a", 16, [new HandlerOffer("a:method") { Version = version }]);
        run.Cluster.Say(node, connection, new WorkerHello($"w{connection}", [pool], [], []) { IsInProcess = true });
        run.Cluster.RunFor(1_000);
    }

    // The answer is a delay that is due at once.
    private void Continue(HandRun run, Given given, int needs = 0)
    {
        var answer = new DecisionAnswer([], [Wait(++_steps, deadlineMs: 1)]) { Version = needs, MinVersion = needs };
        var result = new ResultInput(given.Assignment.Token, AttemptOutcomeKind.Succeeded, answer.Encode(), TaskFailure.None);
        run.Cluster.Say(given.Node, given.Assignment.Connection, result);
    }
}
