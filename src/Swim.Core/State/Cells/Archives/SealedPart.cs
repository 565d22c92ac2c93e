using System.Buffers.Binary;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// The archived part of a bucket: the index that locates its archive entries (archived workflow trees) in history files, and the totals of
/// those entries. An entry is live only while this index refers to it. The index is keyed by a prefix of the placement hash
/// (<c>WorkflowId.Place</c>), so a lookup can return false positives. See docs/internals/history.md.
/// </summary>
internal sealed class SealedPart(int bucket, Commons commons)
{
    private readonly PackIndex _index = new(commons.Index);

    public PackSums Sums { get; private set; } = new();

    /// <summary>The <see cref="Bucket.Version"/> by which all archived cells had arrived.</summary>
    public long Version { get; set; }

    /// <summary>A counter of the changes to the index, by which a background job detects that its result is outdated.</summary>
    public long Changes { get; private set; }

    public bool IsEmpty => _index.Count == 0;

    public IEnumerable<PackAddress> All => From(0).Select(AddressOf).Distinct();

    /// <summary>Reads the form that <see cref="Write"/> writes, and marks the entries as live in their files.</summary>
    public static SealedPart Read(ref MessagePackReader reader, int bucket, Commons commons)
    {
        reader.ExpectFields(2);
        var part = new SealedPart(bucket, commons) { Sums = PackSums.Read(ref reader) };
        var bytes = reader.ReadBinary();
        Malformed.Unless(bytes.Length % IndexEntry.Bytes == 0, "an index has whole entries");
        var entries = new List<IndexEntry>(bytes.Length / IndexEntry.Bytes);
        for (var at = 0; at < bytes.Length; at += IndexEntry.Bytes)
        {
            var entry = new IndexEntry(BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(at)));
            entries.Add(entry);
            commons.History.Named(entry.File).SetAlive(entry.Ordinal, true);
        }

        part._index.Replace(entries);
        return part;
    }

    /// <summary>Writes <c>[totals, index entries]</c> for a checkpoint.</summary>
    public void Write(ref MessagePackWriter writer)
    {
        var bytes = new byte[_index.Count * IndexEntry.Bytes];
        foreach (var (at, entry) in From(0).Index())
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(at * IndexEntry.Bytes), entry.Value);
        writer.WriteArrayHeader(2);
        Sums.Write(ref writer);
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
    public IEnumerable<PackAddress> At(ulong place) => Between(place, place);

    /// <summary>Returns the entries that may contain a workflow in an inclusive range of placement hashes.</summary>
    public IEnumerable<PackAddress> Between(ulong first, ulong last) =>
        From(IndexEntry.PrefixOf(first)).TakeWhile(entry => entry.Prefix <= IndexEntry.PrefixOf(last)).Select(AddressOf);

    /// <summary>Returns the index entries from a prefix on. The index must not change during the enumeration.</summary>
    public IEnumerable<IndexEntry> From(int prefix) => _index.From(new IndexEntry(prefix, 0, 0));

    public IEnumerable<PackAddress> In(HistoryFile file) =>
        From(0).Where(entry => entry.File == file.Number).Select(AddressOf).Distinct();

    public PackAddress AddressOf(IndexEntry entry) => new(bucket, commons.History.Named(entry.File), entry.Ordinal);

    public void Add(PackAddress address, PackOutline outline)
    {
        foreach (var place in outline.Places) _index.Add(EntryOf(place, address));
        Sums.Add(outline.Sums);
        address.File.SetAlive(address.Ordinal, true);
        OnChanged();
    }

    public void Remove(PackAddress address, PackOutline outline)
    {
        foreach (var place in outline.Places) _index.Remove(EntryOf(place, address));
        Sums.Subtract(outline.Sums);
        address.File.SetAlive(address.Ordinal, false);
        OnChanged();
    }

    /// <summary>Removes entries whose content is unknown. <paramref name="left"/> holds the totals of all other entries.</summary>
    public void Lose(IReadOnlySet<PackAddress> lost, PackSums left)
    {
        _index.Replace([.. From(0).Where(entry => !lost.Contains(AddressOf(entry)))]);
        foreach (var address in lost) address.File.SetAlive(address.Ordinal, false);
        Sums = left;
        OnChanged();
    }

    public void Clear() => Lose(All.ToHashSet(), new PackSums());

    private static IndexEntry EntryOf(ulong place, PackAddress address) =>
        new(IndexEntry.PrefixOf(place), address.File.Number, address.Ordinal);

    private void OnChanged()
    {
        Changes++;
        commons.History.ChangedBuckets.Add(bucket);
    }
}
