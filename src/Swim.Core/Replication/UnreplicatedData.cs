using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Storage;

namespace Swim.Core.Replication;

/// <summary>Asks what the receiver has seen of a bucket.</summary>
public sealed record ContextAsk(int Bucket) : PeerMessage;

/// <summary>All that the sender has seen of a bucket; on its disk.</summary>
public sealed record ContextTell(int Bucket, DotContext Context) : PeerMessage;

/// <summary>
/// This node was removed and began anew; of what it held before, so much is held by no owner that can be reached. It takes part in
/// nothing and lies in the node's directory until others hold it or somebody deletes it.
/// </summary>
public sealed record CellsLost(int Cells, int Workflows) : Notice;

/// <summary>All that was put aside is held by others: its files may go.</summary>
public sealed record AsideCovered : Output;

/// <summary>
/// What a node held before it was removed. Each bucket's home owners are asked for their contexts: what they have seen
/// they hold, or have forgotten for good reason. What none of them has seen stays here, is counted, and is asked about again, now and
/// then and whenever an owner is back. It is never merged: the cluster may have forgotten the workflows it tells of.
/// </summary>
internal sealed class UnreplicatedData(ReplicaCall call, CellStore store)
{
    /// <summary>Buckets asked about at once.</summary>
    public const int AskedMax = 64;

    private static readonly TimeSpan AskPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AgainPeriod = TimeSpan.FromSeconds(30);
    private CellStore _store = new(new HybridLogicalClock());
    private readonly SortedDictionary<int, Uncovered> _uncovered = [];
    private (int Cells, int Workflows) _told;
    private long _askDue, _againDue;

    /// <summary>The cells that no owner was found to have seen.</summary>
    public IEnumerable<Cell> Cells => _uncovered.Values.SelectMany(static bucket => bucket.Cells);

    /// <summary>How many those are.</summary>
    public int CellCount => _uncovered.Values.Sum(static bucket => bucket.Cells.Count + bucket.Sealed.Sum(static sums => sums.Cells));

    /// <summary>Of how many workflows those are.</summary>
    public int WorkflowCount => _uncovered.Values.Sum(static bucket => bucket.Workflows);

    /// <summary>Takes in a log that was put aside; before <see cref="Begin"/>.</summary>
    public LogReceiver Receiver => _store.Receiver with { OnBlock = RecoverBlock, OnAllDamaged = static () => { } };

    /// <summary>All logs were taken in.</summary>
    public void Begin()
    {
        foreach (var bucket in _store.WorkflowBuckets.Where(static bucket => bucket.CellCount > 0))
            Of(bucket.Number).Cells.AddRange(bucket.Cells);
        // It would keep each cell a second time, and for good.
        _store = new CellStore(new HybridLogicalClock());
    }

    /// <summary>Another node asks what this one has seen.</summary>
    public void OnAsk(NodeId from, ContextAsk ask) =>
        call.Send(from, new ContextTell(ask.Bucket, store.Find(ask.Bucket)?.Context.Clone() ?? new DotContext()));

    /// <summary>An owner has seen so much.</summary>
    public void OnTell(NodeId from, ContextTell told)
    {
        if (!_uncovered.TryGetValue(told.Bucket, out var bucket) || !call.Placement.Map.IsHomeOwner(told.Bucket, from)) return;
        bucket.Told.Add(from);
        bucket.Cells.RemoveAll(cell => told.Context.Contains(cell.Dot));
        bucket.Sealed.RemoveAll(sums => sums.IsWithin(told.Context));
        if (bucket.Cells.Count == 0 && bucket.Sealed.Count == 0) _uncovered.Remove(told.Bucket);
        if (_uncovered.Count == 0) call.Outbox.Add(new AsideCovered());
    }

    /// <summary>Time has passed.</summary>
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

    // Its history is not read: the highest writes say whether an owner has all of it. If none has, all of it is counted.
    private void RecoverBlock(int number, ReadOnlyMemory<byte> block)
    {
        _store.RecoverBlock(block);
        if (_store.Find(number) is not { HasSealed: true } bucket) return;
        if (bucket.Sealed!.Sums.Cells > 0) Of(number).Sealed.Add(bucket.Sealed.Sums);
        bucket.DropPacks();
    }

    private Uncovered Of(int bucket) => _uncovered.TryGetValue(bucket, out var known) ? known : _uncovered[bucket] = new Uncovered();

    // All that can be reached have answered.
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
