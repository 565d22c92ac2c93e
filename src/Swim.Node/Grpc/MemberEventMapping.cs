using System.Globalization;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Replication;
using Swim.Node.Hosting;
using Swim.Node.Observability;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>Converts membership updates to the messages of the <c>WatchMembers</c> stream.</summary>
internal static class MemberEventMapping
{
    /// <summary>Returns the message for an update, or null if the update is of no interest to clients.</summary>
    public static WatchMembersResponse? ToProto(MemberUpdate update, MembershipLoop membership, Func<MemberRecord, Member> memberToProto)
    {
        if (update is MemberListUpdate list)
        {
            var view = new MembersView { ViewFingerprint = ProtoMapping.Hex(list.Members.Fingerprint), Dropped = list.Dropped };
            view.Members.AddRange(list.Members.Members.Values.Where(member => !membership.IsRemoved(member)).Select(memberToProto));
            return new WatchMembersResponse { Snapshot = view };
        }

        var memberEvent = (MemberEventUpdate)update;
        var (kind, detail) = Describe(memberEvent);
        if (kind == MemberEventKind.Unspecified) return null;
        return new WatchMembersResponse
        {
            Event = new MemberEvent
            {
                Kind = kind,
                Detail = detail,
                UnixMs = memberEvent.UnixMs,
                Member = memberEvent.Member is { } member ? memberToProto(member) : null,
            },
        };
    }

    private static (MemberEventKind Kind, string Detail) Describe(MemberEventUpdate memberEvent) => memberEvent.Cause switch
    {
        null => (MemberEventKind.Updated, memberEvent.Member is { } member
            ? Text($"incarnation {member.Incarnation}{(member.Meta.IsLeaving ? ", leaving" : member.Meta.IsDraining ? ", accepts no new tasks" : "")}")
            : ""),
        MemberJoined m => (MemberEventKind.Joined, Text($"epoch {m.Epoch}")),
        MemberSuspected m => (MemberEventKind.Suspected, Text($"incarnation {m.Incarnation}")),
        MemberRefuted m => (MemberEventKind.Refuted, Text($"was {m.Was.ToString().ToLowerInvariant()}, incarnation {m.Incarnation}")),
        MemberDied m => (MemberEventKind.Died, Text($"incarnation {m.Incarnation}")),
        MemberLeft => (MemberEventKind.Left, ""),
        MemberForgotten m => (MemberEventKind.Removed, Text($"up to epoch {m.Epoch}")),
        UdpBroken { Way: Swim.Core.Membership.ReachWay.Helper } => (MemberEventKind.UdpBroken, "answers through another member"),
        UdpBroken => (MemberEventKind.UdpBroken, "answers over gRPC"),
        UdpWorks => (MemberEventKind.UdpWorks, ""),
        VoteWithheld m => (MemberEventKind.VoteWithheld, NoticeText.DescribeSelfDoubt(m.Reason)),
        AccusationRefuted m =>
            (MemberEventKind.Accused,
                Text($"was reported {m.Told.ToString().ToLowerInvariant()}; refuted with incarnation {m.Incarnation}")),
        IdentityConflict m => (MemberEventKind.Conflict, $"at {m.Address} and at {m.OtherAddress}"),
        LoopWasLate m => (MemberEventKind.LoopLate, Text($"by {m.By.TotalMilliseconds:0} ms")),
        ClocksJumped m => (MemberEventKind.ClockJumped, Text($"by {m.By.TotalMilliseconds:0} ms")),
        NoCommonVersion m =>
            (MemberEventKind.Rejected,
                Text($"the node at {m.Address} speaks version {m.Theirs} of the membership protocol, this one {m.Own}")),
        InputRejected m => (MemberEventKind.Rejected, Text($"{m.Reason}, {m.Count} so far")),
        HearsNobody m =>
            (MemberEventKind.HearsNobody, Text($"isolated for {m.For.TotalMilliseconds:0} ms: it reports no member as suspect for now")),
        ClockIsOff { ByMs: 0 } => (MemberEventKind.ClockRight, ""),
        ClockIsOff m =>
            (MemberEventKind.ClockOff,
                Text($"{Math.Abs(m.ByMs)} ms {(m.ByMs > 0 ? "ahead of" : "behind")} the others: it accepts no writes")),
        StampRefused m =>
            (MemberEventKind.StampRefused, Text($"it rejects this node's writes: their timestamps are {m.AheadMs} ms ahead of its clock")),
        MemberFlaps => (MemberEventKind.Flaps, "no new tasks until 5 minutes after it was last dead"),
        MemberSteady => (MemberEventKind.Steady, "gets new tasks again"),
        _ => (MemberEventKind.Unspecified, ""),
    };

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
