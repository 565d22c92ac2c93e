using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// When an owner says that a submission is on two owners' disks, and when a client hears it, two machines have it: hold it, or are down with it on their
/// disks. Also where the owner takes all others for dead.
/// </summary>
internal sealed class AckMeansOwnersDurableChecker(Workload work) : IChecker, IObserver
{
    private readonly HashSet<WorkflowId> _ackedBySoleMember = [];
    private readonly Dictionary<WorkflowId, long> _aloneUntilTicks = [];

    // Tracked here, so that a node that wrongly forgets a peer doesn't count as alone.
    private readonly HashSet<(NodeId From, NodeId To)> _contacts = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "AckMeansOwnersDurable";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation ?? (work.Acked.FirstOrDefault(WasEarly) is { } early
        ? $"{early.Id} was acked {early.Acked} while one node had it"
        : null);

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind != CellKind.Definition || work.Cluster.Nodes[node].Replica?.Placement is not { } placement) return;
        if (work.Cluster.Nodes.All(other => other.Index == node || IsOffRing(other.Id) || IsStranger(other.Id)))
        {
            // A sync may be in progress when the write is queued, and no sync returns while this node's disk hangs.
            var writer = work.Cluster.Nodes[node];
            var syncTicks = TimeSpan.TicksPerSecond + (2 * writer.SlowSyncMax.Ticks);
            _aloneUntilTicks[cell.Key.Workflow] = Math.Max(work.Cluster.Timeline.Ticks, writer.Disk.HangsUntilTicks) + syncTicks;
        }

        bool IsOffRing(NodeId peer) =>
            placement.HasLeft(peer) || (placement.Find(peer)?.Meta.IsLeaving == true && placement.Map.Members.Length == 1);

        bool IsStranger(NodeId peer) => placement.Find(peer) is null && !_contacts.Contains((work.Cluster.Nodes[node].Id, peer));
    }

    public void OnSent(int from, int to, PeerMessage message)
    {
        if (to >= 0) _contacts.Add((work.Cluster.Nodes[from].Id, work.Cluster.Nodes[to].Id));

        // What was deleted is answered from its tombstone, which the owners get and drop one by one.
        if (message is ForwardAnswer { Reply: Submitted answer } && work.Cluster.Evidence.Deletions.WasDeleted(answer.Id)) return;

        if (message is ForwardAnswer { Reply: Submitted sole } && work.Cluster.Nodes[from].Replica?.Placement?.Map.Members.Length == 1)
            _ackedBySoleMember.Add(sole.Id);
        if (message is ForwardAnswer { Reply: Submitted held } && WasWrittenAlone(held.Id, work.Cluster.Timeline.Ticks)) return;
        if (_violation is null && message is ForwardAnswer { Reply: Submitted { Acked: >= AckLevel.K } submitted } && !work.HaveTwo(submitted.Id, from))
            _violation = $"n{from} told n{to} that {submitted.Id} was acked {submitted.Acked} while one node had it, at {work.Cluster.Elapsed}";
    }

    // Such an answer was judged when it was sent. A second member may have come before the client has heard it.
    private bool WasEarly(Submission submission) =>
        submission.WasAckedEarly && !_ackedBySoleMember.Contains(submission.Id) && !WasWrittenAlone(submission.Id, submission.AckedTicks);

    // The only member answers in the turn of its write, and another may join or return while that answer waits for the disk.
    private bool WasWrittenAlone(WorkflowId id, long ackedTicks) => _aloneUntilTicks.TryGetValue(id, out var ticks) && ackedTicks < ticks;
}
