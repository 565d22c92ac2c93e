using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Nodes;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>Jobs come faster than a node with little memory can save what it has sealed.</summary>
public sealed class SmallMemoryTests
{
    private const int Callers = 16;

    private static readonly MemoryShares Shares = new(32 << 20);
    private static readonly string Large = Succeeds.Replace("1", $"\"{new string('x', 20_000)}\"", StringComparison.Ordinal);
    private static readonly string Waits = Large.Replace("}]", """},{"id":"b","tool":"handler:none"}]""", StringComparison.Ordinal);

    private readonly List<string> _refusals = [];
    private readonly Queue<WorkflowId> _awaited = [];
    private int _sent;
    private int _open;
    private int _accepted;

    [Fact]
    [Trait("Speed", "Long")]
    public void Each_start_fits_into_the_memory_and_no_job_is_refused_for_good()
    {
        var cluster = Start(3);
        var heldAtStart = new List<long>();
        cluster.Nodes[^1].SlowSyncMax = TimeSpan.FromMilliseconds(40);

        for (var life = 0; life < 4; life++)
        {
            Load(cluster, Large, seconds: 4 + life);
            // The node is full only briefly between checkpoints, so the crash waits for such a moment.
            for (var step = 0; step < 1_000 && !IsFull(cluster.Nodes[^1]); step++) Load(cluster, Large, seconds: 0.01);
            cluster.Nodes[^1].Crash(losesPower: false);
            cluster.Nodes[^1].Start();
            heldAtStart.Add(cluster.Nodes[^1].Replica!.HeldBytes);
        }

        Assert.Contains("BUSY", _refusals);
        Assert.DoesNotContain("MEMORY_FULL", _refusals);
        // The lower end shows that some start found the node full.
        Assert.InRange(heldAtStart.Max(), NearlyFull, Shares.Bytes / 3 * 2);
        Assert.InRange(_accepted, 1_500, int.MaxValue);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_node_that_is_full_of_workflows_that_have_only_just_ended_is_busy()
    {
        var cluster = Start(1, quietSeconds: 30);

        Load(cluster, Large, seconds: 6);

        Assert.Equal(["BUSY"], _refusals.Distinct());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_node_that_is_full_of_open_workflows_says_so()
    {
        var cluster = Start(1);

        Load(cluster, Waits, seconds: 10);
        cluster.Restart();

        Assert.Equal("MEMORY_FULL", Assert.IsType<Refused>(cluster.Ask(Submission("last"))).Code);
    }

    private static SealingCluster Start(int nodes, int quietSeconds = 1) => new(nodes, adjust: world =>
    {
        world.Archiving = new SealingOptions { Quiet = TimeSpan.FromSeconds(quietSeconds) };
        world.Settings = static drawn => drawn with { MemoryBytes = Shares.Bytes };
        world.LogSizes = new();
    });

    /// <summary>Also counts the sealed workflows that a restart would load again.</summary>
    // A node that stays full withdraws, and then gets no further work.
    private static long NearlyFull => Shares.RefusesAt / 10 * 9;

    private static bool IsFull(SimNode node) =>
        node.Replica!.FindInMemory(Buckets.System)?.Resources.Usage is { } use && use.TotalBytes + use.FreedBytes >= NearlyFull;

    private void Load(SealingCluster cluster, string json, double seconds)
    {
        var first = cluster.Nodes[0];
        for (var step = 0; step < seconds * 100; step++)
        {
            for (var free = Callers - _open; free > 0 && first.Serves; free--)
            {
                _open++;
                Submit(first, Submission($"k{_sent++}", json), awaitsEnd: json == Large);
            }

            while (_awaited.TryDequeue(out var id)) first.Ask(new GetCommand("default", id, TimeSpan.FromSeconds(10)), _ => _open--);
            cluster.Run(0.01);
        }
    }

    private void Submit(SimNode node, SubmitCommand submit, bool awaitsEnd) => node.Ask(submit, reply =>
    {
        if (reply is Refused refused) _refusals.Add(refused.Code);
        else _accepted++;
        if (reply is Submitted && awaitsEnd) _awaited.Enqueue(submit.Id);
        else _open--;
    });
}
