using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Operations;

public sealed class OperationTests
{
    private const string Two = "tasks:[{id:a, after(1000, 1)}, {id:b, depends_on:[a], after(20000, 1)}]";

    [Theory]
    [InlineData($"{{{Two}}}")]
    [InlineData($"{{tasks:[{{id:g, tasks:[{{id:h, {Two}}}]}}]}}")]
    public void A_pause_holds_the_whole_tree_until_it_is_resumed(string document)
    {
        var cluster = new FlowCluster().Submit(document).Pass(500);
        cluster.SetPause(true);
        Assert.Equal(["a"], cluster.Pass(9_000).Started);
        Assert.True(cluster.Show().Facts!.IsPaused);
        cluster.SetPause(false);
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
    }

    [Fact]
    public void A_pause_and_a_resume_with_one_request_id_both_count()
    {
        var cluster = new FlowCluster().Submit($"{{{Two}}}").Pass(500);
        foreach (var isPaused in new[] { true, false })
        {
            cluster.Nodes.Ask(1, new PauseCommand("default", cluster.Id, isPaused) { RequestId = "r" });
            Assert.Equal(isPaused, cluster.Show().Facts is { IsPaused: true });
        }
    }

    [Fact]
    public void Resuming_never_undoes_a_cancel()
    {
        var cluster = new FlowCluster(decidesAlone: true).Submit($"{{{Two}, finally:[{{id:f, echo(1)}}]}}").Pass(500);
        cluster.SetPause(true);
        cluster.Pass(2_000).Nodes.Cut(1);
        cluster.Cancel();
        Assert.Equal("succeeded CANCELLED succeeded", FlowCluster.StatesOf(cluster.End()));
        cluster.Door = 2;
        cluster.SetPause(false);
        Assert.Equal(WorkflowState.Cancelled, cluster.Heal().End().State);
    }

    [Fact]
    public void A_deletion_takes_the_children_and_stops_what_the_other_side_still_runs()
    {
        var cluster = new FlowCluster().SubmitToBothSides($"{{tasks:[{{id:g, {Two}}}]}}").Pass(2_000);
        var (delete, child) = (new DeleteCommand("default", cluster.Id), cluster.Child("g").Id);
        Assert.Equal("WORKFLOW_RUNNING", Assert.IsType<Refused>(cluster.Operate(delete)).Code);
        cluster.Cancel();
        Assert.Equal(AckLevel.K, Assert.IsType<Operated>(cluster.Pass(500).Operate(delete)).Acked);
        Assert.All(cluster.Heal().Nodes.Replicas.Values, replica => Assert.Null(replica.Find(cluster.Id) ?? replica.Find(child)));
        Assert.Equal(2, cluster.Nodes.StopsMs.Count);
    }

    [Fact]
    public void The_nodes_search_by_label_error_and_time()
    {
        var cluster = new FlowCluster().Submit("{labels:{team:a, v:1.10}, tasks:[{id:t, foreach:[bad], echo($ITEM)}]}").Pass(500);
        var created = cluster.Show().CreatedUnixMs;
        int Count(RunSearch search) => Assert.IsType<Listed>(
            cluster.Nodes.Ask(2, new ListCommand("default", ListPlace.Start, 9, 0, "", "", BucketSet.All()) { Search = search }))
                .Workflows.Count;
        Assert.Equal((1, 2), (Count(new(["team", "v=1.10"], "bad", created, created + 1)), Count(new([], WithChildren: true))));
        RunSearch[] others = [new(["team=b"]), new(["tea"]), new([], "TIMEOUT"), new([], "", created + 1), new([], "", 0, created)];
        Assert.All(others, search => Assert.Equal(0, Count(search)));
    }

    [Fact]
    public void Each_owner_tells_the_same_history_whatever_the_size_of_its_pages()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:a, echo(ask)}, {id:b, when:`$OUTPUT[a] > 0`, echo(1)}]}").Pass(500);
        cluster.Ask = static _ => "1";
        cluster.Retry();
        var history = Read(cluster.Pass(500), 1, 100);
        Assert.Equal(
            "Submitted, Failed a, Retried, Reopened a, Started a, Succeeded a, Started b, Decided b, Succeeded b, Ended",
            string.Join(", ", history.Select(static entry => $"{entry.Kind} {entry.Task}".Trim())));
        Assert.Equal(("ada", "mended", "after BAD, with the same idempotency key"), (history[2].By, history[2].Text, history[3].Text));
        Assert.Equal(cluster.Show().Tasks[0].Executor, history[5].Executor);
        Assert.All([2, 3], owner => Assert.Equal(history, Read(cluster, owner, owner - 1)));
    }

    [Theory]
    [InlineData("false")]
    [InlineData("`False`")]
    [InlineData("`no`")]
    [InlineData("0")]
    public void The_history_keeps_a_rejection_that_was_retried(string no)
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:a, wait_for:{event:go}}]}");
        cluster.Signal("go", $"{{approved:{no}}}");
        cluster.Pass(500).Retry();
        var reopened = Read(cluster.Pass(500), 1, 100).Single(static entry => entry.Kind == HistoryKind.Reopened);
        Assert.Matches(@"^after REJECTED at 2023-\S+ \('go' was rejected", reopened.Text);
    }

    [Fact]
    public void Each_node_says_why_an_output_is_missing()
    {
        var cluster = new FlowCluster().Submit("{labels:{a:b}, tasks:[{id:a, echo(1)}], output:`${{ $OUTPUT[a] / 0 }}`}");
        for (cluster.Door = 1; cluster.Door <= 3; cluster.Door++)
        {
            Assert.StartsWith("EXPRESSION_FAILED: ", cluster.End().Facts!.OutputError, StringComparison.Ordinal);
            Assert.Equal(["a=b"], cluster.End().Facts!.Labels);
        }
    }

    private static List<HistoryEntry> Read(FlowCluster cluster, int owner, int limit)
    {
        var (all, hasMore) = (new List<HistoryEntry>(), true);
        while (hasMore && all.Count < 100)
        {
            var command = new HistoryCommand("default", cluster.Id, all.LastOrDefault()?.Timestamp ?? default, limit);
            (var page, hasMore) = Assert.IsType<HistoryShown>(cluster.Nodes.AskOwner(owner, command));
            all.AddRange(page);
        }

        return all;
    }
}
