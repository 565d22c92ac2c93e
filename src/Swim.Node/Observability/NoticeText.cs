using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Placement;

namespace Swim.Node.Observability;

/// <summary>Formats the notices of the membership protocol as sentences for the log.</summary>
internal static class NoticeText
{
    public static string Of(Notice notice) => notice switch
    {
        MemberJoined m => Text($"{m.Name} ({m.Id}) joined; epoch {m.Epoch}"),
        MemberSuspected m => Text($"{m.Name} ({m.Id}) is suspected; incarnation {m.Incarnation}"),
        MemberRefuted m =>
            Text($"{m.Name} ({m.Id}) is alive; it was considered {m.Was.ToString().ToLowerInvariant()}; incarnation {m.Incarnation}"),
        MemberDied m => Text($"{m.Name} ({m.Id}) is dead; incarnation {m.Incarnation}"),
        MemberLeft m => $"{m.Name} ({m.Id}) left",
        MemberForgotten m => Text($"{m.Name} ({m.Id}) was removed, up to epoch {m.Epoch}"),
        MemberFlaps m => $"{m.Name} ({m.Id}) is flapping: no new tasks until 5 minutes after it was last dead",
        MemberSteady m => $"{m.Name} ({m.Id}) gets new tasks again",
        AccusationRefuted m =>
            Text($"Another node reported this node as {m.Told.ToString().ToLowerInvariant()}; refuted with incarnation {m.Incarnation}"),
        EpochAdopted m => Text($"This node continues with epoch {m.Epoch}: the others already know the one before"),
        VoteWithheld m =>
            $"{m.Name} ({m.Id}) did not answer, but this node does not report it as suspect yet: {DescribeSelfDoubt(m.Reason)}",
        HearsNobody m => Text(
            $"This node is isolated: it has received nothing for {m.For.TotalMilliseconds:0} ms. It reports no member as suspect for now"),
        LoopWasLate m => Text($"This node was delayed by {m.By.TotalMilliseconds:0} ms: it is overloaded, or was suspended"),
        ClocksJumped m => Text($"The clock of this machine was changed by {m.By.TotalMilliseconds:0} ms"),
        InputRejected m => Text($"Rejected membership input: {m.Reason}, {m.Count} so far"),
        _ => notice.ToString(),
    };

    /// <summary>
    /// Explains why this node, after a probe got no response, suspects a problem of its own instead of the member's failure.
    /// </summary>
    public static string DescribeSelfDoubt(DoubtReason reason) => reason switch
    {
        DoubtReason.RecentTraffic => "other messages from it arrived meanwhile",
        DoubtReason.NacksMissing => "no other member confirmed that it is silent",
        DoubtReason.HearsNobody => "no other member was heard from either",
        _ => "several members failed in a row",
    };

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
