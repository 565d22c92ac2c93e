using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Simulation.Faults;
using Swim.Simulation.Network;

namespace Swim.Simulation.Evidence;

/// <summary>Tells which runs the guarantees of quorum checks cover, and which writes a node made without a majority of owners.</summary>
internal sealed class QuorumEvidence(Simulator cluster, WriteHistory writes, DisruptionLog disruptions)
{
    private const int OwnersMin = 3;

    // A node acts on the answers to a check within this time, unless it stalls.
    private static readonly TimeSpan CheckLifetime = TimeSpan.FromSeconds(3);

    // Each pair of nodes that can't exchange messages in both directions, with the time at which that began and ended.
    private readonly Dictionary<(int, int), List<(TimeSpan From, TimeSpan To)>> _cuts = [];
    private readonly HashSet<int> _removed = [];

    public static bool IsMajority(int count, int owners) => 2 * count > owners;

    /// <summary>Call it whenever links may have been cut or repaired.</summary>
    public void OnLinksChanged()
    {
        for (var one = 0; one < cluster.Nodes.Count; one++)
        {
            for (var other = 0; other < one; other++)
            {
                var isCut = CarriesNoFrames(one, other) || CarriesNoFrames(other, one);
                var cuts = _cuts.GetValueOrDefault((one, other));
                if (isCut == (cuts is not null && cuts[^1].To == TimeSpan.MaxValue)) continue;
                if (isCut) (_cuts[(one, other)] = cuts ?? []).Add((cluster.Elapsed, TimeSpan.MaxValue));
                else cuts![^1] = (cuts[^1].From, cluster.Elapsed);
            }
        }
    }

    public void OnNotice(int node, Notice notice)
    {
        if (notice is not MemberLeft left || cluster.Nodes.FirstOrDefault(one => one.Id == left.Id) is not { } member) return;
        if (member is { HasLeft: false, IsLeaving: false }) _removed.Add(member.Index);
    }

    /// <summary>True if the two nodes were cut off from each other throughout that time.</summary>
    public bool WereApart(int one, int other, TimeSpan from, TimeSpan to) =>
        _cuts.GetValueOrDefault((Math.Max(one, other), Math.Min(one, other)))?.Exists(cut => cut.From <= from && to < cut.To) == true;

    /// <summary>
    /// True if the run and its rivals always had at least <paramref name="ownersMin"/> owners in one cluster, no disk with one of their
    /// writes was lost, and none of their owners was removed by force.
    /// </summary>
    public bool Covers(WorkflowId run, int ownersMin = OwnersMin)
    {
        var all = writes.OfRun(run).ToList();
        var wereTwoClusters = cluster.Faults.OfType<SeedsFault>().Any()
            && all.Exists(write => !write.Owners.Intersect(all[0].Owners).Any());
        return !wereTwoClusters && all.TrueForAll(write =>
            write.Owners.Count >= ownersMin && write.LostDisks.Count == 0
            && !write.Owners.Append(write.Node).Any(node => _removed.Contains(node) || cluster.Removed.Contains(node)));
    }

    /// <summary>True if the run had fewer than three owners at any of its writes.</summary>
    public bool HadFewOwners(WorkflowId run) => writes.OfRun(run).Any(static write => write.Owners.Count < OwnersMin);

    /// <summary>True if the writer had been cut off from a majority of the owners for too long to have passed a check.</summary>
    public bool WasAlone(TrackedWrite write) => !HasStalled(write) && !IsMajority(
        write.Owners.Count(owner => !WereApart(write.Node, owner, write.At - CheckLifetime, write.At)), write.Owners.Count);

    /// <summary>True if the writer lacked a relevant write that a majority had long stored, which any check would bring.</summary>
    public bool SkippedMajority(TrackedWrite write, Predicate<TrackedWrite> isRelevant) => !HasStalled(write) && write.Missed.Any(missed =>
        isRelevant(missed) && IsMajority(
            write.Owners.Count(owner => missed.FirstStoredAt.TryGetValue(owner, out var at) && at + CheckLifetime < write.At),
            write.Owners.Count));

    private bool CarriesNoFrames(int from, int to) =>
        cluster.Network.Cuts.Has(from, to) || cluster.Network.Defects.Of(from, to).Block != ConnectionBlock.None;

    private bool HasStalled(TrackedWrite write) => disruptions.Affected(write.Node, write.At, write.At, Disruption.Stall);
}
