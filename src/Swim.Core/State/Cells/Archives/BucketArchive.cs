using System.Buffers.Binary;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The archived part of a bucket: the index that locates its archive entries (archived workflow trees) in history files, and the totals of
/// those entries. An entry is live only while this index refers to it. The index is keyed by a prefix of the placement hash
/// (<c>WorkflowId.Place</c>), so a lookup can return false positives. See docs/internals/history.md.
/// </summary>
internal sealed class BucketArchive(int bucket, StoreResources resources)
{
    private readonly ArchiveIndex _index = new(resources.IndexPages);

    public ArchiveTotals Totals { get; private set; } = new();

    /// <summary>
    /// The <see cref="Bucket.Version"/> by which all archived cells had arrived. Cells that are loaded again get this version.
    /// </summary>
    public long Version { get; set; }

    /// <summary>A counter of the changes to the index, by which a background job detects that its result is outdated.</summary>
    public long ChangeCount { get; private set; }

    public bool IsEmpty => _index.Count == 0;

    public IEnumerable<ArchiveAddress> All => IndexEntriesFrom(0).Select(AddressOf).Distinct();

    /// <summary>Reads the form that <see cref="Write"/> writes, and marks the entries as live in their files.</summary>
    public static BucketArchive Read(ref MessagePackReader reader, int bucket, StoreResources resources)
    {
        reader.ExpectFields(2);
        var archive = new BucketArchive(bucket, resources) { Totals = ArchiveTotals.Read(ref reader) };
        var bytes = reader.ReadBinary();
        Malformed.ThrowUnless(bytes.Length % IndexEntry.Bytes == 0, "an index has whole entries");
        var entries = new List<IndexEntry>(bytes.Length / IndexEntry.Bytes);
        for (var at = 0; at < bytes.Length; at += IndexEntry.Bytes)
        {
            var entry = new IndexEntry(BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(at)));
            entries.Add(entry);
            resources.History.GetOrAdd(entry.FileNumber).SetAlive(entry.Ordinal, true);
        }

        archive._index.ReplaceAll(entries);
        return archive;
    }

    /// <summary>Writes <c>[totals, index entries]</c> for a checkpoint.</summary>
    public void Write(ref MessagePackWriter writer)
    {
        var bytes = new byte[_index.Count * IndexEntry.Bytes];
        foreach (var (at, entry) in IndexEntriesFrom(0).Index())
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(at * IndexEntry.Bytes), entry.Value);
        writer.WriteArrayHeader(2);
        Totals.Write(ref writer);
        writer.Write(bytes);
    }

    /// <summary>
    /// Returns false if nothing with this placement hash is archived. The chance of a false positive is about 1 in 16 million for each
    /// index entry.
    /// </summary>
    public bool MayHave(ulong place)
    {
        var prefix = IndexEntry.PrefixOf(place);
        return _index.FirstFrom(new IndexEntry(prefix, 0, 0))?.Prefix == prefix;
    }

    /// <summary>Returns the entries that may contain a workflow with this placement hash.</summary>
    public IEnumerable<ArchiveAddress> EntriesAt(ulong place) => EntriesBetween(place, place);

    /// <summary>Returns the entries that may contain a workflow in an inclusive range of placement hashes.</summary>
    public IEnumerable<ArchiveAddress> EntriesBetween(ulong first, ulong last) =>
        IndexEntriesFrom(IndexEntry.PrefixOf(first)).TakeWhile(entry => entry.Prefix <= IndexEntry.PrefixOf(last)).Select(AddressOf);

    /// <summary>Returns the index entries from a prefix on. The index must not change during the enumeration.</summary>
    public IEnumerable<IndexEntry> IndexEntriesFrom(int prefix) => _index.From(new IndexEntry(prefix, 0, 0));

    public IEnumerable<ArchiveAddress> EntriesIn(HistoryFile file) =>
        IndexEntriesFrom(0).Where(entry => entry.FileNumber == file.Number).Select(AddressOf).Distinct();

    public ArchiveAddress AddressOf(IndexEntry entry) => new(bucket, resources.History.GetOrAdd(entry.FileNumber), entry.Ordinal);

    public void Add(ArchiveAddress address, ArchiveOutline outline)
    {
        AddToIndex(address, outline.IndexedPlacesIn(address.File));
        Totals.Add(outline.Totals);
        if (address.File.IsDormant) resources.History.OnDormancyChanged?.Invoke(bucket, outline.Dormant!, 1);
    }

    public void Remove(ArchiveAddress address, ArchiveOutline outline)
    {
        RemoveFromIndex(address, outline.IndexedPlacesIn(address.File));
        Totals.Subtract(outline.Totals);
        if (address.File.IsDormant) resources.History.OnDormancyChanged?.Invoke(bucket, outline.Dormant!, -1);
    }

    /// <summary>Replaces an entry with a copy that has the same cells.</summary>
    public void Move(ArchiveAddress source, ArchiveAddress target, IReadOnlyList<ulong> indexedPlaces)
    {
        RemoveFromIndex(source, indexedPlaces);
        AddToIndex(target, indexedPlaces);
    }

    /// <summary>
    /// Removes entries whose content is unknown. <paramref name="remainingTotals"/> holds the totals of all other entries.
    /// </summary>
    public void DropUnreadable(IReadOnlySet<ArchiveAddress> unreadable, ArchiveTotals remainingTotals)
    {
        _index.ReplaceAll([.. IndexEntriesFrom(0).Where(entry => !unreadable.Contains(AddressOf(entry)))]);
        foreach (var address in unreadable) address.File.SetAlive(address.Ordinal, false);
        Totals = remainingTotals;
        OnChanged();
    }

    /// <summary>Removes all entries from the index, whether or not they are readable.</summary>
    public void Clear() => DropUnreadable(All.ToHashSet(), new ArchiveTotals());

    private static IndexEntry IndexEntryOf(ulong place, ArchiveAddress address) =>
        new(IndexEntry.PrefixOf(place), address.File.Number, address.Ordinal);

    private void AddToIndex(ArchiveAddress address, IReadOnlyList<ulong> places)
    {
        foreach (var place in places) _index.Add(IndexEntryOf(place, address));
        address.File.SetAlive(address.Ordinal, true);
        OnChanged();
    }

    private void RemoveFromIndex(ArchiveAddress address, IReadOnlyList<ulong> places)
    {
        foreach (var place in places) _index.Remove(IndexEntryOf(place, address));
        address.File.SetAlive(address.Ordinal, false);
        OnChanged();
    }

    private void OnChanged()
    {
        ChangeCount++;
        resources.History.DirtyBuckets.Add(bucket);
    }
}
