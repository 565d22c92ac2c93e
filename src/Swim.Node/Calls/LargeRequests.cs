using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Core.Cells;
using Swim.Node.Hosting;

namespace Swim.Node.Calls;

/// <summary>
/// Bounds the large requests that a node holds at once, from their first bytes to their answer. A request is refused and does not wait,
/// since unread HTTP/2 streams would use up the window of their connection. Only bytes that have arrived count, and not the length
/// that a sender announces. Thread-safe.
/// </summary>
/// <param name="shares">While the other requests fill a buffer, a large one is refused.</param>
/// <param name="heapBytes">What the whole process may use.</param>
internal sealed class LargeRequests(MemoryShares shares, long heapBytes)
{
    // A request is in memory as bytes, as text, and as what is read from that text.
    private const int Copies = 6;

    private readonly Lock _gate = new();
    private long _bytes;

    public async Task InvokeAsync(HttpContext http, MethodRule rule, RequestDelegate next)
    {
        if (rule.Audience != Audience.Users)
        {
            await next(http).ConfigureAwait(false);
            return;
        }

        using var request = Begin();
        http.Features.Set(request);
        http.Features.Set<IRequestBodyPipeFeature>(new CountedBody(http.Request.BodyReader, request));
        await next(http).ConfigureAwait(false);
    }

    public Request Begin() => new(this);

    private void Grow(Request request, long bytes)
    {
        if (bytes > heapBytes / Copies) throw TooLarge();
        lock (_gate)
        {
            var others = _bytes - request.Bytes;
            request.Bytes = others < shares.OfBuffer ? shares.WeightOf(bytes) : 0;
            _bytes = others + request.Bytes;
            if (request.Bytes == 0) throw Busy();
        }
    }

    private void End(Request request)
    {
        lock (_gate)
        {
            _bytes -= request.Bytes;
            request.Bytes = 0;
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
        $"This request has more than {MemoryShares.Text(heapBytes / Copies)}, a sixth of the node's heap: send smaller batches, pass large "
        + "data by reference, or give the node more memory.");

    /// <summary>One request, which counts until it is disposed of.</summary>
    internal sealed class Request(LargeRequests all) : IDisposable
    {
        private long _arrived;

        /// <summary>What it counts for.</summary>
        public long Bytes { get; set; }

        public AnswerLease Answer { get; } = new();

        /// <summary>So many bytes have arrived in all. Throws the refusal where there is no room for them.</summary>
        public void OnArrived(long bytes)
        {
            if (bytes < MemoryShares.LargeValueBytes || bytes <= _arrived) return;
            _arrived = bytes;
            all.Grow(this, bytes);
        }

        /// <summary>The call holds its request no longer.</summary>
        public void Release()
        {
            if (Bytes > 0) all.End(this);
        }

        public void Dispose()
        {
            Answer.Release();
            Release();
        }
    }
}
