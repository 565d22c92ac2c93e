using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Simulation.Faults;
using Swim.Simulation.Workloads;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>An owner without room counts as down while a majority has room. The short node is always the last one.</summary>
[Trait("Speed", "Long")]
public sealed class WithdrawalTests
{
    private const int Short = 2;
    private const long SmallBytes = 4 << 20;
    private const string Waits = """{"tasks":[{"id":"a","wait_for":{"event":"go"}}]}""";

    private SealingCluster _cluster = new(3);

    private long Changes => _cluster.Simulator.World.Notices.Of<WithdrawalChanged>();

    private bool IsAnyWithdrawn => _cluster.Simulator.UpNodes.Any(static node => node.Replica!.Placement!.Withdrawn.Count > 0);

    [Fact]
    [Trait("Runs", "Always")]
    public void The_others_run_all_work_while_one_disk_is_short_and_the_node_catches_up_afterward()
    {
        _cluster.Seal(Keys("old", 8));
        RunShortOfDisk();
        var cells = _cluster[Short].CellCount;

        var ids = Keys("new", 21).Select((key, number) => RunJob(key, node: number % 3)).ToList();
        _cluster.Run(10);

        Assert.Equal(cells, _cluster[Short].CellCount);
        Assert.Contains("Its disk is nearly full: add space", _cluster[Short].DegradedReason, StringComparison.Ordinal);
        Assert.All([0, 1, Short], node => Assert.Null(_cluster[node].OverloadReason));

        _cluster[Short].OnDiskShort(false);
        Assert.True(_cluster.RunUntil(() => !IsAnyWithdrawn));
        RunJob("at once");
        AwaitReturn(ids);
        Assert.Equal(2, Changes);
    }

    [Fact]
    public void A_withdrawn_owner_does_not_count_as_a_copy_and_is_not_waited_for()
    {
        RunShortOfDisk();
        var started = _cluster.Simulator.Elapsed;

        var reply = _cluster.Ask(Submission("k") with { Ack = AckLevel.All }, Short);

        Assert.Equal(AckLevel.K, Assert.IsType<Submitted>(reply).Acked);
        Assert.InRange(_cluster.Simulator.Elapsed - started, TimeSpan.Zero, TimeSpan.FromSeconds(0.5));
    }

    [Fact]
    public void A_withdrawn_owner_never_shows_its_outdated_copy()
    {
        var id = Assert.IsType<Submitted>(_cluster.Ask(Submission(KeyPlannedBy(Short), Waits))).Id;
        Reply? polled = null;
        _cluster.Nodes[0].Ask(new GetCommand("default", id, TimeSpan.FromSeconds(30)), reply => polled = reply);
        _cluster.Run(1);
        RunShortOfDisk();

        Assert.IsType<CancelAccepted>(_cluster.Ask(new CancelCommand("default", id), Short));
        _cluster.Run(2);
        Assert.Equal(WorkflowState.Cancelled, Assert.IsType<Shown>(polled).View.State);
        Assert.Equal(WorkflowState.Cancelled, Assert.IsType<Shown>(_cluster.Ask(Get(id), Short)).View.State);

        _cluster.Nodes[0].Crash(losesPower: false);
        _cluster.Nodes[1].Crash(losesPower: false);
        _cluster[Short].OnDiskShort(false);
        _cluster.Run(30);
        Assert.Equal(RefusalReason.Unavailable, Assert.IsType<Refused>(_cluster.Ask(Get(id), Short)).Reason);
    }

    [Fact]
    public void Deleting_workflows_frees_the_disk_of_a_withdrawn_owner()
    {
        var ids = _cluster.Seal(Keys("old", 8));
        RunShortOfDisk();
        var files = _cluster.FilesOf(Short);
        var later = RunJob("new");

        foreach (var id in ids) Assert.IsType<Operated>(_cluster.Ask(new DeleteCommand("default", id)));

        Assert.True(_cluster.RunUntil(() => !_cluster.FilesOf(Short).Intersect(files).Any(), 60));
        Assert.Null(_cluster[Short].Find(later));
        Assert.Equal(_cluster[0].TombstoneCount, _cluster[Short].TombstoneCount);
        _cluster[Short].OnDiskShort(false);
        AwaitReturn([.. ids, later]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Without_a_majority_that_has_room_new_work_is_rejected_and_accepted_work_finishes(bool isOtherDown)
    {
        RunShortOfDisk();
        // The failure needs a quorum check.
        const string FailsLater = """
            {"tasks":[{"id":"a","wait_for":{"event":"go"}},
                      {"id":"b","depends_on":["a"],"tool":"builtin:fail","arguments":{"message":"no"}}]}
            """;
        var id = Assert.IsType<Submitted>(_cluster.Ask(Submission("accepted", FailsLater))).Id;

        if (isOtherDown) _cluster.Nodes[1].Crash(losesPower: false);
        else _cluster[1].OnDiskShort(true);
        _cluster.Run(20);

        Assert.False(IsAnyWithdrawn);
        Assert.Equal("DISK_FULL", Assert.IsType<Refused>(_cluster.Ask(Submission("rejected"))).Code);
        Assert.StartsWith("New work is rejected.", _cluster[0].OverloadReason, StringComparison.Ordinal);
        Assert.IsType<Submitted>(_cluster.Ask(new SignalCommand("default", id, "go", "1", "1"u8.ToArray())));
        Assert.Equal(WorkflowState.Partial, OutcomeOf(id));
    }

    [Fact]
    public void A_withdrawn_node_returns_beside_a_member_whose_disk_is_full()
    {
        RunShortOfDisk();
        _cluster.Nodes[1].Fill(0);
        foreach (var key in KeysOf(_cluster[0].Placement!.Plans).Take(60)) _cluster.Nodes[0].Ask(Submission(key), static _ => { });
        Assert.True(_cluster.RunUntil(() => _cluster[1].StandsStill));

        _cluster[Short].OnDiskShort(false);

        Assert.True(_cluster.RunUntil(() => _cluster[0].Placement!.Withdrawn.Count == 0, 60), _cluster[Short].DegradedReason);
        _cluster.Run(15);
        Assert.True(_cluster[1].StandsStill);
        RunJob("passes", Short);
    }

    [Fact]
    public void A_withdrawn_node_leaves_a_minority_as_soon_as_it_reaches_the_others()
    {
        RunShortOfDisk();
        _cluster.Simulator.Inflict(new CutFault([Short], [0, 1]));
        _cluster.Simulator.Inflict(new CutFault([0, 1], [Short]));
        Assert.True(_cluster.RunUntil(() => _cluster[Short].HeldWork.Minority is not null));

        _cluster.Simulator.Heal();

        // A node that waited for a repair would give up only after a minute.
        Assert.True(_cluster.RunUntil(() => _cluster[Short].HeldWork.Minority is null, 30));
        Assert.Contains(_cluster.Nodes[Short].Id, _cluster[Short].Placement!.Withdrawn);
    }

    [Fact]
    [Trait("Runs", "Always")]
    public void A_small_node_stays_out_while_the_backlog_does_not_fit_and_returns_once()
    {
        Shrink(Short);
        var ids = Enumerable.Range(0, 100).Select(number => Submit(Ballast.Submission(number), number % 3)).ToList();
        RunJob("passes", Short);
        _cluster.Run(20);

        Assert.InRange(_cluster[Short].HeldBytes, 0, SmallBytes * 3 / 5);
        Assert.Contains("don't fit into its 4 MiB of memory", _cluster[Short].DegradedReason, StringComparison.Ordinal);

        // Half of the backlog is still too much, although none of the workflows that the small node has is open anymore.
        Cancel(ids.Take(50));
        _cluster.Run(30);
        Assert.Equal(1, Changes);
        Assert.Contains("ran out of memory or disk space", _cluster[0].DegradedReason, StringComparison.Ordinal);

        Cancel(ids.Skip(50));
        AwaitReturn(ids);
        Assert.Equal(2, Changes);
    }

    [Fact]
    public void A_small_node_that_restarts_withdraws_again_and_is_not_needed_for_accepted_work()
    {
        Shrink(Short);
        var ids = Enumerable.Range(0, 100).Select(number => Submit(Ballast.Submission(number))).ToList();

        _cluster.Restart(Short);
        _cluster.Run(10);
        Assert.InRange(_cluster[Short].HeldBytes, 0, SmallBytes * 13 / 16);

        // A rollout that stopped the next node now would leave a single copy.
        Assert.Contains("no room", _cluster[Short].WhyUnsettled, StringComparison.Ordinal);
        RunJob("passes", Short);

        _cluster.Nodes[1].Crash(losesPower: false);
        _cluster.Run(20);
        var rejection = Assert.IsType<Refused>(_cluster.Ask(Submission("rejected")));
        Assert.Equal("MEMORY_FULL", rejection.Code);
        Assert.Equal($"New work is rejected. {rejection.Message}", _cluster[0].OverloadReason);

        Cancel(ids);
        AwaitReturn(ids);
    }

    [Fact]
    public void Equal_nodes_that_fill_up_together_all_stay_and_reject_new_work()
    {
        _cluster = new SealingCluster(3, adjust: static world => world.Settings = static usual => usual with { MemoryBytes = SmallBytes });

        var rejection = Enumerable.Range(0, 200).Select(number => AskSlowly(Ballast.Submission(number), number % 3))
            .OfType<Refused>().First(static rejection => rejection.Code != "BUSY");
        _cluster.Run(10);

        Assert.Equal("MEMORY_FULL", rejection.Code);
        Assert.Equal(0, Changes);
    }

    private static IEnumerable<string> Keys(string prefix, int count) => Enumerable.Range(0, count).Select(number => $"{prefix}{number}");

    private string KeyPlannedBy(int node) => KeysOf(_cluster[node].Placement!.Plans).First();

    private void Shrink(int node)
    {
        new SmallNodeFault(node, SmallBytes).Inject(_cluster.Simulator);
        _cluster.Restart(node);
    }

    private void RunShortOfDisk()
    {
        _cluster[Short].OnDiskShort(true);
        _cluster.Run(0.3);
        Assert.All([0, 1, Short], node => Assert.Equal([_cluster.Nodes[Short].Id], _cluster[node].Placement!.Withdrawn));
    }

    private Reply AskSlowly(Command command, int node)
    {
        _cluster.Run(0.1);
        return _cluster.Ask(command, node);
    }

    // Clients retry `BUSY`, but report any other rejection.
    private WorkflowId Submit(SubmitCommand submission, int node = 0) => Assert.IsType<Submitted>(
        Enumerable.Range(0, 100).Select(_ => AskSlowly(submission, node)).First(static reply => reply is not Refused { Code: "BUSY" })).Id;

    private WorkflowId RunJob(string key, int node = 0)
    {
        var id = Submit(Submission(key), node);
        Assert.Equal(WorkflowState.Succeeded, OutcomeOf(id, node));
        return id;
    }

    private WorkflowState OutcomeOf(WorkflowId id, int node = 0) =>
        Assert.IsType<Shown>(_cluster.Ask(new GetCommand("default", id, TimeSpan.FromSeconds(10)), node)).View.State;

    private void Cancel(IEnumerable<WorkflowId> ids)
    {
        foreach (var id in ids) Assert.IsType<CancelAccepted>(_cluster.Ask(new CancelCommand("default", id)));
    }

    private void AwaitReturn(List<WorkflowId> ids)
    {
        Assert.True(_cluster.RunUntil(() => !IsAnyWithdrawn, 180), _cluster[Short].DegradedReason);
        _cluster.Run(15);
        Assert.False(IsAnyWithdrawn);
        Assert.All(ids, id => Assert.Equal(_cluster[0].DigestOf(BucketOf(id)), _cluster[Short].DigestOf(BucketOf(id))));
    }
}
