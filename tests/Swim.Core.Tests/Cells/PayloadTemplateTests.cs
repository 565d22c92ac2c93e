using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Cells;

public sealed class PayloadTemplateTests
{
    [Fact]
    public void Edited_payloads_come_back_whole_and_take_less_memory()
    {
        var (random, pages) = (new Random(11), new CellPages(new CellPagePool()));
        var originals = Enumerable.Range(0, 60).Select(at => Noise(random, 40 + (35 * at), alphabet: at % 2 == 0 ? 256 : 2)).ToList();
        var cells = Enumerable.Range(0, 5_000).Select(at => CellOf(Edited(random, originals[at % originals.Count]), at)).ToList();

        var rows = cells.ConvertAll(cell => pages.Add(cell, mayUseTemplate: true));

        Assert.All(rows, row => Assert.True(pages.TemplateSavedBytesOf(row) >= 0));
        Assert.True(rows.Count(row => pages.TemplateSavedBytesOf(row) > 0) > 500);
        var detached = pages.CreateDetached(rows.Count);
        foreach (var (row, cell) in rows.Zip(cells))
        {
            var read = detached.CellAt(pages.MoveTo(detached, row), cell.Key.Workflow);
            Assert.True(cell.Payload.Span.SequenceEqual(read.Payload.Span));
            Assert.Equal(cell.Digest, read.Digest);
        }
    }

    [Theory]
    [InlineData(0, 1, 1)]
    [InlineData(0, 40, 1)]
    [InlineData(600, 1, 1)]
    [InlineData(885, 40, 40)]
    public void Payloads_that_gain_little_from_templates_leave_places_for_three_handlers(int commonBytes, int repeats, int workflows)
    {
        var (random, templates) = (new Random(12), new PayloadTemplates());
        var common = Noise(random, commonBytes);
        for (var earlier = 0; earlier < 100; earlier++)
        {
            byte[] payload = [.. common, .. Noise(random, 1_000 - commonBytes)];
            for (var repeat = 0; repeat < repeats; repeat++) templates.Match(CellOf(payload, (100 * earlier) + (repeat % workflows)), out _);
        }

        var handlers = Enumerable.Range(0, 3).Select(_ => Noise(random, 990)).ToList();
        var jobs = Enumerable.Range(0, 200).Select(job => CellOf([.. handlers[job % 3], .. Noise(random, 10)], job)).ToList();

        var kept = jobs.ConvertAll(job => templates.Match(job, out var delta) == 0 ? job.Payload.Length : delta.Length);

        Assert.All(kept.Skip(50), bytes => Assert.InRange(bytes, 1, 30));
    }

    private static Cell CellOf(byte[] payload, int workflow = 0) =>
        new(new CellKey(new((ulong)workflow, 0), CellKind.Definition, default), default, default, new(1, 1), payload);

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
