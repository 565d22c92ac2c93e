using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Workers;

/// <summary>The pool that simulated workers serve: the built-in functions under other names. Sums need a capability.</summary>
internal static class SimPool
{
    /// <summary>With this number in its value, a handler snoozes in so many attempts.</summary>
    public const string Snoozes = "snoozes";

    /// <summary>This tool also takes the report of a failure in place of its usual arguments.</summary>
    public const string FailureHandler = "sim:echo";

    private const string Capability = "math";
    private static readonly string[] Tools = ["sim:concat", "sim:delay", "sim:echo", "sim:fail", "sim:sum"];

    /// <summary>Workers differ: every second lacks the capability, and every third a task.</summary>
    public static WorkerHello Hello(int index, string id, IEnumerable<string> tokens)
    {
        var handlers = Tools.Skip(index % 3 == 2 ? 1 : 0).Select(static tool => new HandlerOffer(tool, Timeout: TimeSpan.FromMinutes(5)));
        return new WorkerHello(id, [new ServedPool("sim", 4 + index, [.. handlers])], index % 2 == 0 ? [Capability] : [], [.. tokens]);
    }

    /// <summary>Describes a worker that can run every task, as each instance of one application can.</summary>
    public static WorkerHello FullHello(string id, int slots, IEnumerable<string> tokens)
    {
        var hello = Hello(0, id, tokens);
        return hello with { Pools = [hello.Pools[0] with { Slots = slots }] };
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

    public static ToolOutcome Run(Dispatch dispatch)
    {
        var arguments = JsonNode.Parse(dispatch.Arguments.Span)!.AsObject();
        if (FailedIdIn(arguments) is not null) return ToolOutcome.Succeeded(null);
        if (dispatch.Attempt.Attempt <= (int?)(arguments["value"] as JsonObject)?[Snoozes])
            return ToolOutcome.Snoozed("Not yet.", TimeSpan.FromSeconds(1));
        // It has a value only to say how often it snoozes.
        if (dispatch.Tool == "sim:fail") arguments.Remove("value");
        return BuiltinTools.Run(dispatch.Tool.Replace("sim:", "builtin:", StringComparison.Ordinal), arguments);
    }

    /// <summary>Returns the ID of the failed workflow if these arguments report one, and null otherwise.</summary>
    public static string? FailedIdIn(JsonNode arguments) => arguments["attempts"] is null ? null : (string?)arguments["id"];
}
