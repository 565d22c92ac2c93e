namespace Swim.Core.Placement;

/// <summary>
/// Groups the members by zone, and computes how many copies of a bucket each zone gets. Copies are dealt out in rounds, each of which takes
/// at most one member from each zone. A zone therefore has between <see cref="CopiesMin"/> and <see cref="CopiesMax"/> copies of every
/// bucket, and these limits differ by at most one. Zones and members are identified by their index.
/// </summary>
internal sealed class ZoneSpread
{
    private readonly int[] _zoneByMember;
    private readonly int[] _sizes;
    private readonly int _fullRounds;

    /// <summary>
    /// Computes the spread of <paramref name="copies"/> copies over the zones of <paramref name="members"/>. The number of copies must not
    /// exceed the number of members.
    /// </summary>
    public ZoneSpread(ReadOnlySpan<RingMember> members, int copies)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var member in members) names.Add(member.Zone);
        string[] sorted = [.. names];
        _zoneByMember = new int[members.Length];
        _sizes = new int[sorted.Length];
        for (var node = 0; node < members.Length; node++)
        {
            _zoneByMember[node] = Array.BinarySearch(sorted, members[node].Zone, StringComparer.Ordinal);
            _sizes[_zoneByMember[node]]++;
        }

        while (_fullRounds < copies && CopiesAfter(_fullRounds + 1) <= copies) _fullRounds++;
        HasPartialRound = CopiesAfter(_fullRounds) < copies;
    }

    /// <summary>The number of zones.</summary>
    public int Count => _sizes.Length;

    public int MemberCount => _zoneByMember.Length;

    /// <summary>
    /// True if the last round has too few copies for all zones that could take one, so that only some zones get one more.
    /// </summary>
    public bool HasPartialRound { get; }

    public int ZoneOf(int node) => _zoneByMember[node];

    /// <summary>Returns the number of members in a zone.</summary>
    public int SizeOf(int zone) => _sizes[zone];

    /// <summary>Returns the minimum number of copies that a zone has of each bucket.</summary>
    public int CopiesMin(int zone) => Math.Min(_sizes[zone], _fullRounds);

    /// <summary>Returns the maximum number of copies that a zone has of each bucket.</summary>
    public int CopiesMax(int zone) => Math.Min(_sizes[zone], HasPartialRound ? _fullRounds + 1 : _fullRounds);

    private int CopiesAfter(int rounds) => _sizes.Sum(size => Math.Min(size, rounds));
}
