using System.Collections;
using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>A text search finds open, finished and archived workflows on every node, in slices of limited size.</summary>
public sealed class TextSearchTests
{
    private const string Waits = """{"tasks":[{"id":"a","wait_for":{"event":"go"}}]}""";

    private static readonly ListCommand All = new("default", ListPlace.Start, 100, 0, "", "", BucketSet.All());

    [Theory, InlineData(1), InlineData(5)]
    [Trait("Speed", "Long")]
    public void Slices_and_pages_contain_every_match_once_and_in_order(int nodes)
    {
        var cluster = new SealingCluster(nodes, adjust: WithSmallSteps);
        var ids = Enumerable.Range(0, 150).Select(job => Submit(cluster, job, job % 10 == 9 ? Fails : job % 3 == 0 ? Succeeds : Waits))
            .ToList();
        cluster.Run(5);
        Assert.All(cluster.Nodes, static node => Assert.True(node.Replica!.History.Workflows > 0));

        for (var node = 0; node < nodes; node++)
        {
            Assert.Equal([ids[33]], Search(cluster, node, All with { Text = "900033" }, out var slices));
            Assert.True(slices > 1);
            Assert.Equal([ids[34]], Search(cluster, node, All with { Text = "JÜRGEN.34@" }, out _));
            Assert.Equal([ids[33]], Search(cluster, node, All with { Text = "ju\u0308rgen.33@" }, out _));
            Assert.Equal(Newest(job => job % 7 == 3), Search(cluster, node, All with { Text = "Shop-3", Limit = 4 }, out _));
            Assert.Equal(Newest(job => job / 10 == 12), Search(cluster, node, All with { Text = "order/012", Limit = 3 }, out _));
        }

        var failed = All with { Text = "shop-3", States = 1 << (int)WorkflowState.Failed };
        Assert.Equal(Newest(job => job % 7 == 3 && job % 10 == 9), Search(cluster, 0, failed, out _));
        Assert.Equal(Newest(static _ => true), Search(cluster, 0, All with { Text = "@example.com", Limit = 40 }, out _));
        Assert.Empty(Search(cluster, 0, All with { Text = "900033", Namespace = "other" }, out _));

        IEnumerable<WorkflowId> Newest(Func<int, bool> matches) => ids.Where((_, job) => matches(job)).Reverse();
    }

    [Fact]
    public void A_job_is_found_at_every_moment_on_its_way_into_a_history_file()
    {
        var cluster = new SealingCluster();
        for (var job = 0; job < 20; job++)
        {
            var id = Submit(cluster, job, Succeeds);
            for (var look = 0; look < 1_000 && cluster[0].History.Workflows <= job; look++)
                Assert.Equal([id], Search(cluster, 0, All with { Text = $"{900_000 + job}" }, out _));
            Assert.Equal(job + 1, cluster[0].History.Workflows);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Workflows_that_release_0_6_archived_are_searched_in_full()
    {
        var cluster = new SealingCluster(adjust: static world =>
        {
            WithSmallSteps(world);
            world.Archiving = AtOnce with { BeginBytes = 30_000, BatchBytes = 60_000 };
        });
        var ids = Enumerable.Range(0, 300).Select(job => Submit(cluster, job, job % 10 == 9 ? Fails : Succeeds)).ToList();
        var large = Submit(cluster, 300, Succeeds, filler: 50_000);
        var marked = Submit(cluster, 301, Succeeds, filler: 50_000, sensitive: "to");
        cluster.Run(5);
        Assert.InRange(cluster[0].History.Workflows, 250, 302);
        RemoveSearchableValues(cluster);
        ids.AddRange([large, marked, .. Enumerable.Range(302, 80).Select(job => Submit(cluster, job, Succeeds))]);
        cluster.Run(5);

        Assert.Equal([ids[34]], Search(cluster, 0, All with { Text = "JÜRGEN.34@" }, out var slices));
        Assert.True(slices > 3);
        Assert.Equal([large], Search(cluster, 0, All with { Text = "jürgen.300@" }, out _));
        Assert.Equal(Newest(job => job % 7 == 0), Search(cluster, 0, All with { Text = "tenant: shop-0", Limit = 4 }, out _));
        Assert.Equal(Newest(job => job != 301), Search(cluster, 0, All with { Text = "@example.com" }, out _));
        var failed = All with { Text = "shop-3", States = 1 << (int)WorkflowState.Failed };
        Assert.Equal(Newest(job => job % 7 == 3 && job % 10 == 9 && job < 300), Search(cluster, 0, failed, out _));

        IEnumerable<WorkflowId> Newest(Func<int, bool> matches) => ids.Where((_, job) => matches(job)).Reverse();
    }

    [Fact]
    public void A_header_that_release_0_7_left_out_of_an_archived_row_is_found()
    {
        var cluster = new SealingCluster();
        var headers = Enumerable.Range(0, 12).Select(static index => $"\"a{index:D2}\":\"{new string('x', 250)}\",");
        var id = Submit(cluster, 1, Succeeds, otherHeaders: string.Concat(headers));
        cluster.Run(5);
        Assert.Equal(1, cluster[0].History.Workflows);
        RewriteSearchableValues(cluster, static values => values[..values.IndexOf("a09: ", StringComparison.Ordinal)]);

        Assert.Equal([id], Search(cluster, 0, All with { Text = "tenant: shop-1" }, out _));
        Assert.Empty(Search(cluster, 0, All with { Text = "tenant: shop-2" }, out _));
    }

    [Fact]
    public void A_search_is_incomplete_if_it_needs_an_archive_entry_that_is_damaged()
    {
        var cluster = new SealingCluster();
        Submit(cluster, 1, Succeeds);
        cluster.Run(5);

        // Otherwise, the restart may replay the workflow from the log, and archive it again with its values.
        cluster.Checkpoint();
        RemoveSearchableValues(cluster);
        cluster.DamagePacks();

        Assert.False(Assert.IsType<Listed>(cluster.Ask(All with { Text = "shop-1" })).Missing.IsEmpty);
    }

    // Rewrites the history files as release 0.6 wrote them.
    private static void RemoveSearchableValues(SealingCluster cluster) => RewriteSearchableValues(cluster, static _ => null);

    private static void RewriteSearchableValues(SealingCluster cluster, Func<string, string?> rewrite)
    {
        cluster.Nodes[0].Crash(losesPower: false);
        var disk = new HistoryDisk(cluster.Nodes[0].Disk, 0);
        foreach (var file in disk.ReadTables().ToList())
        {
            var (content, all) = (new HistoryFileContent(), new FileSnapshot(file, new BitArray(file.Table!.EntryCount, true)));
            var rows = Enum.GetValues<SectionKind>().SelectMany(kind => new RowReader(disk, all, kind).ReadRows(BucketSet.All()));
            foreach (var row in rows.OrderBy(static row => row.EntryOrdinal))
            {
                var details = row.ReadDetails();
                var older = row with { Details = CellPayloads.Write((details with { Values = rewrite(details.Values!) }).Write) };
                content.Add(disk.ReadEntry(new ArchiveAddress(row.Bucket, file, row.EntryOrdinal))!.Cells, [older]);
            }

            disk.Disk.Delete(file.Name);
            Assert.NotNull(new WriteFileJob(file.Number, content).Run(disk).Result);
        }

        cluster.Nodes[0].Start();
        cluster.Run(3);
    }

    private static void WithSmallSteps(SimWorld world)
    {
        var usual = world.Settings;
        world.Settings = drawn => usual(drawn) with { WorkflowsPerStep = 1 };
    }

    // The long first argument keeps the email address out of the summary that lists show.
    private static WorkflowId Submit(
        SealingCluster cluster, int job, string document, int filler = 300, string sensitive = "", string otherHeaders = "")
    {
        var (key, definition) = ($"order/{job:D4}", Submission("", document).Definition);
        var input = Encoding.UTF8.GetBytes(
            $$$"""{"id":{{{900_000 + job}}},"mail":{"body":"{{{new string('x', filler)}}}","to":"jürgen.{{{job}}}@example.com"}}""");
        var id = WorkflowId.FromKey("default", key, definition.Span, input);
        Assert.IsType<Submitted>(cluster.Ask(new SubmitCommand(id, "default", key, definition, input, AckLevel.K)
        {
            Options = new SubmissionOptions
            {
                Headers = Encoding.UTF8.GetBytes(
                    $"{{{otherHeaders}\"swim-sensitive\":\"{sensitive}\",\"tenant\":\"shop-{job % 7}\"}}"),
            },
        }));
        return id;
    }

    private static List<WorkflowId> Search(SealingCluster cluster, int node, ListCommand list, out int requests)
    {
        var found = new List<WorkflowId>();
        for (requests = 1; requests < 1_000; requests++)
        {
            var page = Assert.IsType<Listed>(cluster.Ask(list, node));
            Assert.True(page.Missing.IsEmpty);
            found.AddRange(page.Workflows.Select(static row => row.Place.Id));
            if (page.Next is not { } next) return found;
            list = list with { After = next };
        }

        throw new InvalidOperationException("The search doesn't end.");
    }
}
