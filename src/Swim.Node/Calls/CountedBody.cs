using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Swim.Node.Calls;

/// <summary>
/// Wraps the body of a request, and reports the bytes that have arrived to the call's <c>TransferMonitor</c>, which may reject the request.
/// The gRPC server consumes nothing until it has a whole message, so the buffer's length is the request's size so far.
/// </summary>
internal sealed class CountedBody(PipeReader body, TransferMonitor transfer) : PipeReader, IRequestBodyPipeFeature
{
    private long _buffered;

    public PipeReader Reader => this;

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (transfer.Bytes > 0) transfer.BeginWait();
        return Count(await body.ReadAsync(cancellationToken).ConfigureAwait(false));
    }

    public override bool TryRead(out ReadResult result)
    {
        if (!body.TryRead(out result)) return false;
        Count(result);
        return true;
    }

    public override void AdvanceTo(SequencePosition consumed) => body.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => body.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => body.CancelPendingRead();

    public override void Complete(Exception? exception = null) => body.Complete(exception);

    private ReadResult Count(ReadResult read)
    {
        // The buffer shrinks when the reader of a form has consumed a field.
        transfer.EndWait(read.Buffer.Length - (read.Buffer.Length > _buffered ? _buffered : 0));
        _buffered = read.Buffer.Length;
        try
        {
            transfer.OnArrived(read.Buffer.Length);
            return read;
        }
        catch
        {
            body.AdvanceTo(read.Buffer.End);
            throw;
        }
    }
}
