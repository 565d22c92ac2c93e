using MessagePack;
using Swim.Core.Kernel;
using Swim.Core.State;

namespace Swim.Simulation.Checkers.Replay;

/// <summary>
/// A node's log keeps every record that it reported as durable, and replaying the log reproduces the state in the node's memory.
/// </summary>
/// <remarks>
/// A replay is too expensive to follow every record. It follows each record whose meaning depends on the order of its parts, before a
/// checkpoint or repair can hide a mistake. It also runs before a crash, and at growing intervals.
/// </remarks>
internal sealed class ReplayMatchesMemoryChecker(Simulator cluster) : IChecker, IObserver
{
    private const int SampleIntervalMin = 64;

    private readonly Dictionary<int, WatchedLog> _logs = [];
    private string? _violation;

    public string Name => "ReplayMatchesMemory";

    public bool IsEventual => false;

    string? IChecker.FindViolation(Simulator cluster) => _violation;

    public void OnDiskReplaced(int node, bool toBackup) => _logs.Remove(node);

    public void OnLogQuarantined(int node) => _logs.Remove(node);

    public void OnLogOpened(int node, StateKernel kernel)
    {
        var decayCount = cluster.Nodes[node].DecayCount;
        if (_logs.TryGetValue(node, out var previous) && kernel.Appended < previous.Durable)
        {
            if (decayCount > previous.DecayCount) cluster.Excuses.Use(Excuse.DiskDamaged, node);
            else _violation ??= $"n{node} had {previous.Durable} durable records and recovered only {kernel.Appended}";
        }

        _logs[node] = new WatchedLog(kernel, decayCount) { NextSample = previous?.NextSample ?? SampleIntervalMin };
    }

    public void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
        var log = _logs[node];
        log.Pending.Enqueue(record);
        if (log.Appended >= log.NextSample)
        {
            log.IsDue = true;
            log.NextSample = log.Appended + Math.Max(SampleIntervalMin, log.Appended / 2);
        }

        log.IsDue |= DependsOnOrder(record);
        if (log.IsDue) Check(node);
    }

    public void OnDurable(int node, long position)
    {
        var log = _logs[node];
        for (; log.Durable < position; log.Durable++) log.Pending.Dequeue();
        if (log.IsDue) Check(node);
    }

    public void OnCrashing(int node) => Check(node);

    // True if the record both adds to and removes the same workflow, or the same bucket's context.
    private static bool DependsOnOrder(ReadOnlyMemory<byte> record)
    {
        var reader = new MessagePackReader(record);
        reader.ReadArrayHeader();
        reader.Skip();
        reader.Skip();
        var forgettings = PurgeRecordCodec.Read(ref reader);
        if (forgettings.Count == 0 && reader.ReadArrayHeader() == 0) return false;

        var (frames, droppedBuckets) = LoggedRecord.Read(record);
        var removed = forgettings.SelectMany(static forgetting => forgetting.DroppedTombstones.Concat(forgetting.Quarantined)).ToHashSet();
        var buckets = forgettings.Where(static forgetting => forgetting.RetiredWriters.Count > 0)
            .Select(static forgetting => forgetting.Bucket).Concat(droppedBuckets).ToHashSet();
        return frames.Exists(frame => buckets.Contains(frame.Bucket) || frame.Cells.Any(cell => removed.Contains(cell.Key.Workflow)));
    }

    private void Check(int index)
    {
        var (node, log) = (cluster.Nodes[index], _logs[index]);
        // Memory is ahead of the log until the turn has ended and the host has taken all of its records.
        if (_violation is not null || node.Replica is not { HasOpenTurn: false } || log.Kernel.Appended != log.Appended) return;
        log.IsDue = false;
        string? difference;
        try
        {
            difference = new LogReplay(cluster, node).FindDifference(log.Durable, log.Pending);
        }
        catch (CorruptLogException error)
        {
            difference = $"the log cannot be opened: {error.Message}";
        }

        if (difference is not null) _violation = $"n{index} at {cluster.Elapsed}, after record {log.Appended}: {difference}";
    }

    /// <summary>The log of one process.</summary>
    private sealed class WatchedLog(StateKernel kernel, int decayCount)
    {
        public StateKernel Kernel { get; } = kernel;

        public int DecayCount { get; } = decayCount;

        public long Durable { get; set; } = kernel.Appended;

        /// <summary>The records after <see cref="Durable"/>.</summary>
        public Queue<ReadOnlyMemory<byte>> Pending { get; } = [];

        public long Appended => Durable + Pending.Count;

        public long NextSample { get; set; }

        public bool IsDue { get; set; }
    }
}
