using Swim.Core.Cells;
using Swim.Core.Cells.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// What goes into one pack: a tree of workflows, with all that shares a place with one of them. Each of these can change what is derived of
/// the others, so they are in memory together or not at all.
/// </summary>
internal sealed class Family(Bucket bucket, ulong firstPlace)
{
    public FamilyMark Mark => new(bucket, firstPlace, Version, Workflows.Count + Tombstones.Count);

    /// <summary>Ascending by ID.</summary>
    public List<WorkflowCells> Workflows { get; } = new(1);

    public List<Cell> Tombstones { get; } = [];

    /// <summary>The <see cref="Bucket.Version"/> of its last change.</summary>
    public long Version { get; private set; }

    public long HeldBytes { get; private set; }

    /// <summary>The memory that a copy of its cells takes.</summary>
    public long CopyBytes => HeldBytes + Workflows.Sum(static workflow => (long)workflow.SharedBytes);

    /// <summary>The cells of its workflows, and its tombstones, ascending by key.</summary>
    public IEnumerable<Cell> Cells => Tombstones.Count == 0
        ? Workflows.SelectMany(static workflow => workflow.All)
        : Workflows.Select(static workflow => (workflow.Id, Cells: workflow.All))
            .Concat(Tombstones.Select(static tombstone => (Id: tombstone.Key.Workflow, Cells: Enumerable.Repeat(tombstone, 1))))
            .OrderBy(static member => member.Id).SelectMany(static member => member.Cells);

    /// <summary>The families of a bucket that are not loaded, and whose members may all be sealed, by their first places.</summary>
    public static Dictionary<ulong, Family> Of(Bucket bucket, Predicate<WorkflowCells> maySeal, Predicate<Cell> maySealTombstone)
    {
        var links = LinksOf(bucket);
        var (families, barred) = (new Dictionary<ulong, Family>(), new HashSet<ulong>());
        foreach (var workflow in bucket.Workflows)
        {
            var family = Join(workflow.Id.Place, workflow, maySeal);
            family?.Workflows.Add(workflow);
            family?.Count(workflow.Version, workflow.HeldBytes);
        }

        foreach (var (tombstone, version) in bucket.Forgotten.Tombstones)
        {
            var family = Join(tombstone.Key.Workflow.Place, tombstone, maySealTombstone);
            family?.Tombstones.Add(tombstone);
            family?.Count(version, HeldMemory.OfTombstone);
        }

        foreach (var (first, family) in families)
        {
            if (family.CopyBytes > HistoryFormat.PackBytesMax) families.Remove(first);
        }

        return families;

        Family? Join<T>(ulong place, T member, Predicate<T> mayJoin)
        {
            var first = FirstOf(links, place);
            if (barred.Contains(first) || bucket.IsLoaded(place) || !mayJoin(member))
            {
                barred.Add(first);
                families.Remove(first);
                return null;
            }

            return families.TryGetValue(first, out var known) ? known : families[first] = new Family(bucket, first);
        }
    }

    // A union-find over places, in which the least one stands for its set.
    private static Dictionary<ulong, ulong> LinksOf(Bucket bucket)
    {
        var links = new Dictionary<ulong, ulong>();
        foreach (var workflow in bucket.Workflows)
        {
            if (workflow.Lineage is not { } lineage) continue;
            Link(links, workflow.Id.Place, lineage.Parent.Place);
            Link(links, workflow.Id.Place, lineage.Root.Place);
        }

        return links;
    }

    private static void Link(Dictionary<ulong, ulong> links, ulong one, ulong other)
    {
        var (first, second) = (FirstOf(links, one), FirstOf(links, other));
        if (first != second) links[Math.Max(first, second)] = Math.Min(first, second);
    }

    private static ulong FirstOf(Dictionary<ulong, ulong> links, ulong place)
    {
        var first = place;
        while (links.TryGetValue(first, out var less)) first = less;
        if (first != place) links[place] = first;
        return first;
    }

    private void Count(long version, long bytes)
    {
        Version = Math.Max(Version, version);
        HeldBytes += bytes;
    }
}

/// <summary>
/// Tells whether a family is as it was, and keeps none of its cells alive. A change gives a member a higher version, or takes one away.
/// </summary>
internal readonly record struct FamilyMark(Bucket Bucket, ulong FirstPlace, long Version, int Members);
