using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Everything;
using Swim.Simulation.Flows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Methods;

/// <summary>The documents of runs and of their steps, as a client library would make them.</summary>
internal static class MethodDocuments
{
    public const string Method = "workflows:order", Work = "steps:work", Charge = "steps:charge", Refund = "steps:refund", Ship = "steps:ship";

    /// <summary>The name of the flow that methods call, and the tool that undoes the call of a flow or a method.</summary>
    public const string Flow = "flow", Revoke = "steps:revoke";

    /// <summary>The name of the event that methods wait for.</summary>
    public const string Approval = "approval";

    private static readonly ConcurrentDictionary<Callee, byte[]> Steps = new();

    public static byte[] OfStep(Callee callee) => Steps.GetOrAdd(callee, MakeStep);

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

    private static byte[] MakeStep(Callee callee)
    {
        var task = callee.Name switch
        {
            Method => Formula.Fields(("id", "step"), ("tool", Method), ("replay", true), ("arguments", PassedCall())),
            Flow => Formula.Fields(("id", "step"), ("run", MakeFlow()), ("input", PassedCall())),
            var tool => MakeTask("step", tool),
        };
        if (callee.HasUndo) task["compensate"] = MakeUndo(Revoke, callee.Name == Method ? "$OUTPUT[step].decision" : "$OUTPUT[step].receipt");
        var document = Formula.Fields(("name", "step"), ("tasks", new JsonArray(task)), ("output", "$OUTPUT[step]"));
        if (callee.HasTimeout) document["timeout"] = "2s";
        return WorkflowGenerator.Canonical(document, new ReaderOptions { IsStep = true });
    }

    private static JsonObject MakeFlow()
    {
        var work = MakeTask("work", Work);
        work["depends_on"] = new JsonArray("charge");
        return Formula.Fields(("name", Flow), ("tasks", new JsonArray(MakeTask("charge", Charge), work)), ("output", "$OUTPUT[work]"));
    }

    private static JsonObject MakeTask(string id, string tool)
    {
        var task = Formula.Fields(("id", id), ("tool", tool), ("arguments", PassedCall()));
        if (tool == Ship) task["at_most_once"] = true;
        else task["retry"] = Formula.Fields(("max_attempts", 3), ("backoff_ms", 100));
        if (tool == Charge) task["compensate"] = MakeUndo(Refund, $"$OUTPUT[{id}].receipt");
        return task;
    }

    private static JsonObject MakeUndo(string tool, string receipt) =>
        Formula.Fields(("tool", tool), ("arguments", Formula.Fields(("call", "$INPUT.call"), ("charge", "$UNDO.key"), ("receipt", receipt))));

    private static JsonObject PassedCall() => Formula.Fields(("call", "$INPUT.call"));
}

/// <summary>A tool, the method or the flow, with the settings of its call.</summary>
internal sealed record Callee(string Name, bool HasUndo = false, bool HasTimeout = false);
