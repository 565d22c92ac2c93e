using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Swim.Node.Calls;

/// <summary>
/// Wraps the response body of a gRPC call. Small messages pass through. The rest of a large message is buffered here and sent in chunks, so
/// that the call's <see cref="TransferMonitor"/> can account for the memory and observe the client's progress.
/// </summary>
internal sealed class CountedResponse(IHttpResponseBodyFeature body, TransferMonitor transfer) : PipeWriter, IHttpResponseBodyFeature
{
    private static readonly PipeOptions Unbounded = new(pauseWriterThreshold: 0, minimumSegmentSize: TransferMonitor.ChunkBytes);

    // Buffers the part of a response that exceeds one chunk. It is null while there is no such part.
    private Pipe? _overflow;
    private long _unflushed;
    private volatile bool _isCompleted;

    public bool HasOverflow => _overflow is not null;

    public Stream Stream => body.Stream;

    public PipeWriter Writer => this;

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_unflushed + sizeHint > TransferMonitor.ChunkBytes) _overflow ??= new Pipe(Unbounded);
        return (_overflow?.Writer ?? body.Writer).GetMemory(sizeHint);
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        (_overflow?.Writer ?? body.Writer).Advance(bytes);
        _unflushed += bytes;
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        var (overflow, bytes) = (_overflow, _unflushed);
        (_overflow, _unflushed) = (null, 0);
        return overflow is null
            ? TrackFlushAsync(body.Writer.FlushAsync(cancellationToken), bytes)
            : SendAsync(overflow, bytes, cancellationToken);
    }

    public override void CancelPendingFlush() => body.Writer.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => body.Writer.Complete(exception);

    public void DisableBuffering() => body.DisableBuffering();

    public Task StartAsync(CancellationToken cancellationToken = default) => body.StartAsync(cancellationToken);

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        body.SendFileAsync(path, offset, count, cancellationToken);

    // gRPC calls this from a timer when the deadline has passed, and then resets the stream.
    Task IHttpResponseBodyFeature.CompleteAsync()
    {
        _isCompleted = true;
        return body.CompleteAsync();
    }

    private async ValueTask<FlushResult> SendAsync(Pipe overflow, long bytes, CancellationToken cancel)
    {
        using var unread = transfer.BeginResponse(bytes);
        await overflow.Writer.CompleteAsync().ConfigureAwait(false);
        var remaining = (await overflow.Reader.ReadAsync(cancel).ConfigureAwait(false)).Buffer;
        var result = default(FlushResult);
        while (!remaining.IsEmpty && !_isCompleted && result is { IsCompleted: false, IsCanceled: false })
        {
            var chunk = remaining.Slice(0, Math.Min(remaining.Length, TransferMonitor.ChunkBytes));
            foreach (var segment in chunk) body.Writer.Write(segment.Span);
            result = await TrackFlushAsync(body.Writer.FlushAsync(cancel), chunk.Length).ConfigureAwait(false);
            remaining = remaining.Slice(chunk.End);
        }

        await overflow.Reader.CompleteAsync().ConfigureAwait(false);
        return result;
    }

    private async ValueTask<FlushResult> TrackFlushAsync(ValueTask<FlushResult> flushing, long bytes)
    {
        if (!flushing.IsCompleted) transfer.BeginWait();
        var result = await flushing.ConfigureAwait(false);
        transfer.EndWait(bytes);
        return result;
    }
}
