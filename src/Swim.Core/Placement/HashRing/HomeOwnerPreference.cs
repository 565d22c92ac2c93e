using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Describes a bucket's preference for its home owners, for <c>BoundedMatching</c>. A bucket prefers the first distinct nodes on the ring
/// that haven't rejected it. They are chosen in rounds, and each round takes at most one node from each zone, so copies are spread as
/// evenly as the zones allow. An instance serves one build of the map, and reuses its scratch arrays for all buckets.
/// </summary>
internal sealed class HomeOwnerPreference(HashRing ring, ZoneSpread zones) : IBucketPreference
{
    // Each call of `Choose` is a new pass. Marking a node with the pass number avoids clearing this array.
    private readonly int[] _visitedInPass = new int[zones.MemberCount];
    private readonly int[] _takenByZone = new int[zones.Count];

    // These nodes were skipped because their zone had already contributed to the round. They go first in the next round.
    private readonly List<int> _skipped = [];
    private int _pass;

    /// <inheritdoc/>
    public int Choose(int bucket, ReadOnlySpan<int> rejectedBy, Span<int> chosen)
    {
        Array.Clear(_takenByZone);
        _skipped.Clear();
        _pass++;
        foreach (var node in rejectedBy) _visitedInPass[node] = _pass;
        var start = ring.FirstAt(Buckets.PositionOf(bucket));
        var (taken, steps) = (0, 0);
        for (var round = 1; taken < chosen.Length && steps < ring.Length; round++)
        {
            var zonesToFill = ZonesWithAtLeast(round);
            zonesToFill -= TakeSkipped(round, chosen, ref taken);
            while (zonesToFill > 0 && taken < chosen.Length && steps < ring.Length)
            {
                var node = ring.NodeAt(start, steps++);
                if (_visitedInPass[node] == _pass) continue;
                _visitedInPass[node] = _pass;
                if (TryTake(node, round, chosen, ref taken)) zonesToFill--;
                else _skipped.Add(node);
            }
        }

        return taken;
    }

    /// <inheritdoc/>
    public bool MayTake(int bucket, ReadOnlySpan<int> chosen, int node)
    {
        if (chosen.Contains(node)) return false;
        var copies = CopiesIn(zones.ZoneOf(node), chosen);
        return copies < zones.CopiesMin(zones.ZoneOf(node))
            || (copies < zones.CopiesMax(zones.ZoneOf(node)) && EveryZoneHasItsMinimum(chosen));
    }

    /// <inheritdoc/>
    public bool MayTrade(int bucket, ReadOnlySpan<int> chosen, int from, int to)
    {
        if (!chosen.Contains(from) || chosen.Contains(to)) return false;
        var (fromZone, toZone) = (zones.ZoneOf(from), zones.ZoneOf(to));
        return fromZone == toZone
            || (CopiesIn(fromZone, chosen) > zones.CopiesMin(fromZone) && CopiesIn(toZone, chosen) < zones.CopiesMax(toZone));
    }

    private int CopiesIn(int zone, ReadOnlySpan<int> chosen)
    {
        var copies = 0;
        foreach (var node in chosen)
        {
            if (zones.ZoneOf(node) == zone) copies++;
        }

        return copies;
    }

    private bool EveryZoneHasItsMinimum(ReadOnlySpan<int> chosen)
    {
        for (var zone = 0; zone < zones.Count; zone++)
        {
            if (CopiesIn(zone, chosen) < zones.CopiesMin(zone)) return false;
        }

        return true;
    }

    private int TakeSkipped(int round, Span<int> chosen, ref int taken)
    {
        var before = taken;
        for (var i = 0; i < _skipped.Count && taken < chosen.Length;)
        {
            if (TryTake(_skipped[i], round, chosen, ref taken)) _skipped.RemoveAt(i);
            else i++;
        }

        return taken - before;
    }

    private bool TryTake(int node, int round, Span<int> chosen, ref int taken)
    {
        ref var takenInZone = ref _takenByZone[zones.ZoneOf(node)];
        if (takenInZone >= round) return false;
        takenInZone++;
        chosen[taken++] = node;
        return true;
    }

    private int ZonesWithAtLeast(int nodes)
    {
        var count = 0;
        for (var zone = 0; zone < zones.Count; zone++)
        {
            if (zones.SizeOf(zone) >= nodes) count++;
        }

        return count;
    }
}
