using Swim.Node.Observability.Statistics;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>The statistics of one namespace, added up over all members that have reported theirs.</summary>
/// <param name="Trend">The data for the charts, with sentences about the members whose counts are missing.</param>
/// <param name="Handlers">One entry for each handler. The entry with an empty name has the handlers that exceeded a member's limit.</param>
/// <param name="CoveredMs">The part of the period during which at least one member was counting.</param>
internal sealed record ClusterStatistics(Trend Trend, IReadOnlyList<HandlerStatistics> Handlers, long CoveredMs)
{
    private const int NamesShown = 4;

    public static async Task<ClusterStatistics> ReadAsync(Visit visit, ChartPeriod period)
    {
        var call = visit.Visitor.Cluster.GetReportsAsync(new() { Namespace = visit.Namespace, Statistics = period.Statistics });
        var result = await ApiResult.CaptureAsync(call).ConfigureAwait(false);
        var statistics = Of(period, visit.Members, result.Value?.Reports ?? [], visit.Clock);
        return result.Value is not null ? statistics
            : statistics with { Trend = statistics.Trend with { Gaps = [$"The statistics could not be loaded. {result.ErrorMessage}"] } };
    }

    public static ClusterStatistics Of(ChartPeriod period, IReadOnlyList<Member> members, IEnumerable<NodeReport> reports, PageClock clock)
    {
        var scale = IntervalScale.Of(period.Statistics);
        var startMs = scale.StartOf(clock.NowMs);
        var reportsById = reports.DistinctBy(static report => report.NodeId).ToDictionary(static report => report.NodeId);
        var parts = reportsById.Values.Select(static report => report.Statistics).OfType<NodeStatistics>().ToList();
        var intervals = parts.SelectMany(static part => part.Intervals).ToLookup(static interval => interval.StartUnixMs);
        var points = Enumerable.Range(0, scale.Count).Select(index => startMs + (index * scale.IntervalMs))
            .Select(at => Sum(at, intervals[at]));
        var handlers = parts.SelectMany(static part => part.Handlers).GroupBy(static handler => handler.Tool).Select(Sum);
        var gaps = DescribeGaps([.. members.Select(member => (member.Name, reportsById.GetValueOrDefault(member.NodeId)))], startMs, clock);
        var sinceMs = parts.Select(static part => part.SinceUnixMs).Append(clock.NowMs).Min();
        return new ClusterStatistics(new Trend(period, [.. points], [.. gaps]), [.. handlers], clock.NowMs - Math.Max(startMs, sinceMs));
    }

    private static TrendPoint Sum(long startMs, IEnumerable<StatisticsInterval> parts) => parts.Aggregate(
        new TrendPoint(startMs, 0, 0, 0),
        static (sum, part) =>
            new(sum.StartUnixMs, sum.Succeeded + part.Succeeded, sum.Failed + part.Failed, sum.Backlog + part.PeakBacklog));

    private static HandlerStatistics Sum(IGrouping<string, HandlerStatistics> parts) => new()
    {
        Tool = parts.Key,
        Succeeded = parts.Sum(static part => part.Succeeded),
        Failed = parts.Sum(static part => part.Failed),
        TotalDurationMs = parts.Sum(static part => part.TotalDurationMs),
        MaxDurationMs = parts.Max(static part => part.MaxDurationMs),
    };

    private static IEnumerable<string> DescribeGaps(List<(string Name, NodeReport? Report)> members, long startMs, PageClock clock)
    {
        foreach (var names in members.GroupBy(static member => ProblemOf(member.Report), static member => member.Name))
        {
            if (names.Key is { } problem)
                yield return $"The counts of {DisplayText.SummarizeNames(names, names.Count(), NamesShown)} are missing: {problem}.";
        }

        var counting = members.Where(member => member.Report?.Statistics?.SinceUnixMs > startMs).ToList();
        if (counting.Count == 0) yield break;
        var (name, report) = counting.MaxBy(static member => member.Report!.Statistics.SinceUnixMs);
        yield return $"Counts are incomplete before {clock.Text(report!.Statistics.SinceUnixMs)}, when {name} started counting.";
    }

    private static string? ProblemOf(NodeReport? report) => report switch
    {
        null or { Problem.Length: > 0 } or { Statistics: null } => "no report was received",
        { Statistics.TooManyNamespaces: true } => $"a node counts at most {StatisticsRecorder.NamespacesMax} namespaces",
        _ => null,
    };
}
