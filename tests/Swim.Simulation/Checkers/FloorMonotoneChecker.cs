using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>No bucket's floor falls on a home owner, restarts included once it was on the disk that it still has; none is younger than now less the grace.</summary>
internal sealed class FloorMonotoneChecker(Simulator simulator) : IChecker, IObserver, IWatcher
{
    private const long SkewMs = 100;
    private readonly Dictionary<(int Node, int Bucket), HlcTimestamp> _seen = [];
    private readonly HashSet<int> _decayed = [];
    private Owners? _owners;
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "FloorMonotone";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnDiskCorrupted(int node) => _decayed.Add(node);

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
        foreach (var bucket in LoggedRecord.Read(record).DroppedBuckets) _seen.Remove((node, bucket));
    }

    /// <inheritdoc/>
    public void OnRestamped(int node)
    {
        foreach (var key in _seen.Keys.Where(key => key.Node == node).ToList())
        {
            var floor = simulator.Nodes[node].LastReplica!.FindInMemory(key.Bucket)?.Tombstones.LowWaterMark;
            if (floor?.PhysicalMs >= simulator.TrueMs && simulator.Excuses.Use(Excuse.Restamped, key)) _seen.Remove(key);
        }
    }

    /// <inheritdoc/>
    public void OnDiskReplaced(int node, bool toBackup)
    {
        foreach (var key in _seen.Keys.Where(key => key.Node == node).ToList()) _seen.Remove(key);
    }

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        var nowMs = cluster.TrueMs + (long)cluster.Skew.TotalMilliseconds;
        _owners ??= cluster.Owners;
        // A node that gives a bucket away gives its floor away too.
        foreach (var key in _seen.Keys.Where(key => !_owners.IsHome(cluster.Nodes[key.Node], key.Bucket)).ToList()) _seen.Remove(key);
        foreach (var node in cluster.UpNodes.Where(cluster.Evidence.Disks.IsSynced))
        {
            foreach (var bucket in node.Replica!.Held.Where(bucket => _owners.IsHome(node, bucket.Number)))
            {
                var floor = bucket.Tombstones.LowWaterMark;
                var least = _seen.GetValueOrDefault((node.Index, bucket.Number));
                if (floor < least && !(_decayed.Contains(node.Index) && cluster.Excuses.Use(Excuse.DiskDamaged, node.Index)))
                    _violation ??= $"the floor of bucket {bucket.Number} fell on n{node.Index} from {least} to {floor}";
                if (floor.PhysicalMs > nowMs + SkewMs - cluster.World.Retention.Grace.TotalMilliseconds) _violation ??= $"the floor of bucket {bucket.Number} on n{node.Index} is {floor} at {nowMs}";
                _seen[(node.Index, bucket.Number)] = floor;
            }
        }
    }
}
