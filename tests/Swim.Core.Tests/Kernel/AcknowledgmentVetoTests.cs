using System.Collections.Immutable;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Kernel;

public sealed class AcknowledgmentVetoTests
{
    private readonly AcknowledgmentVeto _veto = new(At(45));

    [Theory]
    [InlineData(false, AckLevel.K, AckLevel.K)]
    [InlineData(false, AckLevel.K, AckLevel.K, MemberState.Alive, MemberState.Dead, MemberState.Left)]
    [InlineData(false, AckLevel.Local, AckLevel.Local, MemberState.Alive)]
    [InlineData(true, AckLevel.K, AckLevel.Local, MemberState.Alive)]
    [InlineData(true, AckLevel.Local, AckLevel.Local, MemberState.Dead)]
    [InlineData(true, AckLevel.K, AckLevel.K, MemberState.Alive, MemberState.Dead, MemberState.Dead)]
    internal void A_flag_is_needed_without_copies_or_a_majority(bool expected, AckLevel asked, AckLevel acked, params MemberState[] peers)
    {
        var meta = new MemberMeta("node", "localhost", 1, 2, 3, "", 1);
        var records = peers.Prepend(MemberState.Alive).Select((state, at) => new MemberRecord(new((ulong)at + 1), 1, 0, state, meta));
        var members = new MembersSnapshot(1, records.ToImmutableSortedDictionary(static one => one.Id, static one => one), 0);
        var submit = new SubmitCommand(default, "default", "", default, default, asked);

        Assert.Equal(expected, AcknowledgmentVeto.NeedsFlag(submit, new Submitted(default, acked, false), members, new NodeId(1)));
    }

    [Fact]
    public void A_flag_lasts_from_the_request_until_all_work_has_been_replicated_for_a_while()
    {
        Assert.False(_veto.BeginRenewal(At(0), isFullyReplicated: false));
        _veto.RequestFlag(At(1));

        Assert.True(_veto.BeginRenewal(At(100), isFullyReplicated: false));
        Assert.True(_veto.BeginRenewal(At(144), isFullyReplicated: true));
        Assert.False(_veto.BeginRenewal(At(145), isFullyReplicated: true));
    }

    [Fact]
    public void After_a_silence_a_flag_counts_only_once_the_node_reaches_a_majority()
    {
        Assert.True(_veto.OnRenewed(At(0), reachesMajority: true));
        Assert.True(_veto.OnRenewed(At(44), reachesMajority: false));
        Assert.False(_veto.OnRenewed(At(89), reachesMajority: false));
        Assert.False(_veto.OnRenewed(At(90), reachesMajority: false));
        Assert.True(_veto.OnRenewed(At(91), reachesMajority: true));
    }

    [Fact]
    public void A_member_that_could_never_register_counts_as_silent()
    {
        _veto.BeginRenewal(At(0), isFullyReplicated: true);
        _veto.BeginRenewal(At(45), isFullyReplicated: false);

        Assert.False(_veto.OnRenewed(At(45), reachesMajority: false));
    }

    private static TimeSpan At(int second) => TimeSpan.FromSeconds(second);
}
