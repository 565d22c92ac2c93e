using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Holds;

public sealed class KeyArbiterTests
{
    private readonly List<string> _started = [];
    private readonly KernelCluster _cluster;

    // The first has the lower ID, so it would win a conflict between equals.
    private readonly SubmitCommand[] _rivals = [.. new[] { Job("a"), Job("b") }.OrderBy(static job => job.Id)];

    public KeyArbiterTests()
    {
        _cluster = new KernelCluster(3) { OnStart = start => _started.Add(start.TaskName) };
        _cluster.RunFor(4_000);
    }

    [Fact]
    public void A_submission_that_an_unreachable_owner_has_stored_never_runs_once_its_key_is_taken()
    {
        _cluster.IsLost = static (from, to, _) => from != to && (from.Value == 1 || to.Value == 1);
        _cluster.Give(9, 1, new Forward(1, _rivals[0]));
        var acknowledged = Assert.IsType<Submitted>(_cluster.Ask(2, _rivals[1]));
        var rejected = Assert.IsType<Refused>(_cluster.Ask(3, _rivals[0]));
        _cluster.RunFor(10_000);
        _cluster.Cut(1);
        _cluster.RunFor(90_000);

        Heal();

        Assert.Equal(("KEY_TAKEN", acknowledged.Id), (rejected.Code, rejected.Holder));
        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Succeeded), (StateOf(0), StateOf(1)));
        Assert.Equal(2, _started.Count);
        Assert.Empty(_cluster.Notices.OfType<KeyUnconfirmed>());
    }

    [Theory]
    [InlineData("{tasks: [{id: holder, echo(1)}]}")]
    [InlineData("{tasks: [{id: holder, wait_for: {event: go}}]}")]
    public void A_rejected_submission_does_not_run_after_the_holder_has_been_deleted(string document)
    {
        var holder = KernelCluster.Submission(Loose.Json(document), "order");
        _cluster.IsLost = static (from, to, _) => from != to && (from.Value == 1 || to.Value == 1);
        _cluster.Give(9, 1, new Forward(1, _rivals[0]));
        _cluster.RunFor(100);
        Assert.IsType<Submitted>(_cluster.Ask(2, holder));
        _cluster.RunFor(10_000);
        _cluster.Cut(1);
        _cluster.RunFor(5_000);
        Assert.IsType<CancelAccepted>(_cluster.Ask(2, new CancelCommand("default", holder.Id)));
        Assert.IsType<Operated>(_cluster.Ask(2, new DeleteCommand("default", holder.Id)));

        Heal();

        Assert.Equal(WorkflowState.Cancelled, StateOf(0));
        Assert.DoesNotContain(_started, static task => task != "holder");
    }

    [Fact]
    public void A_minority_does_not_give_the_key_to_a_rejected_submission_because_another_caller_waits()
    {
        _cluster.IsLost = static (from, to, _) => from != to && (from.Value == 1 || to.Value == 1);
        _cluster.Give(9, 1, new Forward(1, _rivals[0]));
        Assert.IsType<Submitted>(_cluster.Ask(2, _rivals[1]));
        _cluster.RunFor(20_000);
        _cluster.Cut(1);
        _cluster.RunFor(2_000);

        var taken = Assert.IsType<Refused>(_cluster.Ask(1, Job("c")));
        Heal();

        Assert.Equal((true, WorkflowState.Cancelled, 2), (taken.IsKeyUnconfirmed, StateOf(0), _started.Count));
    }

    [Fact]
    public void Of_two_simultaneous_submissions_only_one_runs()
    {
        _cluster.Give(9, 1, new Forward(1, _rivals[1]));
        _cluster.Give(9, 2, new Forward(2, _rivals[0]));
        _cluster.RunFor(3_000);

        Assert.Equal((WorkflowState.Succeeded, WorkflowState.Cancelled), (StateOf(0), StateOf(1)));
        Assert.Equal(2, _started.Count);
        Assert.False(Assert.IsType<Refused>(_cluster.Ask(3, _rivals[1])).IsKeyUnconfirmed);
    }

    [Fact]
    public void Another_owner_confirms_a_taken_key_if_the_deciding_owner_gets_no_acknowledgment_in_time()
    {
        var planner = _cluster.Replicas[new NodeId(1)].Placement!.Map.HomeOwners(_rivals[0].Bucket)[0];
        _cluster.IsLost = (_, to, message) => to == planner && PeerBatch.PartsOf(message).Any(static part => part is PushAck);
        _cluster.Begin((int)planner.Value, _rivals[0]);
        _cluster.RunUntil(() => _started.Count > 0, 1_000);
        _cluster.IsLost = (from, to, message) => from != to && to == planner && message is not (Forward or ForwardAnswer);

        var own = Assert.IsType<Refused>(_cluster.AskOwner((int)planner.Value, _rivals[1]));
        var taken = Assert.IsType<Refused>(_cluster.Ask((int)planner.Value, _rivals[1]));

        Assert.Equal("KEY_UNDECIDED", own.Code);
        Assert.Equal(("KEY_TAKEN", _rivals[0].Id, false), (taken.Code, taken.Holder, taken.IsKeyUnconfirmed));
        Assert.Empty(_cluster.Notices.OfType<KeyUnconfirmed>());
    }

    [Fact]
    public void A_minority_accepts_a_key_as_unconfirmed_and_yields_to_the_majority()
    {
        _cluster.Cut(1);
        _cluster.RunFor(2_000);

        Assert.True(Assert.IsType<Submitted>(_cluster.Ask(1, _rivals[0])).IsKeyUnconfirmed);
        Assert.True(Assert.IsType<Refused>(_cluster.Ask(1, _rivals[1])).IsKeyUnconfirmed);
        Assert.False(Assert.IsType<Submitted>(_cluster.Ask(2, _rivals[1])).IsKeyUnconfirmed);

        Heal();
        Assert.Equal(2, _started.Count);
        Assert.Equal(_rivals[1].Id, Assert.IsType<Refused>(_cluster.Ask(1, _rivals[0])).Holder);
    }

    [Theory]
    [InlineData("0123456789abcdef0123456789abcdef", false)]
    [InlineData("schedule/nightly/1", false)]
    [InlineData("order-17", true)]
    public void Only_the_key_of_a_user_is_checked(string key, bool isChecked)
    {
        var requests = 0;
        _cluster.IsLost = (_, _, message) => message is CheckRequests && ++requests < 0;

        Assert.Equal(AckLevel.K, Assert.IsType<Submitted>(_cluster.Ask(1, Job("a", key))).Acked, AtLeast);

        Assert.Equal(isChecked, requests > 0);
    }

    [Theory, InlineData(5, 1), InlineData(5, 2), InlineData(7, 3)]
    public void A_key_is_confirmed_without_a_minority_of_many_owners(int owners, int down)
    {
        var cluster = new KernelCluster(owners, replicas: owners);
        cluster.RunFor(4_000);
        for (var node = owners; node > owners - down; node--) cluster.Kill(node);
        cluster.RunFor(4_000);

        var acknowledged = Assert.IsType<Submitted>(cluster.Ask(1, _rivals[1]));
        var rejected = Assert.IsType<Refused>(cluster.Ask(1, _rivals[0]));

        Assert.Equal(("KEY_TAKEN", acknowledged.Id), (rejected.Code, rejected.Holder));
        Assert.Equal((false, false), (acknowledged.IsKeyUnconfirmed, rejected.IsKeyUnconfirmed));
        Assert.Empty(cluster.Notices.OfType<KeyUnconfirmed>());
    }

    private static bool AtLeast(AckLevel expected, AckLevel actual) => actual >= expected;

    private static SubmitCommand Job(string task, string key = "order") =>
        KernelCluster.Submission(Loose.Json($"{{tasks: [{{id: {task}, echo(1)}}], finally: [{{id: tidy, echo(1)}}]}}"), key);

    private void Heal()
    {
        _cluster.IsLost = static (_, _, _) => false;
        _cluster.Heal();
        _cluster.RunFor(10_000);
    }

    private WorkflowState StateOf(int rival) =>
        Assert.IsType<Shown>(_cluster.Ask(2, new GetCommand("default", _rivals[rival].Id, TimeSpan.Zero))).View.State;
}
