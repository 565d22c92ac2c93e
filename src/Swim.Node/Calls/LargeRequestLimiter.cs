using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Client.Buffers;
using Swim.Core.State;
using Swim.Node.Observability;

namespace Swim.Node.Calls;

/// <summary>
/// Middleware that limits the memory of the large requests that a node holds at once, from their first bytes until their response. It also
/// accounts for responses that clients haven't read yet. This class is thread-safe.
/// </summary>
/// <remarks>
/// A request that doesn't fit is rejected instead of delayed, because unread HTTP/2 streams would use up the flow-control window of their
/// connection. Only bytes that have arrived count, not the length that the sender announces.
/// </remarks>
/// <param name="shares">
/// The node's memory budgets. A large request is rejected while the other requests fill the budget for one buffer.
/// </param>
/// <param name="heapBytes">The heap limit of the whole process.</param>
internal sealed class LargeRequestLimiter(MemoryShares shares, long heapBytes)
{
    // A request is in memory several times: as bytes, as text, and as the objects that are parsed from that text.
    private const int Copies = 6;

    // While a request arrives, a growing buffer exists together with its replacement, which is twice as large.
    private const int CopiesWhileArriving = 3;

    private readonly Lock _gate = new();
    private long _rejections;
    private long _abortCount;

    public BufferQuota Uploads { get; } = new(shares.OfBuffer);

    public BufferQuota UnreadResponses { get; } = new(2 * shares.OfBuffer);

    public long Rejections => Interlocked.Read(ref _rejections);

    /// <summary>True for an application's endpoints, which reject only what could fill the heap while it arrives.</summary>
    public bool IsInApplication { get; init; }

    /// <summary>Once the other uploads hold this many bytes, a slow upload is considered to block them.</summary>
    public long UploadPressureBytes => IsInApplication ? heapBytes / Copies : Uploads.Limit;

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public Func<TransferLog?>? Log { get; init; }

    private long RequestBytesMax => heapBytes / (IsInApplication ? CopiesWhileArriving : Copies);

    public Task InvokeAsync(HttpContext http, MethodRule rule, RequestDelegate next) =>
        rule.Audience is Audience.Users or Audience.Visitors ? CountAsync(http, next) : next(http);

    /// <summary>Updates an upload's reservation to the bytes that have arrived so far. Throws if there is no capacity for them.</summary>
    public void Grow(BufferQuota.Reservation upload, long bytes)
    {
        if (bytes > RequestBytesMax) throw TooLarge();
        lock (_gate)
        {
            var fits = upload.BytesOfOthers < (IsInApplication ? RequestBytesMax : Uploads.Limit);
            upload.Resize(!fits ? 0 : IsInApplication ? bytes : shares.WeightOf(bytes));
            if (fits) return;
        }

        Interlocked.Increment(ref _rejections);
        throw Busy();
    }

    /// <summary>
    /// Aborts the call of a client that is too slow. Only the 1st, 2nd, 4th, 8th and so on are logged, so that the log isn't flooded.
    /// </summary>
    public void Abort(HttpContext http)
    {
        var client = http.Connection.RemoteIpAddress;
        http.Abort();
        var count = Interlocked.Increment(ref _abortCount);
        if (long.IsPow2(count)) Log?.Invoke()?.Aborted(client?.ToString() ?? "a local client", count);
    }

    private async Task CountAsync(HttpContext http, RequestDelegate next)
    {
        using var transfer = new TransferMonitor(this, http);
        var body = new CountedBody(http.Request.BodyReader, transfer);
        var (input, output) = (http.Features.Get<IRequestBodyPipeFeature>(), http.Features.GetRequiredFeature<IHttpResponseBodyFeature>());
        var isGrpc = http.Request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true;
        var response = isGrpc ? new CountedResponse(output, transfer) : null;
        http.Features.Set(transfer);
        http.Features.Set<IRequestBodyPipeFeature>(body);
        if (response is not null) http.Features.Set<IHttpResponseBodyFeature>(response);
        try
        {
            await next(http).ConfigureAwait(false);
            // gRPC doesn't flush a unary response.
            if (response is { HasOverflow: true }) await response.FlushAsync().ConfigureAwait(false);
        }
        catch (Exception failure) when (transfer.IsAborted && failure is OperationCanceledException or IOException)
        {
            // The call was aborted, so there is no client left to report the error to.
        }
        finally
        {
            http.Features.Set<TransferMonitor>(null);
            http.Features.Set(input);
            http.Features.Set(output);
        }
    }

    private static RpcException Busy() => ApiErrors.Of(
        StatusCode.ResourceExhausted,
        "BUSY",
        "This node is busy with other large requests. Try again in 1 s, or use another node.",
        retryable: true,
        TimeSpan.FromSeconds(1));

    private RpcException TooLarge() => ApiErrors.Of(
        StatusCode.ResourceExhausted,
        MemoryShares.NotEnough,
        $"This request has more than {MemoryShares.Text(RequestBytesMax)}, a {(IsInApplication ? "third" : "sixth")} of the node's heap: "
        + "send smaller batches, pass large data by reference, or give the node more memory.");
}
