namespace Swim.Core.State;

/// <summary>
/// The workflows and tombstones that go into one archive entry: a tree of workflows, plus everything that shares a placement hash (the
/// first half of the ID) with one of them. Each member can affect the derived state of the others, so they are all in memory or all
/// archived. A group is identified by its lowest placement hash.
/// </summary>
internal sealed class ArchiveGroup(Bucket bucket, ulong lowestPlace)
{
    public Bucket Bucket => bucket;

    /// <summary>The valid mark of an open run that is about to become dormant, or null if the workflows have finished.</summary>
    public IdleMark? Mark { get; set; }

    public GroupSnapshot Snapshot => new(bucket, lowestPlace, Version, Workflows.Count + Tombstones.Count);

    /// <summary>The group's workflows, sorted by ID.</summary>
    public List<WorkflowCells> Workflows { get; } = new(1);

    public List<Cell> Tombstones { get; } = [];

    /// <summary>The <see cref="Bucket.Version"/> at which any member last changed.</summary>
    public long Version { get; private set; }

    public long MemoryBytes { get; private set; }

    /// <summary>The memory that a copy of the cells needs. A copy can't use payload templates.</summary>
    public long CopyBytes { get; private set; }

    /// <summary>The cells of the workflows and the tombstones, sorted by key.</summary>
    public IEnumerable<Cell> Cells => Tombstones.Count == 0
        ? Workflows is [var only] ? only.All : Workflows.SelectMany(static workflow => workflow.All)
        : Workflows.Select(static workflow => (workflow.Id, Cells: workflow.All))
            .Concat(Tombstones.Select(static tombstone => (Id: tombstone.Key.Workflow, Cells: Enumerable.Repeat(tombstone, 1))))
            .OrderBy(static member => member.Id).SelectMany(static member => member.Cells);

    /// <summary>
    /// Returns a bucket's groups in which every member may be archived, keyed by lowest placement hash. Groups that are already archived
    /// and only loaded, or are too large for one entry, are omitted.
    /// </summary>
    public static Dictionary<ulong, ArchiveGroup> Of(
        Bucket bucket, Predicate<WorkflowCells> canArchive, Predicate<Cell> canArchiveTombstone)
    {
        var links = BuildLinks(bucket);
        var (groups, disqualified) = (new Dictionary<ulong, ArchiveGroup>(), new HashSet<ulong>());
        foreach (var workflow in bucket.Workflows)
        {
            var archiveGroup = FindGroup(workflow.Id.Place, workflow, canArchive);
            archiveGroup?.Workflows.Add(workflow);
            archiveGroup?.AddMember(workflow.Version, workflow.MemoryBytes, workflow.TemplateSavedBytes);
        }

        foreach (var (tombstone, version) in bucket.Tombstones.All)
        {
            var archiveGroup = FindGroup(tombstone.Key.Workflow.Place, tombstone, canArchiveTombstone);
            archiveGroup?.Tombstones.Add(tombstone);
            archiveGroup?.AddMember(version, MemoryAccount.PerTombstone, 0);
        }

        foreach (var (first, archiveGroup) in groups)
        {
            if (archiveGroup.CopyBytes > HistoryFormat.EntryBytesMax) groups.Remove(first);
        }

        return groups;

        // Returns the member's group, or null. One member that must stay in memory disqualifies its whole group.
        ArchiveGroup? FindGroup<T>(ulong place, T member, Predicate<T> isEligible)
        {
            var first = FindLowest(links, place);
            if (disqualified.Contains(first) || bucket.IsLoaded(place) || !isEligible(member))
            {
                disqualified.Add(first);
                groups.Remove(first);
                return null;
            }

            return groups.TryGetValue(first, out var existing) ? existing : groups[first] = new ArchiveGroup(bucket, first);
        }
    }

    // Builds a union-find structure over placement hashes, in which the lowest hash represents its set.
    private static Dictionary<ulong, ulong> BuildLinks(Bucket bucket)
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

    private static void Link(Dictionary<ulong, ulong> links, ulong place, ulong relatedPlace)
    {
        var (first, second) = (FindLowest(links, place), FindLowest(links, relatedPlace));
        if (first != second) links[Math.Max(first, second)] = Math.Min(first, second);
    }

    private static ulong FindLowest(Dictionary<ulong, ulong> links, ulong place)
    {
        var first = place;
        while (links.TryGetValue(first, out var lower)) first = lower;
        if (first != place) links[place] = first;
        return first;
    }

    private void AddMember(long version, long bytes, int templateSavedBytes)
    {
        Version = Math.Max(Version, version);
        MemoryBytes += bytes;
        CopyBytes += bytes + templateSavedBytes;
    }
}

/// <summary>
/// Captures the state of an <c>ArchiveGroup</c> without keeping its cells alive, so that the archiver can detect a change. Any change
/// either raises a member's version or removes a member.
/// </summary>
internal readonly record struct GroupSnapshot(Bucket Bucket, ulong LowestPlace, long Version, int MemberCount);
