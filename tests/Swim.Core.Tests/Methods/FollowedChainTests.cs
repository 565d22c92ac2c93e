using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

/// <summary>Tests chains of runs that count as one piece of work, under crashes, lost writes and expiry.</summary>
public sealed class FollowedChainTests
{
    private const string Job = """{"tasks":[{"id":"s","tool":"a:step"}]}""";

    private static readonly DecisionCommand Follow = Continue() with { FollowsChain = true };

    [Theory]
    [InlineData(CellKind.JournalEntry)]
    [InlineData(CellKind.Definition)]
    [InlineData(CellKind.Successor)]
    [InlineData(CellKind.Released)]
    internal void A_crash_of_the_planner_during_the_handover_releases_no_continuation(CellKind lastWrite)
    {
        var run = Start(nodes: 3);
        var cluster = run.Cluster;
        AddContinuation(run, run.Id, "next");
        var first = run.Take("method");

        // The planner falls silent once it has sent the write to one other owner.
        NodeId? planner = null;
        cluster.IsLost = (from, _, message) =>
        {
            if (planner is not null) return from == planner;
            if (CellsIn(message).Any(cell => cell.Key.Kind == lastWrite)) planner = from;
            return false;
        };
        run.Decide(first, Status("7"), Follow, Return("1"));
        cluster.RunUntil(() => planner is not null, 5_000);
        var (crashed, survivor) = ((int)planner!.Value.Value, ((int)planner.Value.Value % 3) + 1);
        cluster.Kill(crashed);

        var second = run.Take("method");
        while (second.Node == crashed) second = run.Take("method");
        var secondId = second.Assignment.Dispatch.Attempt.Workflow;
        Assert.NotEqual(run.Id, secondId);
        Assert.Null(run.TryTake("step", withinMs: 1_000));
        Assert.Equal(secondId, Assert.IsType<Refused>(cluster.Ask(survivor, Get(run.Id))).Successor);
        var status = Assert.IsType<RunStatus>(cluster.Ask(survivor, new RunStatusCommand("default", secondId)));
        Assert.Equal("7"u8, status.Json.Span);

        run.Decide(second, Return("2"));

        // A decision that the crashed planner requested is requested again.
        if (run.TryTake("method") is { } again) run.Decide(again, Return("2"));
        Assert.NotNull(run.TryTake("step"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_owner_that_has_the_outcome_but_not_the_link_shows_no_success(bool hasJournal)
    {
        var run = Start(nodes: 3);
        var cluster = run.Cluster;
        var first = run.Take("method");
        var (owner, planner) = (new NodeId((ulong)(first.Node % 3) + 1), first.Node);
        List<Cell> withheld = [];
        cluster.IsLost = (_, to, message) =>
        {
            if (to == owner) withheld.AddRange(CellsIn(message));
            return to == owner && message is not Forward;
        };
        run.Decide(first, Follow, Return());
        cluster.RunFor(1_000);
        withheld.RemoveAll(cell => cell.Key.Workflow != run.Id || cell.Key.Kind == CellKind.Successor
            || (!hasJournal && cell.Key.Kind is CellKind.JournalEntry or CellKind.CommitMarker));
        foreach (var cell in withheld)
        {
            var frame = new DeltaFrame(Buckets.BucketOf(run.Id.Place), cell.Dot.Writer, cell.Dot.Seq, cell.Dot.Seq, [cell], null);
            cluster.Give(planner, (int)owner.Value, new PushCells([frame]));
        }

        var plain = cluster.AskOwner((int)owner.Value, Get(run.Id) with { FollowsChain = false });
        var followed = cluster.AskOwner((int)owner.Value, Get(run.Id));

        Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(plain).View.State);
        Assert.Equal(hasJournal ? "WORKFLOW_ENDED" : "INCOMPLETE", Assert.IsType<Refused>(followed).Code);
    }

    [Fact]
    public void One_redirect_leads_from_any_run_to_the_last()
    {
        var run = Start(nodes: 1);
        var ids = Enumerable.Range(0, 20).Select(_ => Decide(run, Follow, Return())).ToList();
        var last = Decide(run, Return());
        run.Cluster.RunFor(500);

        Assert.All(ids, id => Assert.Equal(last, Assert.IsType<Refused>(run.Cluster.Ask(1, Get(id))).Successor));
    }

    [Fact]
    public void Continuations_keep_waiting_while_the_runs_in_between_expire()
    {
        var second = TimeSpan.FromSeconds(1);
        var run = Start(nodes: 1, new ForgettingOptions { Grace = 5 * second, HintTtl = 2 * second, Retention = 11 * second });
        var cluster = run.Cluster;
        Decide(run, Follow, Return());
        var middle = Decide(run, Follow, Return());
        AddContinuation(run, middle, "early");
        Decide(run, Follow, Return());
        var last = Decide(run, Wait(1, "go"));
        cluster.RunUntil(() => cluster.Notices.OfType<WorkflowCollected>().Any(notice => notice.Workflow == middle), 60_000);

        Assert.Equal("COLLECTED", Assert.IsType<Refused>(cluster.Ask(1, Get(middle) with { FollowsChain = false })).Code);
        Assert.Equal(last, Assert.IsType<Refused>(cluster.Ask(1, Get(middle))).Successor);
        AddContinuation(run, middle, "late");
        Assert.Null(run.TryTake("step", withinMs: 30_000));

        cluster.Ask(1, new SignalCommand("default", last, "go", "1", "1"u8.ToArray()));
        run.Decide(Return());
        Assert.NotNull(run.TryTake("step"));
        Assert.NotNull(run.TryTake("step"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_continuation_starts_after_a_chain_with_either_stored_flag(bool isFollowed)
    {
        var run = Start(nodes: 1);
        AddContinuation(run, run.Id, "next");

        Decide(run, Continue() with { FollowsChain = isFollowed }, Return());
        Decide(run, Return());

        Assert.NotNull(run.TryTake("step"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_overlap_policy_obeys_the_stored_flag_of_a_chain(bool isFollowed)
    {
        var run = Start(nodes: 1);
        Decide(run, Return());
        var definition = KernelCluster.Submission(Document).Definition;
        var save = new ScheduleCommand("default", "s", ScheduleAction.Create) { Timing = new("@every 9s"), Definition = definition };
        run.Cluster.Ask(1, save);

        Decide(run, Continue() with { FollowsChain = isFollowed }, Return());
        Decide(run, Wait(1, "go"));
        run.Cluster.RunFor(10_000);

        Assert.Equal(isFollowed, run.Cluster.Notices.OfType<TickOverlapped>().Any());
    }

    [Fact]
    public void A_link_without_the_option_keeps_the_encoding_that_older_nodes_read()
    {
        var link = new SuccessorLink(new WorkflowId(1, 2), 3, 4);

        Assert.Equal(0x93, link.Encode()[0]);
        Assert.Equal(0x95, (link with { IsFollowed = true }).Encode()[0]);
    }

    private static HandRun Start(int nodes, ForgettingOptions? forgetting = null)
    {
        var run = new HandRun(nodes, forgetting: forgetting);
        run.Cluster.RunFor(500);
        return run;
    }

    private static GetCommand Get(WorkflowId id) => new("default", id, TimeSpan.Zero) { FollowsChain = true };

    private static DecisionCommand Status(string json) => new(CommandKind.Status) { Json = Return(json).Json };

    // Returns the ID of the run that has decided.
    private static WorkflowId Decide(HandRun run, params DecisionCommand[] commands)
    {
        var given = run.Take("method");
        run.Decide(given, commands);
        return given.Assignment.Dispatch.Attempt.Workflow;
    }

    private static void AddContinuation(HandRun run, WorkflowId parent, string key)
    {
        var (submit, options) = (KernelCluster.Submission(Job, key), new SubmissionOptions { After = parent });
        Assert.IsType<Submitted>(run.Cluster.Ask(1, submit with { Id = options.AdjustId(submit.Id), Options = options }));
    }

    private static IEnumerable<Cell> CellsIn(PeerMessage message) => message switch
    {
        PeerBatch batch => batch.Messages.SelectMany(CellsIn),
        PushCells push => push.Frames.SelectMany(static frame => frame.Cells),
        _ => [],
    };
}
