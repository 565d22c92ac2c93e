using Google.Protobuf;
using Microsoft.EntityFrameworkCore;
using Swim.Client.Keys;
using Swim.V1;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Reduces a context's unsaved outbox rows for each key to their net effect. For example, a cancellation removes an earlier job with its
/// key. A relay can't do that, because the rows may fall into different batches. The reduction happens at each call instead of at the save,
/// because an interceptor can add rows after the save has started.
/// </summary>
internal sealed class RowCoalescer(DbContext db)
{
    private readonly Dictionary<(string Namespace, string Key), Stack<Call>> _unsavedByKey = [];

    /// <summary>Detaches the rows that a new row cancels or replaces. Returns false if the new row itself would be skipped.</summary>
    /// <param name="row">The new row.</param>
    /// <param name="request">The request in that row.</param>
    /// <param name="dependsOn">The transaction whose rollback would invalidate the row, if any.</param>
    public bool TryAdd(SwimOutboxRow row, SubmitWorkflowRequest request, TransactionState? dependsOn)
    {
        if (!CancelRows.IsCancellableByKey(request, row.Id)) return true;
        var (key, call) = (KeyOrder.KeyOf(request), new Call(row, request, dependsOn));
        if (!_unsavedByKey.TryGetValue(key, out var calls)) _unsavedByKey[key] = calls = new();

        // Two rows can be combined only if they will be saved or dropped together.
        while (calls.TryPeek(out var earlier) && earlier.DependsOn == dependsOn && db.Entry(earlier.Row).State == EntityState.Added)
        {
            if (Overrides(call, earlier))
            {
                db.Entry(calls.Pop().Row).State = EntityState.Detached;
                continue;
            }

            if (!IsSkippedFor(call, earlier)) break;

            // The earlier row takes the later call's ID. Another caller may have cancelled the key between the two calls, and that
            // cancellation must not apply to the later call.
            earlier.Request.CallId = request.CallId;
            earlier.Row.Request = earlier.Request.ToByteArray();
            return false;
        }

        calls.Push(call);
        return true;
    }

    /// <summary>Stops tracking all rows, after they have been saved or discarded.</summary>
    public void Clear() => _unsavedByKey.Clear();

    private static bool Overrides(Call later, Call earlier) =>
        CancelRows.IsCancel(later.Request) || (later.Request.IfKeyExists == IfKeyExists.Replace && IsSameWork(later, earlier));

    private static bool IsSkippedFor(Call later, Call earlier) =>
        IsSameWork(later, earlier) && later.Request.IfKeyExists == earlier.Request.IfKeyExists
        && (later.Request.HasKeyRule || later.Row.HasBusinessKey);

    // A continuation's key is unique only for its parent.
    private static bool IsSameWork(Call later, Call earlier) =>
        later.Row.Name == earlier.Row.Name && later.Request.After == earlier.Request.After;

    private sealed record Call(SwimOutboxRow Row, SubmitWorkflowRequest Request, TransactionState? DependsOn);
}
