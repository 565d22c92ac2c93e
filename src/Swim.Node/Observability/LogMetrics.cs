using System.Diagnostics.Metrics;
using Swim.Core.Storage;

namespace Swim.Node.Observability;

/// <summary>The metrics of the node's write-ahead log, its checkpoints and its disk.</summary>
internal sealed class LogMetrics
{
    private static readonly KeyValuePair<string, object?> Completed = NodeMetrics.Label("result", "completed");
    private static readonly KeyValuePair<string, object?> GivenUp = NodeMetrics.Label("result", "given_up");
    private readonly Counter<long> _records;
    private readonly Counter<long> _bytes;
    private readonly Histogram<double> _flush;
    private readonly Histogram<double> _sync;
    private readonly Counter<long> _checkpoints;
    private readonly Counter<long> _damaged;
    private readonly Counter<long> _damagedRanges;
    private volatile bool _isFull;

    public LogMetrics(Meter meter)
    {
        _records = meter.CreateCounter<long>("swim_log_records_total", description: "Log records written to disk.");
        _bytes = meter.CreateCounter<long>("swim_log_written_bytes_total", description: "Bytes of log records written to disk.");
        _flush = DurationHistogram.Create(meter, "swim_log_flush_seconds", "Time to write and sync a batch of records.");
        _sync = DurationHistogram.Create(meter, "swim_disk_sync_seconds", "Time of the disk to sync a file.");
        _checkpoints = meter.CreateCounter<long>("swim_checkpoints_total", description: "Checkpoints that ended, by result.");
        _damaged =
            meter.CreateCounter<long>("swim_damaged_buckets_total", description: "Damaged buckets found in the checkpoint at start.");
        _damagedRanges = meter.CreateCounter<long>("swim_log_damage_total", description: "Damaged places found in the log at start.");
        meter.CreateObservableGauge("swim_disk_full", () => _isFull ? 1 : 0, description: "1 while the disk is full.");
    }

    public void BeginAtZero()
    {
        _records.Add(0);
        _bytes.Add(0);
        _checkpoints.Add(0, Completed);
        _checkpoints.Add(0, GivenUp);
        _damaged.Add(0);
        _damagedRanges.Add(0);
    }

    /// <summary>Records a batch of log records that has become durable.</summary>
    public void Flushed(int records, long bytes, TimeSpan duration)
    {
        _records.Add(records);
        _bytes.Add(bytes);
        _flush.Record(duration.TotalSeconds);
    }

    /// <summary>Records the duration of one file sync.</summary>
    public void Synced(TimeSpan duration) => _sync.Record(duration.TotalSeconds);

    /// <summary>
    /// Records the outcome of writing a checkpoint piece. Only a piece that completes or abandons the checkpoint is counted.
    /// </summary>
    public void CheckpointStep(CheckpointStep step)
    {
        if (step == Swim.Core.Storage.CheckpointStep.Completed) _checkpoints.Add(1, Completed);
        if (step == Swim.Core.Storage.CheckpointStep.GivenUp) _checkpoints.Add(1, GivenUp);
    }

    /// <summary>Records how many buckets of the checkpoint, and how many ranges of the log, were unreadable at startup.</summary>
    public void Damaged(int buckets, int ranges)
    {
        _damaged.Add(buckets);
        _damagedRanges.Add(ranges);
    }

    public void FullChanged(bool isFull) => _isFull = isFull;
}
