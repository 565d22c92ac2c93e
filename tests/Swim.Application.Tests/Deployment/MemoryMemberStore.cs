namespace Swim.Application.Tests.Deployment;

/// <summary>A member list in memory, whose responses a test can delay.</summary>
internal sealed class MemoryMemberStore : IMemberStore
{
    private StoredMembers? _stored;

    /// <summary>Reads wait for this task.</summary>
    public Task Available { get; set; } = Task.CompletedTask;

    /// <summary>The first write takes effect at once, but returns only after this task.</summary>
    public Task FirstWriteResponse { get; init; } = Task.CompletedTask;

    public bool HasList => Volatile.Read(ref _stored) is not null;

    public string Name => "shop";

    public string Advice => "";

    public async Task<StoredMembers?> ReadAsync(string scope, CancellationToken cancel)
    {
        await Available.WaitAsync(cancel);
        return Volatile.Read(ref _stored);
    }

    public async Task<bool> TryWriteAsync(string scope, StoredMembers? expected, string text, CancellationToken cancel)
    {
        if (!ReferenceEquals(expected, Interlocked.CompareExchange(ref _stored, new(Guid.NewGuid(), text), expected))) return false;
        if (expected is null) await FirstWriteResponse.WaitAsync(cancel);
        return true;
    }
}
