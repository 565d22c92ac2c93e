using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Holds;

/// <summary>Job keys, cancellations and lookups on a node that reaches no majority of the members.</summary>
public sealed class MinorityKeyTests
{
    private const string Key = "order";

    private readonly List<string> _started = [];
    private KernelCluster _cluster = null!;
    private LinkReport _firstNodeLinks = LinkReport.None;

    private int[] Owners => [.. _cluster.Replicas[new NodeId(1)].Placement!.Map
        .HomeOwners(Buckets.BucketOf(WorkflowId.PlaceOf("default", Key))).ToArray().Select(static owner => (int)owner.Value)];

    [Fact]
    public void A_command_that_arrives_long_after_its_caller_has_lost_the_key_runs_no_second_job()
    {
        Start(3, cut: [1]);
        var (winner, loser) = (Job("winner"), Job("loser"));
        Assert.False(Submit(2, winner).IsKeyUnconfirmed);
        Assert.False(Assert.IsType<Refused>(_cluster.Ask(3, loser)).IsKeyUnconfirmed);
        _cluster.RunFor(17_000);

        _cluster.Give(3, 1, new Forward(1, loser));
        _cluster.RunFor(2_000);
        Heal();

        Assert.Equal(["winner"], _started);
        Assert.Equal((WorkflowState.Cancelled, winner.Id), OutcomeOf(loser.Id));
    }

    [Fact]
    public void A_demoted_node_decides_no_key_however_long_it_waits()
    {
        Start(3, decideAloneAfter: TimeSpan.FromSeconds(5));
        _cluster.IsLost = static (from, to, _) => from != to && (from.Value == 1 || to.Value == 1);
        _firstNodeLinks = LinkReport.None with { IsCutOff = true };
        _cluster.Announce();

        Assert.True(Submit(1, Job("a")).IsKeyUnconfirmed);
        _cluster.RunFor(90_000);

        Assert.Empty(_started);
    }

    [Theory]
    [InlineData(KeyPolicy.Once)]
    [InlineData(KeyPolicy.SkipWhileOpen)]
    [InlineData(KeyPolicy.SkipUntilStarted)]
    [InlineData(KeyPolicy.Replace)]
    internal void A_minority_only_stores_its_calls_and_one_job_runs_after_the_merge(KeyPolicy policy)
    {
        Start(3, cut: [1]);
        var first = Submit(1, Job("first", policy));
        _cluster.RunFor(100);
        var second = _cluster.Ask(1, Job("second", policy));
        _cluster.RunFor(70_000);

        Assert.True(first.IsKeyUnconfirmed);
        Assert.True(second is Submitted { IsKeyUnconfirmed: true } or Refused { Code: "KEY_TAKEN", IsKeyUnconfirmed: true });
        Assert.Empty(_started);
        var waiting = policy == KeyPolicy.Replace ? ((Submitted)second).Id : first.Id;
        var explained = Assert.IsType<Explained>(_cluster.Ask(1, new ExplainCommand("default", waiting, "")));
        Assert.Contains("reaches no majority", Assert.Single(explained.Tasks).Text, StringComparison.Ordinal);

        Heal();
        Assert.Equal([policy == KeyPolicy.Replace ? "second" : "first"], _started);
        Assert.Empty(_cluster.Notices.OfType<KeyUnconfirmed>());
    }

    [Theory]
    [InlineData(KeyPolicy.Once, false)]
    [InlineData(KeyPolicy.SkipWhileOpen, false)]
    [InlineData(KeyPolicy.SkipWhileOpen, true)]
    [InlineData(KeyPolicy.SkipUntilStarted, true)]
    internal void A_held_job_yields_to_the_open_job_of_the_majority(KeyPolicy policy, bool isDelayed)
    {
        Start(3, cut: [1]);
        var holder = Submit(2, isDelayed ? Delayed("majority", policy) : Slow("majority", policy)).Id;
        _cluster.RunFor(1_000);
        var held = Submit(1, Job("minority", policy)).Id;

        Heal();
        _cluster.RunFor(30_000);

        Assert.Equal(["majority"], _started);
        Assert.Equal((WorkflowState.Cancelled, holder), OutcomeOf(held));
    }

    [Theory]
    [InlineData(KeyPolicy.SkipUntilStarted)]
    [InlineData(KeyPolicy.Replace)]
    internal void A_held_job_runs_after_a_job_that_the_majority_has_started(KeyPolicy policy)
    {
        Start(3, cut: [1]);
        var earlier = Submit(2, Slow("earlier", policy)).Id;
        _cluster.RunFor(1_000);
        Assert.False(Submit(1, Job("later", policy)).Existing);

        Heal();
        Assert.Equal(["earlier"], _started);
        _cluster.RunFor(20_000);

        Assert.Equal(["earlier", "later"], _started);
        Assert.Equal((WorkflowState.Succeeded, null), OutcomeOf(earlier));
    }

    [Fact]
    public void A_minority_skips_no_call_for_a_job_that_the_majority_may_have_cancelled()
    {
        Start(3);
        var cancelled = Submit(2, Delayed("cancelled", KeyPolicy.SkipWhileOpen)).Id;
        _cluster.RunFor(500);
        _cluster.Cut(1);
        _cluster.RunFor(2_000);
        Assert.IsType<CancelAccepted>(_cluster.Ask(2, new CancelCommand("default", cancelled)));

        Assert.False(Submit(1, Job("later", KeyPolicy.SkipWhileOpen)).Existing);
        Heal();

        Assert.Equal(["later"], _started);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_job_that_a_node_has_accepted_just_before_it_lost_its_majority_waits_too(bool isCancelled)
    {
        Start(3);
        var planner = Owners[0];
        _cluster.IsLost = (from, to, _) => from != to && ((int)from.Value == planner || (int)to.Value == planner);
        Assert.False(Submit(planner, Delayed("a", KeyPolicy.Replace)).IsKeyUnconfirmed);
        _cluster.Cut(planner);
        _cluster.IsLost = static (_, _, _) => false;
        _cluster.RunFor(2_000);
        if (isCancelled) Assert.IsType<Operated>(_cluster.Ask(Owners[1], new CancelKeyCommand("default", Key, NewCall())));

        _cluster.RunFor(30_000);
        Assert.Empty(_started);
        Heal();

        Assert.Equal(isCancelled ? 0 : 1, _started.Count);
    }

    [Fact]
    public void The_time_for_which_a_job_is_held_counts_toward_its_delay()
    {
        Start(3, cut: [1]);
        Submit(1, Delayed("a"));
        _cluster.RunFor(30_000);

        Heal();

        Assert.Equal(["a"], _started);
    }

    [Fact]
    public void A_held_replacement_supersedes_a_job_that_is_still_waiting()
    {
        Start(3, cut: [1]);
        var earlier = Submit(2, Delayed("earlier", KeyPolicy.Replace)).Id;
        _cluster.RunFor(1_000);
        var later = Submit(1, Job("later", KeyPolicy.Replace)).Id;

        Heal();

        Assert.Equal(["later"], _started);
        Assert.Equal((WorkflowState.Cancelled, later), OutcomeOf(earlier));
    }

    [Theory]
    [InlineData(KeyPolicy.SkipWhileOpen)]
    [InlineData(KeyPolicy.Replace)]
    internal void A_call_that_both_sides_have_stored_runs_once(KeyPolicy policy)
    {
        Start(3, cut: [1]);
        var row = Slow("row", policy);
        Submit(2, row);
        _cluster.RunFor(1_000);
        Submit(1, row);

        Heal();
        _cluster.RunFor(30_000);

        Assert.Equal(["row"], _started);
        Assert.Equal((WorkflowState.Succeeded, null), OutcomeOf(row.Id));
    }

    [Theory]
    [InlineData(KeyPolicy.SkipWhileOpen, "finished", 2)]
    [InlineData(KeyPolicy.SkipWhileOpen, "running", 1)]
    [InlineData(KeyPolicy.SkipWhileOpen, "cancelled", 1)]
    [InlineData(KeyPolicy.SkipUntilStarted, "finished", 2)]
    [InlineData(KeyPolicy.SkipUntilStarted, "deleted", 2)]
    [InlineData(KeyPolicy.SkipUntilStarted, "running", 2)]
    [InlineData(KeyPolicy.SkipUntilStarted, "waiting", 1)]
    internal void A_call_that_was_skipped_for_a_job_of_both_sides_gets_its_rule_after_the_merge(KeyPolicy policy, string stage, int runs)
    {
        Start(3, cut: [1]);
        var row = stage switch
        {
            "running" => Slow("row", policy),
            "waiting" or "cancelled" => Delayed("row", policy),
            _ => Job("row", policy),
        };
        Submit(1, row);
        _cluster.RunFor(100);
        Submit(2, row);
        _cluster.RunFor(1_000);
        if (stage == "cancelled") Assert.IsType<CancelAccepted>(_cluster.Ask(2, new CancelCommand("default", row.Id)));
        if (stage == "deleted") Assert.IsType<Operated>(_cluster.Ask(2, new DeleteCommand("default", row.Id)));
        _cluster.RunFor(100);

        Assert.Equal(row.Id, Submit(1, Job("later", policy)).Id);
        Heal();
        _cluster.RunFor(40_000);

        Assert.Equal(Enumerable.Repeat("row", runs), _started);
    }

    [Theory, InlineData("by ID"), InlineData("by key"), InlineData("repeated")]
    public void A_skipped_call_gets_no_copy_if_the_majority_has_cancelled_or_received_it(string action)
    {
        Start(3, cut: [1]);
        var row = Slow("row", KeyPolicy.SkipUntilStarted);
        Submit(2, row);
        Submit(1, row);
        _cluster.RunFor(1_000);
        var later = Job("later", KeyPolicy.SkipUntilStarted);
        Assert.Equal(row.Id, Submit(1, later).Id);
        _cluster.RunFor(1_000);

        Assert.IsNotType<Refused>(_cluster.Ask(2, action switch
        {
            "by ID" => new CancelCommand("default", row.Id),
            "by key" => new CancelKeyCommand("default", Key, NewCall()),
            _ => later,
        }));
        Heal();
        _cluster.RunFor(40_000);

        Assert.Equal(action == "repeated" ? ["row", "later"] : ["row"], _started);
    }

    [Fact]
    public void A_cancellation_by_key_is_unconfirmed_and_takes_effect_after_the_merge()
    {
        Start(3, cut: [1]);
        var job = Submit(2, Delayed("a", KeyPolicy.Replace)).Id;
        _cluster.RunFor(1_000);

        AssertUnavailable(_cluster.Ask(1, new CancelKeyCommand("default", Key, NewCall())));
        Heal();

        Assert.Equal((WorkflowState.Cancelled, null), OutcomeOf(job));
    }

    [Fact]
    public void A_cancelled_job_that_waits_for_its_key_counts_only_for_its_own_cancellation()
    {
        Start(3);
        var planner = Owners[0];
        _cluster.IsLost = static (_, _, message) => message is CheckAnswers;
        var proposal = Job("cancelled");
        _cluster.Ask(planner, proposal, withinMs: 30_000);
        _cluster.RunFor(1_000);
        var cancel = new CancelKeyCommand("default", Key, NewCall());
        Assert.Equal([$"{proposal.Id}"], Cancel(cancel).Tasks);
        Assert.Equal([$"{proposal.Id}"], Cancel(cancel).Tasks);

        var next = Submit(planner, Job("next") with { Options = new SubmissionOptions { Call = NewCall() } }).Id;
        _cluster.RunFor(1_000);

        Assert.Equal((WorkflowState.Succeeded, null), OutcomeOf(next));
        Assert.Equal(0, Cancel(cancel with { Call = NewCall() }).Count);

        Operated Cancel(CancelKeyCommand command)
        {
            var reply = Assert.IsType<Operated>(_cluster.Ask(planner, command));
            _cluster.RunFor(100);
            return reply;
        }
    }

    [Fact]
    public void Only_the_cancellation_of_a_job_that_the_minority_has_accepted_is_certain()
    {
        Start(3);
        var shared = Submit(1, Delayed("shared", key: KernelCluster.GeneratedKey(1))).Id;
        _cluster.RunFor(500);
        _cluster.Cut(1);
        var own = Submit(1, Delayed("own", key: KernelCluster.GeneratedKey(2))).Id;

        AssertUnavailable(_cluster.Ask(1, new CancelCommand("default", shared)));
        AssertUnavailable(_cluster.Ask(1, new CancelCommand("default", shared)));
        Assert.IsType<CancelAccepted>(_cluster.Ask(1, new CancelCommand("default", own)));
        Heal();

        Assert.All([shared, own], job => Assert.Equal((WorkflowState.Cancelled, null), OutcomeOf(job)));
    }

    [Fact]
    public void Most_owners_in_a_minority_of_the_members_report_nothing_as_missing_and_decide_no_key()
    {
        Start(5);
        var side = Owners[..2];
        _cluster.Cut(side);
        _cluster.RunFor(2_000);
        var job = Job("a");

        Command[] lookups =
            [new FindCommand("default", Key), new GetCommand("default", job.Id, TimeSpan.Zero), new CancelCommand("default", job.Id)];
        Assert.All(lookups, lookup => AssertUnavailable(_cluster.Ask(side[0], lookup, withinMs: 30_000)));
        Assert.True(Submit(side[0], job).IsKeyUnconfirmed);
        _cluster.RunFor(5_000);
        Assert.Empty(_started);

        Heal();
        Assert.Equal(["a"], _started);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_majority_of_the_members_waits_for_the_owners_unless_it_may_decide_alone(bool decidesAlone)
    {
        Start(5, decideAloneAfter: decidesAlone ? TimeSpan.FromMinutes(1) : null);
        var owners = Owners;
        _cluster.Kill(owners[0]);
        _cluster.Kill(owners[1]);
        _cluster.RunFor(2_000);

        Assert.True(Submit(owners[2], Job("a")).IsKeyUnconfirmed);
        _cluster.RunFor(50_000);
        Assert.Empty(_started);
        _cluster.RunFor(15_000);

        Assert.Equal(decidesAlone ? 1 : 0, _started.Count);
        Assert.Equal(_started.Count, _cluster.Notices.OfType<KeyUnconfirmed>().Count());
    }

    [Theory]
    [InlineData("a", "b", false, 0)]
    [InlineData("b", "a", false, 0)]
    [InlineData("a", "b", true, 0)]
    [InlineData("b", "a", true, 0)]
    [InlineData("a", "b", false, 400)]
    [InlineData("b", "a", false, 400)]
    [InlineData("a", "b", false, 60_000)]
    [InlineData("b", "a", false, 60_000)]
    public void A_key_that_a_node_has_confirmed_just_before_it_went_down_runs_no_second_job(
        string confirmed, string rival, bool isGraceful, int behindMs)
    {
        Start(3);
        var owners = Owners;
        var (first, second, third) = (owners[0], owners[1], owners[2]);
        _cluster.SetClocks(TimeSpan.FromMilliseconds(behindMs), first, second);
        if (behindMs > 0) _cluster.RunFor(30_000);

        // The third owner hears of the first proposal too late, and nobody hears of the choice.
        _cluster.IsLost = (from, to, message) => ((int)to.Value == third && message is not (ClockAsk or ClockTell))
            || ((int)from.Value == first && CarriesChoice(message));
        Assert.False(Submit(first, Job(confirmed)).IsKeyUnconfirmed);
        if (isGraceful) _cluster.Stop(first);
        else _cluster.Kill(first);
        if (behindMs > 0)
        {
            _cluster.RunFor(500);
            _cluster.SetClocks(TimeSpan.FromMilliseconds(behindMs), third);
            _cluster.RunFor(20_000);
        }

        _cluster.Give(second, third, new Forward(1, Job(rival)));
        _cluster.IsLost = static (_, _, _) => false;
        _cluster.RunFor(180_000);

        Assert.DoesNotContain(rival, _started);
        _cluster.Restart(first);
        _cluster.RunFor(30_000);
        Assert.Equal([confirmed], _started.Distinct());

        static bool CarriesChoice(PeerMessage message) => PeerBatch.PartsOf(message).OfType<PushCells>()
            .Any(static push => push.Frames.Any(static frame => frame.Cells.Any(static cell => cell.Key.Kind == CellKind.KeyHeld)));
    }

    [Theory, InlineData(false, false), InlineData(true, false), InlineData(true, true)]
    public void Owners_that_have_shut_down_are_awaited_by_a_node_that_has_missed_their_work(bool isOwner, bool hasRestarted)
    {
        Start(5);
        var owners = Owners;
        var asked = isOwner ? owners[2] : Enumerable.Range(1, 5).Except(owners).First();
        _cluster.Cut(asked);
        _cluster.RunFor(2_000);
        Assert.False(Submit(owners[0], Job("confirmed")).IsKeyUnconfirmed);
        _cluster.RunFor(1_000);
        _cluster.IsLost = static (from, to, _) => from != to;
        foreach (var owner in owners.Where(owner => owner != asked)) _cluster.Stop(owner);
        _cluster.IsLost = static (_, _, _) => false;
        if (hasRestarted) _cluster.Reboot(asked);
        Heal();

        Assert.True(Submit(asked, Job("rival")).IsKeyUnconfirmed);
        _cluster.RunFor(60_000);

        Assert.Equal(["confirmed"], _started);
    }

    [Fact]
    public void The_last_owner_decides_keys_after_the_others_have_shut_down()
    {
        Start(3);
        _cluster.Stop(2);
        _cluster.Stop(3);
        _cluster.RunFor(2_000);

        Submit(1, Job("a"));
        _cluster.RunFor(1_000);

        Assert.Equal(["a"], _started);
    }

    [Theory]
    [InlineData(KeyPolicy.Once)]
    [InlineData(KeyPolicy.SkipWhileOpen)]
    [InlineData(KeyPolicy.SkipUntilStarted)]
    [InlineData(KeyPolicy.Replace)]
    internal void A_cancellation_by_key_on_the_majority_stops_the_job_that_the_minority_holds(KeyPolicy policy)
    {
        Start(3, cut: [1]);
        var held = Submit(1, Job("held", policy)).Id;
        _cluster.RunFor(1_000);

        Assert.IsType<Operated>(_cluster.Ask(2, new CancelKeyCommand("default", Key, NewCall())));
        Heal();

        Assert.Empty(_started);
        Assert.Equal((WorkflowState.Cancelled, null), OutcomeOf(held));
    }

    [Fact]
    public void A_race_for_a_key_does_not_wait_for_a_member_that_was_down_before()
    {
        Start(3);
        _cluster.Kill(3);
        _cluster.RunFor(10_000);

        _cluster.Begin(1, Job("a"));
        _cluster.Begin(2, Job("b"));
        _cluster.RunFor(10_000);

        Assert.Single(_started);
    }

    [Fact]
    public void Time_in_a_minority_does_not_count_as_waiting_for_the_owners()
    {
        Start(5);
        var owners = Owners;
        _cluster.Cut(owners[2]);
        _cluster.RunFor(2_000);
        Submit(owners[0], Job("majority"));
        Submit(owners[2], Job("minority"));
        _cluster.RunFor(90_000);

        // The members that don't own the key are the first to be reachable again.
        _cluster.Cut([.. Enumerable.Range(1, 5).Except(owners)]);
        _cluster.RunFor(10_000);
        Heal();

        Assert.Equal(["majority"], _started);
    }

    [Fact]
    public void Below_level_7_a_call_is_rejected_instead_of_skipped_for_a_job_that_may_have_finished()
    {
        _cluster = new KernelCluster(3);
        _cluster.CatchUp();
        Submit(2, Delayed("first", KeyPolicy.SkipWhileOpen));
        _cluster.RunFor(1_000);
        _cluster.Cut(1);
        _cluster.RunFor(30_000);

        AssertUnavailable(_cluster.Ask(1, Job("second", KeyPolicy.SkipWhileOpen), 30_000));
        Assert.False(Submit(2, Job("second", KeyPolicy.SkipWhileOpen)).Existing);
    }

    private static void AssertUnavailable(Reply reply) => Assert.Equal(RefusalReason.Unavailable, Assert.IsType<Refused>(reply).Reason);

    private void Start(int nodes, int[]? cut = null, TimeSpan? decideAloneAfter = null)
    {
        _cluster = new KernelCluster(
            nodes, meta: (node, usual) => node == 1 ? usual with { Links = _firstNodeLinks } : usual,
            adjust: (_, usual) => usual with { DecideAloneAfter = decideAloneAfter })
        {
            OnStart = start => _started.Add(start.TaskName),
        };
        _cluster.CatchUp();
        Assert.IsType<LevelAccepted>(_cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7)));
        _cluster.RunFor(1_000);
        if (cut is null) return;
        _cluster.Cut(cut);
        _cluster.RunFor(2_000);
    }

    private void Heal()
    {
        _cluster.Heal();
        _cluster.RunFor(10_000);
    }

    private CallId NewCall() => new(_cluster.NowMs * CallId.UsPerMs, 1);

    private SubmitCommand Job(string task, KeyPolicy policy = KeyPolicy.Once) => Call($"{{id: {task}, echo(1)}}", policy, Key);

    private SubmitCommand Slow(string task, KeyPolicy policy) => Call($"{{id: {task}, after(20000, 1)}}", policy, Key);

    private SubmitCommand Delayed(string task, KeyPolicy policy = KeyPolicy.Once, string key = Key) =>
        Call($"{{id: w, wait_for: {{delay: 20s}}}}, {{id: {task}, depends_on: [w], echo(1)}}", policy, key);

    private SubmitCommand Call(string tasks, KeyPolicy policy, string key)
    {
        var plain = KernelCluster.Submission(Loose.Json($"{{name: job, tasks: [{tasks}]}}"), key);
        if (policy == KeyPolicy.Once) return plain;
        var options = new SubmissionOptions { Policy = policy, Call = NewCall() };
        return plain with { Id = options.AdjustId(plain.Id), Options = options };
    }

    private Submitted Submit(int node, SubmitCommand job) => Assert.IsType<Submitted>(_cluster.Ask(node, job));

    private (WorkflowState, WorkflowId?) OutcomeOf(WorkflowId job)
    {
        var view = Assert.IsType<Shown>(_cluster.Ask(2, new GetCommand("default", job, TimeSpan.Zero))).View;
        return (view.State, view.SupersededBy);
    }
}
