using Swim.Benchmarks.Peers;

namespace Swim.Benchmarks.Cluster;

/// <summary>What a cluster did and used in one measured round.</summary>
/// <param name="Round">The callers' results.</param>
/// <param name="Nodes">The CPU time of each node.</param>
/// <param name="Client">The CPU time of the client process, or null if the callers ran in the nodes.</param>
/// <param name="Metrics">The increase of each metric, over all nodes.</param>
internal sealed record Sample(Round Round, IReadOnlyList<CpuTimes> Nodes, CpuTimes? Client, IReadOnlyDictionary<string, long> Metrics)
{
    private const string SentMessages = "swim_peer_frames_sent_total/";

    public CpuTimes Cpu => CpuTimes.Sum(Nodes);

    public long Syncs => Metrics.GetValueOrDefault("swim_disk_sync_seconds");

    /// <summary>The messages that nodes sent each other, by type. A batch counts as one message.</summary>
    public IEnumerable<(string Type, long Count)> Messages => Metrics
        .Where(static series => series.Key.StartsWith(SentMessages, StringComparison.Ordinal))
        .Select(static series => (series.Key[SentMessages.Length..], series.Value));

    /// <summary>The messages that forwarded a call to another node, and their replies.</summary>
    public long Forwards =>
        Messages.Where(static sent => sent.Type.StartsWith("Forward", StringComparison.Ordinal)).Sum(static sent => sent.Count);
}
