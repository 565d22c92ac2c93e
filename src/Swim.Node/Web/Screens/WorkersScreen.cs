using Swim.Client.Syntax;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// The data for the dashboard's Workers screen: each pool with its workers and waiting tasks, and the state of limits and circuit breakers.
/// </summary>
internal sealed record WorkersScreen(
    IReadOnlyList<PoolRow> Pools, ApiResult<GetOverviewResponse> Overview, ApiResult<GetReportsResponse> Reports, NamespaceStatus? Limits)
    : Screen("Workers", "workers")
{
    public static async Task<WorkersScreen> ReadAsync(Visit visit)
    {
        var (visitor, namespaceName) = (visit.Visitor, visit.Namespace);
        var overview =
            await ApiResult.CaptureAsync(visitor.Workflows.GetOverviewAsync(new() { Namespace = namespaceName })).ConfigureAwait(false);
        var reports =
            await ApiResult.CaptureAsync(visitor.Cluster.GetReportsAsync(new() { Namespace = namespaceName })).ConfigureAwait(false);
        var namespaces = await ApiResult.CaptureAsync(visitor.Namespaces.ListNamespacesAsync(new())).ConfigureAwait(false);
        var groups = (await visitor.Workers.ListWorkersAsync(new()).ConfigureAwait(false)).Groups.ToLookup(static group => group.Pool);
        var tools = (overview.Value?.Tools ?? []).ToLookup(static tool => tool.Tool.Split(':')[0]);
        var pools = groups.Select(static pool => pool.Key).Union(tools.Select(static pool => pool.Key))
            .Select(name => new PoolRow(name, [.. groups[name]], [.. tools[name]]))
            .OrderBy(static pool => pool.Unserved == 0).ThenBy(static pool => pool.Name, StringComparer.Ordinal);
        return new WorkersScreen(
            [.. pools], overview, reports, namespaces.Value?.Namespaces.FirstOrDefault(status => status.Name == namespaceName));
    }
}

/// <summary>One row of the Workers screen, for a pool that has workers or pending tasks.</summary>
internal sealed record PoolRow(string Name, IReadOnlyList<WorkerGroup> Groups, IReadOnlyList<ToolBacklog> Tools)
{
    /// <summary>The number of waiting tasks for which there is no worker.</summary>
    public long Unserved => Tools.Sum(static tool => tool.Unserved);

    public bool CanPause => WorkerTool.IsPool(Name);

    public IReadOnlyList<string> Handlers =>
        [.. Groups.SelectMany(static group => group.Tasks).Distinct().Order(StringComparer.Ordinal).Select(task => $"{Name}:{task}")];

    public Look Look =>
        Unserved > 0 ? Look.Of(RunConcern.Unserved)
        : Groups.Any(static group => group.Tripped > 0) ? new("Breaker open", "warn", "stop")
        : Groups.Count > 0 && Groups.All(static group => group.Workers == 0) ? new("Disconnected", "calm", "plug")
        : new("Available", "good", "check");
}
