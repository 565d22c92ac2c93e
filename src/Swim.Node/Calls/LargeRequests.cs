using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Client.Buffers;
using Swim.Core.Cells;
using Swim.Node.Observability;

namespace Swim.Node.Calls;

/// <summary>
/// Bounds the large requests that a node holds at once, from their first bytes to their answer. A request is refused and does not wait,
/// since unread HTTP/2 streams would use up the window of their connection. Only bytes that have arrived count, and not the length
/// that a sender announces. It also counts the responses that clients haven't read yet. Thread-safe.
/// </summary>
/// <param name="shares">While the other requests fill a buffer, a large one is refused.</param>
/// <param name="heapBytes">What the whole process may use.</param>
internal sealed class LargeRequests(MemoryShares shares, long heapBytes)
{
    // A request is in memory as bytes, as text, and as what is read from that text.
    private const int Copies = 6;

    // A growing buffer and its successor, which is twice as large.
    private const int CopiesWhileArriving = 3;

    private readonly Lock _gate = new();
    private long _rejections;
    private long _aborted;

    public BufferQuota Uploads { get; } = new(shares.OfBuffer);

    public BufferQuota Unread { get; } = new(2 * shares.OfBuffer);

    public long Rejections => Interlocked.Read(ref _rejections);

    /// <summary>True for an application's endpoints, which reject only what could fill the heap while it arrives.</summary>
    public bool IsInApplication { get; init; }

    /// <summary>Once the other uploads hold this many bytes, a slow upload is in their way.</summary>
    public long CrowdedUploadBytes => IsInApplication ? heapBytes / Copies : Uploads.Limit;

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public Func<TransferLog?>? Log { get; init; }

    private long RequestBytesMax => heapBytes / (IsInApplication ? CopiesWhileArriving : Copies);

    public Task InvokeAsync(HttpContext http, MethodRule rule, RequestDelegate next) =>
        rule.Audience is Audience.Users or Audience.Visitors ? CountAsync(http, next) : next(http);

    /// <summary>Counts the bytes of a request that have arrived, or throws if there is no room for them.</summary>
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

    public void Abort(HttpContext http)
    {
        var client = http.Connection.RemoteIpAddress;
        http.Abort();
        var count = Interlocked.Increment(ref _aborted);
        if (long.IsPow2(count)) Log?.Invoke()?.Aborted(client?.ToString() ?? "a local client", count);
    }

    private async Task CountAsync(HttpContext http, RequestDelegate next)
    {
        using var transfer = new Transfer(this, http);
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
            // There is no client left to tell.
        }
        finally
        {
            http.Features.Set<Transfer>(null);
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
