using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The callbacks that receive a log's content when the log is opened: first the newest checkpoint, and then the records. The bytes are
/// valid only during a call. A record can repeat what a checkpoint block already contained, so both must be merged idempotently. Damage is
/// reported when it is found, so everything received before it was intact.
/// </summary>
/// <param name="OnRecord">Receives a record's position and content.</param>
internal sealed record LogReceiver(Action<long, ReadOnlyMemory<byte>> OnRecord)
{
    /// <summary>Receives the checkpoint's node-wide state.</summary>
    public required Action<ReadOnlyMemory<byte>> OnMeta { get; init; }

    /// <summary>Receives a bucket's number and its state from the checkpoint.</summary>
    public required Action<int, ReadOnlyMemory<byte>> OnBlock { get; init; }

    /// <summary>Called when some or all of a bucket's state can't be read, so that only other nodes still have it.</summary>
    public required Action<int> OnDamagedBucket { get; init; }

    /// <summary>Called when unreadable data may have belonged to any bucket.</summary>
    public required Action OnAllDamaged { get; init; }

    /// <summary>A receiver that ignores everything, for a caller that only checks whether the log can be read.</summary>
    public static LogReceiver OfNobody { get; } = new(static (_, _) => { })
    {
        OnMeta = static _ => { },
        OnBlock = static (_, _) => { },
        OnDamagedBucket = static _ => { },
        OnAllDamaged = static () => { },
    };

    /// <summary>Creates a receiver for a log that has never had a checkpoint. Finding a checkpoint violates an invariant.</summary>
    public static LogReceiver WithoutCheckpoint(Action<ReadOnlyMemory<byte>> onRecord) => new((_, record) => onRecord(record))
    {
        OnMeta = static _ => Invariant.Holds(false, "this log has no checkpoint"),
        OnBlock = static (_, _) => { },
        OnDamagedBucket = static _ => { },
        OnAllDamaged = static () => { },
    };
}
