using System.IO.Pipelines;
using Swim.Client.Values;

namespace Swim.Client.Handlers;

/// <summary>
/// Receives the JSON of a handler's result, and aborts serialization at the size limit, because the result may be an endless sequence.
/// </summary>
internal sealed class ResultBuffer(int bytesMax) : JsonBuffer, IDisposable
{
    /// <summary>Gets whether the content has exceeded the limit.</summary>
    public bool IsFull => Length > bytesMax;

    // The serializer doesn't flush within a string, so the limit is also checked here.
    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        ThrowIfFull();
        return base.GetMemory(sizeHint);
    }

    // The token is ignored, because a result still counts if the attempt has been asked to stop.
    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        ThrowIfFull();
        return base.FlushAsync(CancellationToken.None);
    }

    public void Dispose() => Clear();

    private void ThrowIfFull()
    {
        if (IsFull) throw new IOException("The result is too large.");
    }
}
