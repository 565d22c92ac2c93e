using Swim.Core.Primitives;
using Swim.Simulation.Time;

namespace Swim.Simulation.Backups;

/// <summary>An operator who starts a backup through any node, and starts another whenever one has failed.</summary>
internal sealed class BackupClient
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500);

    private readonly Simulator _cluster;
    private readonly Prng _prng;

    public BackupClient(Simulator cluster, TimeSpan at)
    {
        (_cluster, _prng) = (cluster, cluster.Draw("backups"));
        cluster.Post(EventKind.Client, -1, at, Look);
    }

    /// <summary>The one that was started last.</summary>
    public SimBackup? Last { get; private set; }

    private void Look()
    {
        if (Last is { IsWhole: true }) return;
        var node = _cluster.Nodes[_prng.Next(_cluster.Nodes.Count)];
        // One that has met nobody would back up a cluster of its own.
        if (Last is not { IsOver: false } && node.Serves && _cluster.Service.All(other =>
            other.HasLeft || node.Members!.Members.ContainsKey(other.Id))) Last = new SimBackup(_cluster, node);
        _cluster.Post(EventKind.Client, -1, LookPeriod, Look);
    }
}
