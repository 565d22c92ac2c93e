using Google.Protobuf;
using Swim.Client;
using Swim.Client.Keys;
using Swim.V1;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Reduces the keyed rows of one save to their net effect. A relay can't do that, because the rows may fall into different batches, and
/// a job may start before the row that cancels or replaces it is sent.
/// </summary>
internal static class NetEffect
{
    /// <summary>Returns the rows that must not be saved. <paramref name="rows"/> are in the order of their calls.</summary>
    public static List<SwimOutboxRow> Reduce(IEnumerable<(SwimOutboxRow Row, SubmitWorkflowRequest Request)> rows)
    {
        var dropped = new List<SwimOutboxRow>();
        foreach (var calls in rows.Select(static row => new Call(row.Row, row.Request)).GroupBy(static call => KeyOrder.KeyOf(call.Request)))
        {
            var kept = new Stack<Call>();
            foreach (var call in calls)
            {
                while (kept.TryPeek(out var earlier) && Overrides(call, earlier)) dropped.Add(kept.Pop().Row);
                if (kept.TryPeek(out var holder) && IsSkippedFor(call, holder))
                {
                    TakeOverCallId(holder, call);
                    dropped.Add(call.Row);
                }
                else
                {
                    kept.Push(call);
                }
            }
        }

        return dropped;
    }

    private static bool Overrides(Call later, Call earlier) =>
        CancelRows.IsCancel(later.Request) || (later.Request.IfKeyExists == IfKeyExists.Replace && later.Row.Name == earlier.Row.Name);

    private static bool IsSkippedFor(Call later, Call holder) =>
        later.Row.Name == holder.Row.Name && later.Request.IfKeyExists == holder.Request.IfKeyExists
        && (OlderNodes.HasKeyRule(later.Request) || later.Row.HasBusinessKey);

    // Another caller may have cancelled the key between the two calls, and that must not cancel the later one.
    private static void TakeOverCallId(Call holder, Call skipped)
    {
        holder.Request.CallId = skipped.Request.CallId;
        holder.Row.Request = holder.Request.ToByteArray();
    }

    private sealed record Call(SwimOutboxRow Row, SubmitWorkflowRequest Request);
}
