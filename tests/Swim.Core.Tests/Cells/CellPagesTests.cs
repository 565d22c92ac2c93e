using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Cells;

/// <summary>The pages in which a bucket keeps its cells.</summary>
public sealed class CellPagesTests
{
    private const int Number = 3;

    [Theory]
    [InlineData(0)]
    [InlineData(CellRow.PayloadBytesMax)]
    [InlineData(CellRow.PayloadBytesMax + 1)]
    [InlineData(Cell.PayloadBytesMax)]
    public void A_cell_comes_back_as_it_was_whatever_its_payload_and_what_stood_there_before(int bytes)
    {
        var pages = new CellPages(new CellPagePool());
        foreach (var before in new[] { 0, 7, 1_000 })
        {
            pages.Remove(pages.Add(CellOf(1, 1, before)));
            var cell = CellOf(2, 5, bytes);
            var row = pages.Add(cell);
            Assert.True(pages.CellAt(row, cell.Key.Workflow).SameAs(cell));
            Assert.Equal(cell.Digest, pages.CellAt(row, cell.Key.Workflow).Digest);
            pages.Remove(row);
        }
    }

    [Fact]
    public void Rows_of_cells_that_are_gone_are_used_again()
    {
        var pages = new CellPages(new CellPagePool());
        for (ulong round = 1; round <= 100; round++)
        {
            var rows = Enumerable.Range(1, 100).Select(seq => pages.Add(CellOf(round, (ulong)seq))).ToList();
            Assert.Equal(100, rows.Distinct().Count());
            rows.ForEach(pages.Remove);
        }

        Assert.InRange(pages.RowCount, 100, 120);
    }

    [Fact]
    public void A_workflow_that_was_taken_out_keeps_its_cells_while_others_come()
    {
        var bucket = new Bucket(Number);
        for (ulong seq = 1; seq <= 50; seq++) bucket.Merge(CellOf(1, seq));
        var taken = bucket.RemoveWorkflow(IdOf(1))!;
        for (ulong seq = 1; seq <= 50; seq++) bucket.Merge(CellOf(2, seq));
        Assert.Equal(Enumerable.Range(1, 50).Select(static seq => CellOf(1, (ulong)seq).Digest), taken.All.Select(static cell => cell.Digest));
    }

    [Fact]
    public void What_is_left_of_many_cells_stays_as_it_was_and_takes_few_pages()
    {
        var bucket = new Bucket(Number);
        for (ulong workflow = 1; workflow <= 200; workflow++)
        {
            for (ulong seq = 1; seq <= 10; seq++) bucket.Merge(CellOf(workflow, seq));
        }

        for (ulong workflow = 1; workflow <= 200; workflow++)
        {
            if (workflow % 20 != 0) bucket.RemoveWorkflow(IdOf(workflow));
        }

        var left = Enumerable.Range(1, 10).SelectMany(static i => Enumerable.Range(1, 10).Select(seq => CellOf((ulong)i * 20, (ulong)seq)));
        Assert.Equal(left.Select(static cell => cell.Digest), bucket.Cells.Select(static cell => cell.Digest));
        Assert.InRange(bucket.RowCount, 100, 300);
    }

    [Fact]
    public void A_small_bucket_too_gives_back_the_pages_of_what_is_gone()
    {
        var bucket = new Bucket(Number);
        for (ulong workflow = 1; workflow <= 120; workflow++) bucket.Merge(CellOf(workflow, 1));
        for (ulong workflow = 1; workflow <= 119; workflow++) bucket.RemoveWorkflow(IdOf(workflow));
        Assert.Equal(CellOf(120, 1).Digest, Assert.Single(bucket.Cells).Digest);
        Assert.InRange(bucket.RowCount, 1, 16);
    }

    [Fact]
    public void Pages_of_a_bucket_that_leaves_are_for_others_and_it_can_still_be_read()
    {
        var source = new StoreResources();
        var (leaving, next) = (new Bucket(Number, source), new Bucket(Number, source));
        for (ulong seq = 1; seq <= CellPage.Rows; seq++) leaving.Merge(CellOf(1, seq));
        leaving.OnDropped();
        for (ulong seq = 1; seq <= CellPage.Rows; seq++) next.Merge(CellOf(2, seq));
        Assert.Equal(Enumerable.Range(1, CellPage.Rows).Select(static seq => CellOf(1, (ulong)seq).Digest), leaving.Cells.Select(static cell => cell.Digest));
    }

    [Fact]
    public void A_page_that_is_given_back_is_the_next_that_is_taken()
    {
        var source = new CellPagePool();
        var pages = Enumerable.Range(0, 100).Select(_ => source.Rent()).ToList();
        Assert.Equal(100, pages.Distinct().Count());
        source.Return(pages[7]);
        Assert.Equal(pages[7], source.Rent());
    }

    [Fact]
    public void Arrays_are_released_once_most_pages_have_been_free_for_a_while()
    {
        var commons = new StoreResources();
        var bucket = new Bucket(Number, commons);
        for (ulong seq = 1; seq <= 5_000; seq++) bucket.Merge(CellOf(1, seq));
        bucket.Merge(CellOf(2, 1));
        commons.Pages.ShrinkIfIdle(At(100), [bucket]);
        bucket.RemoveWorkflow(IdOf(1));

        commons.Pages.ShrinkIfIdle(At(109), [bucket]);
        var early = commons.Pages.Rent();
        commons.Pages.Return(early);
        commons.Pages.ShrinkIfIdle(At(110), [bucket]);

        Assert.InRange(early.Slab.Length, 1_000, int.MaxValue);
        Assert.Equal(2 * CellPage.Rows, commons.Pages.Rent().Slab.Length);
        Assert.Equal(CellOf(2, 1).Digest, Assert.Single(bucket.Cells).Digest);

        static Now At(int seconds) => default(Now) with { Ticks = TimeSpan.FromSeconds(seconds).Ticks };
    }

    private static WorkflowId IdOf(ulong workflow) => new((ulong)Number << 52, workflow);

    private static Cell CellOf(ulong workflow, ulong seq, int bytes = 40) => new(
        new CellKey(IdOf(workflow), (CellKind)0x9E, new Subkey(seq)), HlcTimestamp.From(1_000, 0), new NodeId(1), new Dot(workflow, seq), Enumerable.Range(0, bytes).Select(i => (byte)(i + (int)seq)).ToArray());
}
