using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>No node sends or acknowledges a write before the record that holds it is on its disk.</summary>
internal sealed class SeenOnlyAfterDurableChecker : IChecker, IObserver, IWatcher
{
    private readonly SortedDictionary<int, Queue<LoggedRecord>> _undurable = [];
    private readonly Dictionary<(int Node, int Bucket), DotContext> _learned = [];
    private readonly HashSet<(int Node, int Bucket, Dot Dot)> _passedOver = [];
    private readonly Dictionary<int, HashSet<(int Bucket, Dot Dot)>> _appended = [];
    private readonly Dictionary<int, List<int>> _droppedInLastSync = [];
    private Simulator? _cluster;
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "SeenOnlyAfterDurable";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void Look(Simulator cluster) => _cluster = cluster;

    /// <inheritdoc/>
    public void OnRecovered(int node, long position)
    {
        _undurable[node] = new Queue<LoggedRecord>();
        _appended[node] = [];
        _droppedInLastSync[node] = [];
    }

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
        var (frames, droppedBuckets) = LoggedRecord.Read(record);
        // A new owner may learn of a write from one that has dropped its tombstone, and then get the tombstone from another.
        var newFrames = frames.ConvertAll(frame =>
            frame with { Cells = [.. frame.Cells.Where(cell => !IsKnown(frame.Bucket, cell) && !IsRepeated(frame.Bucket, cell))] });
        _undurable[node].Enqueue(new LoggedRecord(newFrames, droppedBuckets));
        foreach (var frame in frames.Where(static frame => frame.Context is not null)) _learned[(node, frame.Bucket)] = frame.Context!;

        // With a very wrong clock or an old disk, a push can lose against another use of its key, and repair stores it later.
        foreach (var push in frames.Where(static frame => frame.Writer != 0))
        {
            var stored = push.Cells.Select(static cell => cell.Dot.Seq).ToHashSet();
            for (var seq = push.SeqFrom; seq <= push.SeqTo; seq++)
            {
                if (!stored.Contains(seq)) _passedOver.Add((node, push.Bucket, new Dot(push.Writer, seq)));
            }
        }

        // A node that quarantines an earlier use of a key stores the cells of the later one again. Their first record is checked.
        bool IsRepeated(int bucket, Cell cell) => !_appended[node].Add((bucket, cell.Dot)) && MayMixUses(cell)
            && _cluster!.Nodes[node].Replica!.FindInMemory(bucket)?.Tombstones.QuarantinedCells.Any(aside => aside.Dot == cell.Dot) == true;

        bool IsKnown(int bucket, Cell cell) => cell.Key.Kind == CellKind.Tombstone
            ? _learned.GetValueOrDefault((node, bucket))?.Contains(cell.Dot) == true
            : _passedOver.Contains((node, bucket, cell.Dot)) && MayMixUses(cell)
                && _cluster!.Excuses.Use(Excuse.OtherUseWasPassedOver, cell.Key.Workflow);
    }

    /// <inheritdoc/>
    public void OnSynced(int node, long records)
    {
        _droppedInLastSync[node].Clear();
        for (; records > 0; records--) _droppedInLastSync[node].AddRange(_undurable[node].Dequeue().DroppedBuckets);
    }

    /// <inheritdoc/>
    public void OnSent(int from, int to, PeerMessage message)
    {
        if (_violation is not null || _undurable[from].Count == 0) return;
        if (Frames.Of(message).Any(frame => frame.Cells.Any(cell => IsUndurable(from, frame.Bucket, cell.Dot))))
            _violation = $"n{from} sent a write to n{to} that was not on its disk";
        else if (message is PushAck ack)
            _violation = EarlyAck(from, to, ack, ack.SeenUpTo) ?? EarlyAck(from, to, ack, ack.BeyondGap.Last);
    }

    private string? EarlyAck(int from, int to, PushAck ack, ulong seq) => seq > 0 && IsUndurable(from, ack.Bucket, new Dot(ack.Writer, seq))
        ? $"n{from} acknowledged write {seq} of bucket {ack.Bucket} to n{to} before it was on its disk"
        : null;

    // Messages about a copy that was dropped can wait for the sync of that drop, while a later record stores the same writes again.
    private bool IsUndurable(int node, int bucket, Dot dot) => !_droppedInLastSync[node].Contains(bucket)
        && _undurable[node].TakeWhile(record => !record.DroppedBuckets.Contains(bucket)).Any(record =>
            record.Frames.Any(frame => frame.Bucket == bucket && frame.Cells.Any(cell => cell.Dot == dot && !IsRestamped(cell))));

    // Each node gives the cell its own new timestamp, so one that it has stored long ago can arrive again.
    private bool IsRestamped(Cell cell) => _cluster?.Evidence.ExcusesRestamped(cell) == true;

    private bool MayMixUses(Cell cell) => _cluster is { Evidence: var evidence } && evidence.Deletions.WasDeleted(cell.Key.Workflow)
        && evidence.Writes.OfRun(cell.Key.Workflow)
            .Any(write => write.WasRestored || write.ClockErrorMs > _cluster.World.Retention.Grace.TotalMilliseconds);
}
