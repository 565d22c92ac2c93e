namespace Swim.Core.State;

/// <summary>
/// Tracks whether the log or the checkpoint still holds data that has been removed from memory. Removals are numbered from startup.
/// </summary>
/// <remarks>
/// Erasing a removal takes two checkpoints. The first rewrites the changed shards, and closes the current log segment. That segment can
/// have records that are newer than the checkpoint, so only the second checkpoint is certain to delete it.
/// </remarks>
internal sealed class RemovalTracker
{
    // The removals whose data is only in closed segments, and what that number becomes if the current checkpoint completes.
    private long _closed, _closedByRound;

    // The removals that are erased if the current checkpoint completes.
    private long _erasedByRound;

    /// <summary>The number of removals so far.</summary>
    public long Count { get; private set; }

    /// <summary>The number of removals that should be erased now.</summary>
    public long Due { get; private set; }

    /// <summary>The number of removals whose data is neither in the log nor in the checkpoint.</summary>
    public long Erased { get; private set; }

    /// <summary>The number of checkpoints that have completed since startup.</summary>
    public long CheckpointCount { get; private set; }

    /// <summary>True if removed data remains after the current checkpoint. The checkpoint stores this for the next startup.</summary>
    public bool OutlastsCheckpoint => Count > _erasedByRound;

    /// <summary>Records that a workflow, a version of a schedule or a bucket has been removed.</summary>
    public void OnRemoved() => Count++;

    /// <summary>Makes all removals so far due.</summary>
    public void MakeDue() => Due = Count;

    /// <summary>Returns true if the checkpoint must close the current log segment.</summary>
    public bool BeginCheckpoint()
    {
        (_erasedByRound, _closedByRound) = (_closed, Due > _closed ? Count : _closed);
        return _closedByRound > _closed;
    }

    public void OnCheckpointCompleted() => (Erased, _closed, CheckpointCount) = (_erasedByRound, _closedByRound, CheckpointCount + 1);
}
