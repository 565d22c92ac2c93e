using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Tests.Methods;
using Xunit;
using Xunit.Abstractions;

namespace Swim.Core.Tests.Planning;

/// <summary>Measures the stored bytes that each further attempt or round adds to a workflow and its children, and its cost.</summary>
public sealed class AttemptGrowthTests(ITestOutputHelper output)
{
    private const int Warmup = 10, Measured = 20;
    private const string Retry = """ "tool":"a:step","retry":{"max_attempts":100,"backoff_ms":100,"max_backoff_ms":100} """;
    private const string Until = """ "until":"$OUTPUT[s] == 1","every":"100ms" """;
    private const string Undo = ""","compensate":{"tool":"a:undo","arguments":{"of":"$OUTPUT[s]"}}""";
    private const string Once = ""","at_most_once":true""";

    public enum Place
    {
        TopLevel,
        Child,
        Step,
    }

    [Theory, Trait("Speed", "Slow")]
    [InlineData(Place.TopLevel, Retry), InlineData(Place.Child, Retry), InlineData(Place.Step, Retry)]
    [InlineData(Place.TopLevel, Retry + Once), InlineData(Place.Child, Retry + Once), InlineData(Place.Step, Retry + Once)]
    [InlineData(Place.TopLevel, Retry + "," + Until), InlineData(Place.TopLevel, Retry + Once + "," + Until)]
    [InlineData(Place.Child, Retry + Once + "," + Until)]
    public void A_waiting_task_does_not_grow(Place place, string task) => Assert.Equal(0, BytesPerAttempt(place, task));

    [Theory, Trait("Speed", "Slow")]
    [InlineData(Retry + Undo, 200)]
    [InlineData(Retry + ""","compensate":{"tool":"a:undo","if_unknown":"run"}""", 400)]
    [InlineData(Retry + Undo + "," + Until, 400)]
    [InlineData(""" "run":{"tasks":[{"id":"t","tool":"a:step"}],"output":"$OUTPUT[t]"}, """ + Until, 2_000)]
    public void What_a_rollback_may_need_for_each_attempt_or_round_is_small(string task, int bytesMax) =>
        Assert.InRange(BytesPerAttempt(Place.TopLevel, task), 1, bytesMax);

    [Theory, Trait("Speed", "Slow")]
    [InlineData(false), InlineData(true)]
    public void A_late_retry_allocates_about_as_much_as_an_early_one(bool isManual)
    {
        var run = Start(Place.TopLevel, Retry);
        var allocated = new List<long>();
        for (var retry = 0; retry < 90; retry++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            End(run, run.Take("step"), AttemptOutcomeKind.Failed, [], new TaskFailure("DOWN", "The endpoint is down.", !isManual));
            run.Cluster.RunFor(100);
            if (isManual) Assert.IsType<Operated>(run.Cluster.Ask(1, new RetryCommand("default", run.Id) { RequestId = $"r{retry}" }));
            allocated.Add(GC.GetAllocatedBytesForCurrentThread() - before);
        }

        var (early, late) = (allocated[5..15].Min(), allocated[^10..].Min());
        output.WriteLine($"{early} bytes for an early retry, and {late} for a late one");
        Assert.InRange(late, 0, 2 * early);
    }

    [Fact]
    public void A_blocked_workflow_method_does_not_grow()
    {
        var run = AtLatestLevel(HandRun.Document);
        var counts = new List<int>();
        for (var attempt = 1; attempt <= 8; attempt++)
        {
            run.Fail(run.TryTake("method", withinMs: 100_000)!, "BUG");
            counts.Add(CellsOf(run).Count());
        }

        Assert.Equal(counts[^3], counts[^1]);
    }

    [Fact]
    public void The_late_success_of_a_dropped_attempt_is_compensated()
    {
        var run = Start(Place.TopLevel, Retry + Undo);
        var attempts = Enumerable.Range(0, Warmup).Select(_ => EndAttempt(run, succeeds: false)).ToList();
        var late = attempts[2];
        var attempt = late.Assignment.Dispatch.Attempt;
        run.Fail(run.Take("step"), "FATAL");

        var outcome = new AttemptOutcome(AttemptOutcomeKind.Succeeded, "7"u8.ToArray(), TaskFailure.None, 0, 0);
        foreach (var node in (int[])[1, 2, 3]) run.Cluster.Give(late.Node, node, new AttemptEnded(attempt, outcome) { IsLate = true });

        Assert.Equal("""{"of":7}""", Encoding.UTF8.GetString(run.Take("undo").Assignment.Dispatch.Arguments.Span));
        Assert.Null(run.TryTake("undo", 2_000));
    }

    [Fact]
    public void Replicas_keep_the_same_rounds_in_whichever_order_the_cells_arrive()
    {
        var (workflow, sequence, end) = (new WorkflowId(1, 1), 0UL, CellPayloads.Encode(new AttemptEndValue(false, TaskFailure.None)));
        List<Cell> cells = [Dropped(DroppedAttempts.RoundsSubkeyOf(0), 4), Dropped(DroppedAttempts.RoundsSubkeyOf(0), 3)];
        foreach (var generation in Enumerable.Range(0, 6))
        {
            cells.Add(Dropped(new Subkey(0, (ulong)generation), 2));
            cells.AddRange(Enumerable.Range(1, 3)
                .Select(attempt => CellOf(CellKind.AttemptEnd, CellPayloads.AttemptEndKey(0, generation, attempt, new NodeId(1)), end)));
        }

        var prng = new Prng(1);
        for (var shuffle = 0; shuffle < 50; shuffle++)
        {
            var bucket = new Bucket(0);
            foreach (var cell in cells.Concat(cells).OrderBy(_ => prng.Next(1_000))) bucket.Merge(cell);
            Assert.Equal([2, 0, 0, 0, 2, 2], Enumerable.Range(0, 6).Select(round => bucket.Find(workflow)!.EndsOf(0, round).Count()));
            Assert.Equal(1 + (3 * 3), bucket.CellCount);
        }

        Cell Dropped(Subkey key, int last) => CellOf(CellKind.DroppedAttempts, key, new DroppedAttempts(last).Encode());

        Cell CellOf(CellKind kind, Subkey key, byte[] payload) =>
            new(new(workflow, kind, key), HlcTimestamp.From((long)++sequence, 0), new NodeId(1), new Dot(1, sequence), payload);
    }

    private static HandRun Start(Place place, string task)
    {
        var document = $$"""{"tasks":[{"id":"s",{{task}} }]}""";
        if (place == Place.TopLevel) return AtLatestLevel(document);
        if (place == Place.Child) return AtLatestLevel($$"""{"tasks":[{"id":"c","run":{{document}} }]}""");
        var run = AtLatestLevel(HandRun.Document);
        var answer = new DecisionAnswer([KernelCluster.Submission(document).Definition.ToArray()], [HandRun.Call(1)]);
        End(run, run.Take("method"), AttemptOutcomeKind.Succeeded, answer.Encode(), TaskFailure.None);
        return run;
    }

    private static HandRun AtLatestLevel(string document)
    {
        var run = new HandRun(3, document);
        run.Cluster.CatchUp();
        Assert.IsType<LevelAccepted>(run.Cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.Latest)));
        run.Cluster.RunFor(1_000);
        return run;
    }

    private static HandRun.Given EndAttempt(HandRun run, bool succeeds)
    {
        var given = run.Take("step");
        if (succeeds) run.Succeed(given, "0");
        else End(run, given, AttemptOutcomeKind.Failed, [], new TaskFailure("DOWN", "The endpoint is down.", true));
        return given;
    }

    private static void End(HandRun run, HandRun.Given given, AttemptOutcomeKind kind, byte[] result, TaskFailure failure) =>
        run.Cluster.Say(given.Node, given.Assignment.Connection, new ResultInput(given.Assignment.Token, kind, result, failure));

    private static IEnumerable<Cell> CellsOf(HandRun run) => run.Cluster.Replicas.Values.First().Find(run.Id)!.OwningBucket!.Cells;

    private int BytesPerAttempt(Place place, string task)
    {
        var run = Start(place, task);
        var before = BytesAfter(Warmup);
        var bytes = (BytesAfter(Measured) - before) / Measured;
        output.WriteLine($"{bytes} bytes per attempt");
        return bytes;

        // The next attempt is left running, so that all replicas are up to date.
        int BytesAfter(int attempts)
        {
            for (var attempt = 0; attempt < attempts; attempt++) EndAttempt(run, succeeds: task.Contains(Until, StringComparison.Ordinal));
            run.Cluster.RunFor(1_000);
            return CellsOf(run).Sum(MemoryAccount.SizeOf);
        }
    }
}
