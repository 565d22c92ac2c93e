using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// An immutable consistent-hash ring with virtual nodes (Karger et al. 1997; Dynamo, section 4.2), on which <c>BucketMap</c> is built. Each
/// member has many tokens, which are its positions on the ring. Every node with the same cluster ID and members builds the same ring. A
/// walk proceeds clockwise from a position and wraps around.
/// </summary>
internal sealed class HashRing
{
    /// <summary>The number of tokens that a member has for each unit of weight.</summary>
    public const int TokensPerWeight = 128;

    // These parallel arrays are sorted by token. `_nodes` holds indexes into the list of members, which is ordered by ID.
    private readonly ulong[] _tokens;
    private readonly int[] _nodes;

    private HashRing(ulong[] tokens, int[] nodes) => (_tokens, _nodes) = (tokens, nodes);

    /// <summary>The number of tokens on the ring.</summary>
    public int Length => _tokens.Length;

    /// <summary>Builds the ring for <paramref name="members"/>, which must be ordered by ID.</summary>
    public static HashRing Build(ulong clusterId, ReadOnlySpan<RingMember> members)
    {
        var length = 0;
        foreach (var member in members) length += member.TokenCount;
        var tokens = new ulong[length];
        var nodes = new int[length];
        var next = 0;
        for (var node = 0; node < members.Length; node++)
        {
            var id = members[node].Id.Value;
            for (var vnode = 0; vnode < members[node].TokenCount; vnode++, next++)
            {
                tokens[next] = StableHash.Of(id, (ulong)vnode, clusterId);
                nodes[next] = node;
            }
        }
        SortByToken(tokens, nodes);
        return new HashRing(tokens, nodes);
    }

    /// <summary>
    /// Sorts both arrays by token. <c>Array.Sort</c> is unstable, so nodes with equal tokens are then ordered by ID to keep the ring
    /// deterministic.
    /// </summary>
    internal static void SortByToken(ulong[] tokens, int[] nodes)
    {
        Array.Sort(tokens, nodes);
        for (var start = 0; start < tokens.Length;)
        {
            var end = start + 1;
            while (end < tokens.Length && tokens[end] == tokens[start]) end++;
            if (end - start > 1) Array.Sort(nodes, start, end - start);
            start = end;
        }
    }

    /// <summary>
    /// Returns the index of the first token at or after <paramref name="position"/>, wrapping around to 0 after the last token.
    /// </summary>
    public int FirstAt(ulong position)
    {
        var (low, high) = (0, _tokens.Length);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (_tokens[middle] < position) low = middle + 1;
            else high = middle;
        }
        return low == _tokens.Length ? 0 : low;
    }

    /// <summary>
    /// Returns the member index of the token that lies <paramref name="steps"/> after index <paramref name="start"/>. Both arguments must
    /// be less than <see cref="Length"/>.
    /// </summary>
    public int NodeAt(int start, int steps)
    {
        var index = start + steps;
        return _nodes[index < _nodes.Length ? index : index - _nodes.Length];
    }
}
