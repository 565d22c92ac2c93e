namespace Swim.Client.Handlers;

/// <summary>Takes the JSON of a result. It ends the writing at its limit, since a sequence may have no end.</summary>
internal sealed class ResultBuffer(int bytesMax) : MemoryStream
{
    /// <summary>True once it has refused bytes.</summary>
    public bool IsFull { get; private set; }

    // A result still counts after its attempt was told to stop, so the token is not looked at.
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        IsFull = Length + buffer.Length > bytesMax;
        if (IsFull) throw new IOException("The result is too large.");
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
