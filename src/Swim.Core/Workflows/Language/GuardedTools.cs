using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows;

/// <summary>The tools that a submitter needs a grant for: programs, workers and MCP servers.</summary>
public static class GuardedTools
{
    /// <summary>Each of them that a run of the definition can start, once.</summary>
    public static IEnumerable<string> Of(WorkflowDefinition definition) => definition.AllTasks
        .Where(static task => task.Tool == ToolCatalog.Shell || task.Need.IsForWorker).Select(static task => task.Tool).Distinct();

    /// <summary>
    /// The grants that a worker lacks to return the definition. It needs none for the pools that it may serve. Any HTTP request counts as
    /// private: its address is made at run time, and is then judged by the submitter's grants alone.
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
