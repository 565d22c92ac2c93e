using Swim.Client;
using Swim.V1;

namespace Swim.EntityFrameworkCore;

/// <summary>
/// Writes and reads the rows of <c>db.Cancel</c>. Such a row has a request without a document, so the table needs no new column. A relay
/// before version 0.5 submits it as a workflow. Every node refuses that, and so the row stays for a newer relay.
/// </summary>
internal static class CancelRows
{
    public const string Name = "swim:cancel";

    public static Submission Write(string key, string @namespace) =>
        new(new SubmitWorkflowRequest { Namespace = @namespace, IdempotencyKey = key, Format = OlderNodes.NewJson }) { Name = Name };

    public static bool IsCancel(SubmitWorkflowRequest request) => request is { Document.Length: 0, Format: OlderNodes.NewJson };

    /// <summary>The key of a row whose caller has given none.</summary>
    public static string DrawnKeyOf(Guid row) => $"outbox-{row:N}";

    /// <summary>True if the request of that row needs a call ID, by which a cancel knows it even if it arrives first.</summary>
    public static bool MayReach(SubmitWorkflowRequest request, Guid row) =>
        request is { After.Length: 0, IdempotencyKey.Length: > 0 } && request.IdempotencyKey != DrawnKeyOf(row);

    public static CancelByKeyRequest Read(SubmitWorkflowRequest request) =>
        new() { Namespace = request.Namespace, Key = request.IdempotencyKey, CallId = request.CallId };
}
