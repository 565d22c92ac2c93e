using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows;

/// <summary>The tools that a submitter needs a grant for: programs, workers and MCP servers.</summary>
public static class GuardedTools
{
    /// <summary>Each of them that a run of the definition can start, once.</summary>
    public static IEnumerable<string> Of(WorkflowDefinition definition) => definition.AllTasks
        .Where(static task => task.Tool == ToolCatalog.Shell || task.Need.IsForWorker).Select(static task => task.Tool).Distinct();
}
