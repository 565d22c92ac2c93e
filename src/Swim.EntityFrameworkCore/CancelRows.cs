using Swim.Client;
using Swim.V1;

namespace Swim.EntityFrameworkCore;

/// <summary>
/// Encodes <c>db.Cancel</c> calls as outbox rows. A cancellation is stored as a submission request without a document, so the table needs
/// no new column.
/// </summary>
internal static class CancelRows
{
    public const string Name = "swim:cancel";

    // Stored rows have this format name, and relays recognize a cancellation by it.
    private const string CancelFormat = "json4";

    public static Submission Write(string key, string @namespace) =>
        new(new SubmitWorkflowRequest { Namespace = @namespace, IdempotencyKey = key, Format = CancelFormat }) { Name = Name };

    public static bool IsCancel(SubmitWorkflowRequest request) => request is { Document.Length: 0, Format: CancelFormat };

    /// <summary>Returns the idempotency key for a row that was enqueued without a key.</summary>
    public static string GeneratedKeyOf(Guid rowId) => $"outbox-{rowId:N}";

    /// <summary>
    /// Returns true if a cancellation by key can apply to the row's request. Such a request needs a call ID, which orders it relative to
    /// the cancellation even if the cancellation arrives first.
    /// </summary>
    public static bool IsCancellableByKey(SubmitWorkflowRequest request, Guid rowId) =>
        request.IdempotencyKey.Length > 0 && request.IdempotencyKey != GeneratedKeyOf(rowId);

    public static CancelByKeyRequest Read(SubmitWorkflowRequest request) =>
        new() { Namespace = request.Namespace, Key = request.IdempotencyKey, CallId = request.CallId };
}
