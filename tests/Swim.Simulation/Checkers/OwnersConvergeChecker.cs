using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers;

/// <summary>After the heal all home owners of each bucket hold the same cells, which include those of any other node.</summary>
internal sealed class OwnersConvergeChecker : IChecker
{
    private Owners? _owners;

    /// <inheritdoc/>
    public string Name => "AllOwnersConvergeAfterHeal";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <summary>False if nodes may hold forged cells, which the owners need not accept.</summary>
    public bool ChecksHandoff { get; init; } = true;

    /// <summary>Selects the workflows on which owners may differ. Null means none.</summary>
    public Predicate<WorkflowId>? MayDiffer { get; init; }

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        _owners ??= cluster.Owners;
        foreach (var bucket in cluster.UpNodes.SelectMany(node => node.Replica!.Held).Select(bucket => bucket.Number).Distinct().Order())
        {
            var digests = _owners.Of(bucket).Select(owner => (owner.Index, Digest: DigestOf(owner, bucket))).ToList();
            var other = digests.FindIndex(owner => owner.Digest != digests[0].Digest);
            if (other >= 0) return $"n{digests[0].Index} and n{digests[other].Index} hold different cells of bucket {bucket}";
            if (ChecksHandoff && bucket != Buckets.System && FindCellLeftBehind(cluster, bucket) is { } missing) return missing;
        }

        return null;
    }

    private UInt128 DigestOf(SimNode owner, int bucket)
    {
        var digest = owner.Replica?.DigestOf(bucket) ?? 0;
        if (MayDiffer is null || owner.Replica?.Held.FirstOrDefault(held => held.Number == bucket) is not { } stored) return digest;
        return stored.Cells.Where(cell => MayDiffer(cell.Key.Workflow))
            .Aggregate(digest, static (rest, cell) => unchecked(rest - cell.WideDigest));
    }

    private static string? FindCellLeftBehind(Simulator cluster, int bucket) => (
        from holder in cluster.UpNodes
        where holder.Replica!.DigestOf(bucket) != 0 && !cluster.Owners.IsHome(holder, bucket)
        from owner in cluster.Owners.Of(bucket)
        where owner.IsUp && owner.Replica!.DigestOf(bucket) != holder.Replica!.DigestOf(bucket)
        from cell in holder.Replica!.Held.First(held => held.Number == bucket).Cells
        where !owner.Replica!.HasTombstone(cell.Key.Workflow)
        where !DroppedAttempts.Covers(owner.Replica!.Find(cell.Key.Workflow), cell.Key)
        where owner.Replica!.Find(cell.Key.Workflow)?.Find(cell.Key.Kind, cell.Key.Subkey)?.CompareTo(cell) is null or < 0
        select $"n{owner.Index} lacks a {cell.Key.Kind} cell of {cell.Key.Workflow} that n{holder.Index} holds").FirstOrDefault();
}
