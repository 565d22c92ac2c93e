using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Flows;

/// <summary>A handler of simulated workers. It returns the workflow in its arguments, with what it was given as input.</summary>
internal static class ReturningTool
{
    public const string Name = "sim:delay";

    /// <summary>The document is encoded, so that its references are not taken for those of the task.</summary>
    public static JsonObject ArgumentsOf(FlowTask task)
    {
        var document = Convert.ToBase64String(WorkflowGenerator.Canonical(FlowDocument.Of(task.Body!)));
        return Formula.Fields(("ms", task.Ms), ("value", Formula.Fields(("returns", document), ("given", task.Value!.Written))));
    }

    /// <summary>What the worker reports as its output; null where the arguments are not for this handler.</summary>
    public static byte[]? OutputOf(Dispatch dispatch) =>
        JsonNode.Parse(dispatch.Arguments.Span)!["value"] is JsonObject value && value["returns"] is { } document
            ? ReturnedWorkflow.Encode(Convert.FromBase64String($"{document}"), CanonicalJson.Write(value["given"]))
            : null;
}
