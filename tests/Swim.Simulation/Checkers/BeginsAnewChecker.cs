using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>
/// A node that was removed and comes back writes nothing under a writer id that it had before, holds what it held before only if others
/// gave it, and nothing lies aside but what it wrote in its last moment and nobody was told of.
/// </summary>
internal sealed class BeginsAnewChecker : IChecker, IObserver
{
    private readonly Dictionary<int, SortedSet<ulong>> _writers = [];
    private readonly Dictionary<int, SortedSet<ulong>> _old = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "RemovedBeginsAnew";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        if (_violation is not null) return _violation;
        foreach (var node in cluster.UpNodes.Where(node => cluster.Removed.Contains(node.Index)))
        {
            if (!_old.ContainsKey(node.Index)) return $"n{node.Index} was removed, came back, and did not begin anew";
            if (node.Replica!.LostCells.FirstOrDefault(cell => IsSeen(cluster, cell)) is { } cell) return $"n{node.Index} has a {cell.Key.Kind} cell of {cell.Key.Workflow} aside that an owner has seen";
        }

        return null;
    }

    /// <inheritdoc/>
    public void OnLogQuarantined(int node)
    {
        if (!_old.TryGetValue(node, out var old)) _old[node] = old = [];
        old.UnionWith(WritersOf(node));
        WritersOf(node).Clear();
    }

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
        var reader = new MessagePackReader(record);
        reader.ReadArrayHeader();
        var writerId = reader.ReadUInt64();
        if (writerId == 0) return;
        WritersOf(node).Add(writerId);
        if (_old.TryGetValue(node, out var old) && old.Contains(writerId)) _violation ??= $"n{node} writes as {writerId:x}, as before it was removed";
    }

    private static bool IsSeen(Simulator cluster, Cell cell)
    {
        var number = Buckets.BucketOf(cell.Key.Workflow.Place);
        return cluster.Owners.Of(number).Any(owner => owner.Replica?.Held.FirstOrDefault(bucket => bucket.Number == number)?.Context.Contains(cell.Dot) == true);
    }

    private SortedSet<ulong> WritersOf(int node)
    {
        if (!_writers.TryGetValue(node, out var writers)) _writers[node] = writers = [];
        return writers;
    }
}
