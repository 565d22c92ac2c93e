using System.Globalization;
using Swim.Benchmarks.Peers;
using static System.FormattableString;

namespace Swim.Benchmarks.Cluster;

/// <summary>Prints the results of the cluster benchmark as a table, followed by a line of JSON.</summary>
internal sealed class ClusterReport(IReadOnlyList<ClusterResult> results)
{
    public const string Current = "current";
    public const string Release = "0.7.0";

    // Message types that are rarer than this, per job, are left out of the description of a round.
    private const double MessagesPerJobMin = 0.005;

    private static readonly Column[] Columns =
    [
        new("per_s", "wf/s", "0", static result => result.Median(static one => one.Round.Count / one.Round.Seconds), Better.Higher),
        new("cpu_ms", "ms", "0.000", CpuMs),
        new("state_ms", "ms", "0.000", static result => result.PerJob(static sample => sample.Cpu.State)),
        new("jit_ms", "ms", "0.000", static result => result.PerJob(static sample => sample.Cpu.Jit)),
        new("client_ms", "ms", "0.000", static result => result.PerJob(static sample => sample.Client?.Total ?? double.NaN)),
        new("p50_ms", "ms", "0.00", static result => Engine.MedianOf(result.LatenciesMs)),
        new("messages", "per job", "0.00", static result => result.PerJob(static sample => sample.Messages.Sum(static sent => sent.Count))),
        new("forwards", "per job", "0.00", static result => result.PerJob(static sample => sample.Forwards)),
        new("syncs", "per job", "0.00", static result => result.PerJob(static sample => sample.Syncs)),
        new("busiest", "of 1", "0.00",
            static result => result.Median(static sample => sample.Nodes.Max(static node => node.Total) / sample.Cpu.Total)),
    ];

    public static string DescribeLastRound(ClusterResult result)
    {
        var sample = result.Samples[^1];
        double jobs = sample.Round.Count;
        var messages = sample.Messages.Where(sent => sent.Count / jobs >= MessagesPerJobMin).OrderByDescending(static sent => sent.Count)
            .Select(sent => Invariant($", {sent.Count / jobs:0.00} {sent.Type}"));
        return Invariant($"{IdOf(result, result.Version)}: {jobs / sample.Round.Seconds:0} per second. ")
            + Invariant($"Per job: {sample.Cpu.Total / jobs:0.000} ms of CPU time{string.Concat(messages)}.");
    }

    public void Write(TextWriter writer, string bench, string commit)
    {
        List<Measure> measures = [];
        writer.WriteLine(Row("workload/nodes/version", [.. Columns.Select(static column => column.Name), "cpu_growth"]));
        foreach (var result in results.GroupBy(static result => result.Workload).SelectMany(static group => group))
        {
            var smallest = results.First(other => other.Workload == result.Workload && other.Version == result.Version);
            Column[] columns = [.. Columns, new("cpu_growth", "times", "0.00", one => CpuMs(one) / CpuMs(smallest))];
            WriteRow(IdOf(result, result.Version), result, columns);
            if (result.Version == Current && ReleaseOf(result) is { } release)
            {
                WriteRow(IdOf(result, "ratio"), result, Columns.Select(column =>
                    column with { Unit = "times", Format = "0.00", Read = one => column.Read(one) / column.Read(release) }));
            }
        }

        foreach (var result in results.Where(static result => !result.IsWarm))
            writer.WriteLine($"WARNING: The warm-up of {IdOf(result, result.Version)} reached its time limit, so check its jit_ms.");
        Report.WriteJson(writer, bench, commit, measures);

        // A figure that doesn't apply, such as the ratio of messages on one node, is not a finite number.
        void WriteRow(string id, ClusterResult result, IEnumerable<Column> columns)
        {
            List<string> cells = [];
            foreach (var column in columns)
            {
                var value = column.Read(result);
                cells.Add(double.IsFinite(value) ? value.ToString(column.Format, CultureInfo.InvariantCulture) : "-");
                if (double.IsFinite(value)) measures.Add(new Measure($"{id}/{column.Name}", value, column.Unit, column.Better));
            }

            writer.WriteLine(Row(id, cells));
        }
    }

    private static double CpuMs(ClusterResult result) => result.PerJob(static sample => sample.Cpu.Total);

    private static string IdOf(ClusterResult result, string version) => Invariant($"{result.Workload}/{result.Size}/{version}");

    private static string Row(string id, IEnumerable<string> cells) =>
        $"{id,-22}{string.Concat(cells.Select(static cell => $"{cell,11}"))}";

    private ClusterResult? ReleaseOf(ClusterResult result) =>
        results.FirstOrDefault(other => other.Workload == result.Workload && other.Size == result.Size && other.Version == Release);

    private sealed record Column(string Name, string Unit, string Format, Func<ClusterResult, double> Read, Better Better = Better.Lower);
}
