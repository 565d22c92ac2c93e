using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Xunit;

namespace Swim.Simulation.Tests.History;

/// <summary>A large pack goes into a history file and comes back without a copy of it.</summary>
public sealed class LargePackTests
{
    private const int Number = 7;
    private const int Mib = 1 << 20;

    private readonly SimDisk _disk = new SealingCluster().Nodes[0].Disk;

    [Fact]
    public void Writing_and_reading_make_no_copy()
    {
        var cells = Cells(workflows: 1, each: 300, bytes: 60_000, isRandom: false);
        HistoryFile file = null!;

        Assert.InRange(AllocatedBy(() => file = Write(Number, cells)), 0, 4 * Mib);
        Assert.InRange(AllocatedBy(() => Assert.NotNull(new HistoryDisk(_disk, 0).ReadEntry(AddressOf(file, 0)))), 17 * Mib, 19 * Mib);
    }

    [Theory]
    [InlineData(1, 40, Cell.PayloadBytesMax)]
    [InlineData(1, 30_000, 20)]
    [InlineData(30_000, 1, 3)]
    [InlineData(3, 256, 400)]
    [Trait("Speed", "Long")]
    public void A_pack_comes_back_in_pieces_and_whole_as_earlier_releases_read_it(int workflows, int each, int bytes)
    {
        List<Cell>[] packs = [Cells(1, 2, 10), Cells(workflows, each, bytes), Cells(1, 3, 500)];
        var (file, files) = (Write(Number, packs), new HistoryDisk(_disk, 0));

        var whole = new List<IReadOnlyList<Cell>>();
        for (var block = 0; block < file.Table!.FirstOrdinals.Length; block++)
        {
            var reader = new MessagePackReader(files.ReadBlock(file, block));
            while (!reader.End)
            {
                var frame = new MessagePackReader(reader.ReadBytes()!.Value);
                whole.Add(DeltaFrameCodec.Read(ref frame).Cells);
                Assert.True(frame.End);
            }
        }

        Assert.Equal(packs.Select(Digests), whole.Select(Digests));
        Assert.Equal(packs.Select(Digests), packs.Select((_, at) => Digests(files.ReadEntry(AddressOf(file, at))!.Cells)));
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void Small_packs_that_are_joined_are_stored_as_the_same_bytes_as_in_pieces(bool isRandom)
    {
        var packs = Cells(workflows: 300, each: 4, bytes: 150, isRandom).Chunk(4).Select(static cells => cells.ToList()).ToArray();
        var (joined, inPieces) = (ContentOf(packs), ContentOf(packs));
        Assert.All(joined.Blocks, static block => Assert.NotNull(block.Content));
        foreach (var (block, (first, end)) in inPieces.FirstOrdinals.Zip(inPieces.FirstOrdinals.Skip(1).Append(packs.Length)).Index())
            inPieces.Blocks[block] = new PendingBlock([.. packs[first..end].Select(static cells => CompactCells.Of(0, cells))], null);

        Assert.Equal(BytesOf(inPieces), BytesOf(joined));

        byte[] BytesOf(HistoryFileContent content)
        {
            var name = Write(Number, content).Name;
            byte[] bytes;
            using (var file = _disk.Open(name)) file.Read(0, bytes = new byte[file.Length]);
            _disk.Delete(name);
            return bytes;
        }
    }

    [Fact]
    public void A_large_pack_behind_others_in_its_block_is_found()
    {
        List<Cell>[] packs = [Cells(1, 2, 10), Cells(1, 9, 1_000), Cells(1, 40, 60_000)];
        var content = ContentOf(packs);
        content.Blocks[0] = new PendingBlock([.. content.Blocks[0].Entries, .. content.Blocks[1].Entries], null);
        content.Blocks.RemoveAt(1);
        content.FirstOrdinals.RemoveAt(1);

        var file = Write(Number, content);

        Assert.Equal(packs.Select(Digests), packs.Select((_, at) => Digests(new HistoryDisk(_disk, 0).ReadEntry(AddressOf(file, at))!.Cells)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    [InlineData(2_000_000)]
    public void Damage_anywhere_in_a_large_block_is_found(int offset)
    {
        var cluster = new SealingCluster();
        var disk = cluster.Nodes[0].Disk;
        var written = new WriteFileJob(Number, ContentOf([Cells(1, 40, 60_000)])).Run(new HistoryDisk(disk, 0));
        var file = new HistoryFile(Number, (HistoryTable)written.Result!);

        disk.FlipBit(file.Name, file.Table!.BlocksOffset + offset, 7);

        Assert.Null(new HistoryDisk(disk, 0).ReadEntry(AddressOf(file, 0)));
        using var opened = disk.Open(file.Name);
        Assert.False(HistoryFormat.IsIntact(opened, Number));
    }

    [Fact]
    public void A_recount_keeps_no_cell()
    {
        var cells = Cells(workflows: 3, each: 10_000, bytes: 20);
        var (address, files) = (AddressOf(Write(Number, cells), 0), new HistoryDisk(_disk, 0));
        var readingBytes = AllocatedBy(() => files.Scan(address, static (all, _) => all.Last()));
        var digest = cells.Aggregate(UInt128.Zero, static (sum, cell) => unchecked(sum + cell.WideDigest));

        Assert.InRange(AllocatedBy(Recount), 0, readingBytes * 1.1);

        void Recount()
        {
            var sums = RecountResult.Of([address], files).Totals;
            Assert.Equal((digest, 30_000, 3, new Dot(1, 30_000)), (sums.Digest, sums.Cells, sums.Workflows, sums.HighestWrites.Single()));
        }
    }

    private static long AllocatedBy(Action action)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static ArchiveAddress AddressOf(HistoryFile file, int ordinal) => new(0, file, ordinal);

    private static ulong[] Digests(IEnumerable<Cell> cells) => [.. cells.Select(static cell => cell.Digest)];

    private static List<Cell> Cells(int workflows, int each, int bytes, bool isRandom = true)
    {
        var prng = new Prng(1);
        return [.. Enumerable.Range(0, workflows * each).Select(at => new Cell(
            new CellKey(new WorkflowId((ulong)(at / each) << 30, ulong.MaxValue), (CellKind)250, new Subkey((ulong)at)), HlcTimestamp.From(1_000, 0),
            new NodeId(1), new Dot(1, (ulong)at + 1), Payload()))];

        byte[] Payload() => isRandom ? [.. Enumerable.Range(0, bytes).Select(_ => (byte)prng.NextUInt64())] : new byte[bytes];
    }

    // The rows are of no concern here, so each pack has that of a tombstone.
    private static HistoryFileContent ContentOf(List<Cell>[] packs)
    {
        var content = new HistoryFileContent();
        foreach (var cells in packs) content.Add(cells, [HistoryRow.Of(cells[0], content.EntryCount)]);
        return content;
    }

    private HistoryFile Write(int number, params List<Cell>[] packs) => Write(number, ContentOf(packs));

    private HistoryFile Write(int number, HistoryFileContent content) =>
        new(number, (HistoryTable)new WriteFileJob(number, content).Run(new HistoryDisk(_disk, 0)).Result!);
}
