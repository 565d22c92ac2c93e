namespace Swim.Client.Handlers;

/// <summary>
/// Receives the JSON of a handler's result, and aborts serialization at the size limit, because the result may be an endless sequence.
/// </summary>
internal sealed class ResultBuffer(int bytesMax) : MemoryStream
{
    /// <summary>Gets whether a write was rejected for exceeding the limit.</summary>
    public bool IsFull { get; private set; }

    // The token is ignored, because a result still counts if the attempt has been asked to stop.
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        IsFull = Length + buffer.Length > bytesMax;
        if (IsFull) throw new IOException("The result is too large.");
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
