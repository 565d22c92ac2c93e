using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Planning.Majority;

/// <summary>The limits and circuit breakers of a <c>majority</c> task change while its planner collects the votes.</summary>
public sealed class WonVoteTests
{
    private const string Breaker = """ "circuit_breaker": {"category": "api", "failures": 1, "successes": 1, "reset": "2s"} """;

    [Fact]
    public void A_half_open_breaker_allows_one_probe_and_the_other_tasks_follow_without_waiting_for_their_leases()
    {
        var cluster = new KernelCluster(1);
        cluster.Ask(1, Tasks(1, $$""" "tool": "builtin:fail", "arguments": {"message": "down"}, {{Breaker}} """, "outage"));
        cluster.RunFor(3_000);
        cluster.StartsMs.Clear();

        cluster.Ask(1, Tasks(5, $$""" "tool": "builtin:delay", "arguments": {"ms": 1000}, {{Breaker}} """, "calls"));
        cluster.RunFor(900);
        Assert.Single(cluster.StartsMs);

        cluster.RunFor(600);
        Assert.Equal(5, cluster.StartsMs.Count);
    }

    [Fact]
    public void A_rate_limit_that_is_set_during_the_vote_applies()
    {
        var (cluster, assigned, votes) = (new KernelCluster(3), 0, new List<(NodeId From, NodeId To, PeerMessage Message)>());
        cluster.OnAssigned = (_, _) => assigned++;
        cluster.Say(1, 1, new WorkerHello("w", [new("a", 4, [new HandlerOffer("a:pay")])], [], []));

        // The owner of a new limit grants nothing for one lease.
        cluster.RunFor(11_000);
        cluster.IsLost = (from, to, message) =>
        {
            if (message is MajorityVotes) votes.Add((from, to, message));
            return message is MajorityVotes;
        };
        cluster.Ask(1, Tasks(3, """ "tool": "a:pay", "timeout_ms": 600000 """, "payments"));
        cluster.RunFor(200);
        Assert.Equal((0, 3), (assigned, votes.Select(static vote => ((MajorityVotes)vote.Message).Round).Distinct().Count()));

        Assert.IsType<PoolPausesShown>(cluster.Ask(1, new PoolPausesCommand("default", new PoolPause("default", "a", false, "1/30s"))));
        cluster.RunFor(100);
        cluster.IsLost = static (_, _, _) => false;
        foreach (var (from, to, message) in votes) cluster.Give((int)from.Value, (int)to.Value, message);
        cluster.RunFor(2_000);

        Assert.Equal(1, assigned);
    }

    private static SubmitCommand Tasks(int count, string fields, string key)
    {
        var tasks = string.Join(',', Enumerable.Range(0, count).Select(index => $$"""{"id": "t{{index}}", {{fields}} }"""));
        return KernelCluster.Submission($$"""{"consistency": "majority", "tasks": [{{tasks}}]}""", key);
    }
}
