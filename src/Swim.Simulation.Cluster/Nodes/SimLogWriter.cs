using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Simulates the log writer thread of one node process, on a <c>SimDisk</c>. Like the real writer, it uses group commit: a sync takes
/// virtual time, and the records that arrive meanwhile all go into the next sync. It also writes checkpoints, one piece per sync. Log
/// positions continue from the recovered records.
/// </summary>
internal sealed class SimLogWriter
{
    private static readonly TimeSpan SlowSyncMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan WatchdogTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FullRetryInterval = TimeSpan.FromSeconds(1);

    private readonly NodeSetup _setup;
    private readonly ProcessLife _life;
    private readonly SimWorld _world;
    private readonly Prng _prng;
    private readonly StateKernel _kernel;
    private readonly SimDisk _disk;
    private readonly Action<long> _onDurable;
    private readonly Queue<Persist> _pendingRecords = new();
    private readonly CellLog _log;
    private bool _isSyncing;
    private bool _isFull;
    private long _reportedPosition;

    // The checkpoint piece that has been taken from the kernel, but not yet written. There is at most one.
    private CheckpointPiece? _piece;

    /// <summary>
    /// Opens the log, and replays it into <paramref name="kernel"/>. Durable data may be missing only if <c>acceptsDamage</c> is true,
    /// after the disk was corrupted on purpose.
    /// </summary>
    public SimLogWriter(NodeSetup setup, ProcessLife life, SimWorld world, Prng prng, SimDisk disk, StateKernel kernel,
        Action<long> onDurable, bool acceptsDamage)
    {
        (_setup, _life, _world, _prng, _kernel, _onDurable) = (setup, life, world, prng, kernel, onDurable);
        _disk = disk;
        _log = CellLog.Open(disk, OptionsOf(setup) with { AcceptsDamage = acceptsDamage }, kernel.Receiver, out var report);
        (DamagedBuckets, DamagedRegions) = (report.DamagedBuckets, report.Damage.Count);
        kernel.OnRecovered(report.LastPosition);
        _reportedPosition = report.LastPosition;
        world.Observers.OnRecovered(setup.Index, report.LastPosition);
        world.Observers.OnLogOpened(setup.Index, kernel);
    }

    /// <summary>
    /// Called with true when the disk has no space for a record, and with false when it has space again. Records wait in the meantime.
    /// </summary>
    public required Action<bool> OnFullChanged { get; init; }

    /// <summary>Makes the kernel end its current turn, and append that turn's record.</summary>
    public required Action EndTurn { get; init; }

    /// <summary>The number of checkpoints that this process has completed.</summary>
    public int Checkpoints { get; private set; }

    /// <summary>The number of buckets that couldn't be read from the checkpoint.</summary>
    public int DamagedBuckets { get; }

    /// <summary>The number of damaged regions in the log.</summary>
    public int DamagedRegions { get; }

    /// <summary>
    /// Passes the quarantined logs, from before the node was removed from the cluster, to the replica so that it can find unreplicated
    /// data.
    /// </summary>
    public void ReadQuarantinedLogs(ReplicaCore replica)
    {
        QuarantinedLog.Read(_disk, OptionsOf(_setup), replica.AsideReceiver);
        replica.BeginUnreplicatedData();
    }

    /// <summary>Queues a record for the next sync.</summary>
    public void Append(Persist record, int storedLevel)
    {
        _log.RequireLevel(storedLevel);
        _world.Timeline.Trace.Add(_world.Timeline.Ticks, _setup.Index, EventKind.Append, record.Record.Span);
        _world.Observers.OnAppended(_setup.Index, record.Record);
        _pendingRecords.Enqueue(record);
        if (!_isSyncing) BeginSync();
    }

    /// <summary>Simulates the end of the process without a power failure. A write in progress may or may not complete.</summary>
    public void Kill(SimDisk disk)
    {
        if (_isSyncing && _prng.Chance(500)) WriteAll();
        disk.Kill();
    }

    /// <summary>Simulates a power failure, possibly in the middle of the current sync.</summary>
    public void CutPower(SimDisk disk)
    {
        if (_isSyncing)
        {
            // The power fails after a random number of disk operations. A checkpoint piece takes more operations than a sync alone.
            disk.FailPowerAfter(_prng.Next(_piece is null ? 3 : 16));
            try
            {
                WriteAll();
            }
            catch (PowerFailedException)
            {
                // This is the intended failure. Part of the write may have reached the disk.
            }
        }

        disk.Crash(_prng);
    }

    private CellLogOptions OptionsOf(NodeSetup setup) => _world.LogSizes with { Owner = setup.Id, Level = setup.Meta.Level };

    private void BeginSync()
    {
        _isSyncing = true;
        if (!TryAppend())
        {
            _world.Timeline.After(FullRetryInterval, new SimEvent(EventKind.Synced, _setup.Index, _life, default, BeginSync));
            ReportProgress();
            SetFull(true);
            return;
        }

        SetFull(false);
        var hang = TimeSpan.FromTicks(Math.Max(0, _disk.HangsUntilTicks - _world.Timeline.Ticks));
        if (hang > WatchdogTime) _world.Timeline.After(WatchdogTime, new SimEvent(EventKind.Synced, _setup.Index, _life, default, Suspend));
        _world.Timeline.After(hang + SyncTime(), new SimEvent(EventKind.Synced, _setup.Index, _life, default, EndSync));
    }

    // A real node's watchdog suspends both loops until the disk responds.
    private void Suspend() => _life.ResumesAtTicks = Math.Max(_life.ResumesAtTicks, _disk.HangsUntilTicks);

    private bool TryAppend()
    {
        try
        {
            for (; _pendingRecords.TryPeek(out var record); _pendingRecords.Dequeue())
            {
                _log.Append(record.Record.Span, record.Buckets);
                if (record.WantsCheckpoint) _log.ExpediteCheckpoint();
            }

            return true;
        }
        catch (DiskFullException)
        {
            return false;
        }
    }

    private void SetFull(bool isFull)
    {
        if (_isFull == isFull) return;
        _isFull = isFull;
        OnFullChanged(isFull);
    }

    private TimeSpan SyncTime() =>
        _disk.SlowSyncMax > TimeSpan.Zero ? _prng.Between(SlowSyncMin, _disk.SlowSyncMax) : _prng.Between(_setup.SyncMin, _setup.SyncMax);

    private void EndSync()
    {
        var step = WriteAll();
        _piece = null;
        ContinueCheckpoint(step);
        _isSyncing = false;
        if (_pendingRecords.Count > 0 || _piece is not null) BeginSync();
        ReportProgress();
    }

    // Reports the log's actual durable position. It can be beyond the last sync, because the log also syncs when a file is full.
    private void ReportProgress()
    {
        if (_log.DurablePosition == _reportedPosition) return;
        _world.Observers.OnSynced(_setup.Index, _log.DurablePosition - _reportedPosition);
        _reportedPosition = _log.DurablePosition;
        ReportDurable(_log.DurablePosition);
    }

    private void ReportDurable(long position)
    {
        _world.Observers.OnDurable(_setup.Index, position);
        _onDurable(position);
    }

    // The records are written first, because they were produced before the checkpoint piece.
    private CheckpointStep? WriteAll()
    {
        _log.Flush();
        return _piece is null || _isFull ? null : _log.Write(_piece);
    }

    private void ContinueCheckpoint(CheckpointStep? step)
    {
        if (step == CheckpointStep.Completed) Checkpoints++;
        if (step is CheckpointStep.Completed or CheckpointStep.GivenUp) _kernel.OnCheckpointEnded(step == CheckpointStep.Completed);
        else if (step == CheckpointStep.Written || _log.IsCheckpointDue) TakePiece();
    }

    private void TakePiece()
    {
        EndTurn();
        _piece = _kernel.NextPiece();
    }
}
