using System.Diagnostics.Metrics;
using Swim.Client;
using Swim.Core.Contract;

namespace Swim.Node.Observability;

/// <summary>
/// Records the valid submissions that callers sent to this node, and that the cluster couldn't accept. The cause may lie on another node.
/// This class is thread-safe.
/// </summary>
internal sealed class RejectedSubmissions(Meter meter, TimeProvider clock)
{
    private const string Busy = "BUSY", Other = "other";

    private static readonly string[] Codes =
        [Busy, "QUEUE_FULL", "MEMORY_FULL", "DISK_FULL", "NAMESPACE_LIMIT", "TOO_MANY_WRITERS", "NO_REPLICA_REACHABLE", Other];

    // Labels: code
    // Watch: If it rises, look up the [error code](docs/reference/error-codes.md#overload-and-quotas).
    private readonly Counter<long> _rejected = meter.CreateCounter<long>(
        "swim_submissions_rejected_total",
        description: "Submissions to this node that were rejected because of overload, a limit or unavailable owners. Each try counts.");

    private readonly RejectionMonitor _recent = new(clock);

    /// <inheritdoc cref="RejectionMonitor.Problem"/>
    public string? Problem => _recent.Problem;

    public void BeginAtZero()
    {
        foreach (var code in Codes) _rejected.Add(0, NodeMetrics.Label("code", code));
    }

    /// <summary>Records the reply to a submission. The reply is null if the node was overloaded.</summary>
    public void OnReply(Reply? reply)
    {
        switch (reply)
        {
            case null:
                Add(Busy, "This node is overloaded. Submit more slowly, or add nodes.", isTransient: true);
                break;

            // `CALL_AHEAD` only means that the caller's clock is ahead.
            case Refused { Reason: RefusalReason.ResourceExhausted or RefusalReason.Unavailable, Code: not "CALL_AHEAD" } rejection:
                Add(rejection.Code, rejection.Message, rejection is { Code: Busy } or { Reason: RefusalReason.Unavailable });
                break;
            default:
                break;
        }
    }

    private void Add(string code, string message, bool isTransient)
    {
        _rejected.Add(1, NodeMetrics.Label("code", Codes.Contains(code) ? code : Other));
        if (isTransient) _recent.AddTransient(code, message);
        else _recent.Add(code, message);
    }
}
