using System.Buffers.Binary;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// The part of a bucket that is in history files: the index of its packs, and their sums. A pack is alive only while this index names it.
/// Design: docs/internals/history.md.
/// </summary>
internal sealed class SealedPart(int bucket, Commons commons)
{
    private readonly PackIndex _index = new(commons.Index);

    public PackSums Sums { get; private set; } = new();

    /// <summary>No sealed cell came later than at this <see cref="Bucket.Version"/>.</summary>
    public long Version { get; set; }

    /// <summary>Counts the changes of the index.</summary>
    public long Changes { get; private set; }

    public bool IsEmpty => _index.Count == 0;

    public IEnumerable<PackAddress> All => From(0).Select(AddressOf).Distinct();

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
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

    /// <summary>For a checkpoint: <c>[sums, entries]</c>.</summary>
    public void Write(ref MessagePackWriter writer)
    {
        var bytes = new byte[_index.Count * IndexEntry.Bytes];
        foreach (var (at, entry) in From(0).Index())
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(at * IndexEntry.Bytes), entry.Value);
        writer.WriteArrayHeader(2);
        Sums.Write(ref writer);
        writer.Write(bytes);
    }

    /// <summary>False where no pack has anything at this place. True is wrong for about one place in 16 million for each entry.</summary>
    public bool MayHave(ulong place)
    {
        var prefix = IndexEntry.PrefixOf(place);
        return _index.FirstFrom(new IndexEntry(prefix, 0, 0))?.Prefix == prefix;
    }

    /// <summary>The packs that may have something at a place.</summary>
    public IEnumerable<PackAddress> At(ulong place) => Between(place, place);

    /// <summary>The same from one place to another, both included.</summary>
    public IEnumerable<PackAddress> Between(ulong first, ulong last) =>
        From(IndexEntry.PrefixOf(first)).TakeWhile(entry => entry.Prefix <= IndexEntry.PrefixOf(last)).Select(AddressOf);

    /// <summary>The entries from a prefix on. The index must not change meanwhile.</summary>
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

    /// <summary>Gives up packs without knowing what they held. The others have the sums <paramref name="left"/>.</summary>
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
