using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Requests the checkpoints that take deleted data out of the log and the checkpoint files, however little the node writes. One pair of
/// checkpoints erases all removals of an hour, and a node that removes nothing writes nothing.
/// </summary>
internal sealed class LogEraser(TurnContext turn, CellStore store, SealingOptions options)
{
    // The removals that a startup finds may have waited for almost the whole delay already.
    private static readonly TimeSpan StartupDelay = TimeSpan.FromSeconds(3);

    // A checkpoint is abandoned if the disk has no space for it.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);

    private bool _hasStarted;

    // When the removals so far become due, or null if they all are.
    private long? _dueTicks;

    // The number of completed checkpoints at the last request, and when to repeat that request.
    private (long Checkpoints, long RetryTicks) _request = (-1, 0);

    public void OnTick()
    {
        var removals = store.Resources.Removals;
        if (removals.Count == removals.Due) _dueTicks = null;
        else _dueTicks ??= turn.Now.After(_hasStarted || options.LogErasureDelay < StartupDelay ? options.LogErasureDelay : StartupDelay);
        _hasStarted = true;
        if (turn.Now.Ticks >= _dueTicks)
        {
            removals.MakeDue();
            _dueTicks = null;
        }

        if (removals.Erased >= removals.Due || store.History.IsCheckpointInProgress) return;
        if (_request.Checkpoints == removals.CheckpointCount && turn.Now.Ticks < _request.RetryTicks) return;
        _request = (removals.CheckpointCount, turn.Now.After(RetryDelay));
        store.RequestCheckpoint();
    }
}
