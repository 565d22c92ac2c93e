using Swim.Core.Cells;
using Xunit;

namespace Swim.Core.Tests.Cells;

public sealed class PayloadTemplateTests
{
    [Fact]
    public void Edited_payloads_come_back_whole_and_take_less_memory()
    {
        var (random, pages) = (new Random(11), new CellPages(new PageSource()));
        var originals = Enumerable.Range(0, 60).Select(at => Noise(random, 40 + (35 * at), alphabet: at % 2 == 0 ? 256 : 2)).ToList();
        var cells = Enumerable.Range(0, 5_000).Select(at => CellOf(Edited(random, originals[at % originals.Count]))).ToList();

        var rows = cells.ConvertAll(cell => pages.Add(cell, mayShare: true));

        Assert.All(rows, row => Assert.True(pages.SharedBytesOf(row) >= 0));
        Assert.True(rows.Count(row => pages.SharedBytesOf(row) > 0) > 500);
        var detached = pages.Detached(rows.Count);
        foreach (var (row, cell) in rows.Zip(cells))
        {
            var read = detached.CellAt(pages.MoveTo(detached, row), default);
            Assert.True(cell.Payload.Span.SequenceEqual(read.Payload.Span));
            Assert.Equal(cell.Digest, read.Digest);
        }
    }

    private static Cell CellOf(byte[] payload) => new(new CellKey(default, CellKind.Definition, default), default, default, new(1, 1), payload);

    private static byte[] Noise(Random random, int length, int alphabet = 256) =>
        [.. Enumerable.Range(0, length).Select(_ => (byte)random.Next(alphabet))];

    private static byte[] Edited(Random random, byte[] bytes)
    {
        for (var edits = random.Next(4); edits > 0; edits--)
        {
            var (at, length) = (random.Next(bytes.Length), random.Next(5) == 0 ? 300 : 8);
            bytes = [.. bytes[..at], .. Noise(random, length + random.Next(2)), .. bytes.Skip(at + length)];
        }

        return bytes;
    }
}
