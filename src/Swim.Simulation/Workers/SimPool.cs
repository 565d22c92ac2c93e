using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Execution.Workers;
using Swim.Core.Planning;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Workers;

/// <summary>The pool that simulated workers serve: the built-in functions under other names. Sums need a capability.</summary>
internal static class SimPool
{
    private const string Capability = "math";
    private static readonly string[] Tools = ["sim:concat", "sim:delay", "sim:echo", "sim:fail", "sim:sum"];

    /// <summary>Workers differ: every second lacks the capability, and every third a task.</summary>
    public static WorkerHello Hello(int index, string id, IEnumerable<string> tokens)
    {
        var handlers = Tools.Skip(index % 3 == 2 ? 1 : 0).Select(static tool => new HandlerOffer(tool, Timeout: TimeSpan.FromMinutes(5)));
        return new WorkerHello(id, [new ServedPool("sim", 4 + index, [.. handlers])], index % 2 == 0 ? [Capability] : [], [.. tokens]);
    }

    /// <summary>
    /// The same run with this pool's tools. Tasks that must time out stay with the nodes: a worker's late success would stand.
    /// </summary>
    public static ExpectedRun Of(ExpectedRun run)
    {
        var document = JsonNode.Parse(run.Definition)!;
        foreach (var task in document["tasks"]!.AsArray().Where(static task => task!["timeout_ms"] is null))
        {
            var tool = (string)task!["tool"]!;
            if (tool == ToolCatalog.Sum) task["capabilities"] = Capability;
            task["tool"] = tool.Replace("builtin:", "sim:", StringComparison.Ordinal);
        }

        var definition = WorkflowReader.FromCanonical(Encoding.UTF8.GetBytes(document.ToJsonString())).Definition!;
        return new ExpectedRun(CanonicalWorkflow.Write(definition), run.Tasks);
    }

    public static ToolOutcome Run(Dispatch dispatch) =>
        BuiltinTools.Run(
            dispatch.Tool.Replace("sim:", "builtin:", StringComparison.Ordinal), JsonNode.Parse(dispatch.Arguments.Span)!.AsObject());
}
