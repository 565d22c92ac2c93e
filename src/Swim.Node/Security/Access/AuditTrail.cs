using System.Text.Json;
using System.Text.Json.Serialization;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Http;

namespace Swim.Node.Security.Access;

/// <summary>
/// Records who changed what and whose calls were rejected, as one JSON object per line. It never contains arguments or tokens. Rejections
/// are throttled per address, so that an attacker can't fill the disk.
/// </summary>
internal sealed class AuditTrail(AuditFile file, NodeId self, TimeProvider clock) : IDisposable
{
    private const int RejectionsPerSecondMax = 10, AddressesMax = 100, SubjectLengthMax = 255;
    private static readonly JsonSerializerOptions Json = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };
    private static readonly TimeSpan RejectionWindow = TimeSpan.FromSeconds(1);
    private readonly Dictionary<string, int> _rejectionsByAddress = [];
    private readonly string _node = $"{self}";

    // Ends the current window. It runs only while there are rejections to count.
    private Timer? _window;

    /// <summary>
    /// Records a call before it changes anything. Returns false if the line can't be written, in which case the call must be rejected.
    /// </summary>
    public bool TryBegin(ApiCall call) => Write(call, "BEGUN");

    /// <summary>Records the result of a call, before its response is sent.</summary>
    public void End(ApiCall call)
    {
        if (call.HasAuditBegun) Write(call, call.Denied?.Code ?? ResultOf(call.Http));
        else if (call.Denied is { } denial) RecordRejection(call, denial);
        else if (call.Http.Features.Get<HttpRefusal>() is { Status: StatusCodes.Status403Forbidden } rejection)
            RecordRejection(call, Denial.Forbidden(rejection.Message));
    }

    /// <summary>Records the result of a direct call, before it returns.</summary>
    public void End(ApiCall call, StatusCode status)
    {
        if (call.HasAuditBegun) Write(call, call.Denied?.Code ?? (status == StatusCode.OK ? "OK" : EnumName.Of(status)));
        else if (call.Denied is { } denial) RecordRejection(call, denial);
    }

    /// <summary>Records a rejected call. If its address has had too many rejections in this second, the call is only counted.</summary>
    public void RecordRejection(ApiCall call, Denial denial)
    {
        if (TryCountRejection(call.Address)) Write(call, denial.Code);
    }

    public void Dispose()
    {
        Flush();
        file.Dispose();
    }

    // Writes the number of rejections that got no line of their own, and resets the counts.
    private void Flush()
    {
        lock (_rejectionsByAddress)
        {
            _window?.Dispose();
            _window = null;
            foreach (var (address, count) in _rejectionsByAddress.Where(static entry => entry.Value > RejectionsPerSecondMax))
            {
                var omitted = count - RejectionsPerSecondMax;
                Append(new { time = clock.GetUtcNow(), node = _node, address, result = "MORE_REFUSED", count = omitted });
            }

            _rejectionsByAddress.Clear();
        }
    }

    private bool TryCountRejection(string address)
    {
        lock (_rejectionsByAddress)
        {
            _window ??= new Timer(_ => Flush(), null, RejectionWindow, Timeout.InfiniteTimeSpan);
            if (_rejectionsByAddress.Count >= AddressesMax && !_rejectionsByAddress.ContainsKey(address)) address = "others";
            return (_rejectionsByAddress[address] = _rejectionsByAddress.GetValueOrDefault(address) + 1) <= RejectionsPerSecondMax;
        }
    }

    // A gRPC call that fails before its first message has its status in the headers.
    private static string ResultOf(HttpContext http) => http.RequestAborted.IsCancellationRequested ? "CANCELLED"
        : Enum.TryParse<StatusCode>(http.Response.Headers.GrpcStatus, out var status) && status != StatusCode.OK ? EnumName.Of(status)
        : http.Response.StatusCode < StatusCodes.Status400BadRequest ? "OK" : $"HTTP_{http.Response.StatusCode}";

    private bool Write(ApiCall call, string result) => Append(new
    {
        time = clock.GetUtcNow(),
        node = _node,
        call = call.Id,
        name = call.Name,
        token_id = call.Token?.IdText,
        address = call.Address,
        method = call.Rule.Name,
        @namespace = call.Namespace,
        subject = call.Subject?[..Math.Min(call.Subject.Length, SubjectLengthMax)],
        granted = call.Granted,
        dry_run = call.IsDryRun ? true : (bool?)null,
        result,
    });

    private bool Append<T>(T line) => file.TryAppend(JsonSerializer.SerializeToUtf8Bytes(line, Json));
}
