using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>A task keeps its first attempt and its latest few, and only the counts of the others.</summary>
public sealed class DroppedAttemptsTests
{
    private static readonly WorkflowId Workflow = new(1, 1);

    [Fact, Trait("Speed", "Slow")]
    public void Memory_does_not_grow_with_the_attempts_on_any_replica_or_after_a_restart()
    {
        var (cluster, id) = RunFailing(attempts: 60);
        var (few, fewId) = RunFailing(attempts: 10);

        foreach (var node in (int[])[1, 2, 3])
        {
            foreach (var cells in (WorkflowCells[])[CellsOn(cluster, node, id), cluster.Recovered(node).Find(id)!])
            {
                Assert.Equal(CellsOn(few, node, fewId).All.Count(), cells.All.Count());
                Assert.InRange(BytesOf(cells), 0, BytesOf(CellsOn(few, node, fewId)) + 100);
                Assert.Equal((60, TaskState.Failed), (cells.CountFailures(1, 0), cells.StatusOf(1)!.State));
            }

            var task = Show(cluster, node, id);
            Assert.Equal((60, 55), (task.Attempt, task.DroppedAttempts));
            Assert.Equal([60, 59, 58, 57, 1], task.Attempts.Select(static attempt => attempt.Attempt));
            Assert.All(task.Attempts, static attempt => Assert.False(attempt.Written.IsEmpty));
        }
    }

    [Fact]
    public void Nothing_is_dropped_while_an_older_release_may_be_a_member()
    {
        var (cluster, id) = RunFailing(attempts: 10, ClusterVersion.Minimum);

        Assert.Equal((10, 0), (Show(cluster, 1, id).Attempts.Count, Show(cluster, 1, id).DroppedAttempts));
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void A_node_that_was_away_drops_its_attempts_and_brings_none_back(int away)
    {
        var cluster = Failing();
        var id = Submit(cluster, attempts: 30, backoffMs: 1_000);
        cluster.RunUntil(() => CellsOn(cluster, away, id).StatusOf(1) is { Attempt: 4, State: TaskState.RetryWait }, 10_000);
        cluster.RunFor(200);
        cluster.Kill(away);
        cluster.RunFor(60_000);
        cluster.Reboot(away);
        cluster.RunFor(30_000);

        Assert.Equal(1 + 30, cluster.Started);
        foreach (var node in (int[])[1, 2, 3])
        {
            var cells = CellsOn(cluster, node, id);
            Assert.Equal([1, 27, 28, 29, 30], cells.EndsOf(1, 0).Select(static ended => ended.Attempt));
            Assert.Equal(CellsOn(cluster, 1, id).OwningBucket!.Digest, cells.OwningBucket!.Digest);
        }
    }

    [Fact]
    public void Replicas_keep_the_same_cells_in_whichever_order_they_arrive()
    {
        List<Cell> cells = [Dropped(last: 6, atMs: 1_000), Dropped(last: 4, atMs: 2_000)];
        foreach (var attempt in Enumerable.Range(1, 8))
        {
            foreach (var (task, generation) in ((int, int)[])[(0, 0), (0, 1), (1, 0)])
                cells.Add(End(attempt, new AttemptEndValue(false, TaskFailure.None), task, generation));
        }

        var prng = new Prng(1);
        var digests = new HashSet<UInt128>();
        for (var round = 0; round < 50; round++)
        {
            var bucket = new Bucket(0);
            foreach (var cell in cells.Concat(cells).OrderBy(_ => prng.Next(1_000))) bucket.Merge(cell);
            Assert.Equal([1, 7, 8], bucket.Find(Workflow)!.EndsOf(0, 0).Select(static ended => ended.Attempt));
            Assert.Equal(1 + 3 + 8 + 8, bucket.CellCount);
            digests.Add(bucket.Digest);
        }

        Assert.Single(digests);
    }

    [Fact]
    public void Dropping_releases_exactly_the_memory_that_the_cells_were_charged()
    {
        var bucket = new Bucket(0);
        var end = new AttemptEndValue(false, new TaskFailure("CODE", new string('x', 500), true));

        // A payload becomes a template only if two workflows have it.
        bucket.Merge(CellOf(End(1, end).Key with { Workflow = new WorkflowId(2, 2) }, 1, CellPayloads.Encode(end)));
        foreach (var attempt in Enumerable.Range(1, 30)) bucket.Merge(End(attempt, end));
        var cells = bucket.Find(Workflow)!;
        var savedBefore = cells.TemplateSavedBytes;

        bucket.Merge(Dropped(last: 26, atMs: 9_000));

        Assert.InRange(cells.TemplateSavedBytes, 0, savedBefore - 1);
        Assert.Equal(cells.TemplateSavedBytes, bucket.Resources.Memory.TemplateSavedBytes);
        Assert.Equal(MemoryAccount.PerWorkflow + BytesOf(cells) - cells.TemplateSavedBytes, cells.MemoryBytes);
    }

    [Fact]
    public void Dropped_crashes_still_count_against_the_task()
    {
        var bucket = new Bucket(0);
        var loss = new AttemptEndValue(true, new TaskFailure("LOST", "", true));
        foreach (var attempt in Enumerable.Range(1, 8)) bucket.Merge(End(attempt, loss with { Worker = $"w{attempt}" }));
        var cells = bucket.Find(Workflow)!;
        var before = LossRecord.Of(cells, 0, 0);
        var crashes = LossRecord.StoredCrashesOf(cells, 0, 0).Where(static crash => crash.Attempt is >= 2 and <= 6);
        var dropped = new DroppedAttempts(6) { Losses = 5, Crashes = [.. crashes.Select(static crash => crash.Loss)] };

        bucket.Merge(CellOf(DroppedAttempts.KeyOf(Workflow, 0, 0), 9_000, dropped.Encode()));

        Assert.Equal(3, cells.EndsOf(0, 0).Count());
        Assert.Equal(before.LossLocations, LossRecord.Of(cells, 0, 0).LossLocations);
        Assert.True(cells.HasEnded(0, 0, 4));
    }

    [Fact]
    public void A_success_from_the_other_side_of_a_partition_keeps_its_inputs_although_its_number_was_dropped()
    {
        var (cluster, id) = RunFailing(attempts: 10);
        var cells = CellsOn(cluster, 1, id);
        var task = cells.Definition!.Tasks[1];
        var inputs = StaleInputs.RecordedInputsOf(cells, task)!.Inputs;
        var (node, timestamp) = (new NodeId(2), cells.StatusOf(1)!.Timestamp);
        var result = RunPayloads.Encode(new ResultValue(0, 3, node, 77, Blob.Of("1"u8.ToArray())));
        var detail = TaskStatusDetail.Empty with { Executor = node, Result = new Dot(9, 1) };
        var status = CellPayloads.Encode(new Swim.Core.State.TaskStatus(0, TaskState.Succeeded, 3, timestamp, node, detail));

        cells.OwningBucket!.Merge(
            new(new(id, CellKind.Result, CellPayloads.ResultKey(1, detail.Result)), timestamp, node, detail.Result, result));
        cells.OwningBucket.Merge(new(new(id, CellKind.Status, new Subkey(1)), timestamp, node, new Dot(9, 2), status));

        Assert.Equal(3, cells.StatusOf(1)!.Attempt);
        Assert.Equal(inputs, StaleInputs.RecordedInputsOf(cells, task)!.Inputs);
    }

    private static KernelCluster Failing(int level = ClusterVersion.Latest)
    {
        var cluster = new KernelCluster(3, levels: _ => level)
        {
            Tool = static (_, arguments) => $"{arguments["value"]}" == "1" ? null : ToolOutcome.Failed("SHELL_EXIT", "no", retryable: true),
            Written = static attempt => new OutputTail(Encoding.UTF8.GetBytes(new string('x', 500) + attempt.Attempt), default),
        };
        cluster.CatchUp();
        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(level)));
        cluster.RunFor(1_000);
        return cluster;
    }

    private static (KernelCluster Cluster, WorkflowId Id) RunFailing(int attempts, int level = ClusterVersion.Latest)
    {
        var cluster = Failing(level);
        var id = Submit(cluster, attempts, backoffMs: 1);
        cluster.RunUntil(() => CellsOn(cluster, 1, id).StatusOf(1)?.State == TaskState.Failed, 120_000);
        cluster.RunFor(1_000);
        return (cluster, id);
    }

    // The second task fails, and records the first one's result with each attempt.
    private static WorkflowId Submit(KernelCluster cluster, int attempts, int backoffMs)
    {
        var document = $$$"""
            {"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}},
             {"id":"b","tool":"builtin:echo","arguments":{"value":["$OUTPUT[a]"]},
              "retry":{"max_attempts":{{{attempts}}},"backoff_ms":{{{backoffMs}}},"max_backoff_ms":{{{backoffMs}}} }}]}
            """;
        return Assert.IsType<Submitted>(cluster.Ask(1, KernelCluster.Submission(document, ack: AckLevel.All))).Id;
    }

    private static WorkflowCells CellsOn(KernelCluster cluster, int node, WorkflowId id) =>
        cluster.Replicas[new NodeId((ulong)node)].Find(id)!;

    private static int BytesOf(WorkflowCells cells) => cells.All.Sum(MemoryAccount.SizeOf);

    private static TaskView Show(KernelCluster cluster, int node, WorkflowId id) =>
        Assert.IsType<Shown>(cluster.Ask(node, new GetCommand("default", id, TimeSpan.Zero) { Task = "b" })).View.Tasks.Single();

    private static Cell Dropped(int last, long atMs) =>
        CellOf(DroppedAttempts.KeyOf(Workflow, 0, 0), atMs, new DroppedAttempts(last).Encode());

    private static Cell End(int attempt, AttemptEndValue end, int task = 0, int generation = 0) => CellOf(
        new CellKey(Workflow, CellKind.AttemptEnd, CellPayloads.AttemptEndKey(task, generation, attempt, new NodeId(1))), 100 * attempt,
        CellPayloads.Encode(end));

    private static Cell CellOf(CellKey key, long atMs, byte[] payload) =>
        new(key, HlcTimestamp.From(atMs, 0), new NodeId(1), new Dot(1, (ulong)atMs), payload);
}
