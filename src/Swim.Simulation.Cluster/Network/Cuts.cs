namespace Swim.Simulation.Network;

/// <summary>
/// Tracks which links of the simulated network are cut, to simulate partitions. Each direction is separate. Overlapping cuts are counted,
/// so a link works again only when all its cuts have been repaired.
/// </summary>
internal sealed class Cuts(int nodes)
{
    private readonly int[] _cutCounts = new int[nodes * nodes];

    /// <summary>Returns true if the link from one node to the other is cut.</summary>
    public bool Has(int from, int to) => _cutCounts[(from * nodes) + to] > 0;

    /// <summary>Cuts every link from a node in <c>from</c> to a node in <c>to</c>, in this direction only.</summary>
    public void Cut(IReadOnlyList<int> from, IReadOnlyList<int> to) => Change(from, to, 1);

    /// <summary>Repairs one earlier <see cref="Cut"/> with the same arguments.</summary>
    public void Heal(IReadOnlyList<int> from, IReadOnlyList<int> to) => Change(from, to, -1);

    /// <summary>Repairs all links.</summary>
    public void Clear() => Array.Clear(_cutCounts);

    /// <summary>
    /// Restricts the two sides of a cut to the first <paramref name="count"/> nodes. Returns null if a side becomes empty.
    /// </summary>
    internal static (IReadOnlyList<int> From, IReadOnlyList<int> To)? Within(IReadOnlyList<int> from, IReadOnlyList<int> to, int count)
    {
        var (left, right) = (from.Where(node => node < count).ToList(), to.Where(node => node < count).ToList());
        return left.Count > 0 && right.Count > 0 ? (left, right) : null;
    }

    private void Change(IReadOnlyList<int> from, IReadOnlyList<int> to, int delta)
    {
        foreach (var source in from)
        {
            foreach (var target in to)
            {
                ref var cutCount = ref _cutCounts[(source * nodes) + target];
                cutCount = Math.Max(0, cutCount + delta);
            }
        }
    }
}
