using Swim.Core.Cells;
using Swim.Core.Cells.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// The workflows and tombstones that go into one archive entry: a tree of workflows, plus everything that shares a placement hash (the
/// first half of the ID) with one of them. Each member can affect the derived state of the others, so they are all in memory or all
/// archived. A group is identified by its lowest placement hash.
/// </summary>
internal sealed class Family(Bucket bucket, ulong firstPlace)
{
    public FamilyMark Mark => new(bucket, firstPlace, Version, Workflows.Count + Tombstones.Count);

    /// <summary>The group's workflows, sorted by ID.</summary>
    public List<WorkflowCells> Workflows { get; } = new(1);

    public List<Cell> Tombstones { get; } = [];

    /// <summary>The <see cref="Bucket.Version"/> at which any member last changed.</summary>
    public long Version { get; private set; }

    public long HeldBytes { get; private set; }

    /// <summary>The memory that a copy of the cells needs. A copy can't use payload templates.</summary>
    public long CopyBytes => HeldBytes + Workflows.Sum(static workflow => (long)workflow.SharedBytes);

    /// <summary>The cells of the workflows and the tombstones, sorted by key.</summary>
    public IEnumerable<Cell> Cells => Tombstones.Count == 0
        ? Workflows.SelectMany(static workflow => workflow.All)
        : Workflows.Select(static workflow => (workflow.Id, Cells: workflow.All))
            .Concat(Tombstones.Select(static tombstone => (Id: tombstone.Key.Workflow, Cells: Enumerable.Repeat(tombstone, 1))))
            .OrderBy(static member => member.Id).SelectMany(static member => member.Cells);

    /// <summary>
    /// Returns a bucket's groups in which every member may be archived, keyed by lowest placement hash. Groups that are already archived
    /// and only loaded, or are too large for one entry, are omitted.
    /// </summary>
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

        // Returns the member's group, or null. One member that must stay in memory disqualifies its whole group.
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

    // Builds a union-find structure over placement hashes, in which the lowest hash represents its set.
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
/// Captures the state of an <c>ArchiveGroup</c> without keeping its cells alive, so that the archiver can detect a change. Any change
/// either raises a member's version or removes a member.
/// </summary>
internal readonly record struct FamilyMark(Bucket Bucket, ulong FirstPlace, long Version, int Members);
