using System.Diagnostics.Metrics;
using Swim.Core.State;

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
        // Watch: Watch for large differences between nodes.
        _records = meter.CreateCounter<long>("swim_log_records_total", description: "Records durably written to the write-ahead log.");

        // Watch: Compare its rate with the disk's write throughput.
        _bytes = meter.CreateCounter<long>("swim_log_written_bytes_total", description: "Bytes durably written to the write-ahead log.");

        // Watch: Over 0.01 suggests a slow or shared disk.
        _flush = DurationHistogram.Create(meter, "swim_log_flush_seconds",
            "The time to write and flush a batch, including any wait for space.");

        // Watch: Over 0.01 suggests a slow or shared disk.
        _sync = DurationHistogram.Create(meter, "swim_disk_sync_seconds", "The time to flush a file to disk.");

        // Labels: result
        // Watch: For `given_up`, free disk space.
        _checkpoints = meter.CreateCounter<long>("swim_checkpoints_total", description: "Completed and abandoned checkpoints.");

        // Watch: If it is above 0, replace the disk.
        _damaged =
            meter.CreateCounter<long>("swim_damaged_buckets_total", description: "Buckets that were unreadable at startup.");

        // Watch: If it is above 0, replace the disk.
        _damagedRanges = meter.CreateCounter<long>("swim_log_damage_total",
            description: "Parts of the write-ahead log that were unreadable at startup.");

        // Watch: If it is 1, [free disk space](docs/operations/troubleshooting.md#the-disk-is-full).
        meter.CreateObservableGauge("swim_disk_full", () => _isFull ? 1 : 0,
            description: "1 while there is no space for the write-ahead log.");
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
        if (step == Swim.Core.State.CheckpointStep.Completed) _checkpoints.Add(1, Completed);
        if (step == Swim.Core.State.CheckpointStep.GivenUp) _checkpoints.Add(1, GivenUp);
    }

    /// <summary>Records how many buckets of the checkpoint, and how many ranges of the log, were unreadable at startup.</summary>
    public void Damaged(int buckets, int ranges)
    {
        _damaged.Add(buckets);
        _damagedRanges.Add(ranges);
    }

    public void FullChanged(bool isFull) => _isFull = isFull;
}
