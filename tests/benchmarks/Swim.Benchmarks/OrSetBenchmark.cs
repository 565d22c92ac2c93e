using System.Diagnostics;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Benchmarks;

/// <summary>
/// What it takes to add a result to a workflow that has few or many: an add writes one cell and nothing of what is there, so it should
/// cost about the same. Medians of many rounds, each of a thousand adds.
/// </summary>
public static class OrSetBenchmark
{
    private const int Adds = 1_000;
    private const int Rounds = 41;
    private const int Few = 10;
    private const int Many = 100_000;

    private static readonly NodeId Node = new(1);
    private static readonly byte[] Payload = RunPayloads.Encode(new ResultValue(0, 1, Node, 1, Blob.Of("7"u8.ToArray())));

    /// <summary>Nanoseconds at each size, and how they grow.</summary>
    public static IReadOnlyList<Measure> Run()
    {
        var many = BucketOf(Many);
        // Both in each round, so that they meet the same machine.
        var rounds = Enumerable.Range(0, Rounds)
            .Select(round => (Few: NsPerAdd(_ => (BucketOf(Few), Few)), Many: NsPerAdd(add => (many, Many + (round * Adds) + add))))
            .ToList();
        return
        [
            new Measure("orset_add_ns/10", Median(rounds.Select(static round => round.Few)), "ns", Better.Lower),
            new Measure("orset_add_ns/100k", Median(rounds.Select(static round => round.Many)), "ns", Better.Lower),
            new Measure("orset_add_growth/10_to_100k", Median(rounds.Select(static round => round.Many / round.Few)), "x", Better.Lower, 1.2),
        ];
    }

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(Rounds / 2);

    private static double NsPerAdd(Func<int, (Bucket Bucket, int Task)> place)
    {
        var adds = Enumerable.Range(0, Adds).Select(place).Select(static add => (add.Bucket, Cell: ResultOf(add.Task))).ToArray();
        var start = Stopwatch.GetTimestamp();
        foreach (var (bucket, cell) in adds)
        {
            if (!bucket.Merge(cell)) throw new InvalidOperationException("A result was not added.");
        }

        return Stopwatch.GetElapsedTime(start).TotalNanoseconds / Adds;
    }

    private static Bucket BucketOf(int results)
    {
        var bucket = new Bucket(0);
        for (var task = 0; task < results; task++) bucket.Merge(ResultOf(task));
        return bucket;
    }

    private static Cell ResultOf(int task)
    {
        var dot = new Dot(77, (ulong)task + 1);
        var key = new CellKey(new WorkflowId(1, 1), CellKind.Result, CellPayloads.ResultKey(task, dot));
        return new Cell(key, new HlcTimestamp(1), Node, dot, Payload);
    }
}
