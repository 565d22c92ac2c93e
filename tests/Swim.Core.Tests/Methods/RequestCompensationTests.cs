using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class RequestCompensationTests
{
    [Fact]
    public void A_run_that_is_paused_as_it_continues_still_compensates_its_failed_request()
    {
        var run = new HandRun(3);
        var cluster = run.Cluster;
        var planner = cluster.Replicas.Values.First().Placement!.ActingOwners(Buckets.BucketOf(run.Id.Place))[0];
        run.Decide(Wait(1, "ask"));
        var request = new SignalCommand("default", run.Id, "ask", "1", "1"u8.ToArray()) { Wait = TimeSpan.FromMilliseconds(10) };
        Assert.IsType<Submitted>(cluster.Ask(1, request));
        run.Decide(Call(2, hasUndo: true) with { RequestStep = 1, RollsBackWithRequest = true });
        run.Succeed(run.Take("step"), "7");
        var last = run.Take("method");

        // The pause arrives before the last decision is committed.
        cluster.Loses = static send => send.Message is TermVotes;
        run.Decide(last, new DecisionCommand(CommandKind.Reply, 1) { Code = "DECLINED", Message = "No." }, Continue(), Return());
        cluster.Loses = static _ => false;
        Assert.IsNotType<Refused>(cluster.Ask((int)planner.Value, new PauseCommand("default", run.Id, IsPaused: true)));

        Assert.NotNull(run.TryTake("undo"));
        Assert.Null(run.TryTake("method"));
        Assert.True(cluster.Replicas[planner].Find(run.Id)!.IsPaused);
    }
}
