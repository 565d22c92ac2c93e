using Swim.Core.Contract;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>One rollout would replace all voters of a majority workflow.</summary>
public sealed class EphemeralVotersTests
{
    private const string Document = """{"name":"w","tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":2}}]}""";
    private static readonly SubmitCommand Majority = KernelCluster.Submission("""{"consistency":"majority",""" + Document[1..]);

    private readonly KernelCluster _cluster = new(4, absent: 1, meta: static (node, usual) => usual with { IsEphemeral = node == 4 });

    [Fact]
    public void Majority_is_refused_until_the_ephemeral_member_has_left_and_any_is_taken()
    {
        _cluster.Join(4);
        var refusal = Assert.IsType<Refused>(_cluster.Ask(1, Majority));
        Assert.Equal((RefusalReason.FailedPrecondition, "EPHEMERAL_MEMBER"), (refusal.Reason, refusal.Code));
        Assert.Contains("member n4", refusal.Message, StringComparison.Ordinal);
        Assert.IsType<Submitted>(_cluster.Ask(1, KernelCluster.Submission(Document, "other")));
        _cluster.Kill(4);
        Assert.IsType<Refused>(_cluster.Ask(1, Majority));
        _cluster.Gone(4);
        Assert.IsType<Submitted>(_cluster.Ask(1, Majority));
    }

    [Fact]
    public void A_submission_from_before_may_be_repeated()
    {
        Assert.IsType<Submitted>(_cluster.Ask(1, Majority));
        _cluster.Join(4);
        _cluster.RunFor(3_000);
        Assert.True(Assert.IsType<Submitted>(_cluster.Ask(1, Majority)).Existing);
    }

    [Fact]
    public void A_schedule_of_such_a_workflow_is_refused_too()
    {
        _cluster.Join(4);
        var save = new ScheduleCommand("default", "s", ScheduleAction.Create) { Timing = new("@every 10s"), Definition = Majority.Definition };
        Assert.Equal("EPHEMERAL_MEMBER", Assert.IsType<Refused>(_cluster.Ask(1, save)).Code);
    }
}
