using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Storage;

namespace Swim.Core.Replication;

/// <summary>
/// Requests the receiver's causal context for a bucket, which is the set of writes that it has seen there. A node that was removed from the
/// cluster sends it to check its old data.
/// </summary>
public sealed record ContextAsk(int Bucket) : PeerMessage;

/// <summary>
/// Responds to a <c>ContextAsk</c> with all writes that the sender has seen in the bucket. Those writes are on the sender's disk.
/// </summary>
public sealed record ContextTell(int Bucket, DotContext Context) : PeerMessage;

/// <summary>
/// Reports how much of this node's old data no reachable owner has. The node was removed from the cluster and restarted empty. The old data
/// isn't used, and stays in the node's directory until the owners have it or an operator deletes it.
/// </summary>
public sealed record CellsLost(int Cells, int Workflows) : Notice;

/// <summary>
/// Tells the host that the owners have seen all of the quarantined data from before this node's removal, so its files can be deleted.
/// </summary>
public sealed record AsideCovered : Output;

/// <summary>
/// Finds out whether the data that this node stored before it was removed from the cluster also exists on other nodes. That data is
/// quarantined and never merged, because the cluster may have deleted its workflows since.
/// </summary>
/// <remarks>
/// The class requests each bucket's causal context from the home owners. A write in an owner's context is either stored there or was
/// deleted on purpose, so it is covered. Writes that no owner has seen are counted and reported to the operator. They are checked again
/// periodically, and whenever an owner returns.
/// </remarks>
internal sealed class UnreplicatedData(ReplicaCall call, CellStore store)
{
    /// <summary>The maximum number of buckets that are requested in one round.</summary>
    public const int AskedMax = 64;

    private static readonly TimeSpan AskPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AgainPeriod = TimeSpan.FromSeconds(30);
    private CellStore _store = new(new HybridLogicalClock());
    private readonly SortedDictionary<int, Uncovered> _uncovered = [];
    private (int Cells, int Workflows) _told;
    private long _askDue, _againDue;

    /// <summary>The old cells that no owner is known to have seen.</summary>
    public IEnumerable<Cell> Cells => _uncovered.Values.SelectMany(static bucket => bucket.Cells);

    /// <summary>The number of those cells, including archived cells.</summary>
    public int CellCount => _uncovered.Values.Sum(static bucket => bucket.Cells.Count + bucket.Sealed.Sum(static sums => sums.Cells));

    /// <summary>The number of workflows to which those cells belong.</summary>
    public int WorkflowCount => _uncovered.Values.Sum(static bucket => bucket.Workflows);

    /// <summary>Receives the contents of a quarantined log. All logs must be read before <see cref="Begin"/> is called.</summary>
    public LogReceiver Receiver => _store.Receiver with { OnBlock = RecoverBlock, OnAllDamaged = static () => { } };

    /// <summary>Starts the check, after all quarantined logs have been read.</summary>
    public void Begin()
    {
        foreach (var bucket in _store.WorkflowBuckets.Where(static bucket => bucket.CellCount > 0))
            Of(bucket.Number).Cells.AddRange(bucket.Cells);
        // The store is replaced, because it would otherwise keep a second copy of every cell forever.
        _store = new CellStore(new HybridLogicalClock());
    }

    /// <summary>Responds to a peer that is checking its own old data.</summary>
    public void OnAsk(NodeId from, ContextAsk ask) =>
        call.Send(from, new ContextTell(ask.Bucket, store.Find(ask.Bucket)?.Context.Clone() ?? new DotContext()));

    /// <summary>Removes the cells that an owner has seen, and tells the host when none remain.</summary>
    public void OnTell(NodeId from, ContextTell told)
    {
        if (!_uncovered.TryGetValue(told.Bucket, out var bucket) || !call.Placement.Map.IsHomeOwner(told.Bucket, from)) return;
        bucket.Told.Add(from);
        bucket.Cells.RemoveAll(cell => told.Context.Contains(cell.Dot));
        bucket.Sealed.RemoveAll(sums => sums.IsWithin(told.Context));
        if (bucket.Cells.Count == 0 && bucket.Sealed.Count == 0) _uncovered.Remove(told.Bucket);
        if (_uncovered.Count == 0) call.Outbox.Add(new AsideCovered());
    }

    /// <summary>
    /// Requests contexts from the owners that haven't responded. Once all reachable owners have responded, reports what remains.
    /// </summary>
    public void Tend()
    {
        if (_uncovered.Count == 0 || call.Now.Ticks < _askDue) return;
        _askDue = call.Now.After(AskPeriod);
        var asked = 0;
        foreach (var (number, bucket) in _uncovered)
        {
            var open = OthersOf(number).Where(owner => !bucket.Told.Contains(owner)).ToList();
            foreach (var owner in open) call.Send(owner, new ContextAsk(number));
            if (open.Count > 0 && ++asked == AskedMax) return;
        }

        if (asked > 0) return;
        TellOfLost();
        AskAgain();
    }

    // History files aren't read. The highest archived write of each writer shows whether an owner has all of the archived cells. If no
    // owner does, all of them are counted.
    private void RecoverBlock(int number, ReadOnlyMemory<byte> block)
    {
        _store.RecoverBlock(block);
        if (_store.Find(number) is not { HasSealed: true } bucket) return;
        if (bucket.Sealed!.Sums.Cells > 0) Of(number).Sealed.Add(bucket.Sealed.Sums);
        bucket.DropPacks();
    }

    private Uncovered Of(int bucket) => _uncovered.TryGetValue(bucket, out var known) ? known : _uncovered[bucket] = new Uncovered();

    private void TellOfLost()
    {
        if ((CellCount, WorkflowCount) is var found && found == _told) return;
        _told = found;
        call.Outbox.Notify(new CellsLost(found.Item1, found.Item2));
    }

    private void AskAgain()
    {
        if (call.Now.Ticks < _againDue) return;
        _againDue = call.Now.After(AgainPeriod);
        foreach (var bucket in _uncovered.Values) bucket.Told.Clear();
    }

    private IEnumerable<NodeId> OthersOf(int bucket) =>
        call.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != call.Self && !call.Placement.IsDown(owner));

    private sealed class Uncovered
    {
        public List<Cell> Cells { get; } = [];
        public List<PackSums> Sealed { get; } = [];
        public SortedSet<NodeId> Told { get; } = [];
        public int Workflows =>
            Cells.Select(static cell => cell.Key.Workflow).Distinct().Count() + Sealed.Sum(static sums => sums.Workflows);
    }
}
