using Swim.Core.State;

namespace Swim.Node.Disk;

/// <summary>Contains the callbacks of a <see cref="DiskWriter"/>. They run on the writer's thread, and must not block.</summary>
/// <param name="OnPersisted">
/// The callback that receives the position up to which all records are durable. Positions always increase, and one call can cover many
/// records.
/// </param>
/// <param name="OnFatal">
/// The callback for a permanent failure, which is called at most once. No more records become durable, and the process must stop.
/// </param>
/// <param name="OnFullChanged">
/// The callback that receives <see langword="true"/> when the disk becomes full, and <see langword="false"/> when writes succeed again.
/// Records stay queued in between.
/// </param>
internal sealed record DiskEvents(Action<long> OnPersisted, Action<Exception> OnFatal, Action<bool> OnFullChanged)
{
    /// <summary>
    /// Gets the callback that requests the first piece of a checkpoint. It isn't called again until that checkpoint finishes.
    /// </summary>
    public Action? OnCheckpointDue { get; init; }

    /// <summary>Gets the callback that receives the outcome of writing a checkpoint piece.</summary>
    public Action<CheckpointStep>? OnPieceWritten { get; init; }

    /// <summary>
    /// Gets the callback that receives the record count, size in bytes and write duration of each durable batch. The duration includes
    /// syncing and any wait for disk space.
    /// </summary>
    public Action<int, long, TimeSpan>? OnFlushed { get; init; }
}
