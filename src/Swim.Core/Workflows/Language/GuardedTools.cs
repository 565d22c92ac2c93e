using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Determines which grants (permissions) are needed to run a workflow. The guarded tools are those that need a grant: programs, workers'
/// handlers and MCP servers.
/// </summary>
internal static class GuardedTools
{
    /// <summary>Returns the distinct guarded tools that a run of the definition can start.</summary>
    public static IEnumerable<string> Of(WorkflowDefinition definition) => definition.AllTasks
        .Where(static task => task.Tool == ToolCatalog.Shell || task.Need.IsForWorker).Select(static task => task.Tool).Distinct();

    /// <summary>
    /// Returns the grants that a worker is missing to return this definition as a child workflow. The worker needs no grant for the pools
    /// that it may serve. Any HTTP task needs the grant for private addresses, because its address may be computed at run time, when only
    /// the submitter's grants are checked.
    /// </summary>
    public static IEnumerable<string> LackedByWorker(Grants worker, WorkflowDefinition definition) => Of(definition)
        .Where(tool => tool == ToolCatalog.Shell || !worker.MayServe(WorkerTool.PoolOf(tool)))
        .Concat(HasHttp(definition) ? [Grants.PrivateHttp] : [])
        .Concat(definition.Secrets.Select(GrantOfSecret).Order(StringComparer.Ordinal))
        .Where(grant => !worker.MayUse(grant));

    internal static bool HasHttp(WorkflowDefinition definition) =>
        definition.AllTasks.Any(static task => task.Tool is ToolCatalog.HttpGet or ToolCatalog.HttpPost);

    private static string GrantOfSecret(string reference) => $"secret:{reference[Variables.SecretMarker.Length..^1]}";
}
