using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Documents;
using Swim.Simulation.Everything;
using Swim.Simulation.Flows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Methods;

/// <summary>The documents of runs and of their steps, as a client library would make them.</summary>
internal static class MethodDocuments
{
    public const string Method = "workflows:order", Work = "steps:work", Charge = "steps:charge", Refund = "steps:refund", Ship = "steps:ship";

    /// <summary>The name of the event that methods wait for.</summary>
    public const string Approval = "approval";

    private static readonly Dictionary<string, byte[]> ByTool = new[] { Work, Charge, Ship }.ToDictionary(static tool => tool, MakeStep);

    public static byte[] OfStep(string tool) => ByTool[tool];

    /// <summary>Makes the document of a run. A delay or timeout of zero stands for none.</summary>
    public static byte[] OfRun(int delayMs = 0, int timeoutMs = 0)
    {
        var arguments = Formula.Fields(("order", "$INPUT.order"), ("program", "$INPUT.program"));
        var method = Formula.Fields(("id", "run"), ("tool", Method), ("replay", true), ("arguments", arguments));
        var tasks = new JsonArray(method);
        if (delayMs > 0)
        {
            tasks.Insert(0, Formula.Fields(("id", "wait"), ("wait_for", Formula.Fields(("delay", $"{delayMs}ms")))));
            method["depends_on"] = new JsonArray("wait");
        }

        var document = Formula.Fields(("name", "method"), ("tasks", tasks), ("output", "$OUTPUT[run]"));
        if (timeoutMs > 0) document["timeout"] = $"{timeoutMs}ms";
        return WorkflowGenerator.Canonical(document);
    }

    public static SubmitCommand Submission(string key, string order, IEnumerable<Statement> program, byte[] document)
    {
        var input = CanonicalJson.Write(Formula.Fields(("order", order), ("program", string.Join(' ', program))));
        var id = WorkflowId.FromKey(Caller.Namespace, key, document, input);
        return new SubmitCommand(id, Caller.Namespace, key, document, input, AckLevel.K);
    }

    private static byte[] MakeStep(string tool)
    {
        var task = Formula.Fields(("id", "step"), ("tool", tool), ("arguments", Formula.Fields(("call", "$INPUT.call"))));
        if (tool == Ship) task["at_most_once"] = true;
        else task["retry"] = Formula.Fields(("max_attempts", 3), ("backoff_ms", 100));
        if (tool == Charge)
        {
            var arguments = Formula.Fields(("call", "$INPUT.call"), ("charge", "$UNDO.key"), ("receipt", "$OUTPUT[step].receipt"));
            task["compensate"] = Formula.Fields(("tool", Refund), ("arguments", arguments));
        }

        return WorkflowGenerator.Canonical(Formula.Fields(("name", "step"), ("tasks", new JsonArray(task)), ("output", "$OUTPUT[step]")));
    }
}
