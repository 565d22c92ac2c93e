using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Entities;
using Swim.Simulation.Faults;
using Swim.Simulation.Methods;
using Swim.Simulation.Schedules;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Tests.Jobs;
using Swim.Simulation.Workers;
using Xunit;

namespace Swim.Simulation.Tests.Leaks;

/// <summary>Ten times as many create-and-delete cycles, each with new names, leave the same memory behind.</summary>
[Trait("Speed", "Long")]
public sealed class LeakTests
{
    private const int Few = 3;
    private const int More = 9 * Few;
    private const int Members = 2;

    // Each entry is the beginning of a name in the census.
    private static readonly string[] MayGrow =
    [
        // There are 4,096 buckets at most.
        "CellStore._buckets", "CellStore._dirtyBuckets", "CellPages.", "DotContext._vector", "PagedSet`1._pages",
        "ReplicationAcks._written", "ReplicationAcks._progress", "WaitsByWorkflow`1._byBucket",

        // These are caches of a fixed size, and the definitions in one of them.
        "OutcomeReporter._done", "ProbeTable._finished", "Probe._helpers", "GossipLatencyEstimator._samples", "DefinitionCache.",
        "WorkflowDefinition.", "SchedulingSettings.", "AtMostOnceLedger.",

        // These follow the member list, which forgets former members when it is full, or have limits of their own.
        "MembersSnapshot.", "DepartedMemberList.", "LastHeardTracker._heardTicksByMember", "GrpcProber._peers", "PlacementView._byId",
        "RepairedPeerTracker._lastRepairByPeer", "PeerLivenessTracker.", "SlotOfferTable._nodeOffers",
        "WorkStealingScheduler._offersWithCredits", "MajorityVoter._departed", "FlapWatch.", "WriterIdRegistry.",

        // Each history file has a fixed number of sections. The files themselves are counted.
        "HistoryTable.<Sections>",

        // Removals and revocations are permanent.
        "Roster._removedEpochByMember", "RemovalTable.", "RevokedTokenCache.",
    ];

    private JobCluster _cluster = Start();

    private SealingCluster Nodes => _cluster.Nodes;

    [Fact]
    public void Jobs_that_expire_or_are_deleted() => AssertNoGrowth(name =>
    {
        _cluster.Submit($"failed-{name}", SealingCluster.Fails);
        var job = _cluster.Submit(name, JobCluster.Quick);
        AwaitEnd(job);
        Do(new DeleteCommand("default", job));
    });

    [Fact]
    public void Jobs_in_history_files()
    {
        _cluster = Start(seals: true);
        AssertNoGrowth(name => AwaitEnd(_cluster.Submit(name, JobCluster.Quick)));
    }

    [Fact]
    public void Delayed_jobs_retries_and_continuations() => AssertNoGrowth(name =>
    {
        var parent = _cluster.Submit(name, JobCluster.Delayed);
        var retrying = _cluster.Submit($"retrying-{name}", JobCluster.Retrying);
        _cluster.Submit($"next-{name}", JobCluster.Quick, new SubmissionOptions { After = parent });
        _cluster.Move(parent, Nodes.Simulator.TrueMs + 7_200_000);
        _cluster.Run(1.5);
        Do(new CancelCommand("default", parent));
        Do(new CancelCommand("default", retrying));
    });

    [Fact]
    public void Job_keys_and_cancellation_records() => AssertNoGrowth(name =>
    {
        string[] documents = [JobCluster.Delayed, JobCluster.Delayed, JobCluster.Quick];
        var last = default(WorkflowId);
        foreach (var json in documents)
            last = _cluster.Submit(name, json, new SubmissionOptions { Policy = KeyPolicy.Replace, Call = _cluster.Draw() });
        AwaitEnd(last);
        Do(new DeleteCommand("default", last));
        Do(new CancelKeyCommand("default", name, _cluster.Draw()));
        Do(new CancelKeyCommand("default", $"unused-{name}", _cluster.Draw()));
    });

    [Fact]
    public void Workflow_methods_with_steps_and_signals()
    {
        var ledger = new MethodLedger(Nodes.Simulator, workers: 1) { HasOperator = false };
        AssertNoGrowth(name =>
        {
            Statement[] program = [Statement.Charge, Statement.AwaitApproval, Statement.Ship];
            var submit = MethodDocuments.Submission(name, name, program, MethodDocuments.OfRun());
            var client = new MethodClient(ledger, new SubmittedRun(submit));
            client.Submit();
            _cluster.Run(2);
            client.Signal();
            client.Signal();
            AwaitEnd(client.Run.Id);
        });
    }

    [Fact]
    public void Runs_of_an_entity_that_stays_open()
    {
        const int StepsOfOneRunMax = 25;
        _cluster = Start(seals: true);
        var ledger = new MethodLedger(Nodes.Simulator, workers: 1) { HasOperator = false };
        var input = EntityDocuments.InputOf("chain", failsPerMille: 0);
        var id = WorkflowId.FromKey("default", "entity", EntityDocuments.OfRun, input);
        Do(new SubmitCommand(id, "default", "entity", EntityDocuments.OfRun, input, AckLevel.K));

        var before = AskUntil(runs: Few);
        var after = AskUntil(runs: CountRuns() + (2 * More));

        Assert.Equal("", string.Join("; ", FindGrown(before, after)));

        int CountRuns() => ledger.Decisions.DistinctBy(static made => made.Run).Count();

        Dictionary<string, long> AskUntil(int runs)
        {
            for (var left = 20 * runs; left > 0 && CountRuns() < runs; left--)
            {
                var newest = Assert.IsType<Found>(Nodes.Ask(new FindCommand("default", "entity"))).Id;
                var request = new SignalCommand("default", newest, EntityDocuments.Ask, $"{runs}-{left}", "1"u8.ToArray());
                Nodes.Ask(request with { Wait = TimeSpan.FromSeconds(5) });
            }

            Assert.InRange(CountRuns(), runs, int.MaxValue);
            Nodes.Run(60);

            // The open run has taken a random number of steps.
            var census = CollectionCensus.Of(Nodes.Simulator.UpNodes);
            Assert.True(census.Remove("Journal._steps", out var steps));
            Assert.InRange(steps, 1, Members * StepsOfOneRunMax);
            return census;
        }
    }

    [Fact]
    public void Schedules_with_triggers_and_backfills() => AssertNoGrowth(name =>
    {
        Do(Saving(name, "@every 1s", 0));
        Do(Saving(name, "@every 1s", 1));
        Do(new ScheduleCommand("default", name, ScheduleAction.Trigger) { RequestId = name, CountsForOverlap = true });
        var nowMs = Nodes.Simulator.TrueMs;
        Do(new ScheduleCommand("default", name, ScheduleAction.Backfill) { Range = new TickRange(nowMs - 2_000, nowMs) });
        Do(new ListSchedulesCommand("default", ListPlace.Start, 10, BucketSet.All()));
        _cluster.Run(1.5);
        Do(new ScheduleCommand("default", name, ScheduleAction.Delete));
    });

    [Fact]
    public void Versions_of_one_schedule()
    {
        var version = 0;
        AssertNoGrowth(_ => Do(Saving("report", "@every 86400s", Blob.ChunkBytes + (version++ % More))));
    }

    [Fact]
    public void Limits_fairness_keys_and_breakers() => AssertNoGrowth(
        name => AwaitEnd(_cluster.Submit(name, $$$"""
            {"name":"{{{name}}}","fairness":{"key":"{{{name}}}"},
             "tasks":[{"id":"a","tool":"builtin:fail","arguments":{"message":"{{{name}}}"},
             "concurrency":{"key":"{{{name}}}","max":4,"adaptive":true},"rate":{"key":"{{{name}}}","max":"5/s"},
             "circuit_breaker":{"category":"{{{name}}}","failures":1}}]}
            """)),
        settleSeconds: 700);

    [Fact]
    public void Namespaces() => AssertNoGrowth(SubmitTo);

    [Fact]
    public void Workers()
    {
        var worker = new SimWorker(Nodes.Simulator, 0);
        AssertNoGrowth(name =>
        {
            AwaitEnd(_cluster.Submit(name, """{"tasks":[{"id":"a","tool":"sim:fail","arguments":{"message":"no"}}]}"""));
            worker.Crash(TimeSpan.FromSeconds(0.5));
            _cluster.Run(2);
        });
    }

    [Fact]
    public void A_namespace_that_had_limits_leaves_one_cell() => AssertNoGrowth(
        name =>
        {
            Do(new NamespacesCommand(new NamespaceLimits(name, Workflows: 10)));
            SubmitTo(name);
            Do(new NamespacesCommand(new NamespaceLimits(name)));
        },
        leavesCell: true);

    [Fact]
    public void A_revoked_token_leaves_one_cell() =>
        AssertNoGrowth(name => Do(new RevokeTokenCommand(StableHash.Of(name))), leavesCell: true);

    [Fact]
    public void A_removed_member_leaves_one_cell()
    {
        var spares = Few + More;
        var nodes = new SealingCluster(Members + spares, spares, static world => world.Retention = SealingCluster.Keeping(5));
        var next = Members;
        AssertNoGrowth(nodes, Replace, settleSeconds: 60, leavesCell: true);

        void Replace(string name)
        {
            var member = nodes.Nodes[next++];
            member.UseSeeds([0]);
            member.Start();
            nodes.Run(5);
            nodes.Simulator.Inflict(new CrashFault(member.Index, LosesPower: true));
            Assert.True(nodes.RunUntil(() => nodes.Simulator.UpNodes.All(node => node.Replica!.Placement!.IsDown(member.Id)), 60));
            nodes.Run(1);
            Assert.IsType<MemberRemoved>(nodes.Ask(new RemoveMemberCommand(member.Id, Force: false)));
        }
    }

    [Fact]
    public void Freeing_versions_causes_a_checkpoint_so_that_a_restart_need_not_load_them()
    {
        var nodes = new SealingCluster(adjust: static world =>
        {
            world.Settings = static drawn => drawn with { MemoryBytes = 16 << 20 };
            world.LogSizes = new() { SegmentBytes = 1 << 20, CheckpointBytes = 64 << 20 };
        });
        var before = nodes.Nodes[0].Checkpoints;

        for (var version = 0; version < 200; version++)
            Assert.IsType<ScheduleShown>(nodes.Ask(Saving("report", "@every 86400s", 10_000 + version)));

        Assert.True(nodes.RunUntil(() => nodes.Nodes[0].Checkpoints > before));
    }

    private static JobCluster Start(bool seals = false) => new(Members, world =>
    {
        world.Retention = SealingCluster.Keeping(5);
        world.Archiving = seals ? SealingCluster.AtOnce with { RewriteAfter = TimeSpan.FromMinutes(10) } : null;
    });

    private static ScheduleCommand Saving(string name, string cron, int extraBytes) => new("default", name, ScheduleAction.Replace)
    {
        Timing = new(cron),
        Definition = SealingCluster.Submission(name).Definition,
        Input = ScheduleChurn.LargeInput(extraBytes),
    };

    private static List<string> FindGrown(Dictionary<string, long> before, Dictionary<string, long> after) =>
    [
        .. after.Where(entry => entry.Value - before.GetValueOrDefault(entry.Key) > More / 2)
            .Where(static entry => !MayGrow.Any(name => entry.Key.StartsWith(name, StringComparison.Ordinal)))
            .Select(entry => $"{entry.Key}: {before.GetValueOrDefault(entry.Key)} to {entry.Value}"),
    ];

    private static void AssertNoGrowth(SealingCluster nodes, Action<string> cycle, int settleSeconds, bool leavesCell)
    {
        const int CellBytes = 104;
        var (bytesBefore, before) = Run(0, Few);
        var (bytesAfter, after) = Run(Few, More);

        var grown = FindGrown(before, after);
        var expectedBytes = bytesBefore + (leavesCell ? Members * More * CellBytes : 0);
        if (bytesAfter != expectedBytes) grown.Add($"{bytesAfter} bytes are held instead of {expectedBytes}");
        Assert.True(grown.Count == 0, string.Join("; ", grown));

        (long Bytes, Dictionary<string, long> Census) Run(int first, int count)
        {
            foreach (var number in Enumerable.Range(first, count)) cycle($"name-{number}");
            nodes.Run(settleSeconds);
            // An empty bucket stays, and there are 4,096 at most.
            var bytes = nodes.Simulator.UpNodes.Select(static node => node.Replica!.Internals().Store)
                .Sum(static store => store.Resources.Memory.Bytes - (store.Buckets.Count() * MemoryAccount.PerBucket));
            return (bytes, CollectionCensus.Of(nodes.Simulator.UpNodes));
        }
    }

    private void AssertNoGrowth(Action<string> cycle, int settleSeconds = 60, bool leavesCell = false) =>
        AssertNoGrowth(Nodes, cycle, settleSeconds, leavesCell);

    private void Do(Command command) => Assert.Null(Nodes.Ask(command) as Refused);

    private void SubmitTo(string @namespace)
    {
        var job = SealingCluster.Submission("job");
        Do(job with { Namespace = @namespace, Id = WorkflowId.FromKey(@namespace, job.Key, job.Definition.Span, []) });
        Do(new OverviewCommand(@namespace, BucketSet.All()));
    }

    private void AwaitEnd(WorkflowId id)
    {
        for (var tries = 0; tries < 200 && !_cluster.StateOf(id).IsTerminal(); tries++) _cluster.Run(0.2);
        Assert.True(_cluster.StateOf(id).IsTerminal());
    }
}
