using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>What a cancellation or a replacement does to a job key before and after the cluster uses level 7.</summary>
public sealed class FreedKeyTests
{
    private const string Key = "order";

    private KernelCluster _cluster = new(3);
    private ulong _calls;

    public FreedKeyTests() => _cluster.CatchUp();

    private int[] Owners => [.. _cluster.Replicas[new NodeId(1)].Placement!.Map
        .HomeOwners(Buckets.BucketOf(WorkflowId.PlaceOf("default", Key))).ToArray().Select(static owner => (int)owner.Value)];

    [Fact]
    public void A_cancelled_job_keeps_its_key_until_the_level_is_raised()
    {
        var first = Submit(new SubmissionOptions());
        Assert.Equal(1, CancelKey().Count);
        var skipped = Submit(new SubmissionOptions());
        Assert.Equal((first.Id, true), (skipped.Id, skipped.Existing));

        RaiseLevel();

        var second = Submit(new SubmissionOptions());
        Assert.Equal((false, WorkflowState.Running), (second.Existing, StateOf(second.Id)));
        Assert.Equal(WorkflowState.Cancelled, StateOf(first.Id));
    }

    [Fact]
    public void A_continuation_is_cancelled_by_its_key_once_the_level_is_raised()
    {
        var parent = Submit(new SubmissionOptions(), "parent");
        var continuation = Submit(new SubmissionOptions { After = parent.Id });
        Assert.Equal(0, CancelKey().Count);

        RaiseLevel();

        Assert.Equal([$"{continuation.Id}"], CancelKey().Tasks);
        Assert.Equal(WorkflowState.Cancelled, StateOf(continuation.Id));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Replace_cancels_a_document_that_has_started_from_level_7(bool isRaised)
    {
        if (isRaised) RaiseLevel();
        var first = Submit(new SubmissionOptions { Policy = KeyPolicy.Replace });
        Submit(new SubmissionOptions { Policy = KeyPolicy.Replace });

        Assert.Equal(isRaised ? WorkflowState.Cancelled : WorkflowState.Running, StateOf(first.Id));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_owner_that_has_missed_a_cancellation_does_not_skip_the_next_call(bool hasMissedJob)
    {
        RaiseLevel();
        var (planner, stale, informed) = (Owners[0], Owners[1], Owners[2]);
        if (hasMissedJob) Isolate(stale);
        var first = Assert.IsType<Submitted>(_cluster.Ask(planner, Call(new SubmissionOptions())));
        _cluster.RunFor(1_000);
        Isolate(stale);
        Assert.IsType<CancelAccepted>(_cluster.Ask(planner, new CancelCommand("default", first.Id)));
        _cluster.Silence(planner);
        _cluster.IsLost = static (_, _, _) => false;
        var next = Call(new SubmissionOptions());

        Assert.Equal(RefusalReason.Unavailable, Assert.IsType<Refused>(_cluster.AskOwner(stale, next)).Reason);
        _cluster.Kill(planner);

        Assert.NotEqual(first.Id, Assert.IsType<Submitted>(_cluster.Ask(informed, next)).Id);

        void Isolate(int node) => _cluster.IsLost = (from, to, _) => from != to && (int)to.Value == node;
    }

    [Fact]
    public void A_cancellation_by_ID_is_on_another_owner_when_it_is_acknowledged()
    {
        var job = Submit(new SubmissionOptions());
        var planner = Owners[0];
        _cluster.RunFor(1_000);

        Assert.IsType<CancelAccepted>(_cluster.Ask(planner, new CancelCommand("default", job.Id)));
        var survivor = Owners[1];
        _cluster.Kill(planner);
        _cluster.RunFor(30_000);

        var shown = Assert.IsType<Shown>(_cluster.Ask(survivor, new GetCommand("default", job.Id, TimeSpan.Zero)));
        Assert.Equal(WorkflowState.Cancelled, shown.View.State);
    }

    [Fact]
    public void A_minority_skips_no_later_call_for_an_open_job_but_answers_a_repetition()
    {
        RaiseLevel();
        var call = Call(new SubmissionOptions());
        var first = Ask<Submitted>(call);
        _cluster.Cut(1);
        _cluster.RunFor(30_000);

        Assert.Equal("NO_QUORUM", Ask<Refused>(Call(new SubmissionOptions())).Code);
        Assert.Equal(first.Id, Ask<Submitted>(call).Id);
    }

    [Fact]
    public void A_direct_call_that_is_repeated_after_further_renewals_finds_its_own_job()
    {
        RaiseLevel();
        var jobs = new List<(SubmitCommand Call, WorkflowId Id)>();
        for (var round = 0; round < 3; round++)
        {
            var call = Call(new SubmissionOptions());
            jobs.Add((call, Ask<Submitted>(call).Id));
            CancelKey();
        }

        Assert.Equal(3, jobs.DistinctBy(static job => job.Id).Count());
        Assert.All(jobs, job => Assert.Equal(job.Id, Ask<Submitted>(job.Call).Id));
    }

    [Theory]
    [InlineData(true, true, 1)]
    [InlineData(true, true, 2)]
    [InlineData(true, true, 3)]
    [InlineData(false, true, 1)]
    [InlineData(true, false, 1)]
    [InlineData(false, false, 1)]
    public void A_call_in_a_minority_with_the_arguments_of_a_cancelled_job_runs_if_it_is_later(bool isDirect, bool isLater, int cutRank)
    {
        RaiseLevel();
        var (minority, majority) = (Owners[cutRank - 1], Owners[cutRank % 3]);
        _cluster.Cut(minority);
        _cluster.RunFor(30_000);
        var first = Ask<Submitted>(Call(new SubmissionOptions()), majority).Id;
        if (isLater) Ask<CancelAccepted>(new CancelCommand("default", first), majority);
        var call = Call(new SubmissionOptions()) with { IsNewCall = isDirect };
        Assert.Equal(first, Ask<Submitted>(call, minority).Id);
        if (!isLater) Ask<CancelAccepted>(new CancelCommand("default", first), majority);

        Heal();

        Assert.Equal(WorkflowState.Cancelled, StateOf(first));
        Assert.Equal(isLater ? WorkflowState.Running : WorkflowState.Cancelled, StateOf(FindJob()));
        if (isLater) Assert.Equal(FindJob(), Ask<Submitted>(call).Id);
    }

    [Theory]
    [InlineData(false, true, 1)]
    [InlineData(false, true, 2)]
    [InlineData(true, true, 1)]
    [InlineData(true, true, 2)]
    [InlineData(true, true, 3)]
    [InlineData(true, false, 1)]
    public void The_id_of_a_cancelled_job_leads_to_the_copy_that_runs_for_a_later_call(bool isDeleted, bool isDirect, int cutRank)
    {
        RaiseLevel();
        var (minority, majority) = (Owners[cutRank - 1], Owners[cutRank % 3]);
        _cluster.Cut(minority);
        _cluster.RunFor(30_000);
        var id = Ask<Submitted>(Call(new SubmissionOptions()), majority).Id;
        var after = new SubmissionOptions { After = id };
        var earlier = Ask<Submitted>(Call(after, "earlier"), majority).Id;
        Ask<CancelAccepted>(new CancelCommand("default", id), majority);
        if (isDeleted) Ask<Operated>(new DeleteCommand("default", id), majority);
        var call = Call(new SubmissionOptions()) with { IsNewCall = isDirect };
        Assert.Equal(id, Ask<Submitted>(call, minority).Id);
        Assert.Equal("NO_QUORUM", Ask<Refused>(Call(after, ""), minority).Code);

        Heal();

        var copy = FindJob();
        Assert.Equal(WorkflowState.Running, StateOf(copy));
        Assert.Equal(copy, Ask<Submitted>(call).Id);
        Assert.Empty(_cluster.Notices.OfType<UnfinishedWorkflowDeleted>());
        Assert.Equal(copy, Ask<Refused>(new GetCommand("default", id, TimeSpan.FromSeconds(1)) { FollowsChain = true }).Successor);
        Assert.Equal(copy, Ask<Refused>(new CancelCommand("default", id)).Successor);
        var later = Submit(after, "later").Id;
        Assert.Equal(copy, _cluster.Replicas[new NodeId(1)].Find(later)!.AwaitedParent!.Id);
        Assert.Equal(WorkflowState.Cancelled, StateOf(earlier));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_call_in_a_minority_does_not_outlive_a_deletion_if_the_job_has_run_or_its_key_was_cancelled_later(bool hasRun)
    {
        CutFirstNode();
        var tasks = hasRun ? "{id: a, echo(1)}" : "{id: w, wait_for: {delay: 1h}}";
        var id = Ask<Submitted>(CallWith(tasks, new SubmissionOptions(), Key), 2).Id;
        Ask<Submitted>(CallWith(tasks, new SubmissionOptions(), Key));
        if (!hasRun) Ask<Operated>(new CancelKeyCommand("default", Key, NewCall()) { IsNewCall = true }, 2);
        Ask<Operated>(new DeleteCommand("default", id), 2);

        Heal();

        Assert.Equal("COLLECTED", Ask<Refused>(new FindCommand("default", Key)).Code);
        Assert.Equal("COLLECTED", Ask<Refused>(new GetCommand("default", id, TimeSpan.Zero) { FollowsChain = true }).Code);
    }

    [Fact]
    public void A_call_in_a_minority_leads_to_the_job_that_has_renewed_its_deleted_key()
    {
        CutFirstNode();
        var id = Ask<Submitted>(Call(new SubmissionOptions()), 2).Id;
        Ask<CancelAccepted>(new CancelCommand("default", id), 2);
        Ask<Operated>(new DeleteCommand("default", id), 2);
        var renewed = Ask<Submitted>(Call(new SubmissionOptions()), 2).Id;
        Submit(new SubmissionOptions());

        Heal();

        Assert.Equal(renewed, FindJob());
        Assert.Equal(renewed, Ask<Refused>(new GetCommand("default", id, TimeSpan.Zero) { FollowsChain = true }).Successor);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_call_in_a_minority_with_other_arguments_than_a_deleted_job_runs_unless_the_key_was_renewed(bool isRenewed)
    {
        CutFirstNode();
        var id = Ask<Submitted>(Call(new SubmissionOptions()), 2).Id;
        Ask<CancelAccepted>(new CancelCommand("default", id), 2);
        Ask<Operated>(new DeleteCommand("default", id), 2);
        if (isRenewed) Ask<Submitted>(Call(new SubmissionOptions()), 2);
        var held = Ask<Submitted>(Call(new SubmissionOptions(), delay: "2h")).Id;

        Heal();

        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Running), (StateOf(held), StateOf(FindJob())));
        Assert.Equal(isRenewed ? id.Content : held.Content, FindJob().Content);
    }

    [Fact]
    public void A_call_that_both_sides_have_received_stays_cancelled()
    {
        CutFirstNode();
        var call = Call(new SubmissionOptions());
        Ask<CancelAccepted>(new CancelCommand("default", Ask<Submitted>(call, 2).Id), 2);
        Ask<Submitted>(call);

        Heal();

        Assert.Equal(WorkflowState.Cancelled, StateOf(FindJob()));
    }

    [Fact]
    public void A_second_call_in_a_minority_survives_the_cancellation_of_the_first()
    {
        CutFirstNode();
        var first = Submit(new SubmissionOptions()).Id;
        Ask<Operated>(new CancelKeyCommand("default", Key, NewCall()) { IsNewCall = true }, 2);
        Assert.Equal("NO_QUORUM", Ask<Refused>(Call(new SubmissionOptions(), delay: "2h")).Code);
        Assert.Equal(first, Submit(new SubmissionOptions()).Id);

        Heal();

        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Running), (StateOf(first), StateOf(FindJob())));
    }

    [Fact]
    public void A_proposal_that_its_caller_has_cancelled_is_not_renewed()
    {
        CutFirstNode();
        Ask<CancelAccepted>(new CancelCommand("default", Ask<Submitted>(Call(new SubmissionOptions()), 2).Id), 2);
        var held = Ask<Submitted>(Call(new SubmissionOptions(), delay: "2h")).Id;
        Ask<Refused>(new CancelCommand("default", held));

        Heal();

        Assert.Equal(WorkflowState.Cancelled, StateOf(FindJob()));
    }

    [Theory, InlineData("1h"), InlineData("2m")]
    public void The_copy_of_a_proposal_keeps_its_headers_trace_and_delay(string firstDelay)
    {
        const string Trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        var headers = """{"tenant":"b"}"""u8.ToArray();
        CutFirstNode();
        Ask<CancelAccepted>(new CancelCommand("default", Ask<Submitted>(Delayed(firstDelay), 2).Id), 2);
        var call = Delayed("2m");
        Ask<Submitted>(call with { Trace = Trace, Options = call.Options! with { Headers = headers } });
        _cluster.RunFor(70_000);

        Heal();
        var copy = _cluster.Replicas[new NodeId(1)].Find(FindJob())!;
        Assert.Equal(headers, copy.Headers.ToArray());
        Assert.StartsWith(Trace, DispatchBuilder.TraceOf(copy), StringComparison.Ordinal);
        Assert.Equal(WorkflowState.Running, StateOf(copy.Id));
        _cluster.RunFor(30_000);

        Assert.Equal(WorkflowState.Succeeded, StateOf(copy.Id));

        SubmitCommand Delayed(string delay) => CallWith(
            "{id: w, wait_for: {delay: " + delay + "}}, {id: a, depends_on: [w], echo(1)}", new SubmissionOptions(), Key);
    }

    [Fact]
    public void A_minority_rejects_a_continuation_with_a_key()
    {
        RaiseLevel();
        var after = new SubmissionOptions { After = Submit(new SubmissionOptions(), "parent").Id };
        _cluster.Cut(1);
        _cluster.RunFor(30_000);

        Assert.Equal("NO_QUORUM", Ask<Refused>(Call(after)).Code);
        Heal();
        Assert.False(Submit(after).Existing);
    }

    [Fact]
    public void A_minority_rejects_a_signal_to_a_workflow_whose_key_is_unconfirmed()
    {
        RaiseLevel();
        _cluster.Cut(1);
        _cluster.RunFor(30_000);
        var proposal = Submit(new SubmissionOptions());

        Assert.Equal("NO_QUORUM", Ask<Refused>(new SignalCommand("default", proposal.Id, "go", "event", default)).Code);
    }

    [Fact]
    public void A_continuation_with_a_key_is_not_acknowledged_while_most_of_its_owners_are_down()
    {
        _cluster = new(5);
        _cluster.CatchUp();
        RaiseLevel();
        var after = new SubmissionOptions { After = Submit(new SubmissionOptions()).Id };
        var owners = Owners;
        _cluster.Kill(owners[0]);
        _cluster.Kill(owners[1]);
        _cluster.RunFor(30_000);

        Assert.Equal("NO_QUORUM", Ask<Refused>(Call(after, "next"), owners[2]).Code);
    }

    [Fact]
    public void Only_the_planner_tells_a_proposal_that_an_open_job_has_its_key()
    {
        RaiseLevel();
        var (planner, stale) = (Owners[0], Owners[1]);
        _cluster.IsLost = (from, to, _) => from != to && (int)to.Value == stale;
        Ask<Submitted>(Call(new SubmissionOptions()), planner);
        _cluster.IsLost = static (_, _, _) => false;
        var rival = Call(new SubmissionOptions(), delay: "2h");

        Assert.Equal(RefusalReason.Unavailable, Assert.IsType<Refused>(_cluster.AskOwner(stale, rival)).Reason);
        Assert.Equal("KEY_TAKEN", Ask<Refused>(rival, planner).Code);
    }

    [Theory, InlineData(true, true), InlineData(false, true), InlineData(true, false), InlineData(false, false)]
    public void A_call_that_a_minority_has_stored_runs_if_it_follows_an_unknown_cancellation(bool isDirect, bool isLater)
    {
        RaiseLevel();
        _cluster.Cut(1);
        _cluster.RunFor(30_000);
        var first = Assert.IsType<Submitted>(_cluster.Ask(2, Call(new SubmissionOptions())));
        if (isLater) CancelFirst();
        var call = Call(new SubmissionOptions(), delay: "2h") with { IsNewCall = isDirect };
        var held = Ask<Submitted>(call);
        if (!isLater) CancelFirst();

        _cluster.Heal();
        _cluster.RunFor(30_000);

        var view = Ask<Shown>(new GetCommand("default", held.Id, TimeSpan.Zero)).View;
        Assert.Equal(WorkflowState.Cancelled, view.State);
        Assert.Equal(isLater ? WorkflowState.Running : WorkflowState.Cancelled, StateOf(view.SupersededBy!.Value));
        if (isLater) Assert.Equal(view.SupersededBy, Ask<Submitted>(call).Id);

        void CancelFirst()
        {
            Assert.IsType<CancelAccepted>(_cluster.Ask(2, new CancelCommand("default", first.Id)));
            _cluster.RunFor(1_000);
        }
    }

    [Theory, InlineData(1), InlineData(2)]
    public void A_cancellation_fails_if_silent_members_may_have_all_copies_of_a_continuation(int silent)
    {
        RaiseLevel();
        var mute = Owners[^silent..];
        _cluster.IsLost = (from, _, message) => message is ContinuationsResponse && mute.Contains((int)from.Value);

        var reply = _cluster.Ask(Owners[0], new CancelKeyCommand("default", Key, NewCall()) { IsNewCall = true });

        Assert.Equal(silent == 2 ? RefusalReason.Unavailable : (RefusalReason?)null, (reply as Refused)?.Reason);
    }

    [Fact]
    public void The_key_of_a_continuation_stays_taken_after_its_cancelled_use_has_expired()
    {
        var second = TimeSpan.FromSeconds(1);
        _cluster = new(3, forgetting: new() { Retention = 5 * second, Grace = 4 * second, HintTtl = second });
        _cluster.CatchUp();
        RaiseLevel();
        var after = new SubmissionOptions { After = Submit(new SubmissionOptions(), "parent").Id };
        var cancelled = Submit(after);
        CancelKey();
        var current = Submit(after);
        _cluster.RunFor(60_000);
        Assert.Equal("NOT_FOUND", Ask<Refused>(new GetCommand("default", cancelled.Id, TimeSpan.Zero)).Code);

        Assert.Equal(current.Id, Submit(after).Id);
    }

    private CallId NewCall() => new(_cluster.NowMs * CallId.UsPerMs, ++_calls);

    private void CutFirstNode()
    {
        RaiseLevel();
        _cluster.Cut(1);
        _cluster.RunFor(30_000);
    }

    private void Heal()
    {
        _cluster.Heal();
        _cluster.RunFor(30_000);
    }

    private WorkflowId FindJob() => Ask<Found>(new FindCommand("default", Key)).Id;

    private void RaiseLevel() => Ask<LevelAccepted>(new RaiseLevelCommand(ClusterVersion.V7));

    private Operated CancelKey() => Ask<Operated>(new CancelKeyCommand("default", Key, NewCall()) { IsNewCall = true });

    private WorkflowState StateOf(WorkflowId id) => Ask<Shown>(new GetCommand("default", id, TimeSpan.Zero)).View.State;

    private Submitted Submit(SubmissionOptions options, string key = Key) => Ask<Submitted>(Call(options, key));

    private SubmitCommand Call(SubmissionOptions options, string key = Key, string delay = "1h") =>
        CallWith("{id: a, echo(1)}, {id: w, depends_on: [a], wait_for: {delay: " + delay + "}}", options, key);

    private SubmitCommand CallWith(string tasks, SubmissionOptions options, string key)
    {
        var plain = KernelCluster.Submission(Loose.Json("{name: job, tasks: [" + tasks + "]}"), key);
        options = options with { Call = NewCall() };
        return plain with { Id = options.AdjustId(plain.Id), Options = options, IsNewCall = true };
    }

    private T Ask<T>(Command command, int node = 1)
    {
        var reply = Assert.IsType<T>(_cluster.Ask(node, command));
        _cluster.RunFor(1_000);
        return reply;
    }
}
