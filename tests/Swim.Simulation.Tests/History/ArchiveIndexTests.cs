using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Xunit;

namespace Swim.Simulation.Tests.History;

/// <summary>The index of packs is a sorted set, wherever its pages are.</summary>
public sealed class ArchiveIndexTests
{
    private readonly SimDisk _disk = new();
    private readonly MemoryAccount _memory = new();

    [Theory, InlineData(0, 2), InlineData(300, 5), InlineData(1_000, 32), InlineData(1_000_000, 8)]
    [Trait("Speed", "Long")]
    public void Two_indexes_are_as_sorted_sets_while_their_disk_fills_and_empties(int bytes, int pageEntries)
    {
        using var swap = new IndexSwap(_disk);
        var pages = new IndexPageStore(_memory, new IndexLimits(bytes, pageEntries)) { Swap = swap };
        (ArchiveIndex Index, SortedSet<IndexEntry> Model)[] both = [(new(pages), []), (new(pages), [])];
        var prng = new Prng((ulong)pageEntries);
        for (var step = 0; step < 4_000; step++)
        {
            var ((index, model), entry) = (both[prng.Next(2)], new IndexEntry(prng.Next(100), prng.Next(2), 0));
            if (prng.Chance(10)) _disk.Fill(prng.Chance(500) ? 0 : null);
            if (prng.Chance(5)) index.ReplaceAll([.. model]);
            Change(index, model, entry, adds: prng.Chance(step % 2_000 < 1_000 ? 800 : 100));

            var sought = new IndexEntry(prng.Next(101), 0, 0);
            var expected = model.Where(one => one.CompareTo(sought) >= 0).ToList();
            Assert.Equal(model.Count, index.Count);
            Assert.Equal(expected.Count > 0 ? expected[0] : null, index.FirstFrom(sought));
            // Another page is read between each two entries.
            Assert.Equal(expected, index.From(sought).Where(one => both[0].Index.FirstFrom(default) != new IndexEntry(ulong.MaxValue)));
        }

        foreach (var (index, _) in both) index.ReplaceAll([]);
        Assert.Equal(0, _memory.Bytes);
    }

    [Fact]
    public void Beyond_its_limit_an_entry_takes_a_quarter_of_a_byte_of_memory()
    {
        const int Count = 200_000, Limit = 100_000;
        using var swap = new IndexSwap(_disk);
        var index = new ArchiveIndex(new IndexPageStore(_memory, new IndexLimits(Limit)) { Swap = swap });
        var prng = new Prng(1);
        index.ReplaceAll([.. Enumerable.Range(0, Count).Select(static at => new IndexEntry(at, 0, 0))]);

        for (var at = 0; at < 2_000; at++) index.Add(new IndexEntry(prng.Next(Count), 1, at));

        Assert.InRange(_memory.Bytes, Limit, Limit + (Count / 4));
    }

    [Fact]
    public void A_damaged_page_is_never_used_and_the_next_start_deletes_the_file()
    {
        using var swap = new IndexSwap(_disk);
        var index = new ArchiveIndex(new IndexPageStore(_memory, new IndexLimits(0)) { Swap = swap });
        index.Add(new IndexEntry(1, 2, 3));
        using (var file = _disk.Open(IndexSwap.FileName)) file.Write(0, [0xff]);

        Assert.StartsWith("index-swap is damaged", Assert.Throws<DiskException>(() => index.FirstFrom(default)).Message);
        _disk.Kill();
        using var next = new IndexSwap(_disk);
        Assert.Empty(_disk.List());
    }

    private static void Change(ArchiveIndex index, SortedSet<IndexEntry> model, IndexEntry entry, bool adds)
    {
        if (adds) index.Add(entry);
        else index.Remove(entry);
        _ = adds ? model.Add(entry) : model.Remove(entry);
    }
}
