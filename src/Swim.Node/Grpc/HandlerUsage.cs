using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>
/// Finds the handlers that a caller's namespaces use: those that have waiting tasks, and those in the statistics of the last day.
/// </summary>
internal static class HandlerUsage
{
    /// <summary>Returns the caller's full scope. Other members are queried only if the caller is limited to namespaces.</summary>
    public static async Task<HandlerScope> ScopeOfAsync(IApiNode node, ServerCallContext context)
    {
        var scope = HandlerScope.Of(context);
        var lookups = scope.Grants.Namespaces.SelectMany(name => new[] { WaitingInAsync(name), FinishedInAsync(name) });
        var used = await Task.WhenAll(lookups).ConfigureAwait(false);
        return scope with { Used = used.SelectMany(static tools => tools).ToHashSet(StringComparer.Ordinal) };

        async Task<IEnumerable<string>> WaitingInAsync(string name)
        {
            var command = new OverviewCommand(name, BucketSet.All());
            var overview = await new CoreCalls(node).SendAsync<Overview>(command, context).ConfigureAwait(false);
            return overview.Parts.SelectMany(static part => part.Tools).Select(static tally => tally.Tool);
        }

        async Task<IEnumerable<string>> FinishedInAsync(string name)
        {
            if (node is not NodeParts parts) return [];
            var collector = new NodeReportCollector(parts, name, V1.StatisticsPeriod.Day, context);
            var reports = (await collector.GatherAsync(isLocal: false).ConfigureAwait(false)).Reports;
            return reports.SelectMany(static report => report.Statistics?.Handlers ?? []).Select(static handler => handler.Tool);
        }
    }
}
