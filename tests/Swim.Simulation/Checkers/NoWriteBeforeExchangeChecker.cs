using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// A node that knows of others writes nothing of its own, after a start, before one of them answered its question, or a second was over.
/// </summary>
internal sealed class NoWriteBeforeExchangeChecker(Workload work) : IChecker, IObserver
{
    // A little less than the second: the question leaves a sync of the disk after the wait for its answer began. On a slow disk that is long: the wait is
    // counted from the first record, with which the question waits.
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(900);

    private readonly SortedDictionary<int, TimeSpan> _waitsSince = [];
    private readonly SortedSet<int> _hasAsked = [];
    private readonly SortedDictionary<int, TimeSpan> _firstRecord = [];
    private readonly SortedSet<int> _hasSynced = [];
    private readonly SortedSet<int> _owesQuestion = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "NoWriteBeforeExchange";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnRecovered(int node, long position)
    {
        _hasAsked.Remove(node);
        _firstRecord.Remove(node);
        _hasSynced.Remove(node);
        _owesQuestion.Remove(node);
        _waitsSince[node] = work.Cluster.Elapsed;
    }

    /// <inheritdoc/>
    public void OnSynced(int node, long records)
    {
        // A question that was asked with the first record has left by the next sync.
        if (!_hasSynced.Add(node) && _owesQuestion.Contains(node)) _violation ??= $"n{node} wrote before it had asked anybody";
    }

    /// <inheritdoc/>
    public void OnSent(int from, int to, PeerMessage message)
    {
        if (message is RepairOpen) _owesQuestion.Remove(from);
        // One that asks for no buckets has begun alone, and has met the other since.
        if (message is RepairOpen { Asked: null } && !_hasAsked.Contains(from)) _waitsSince.Remove(from);
        if (message is RepairOpen && _waitsSince.ContainsKey(from) && _hasAsked.Add(from)) _waitsSince[from] = _firstRecord.GetValueOrDefault(from, work.Cluster.Elapsed);
        else if (message is RepairDigests) _waitsSince.Remove(to);
    }

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        // A member may appear between this write and the end of its turn.
        if (work.Cluster.Nodes[node].Replica?.Placement?.LivePeers.Any() == false) _waitsSince.Remove(node);
    }

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
        _firstRecord.TryAdd(node, work.Cluster.Elapsed);
        if (!_waitsSince.TryGetValue(node, out var since) || (_hasAsked.Contains(node) && work.Cluster.Elapsed - since >= Wait)) return;
        if (work.Cluster.Nodes[node].Replica?.Placement is not { } placement || !HasOwnWrite(record)) return;
        // One that has nobody to ask begins alone: the start is over.
        if (!placement.LivePeers.Any()) _waitsSince.Remove(node);
        else if (!_hasSynced.Contains(node) && work.Cluster.Elapsed - _firstRecord[node] >= Wait) _owesQuestion.Add(node);
        else _violation ??= $"n{node} wrote at {work.Cluster.Elapsed.TotalSeconds:0.000} s before anybody had answered it";
    }

    private static bool HasOwnWrite(ReadOnlyMemory<byte> record)
    {
        var reader = new MessagePackReader(record);
        reader.ReadArrayHeader();
        var writerId = reader.ReadUInt64();
        for (var left = reader.ReadArrayHeader(); left > 0; left--)
        {
            if (DeltaFrameCodec.Read(ref reader).Writer == writerId) return true;
        }

        return false;
    }
}
