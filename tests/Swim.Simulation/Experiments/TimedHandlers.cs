using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Methods;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Experiments;

/// <summary>A handler that only takes time, and a workflow method that calls it five times in a row.</summary>
internal sealed class TimedHandlers(TimeSpan duration) : IWorkerHandlers
{
    /// <summary>The number of slots of each pool, which is an application's default on a small machine.</summary>
    public const int Slots = 16;

    private const int Steps = 5;

    /// <summary>The document of a job for the handler.</summary>
    public static byte[] Job { get; } = WorkflowGenerator.Canonical(
        JsonNode.Parse($$"""{"name":"job","tasks":[{"id":"job","tool":"{{MethodDocuments.Work}}"}]}""")!.AsObject());

    /// <summary>The document of a run of the method.</summary>
    public static byte[] Method { get; } = WorkflowGenerator.Canonical(
        JsonNode.Parse($$"""{"name":"method","tasks":[{"id":"run","tool":"{{MethodDocuments.Method}}","replay":true}]}""")!.AsObject());

    public WorkerHello Hello(string id, IEnumerable<string> tokens) => new(
        id, [new("steps", Slots, [new(MethodDocuments.Work)]), new("workflows", Slots, [new(MethodDocuments.Method)])], [], [.. tokens]);

    public void Run(SimAttempt attempt, SimNode node, Action<ToolOutcome?> end) =>
        end(attempt.Assignment.Dispatch.ForWorker!.Decide is { } request
            ? ToolOutcome.Succeeded(Convert.ToBase64String(Decide(request.Inputs[^1].Step).Encode()), duration)
            : ToolOutcome.Succeeded(new JsonObject(), duration));

    // The method's only state is the number of its last finished step, so it never reads its journal.
    private static DecisionAnswer Decide(int finished)
    {
        if (finished == Steps) return new DecisionAnswer([], [new DecisionCommand(CommandKind.Return) { Json = "null"u8.ToArray() }]);
        var input = CanonicalJson.Write(new JsonObject { ["call"] = finished });
        var call = new DecisionCommand(CommandKind.Call, finished + 1) { Name = MethodDocuments.Work, Document = 0, Json = input };
        return new DecisionAnswer([MethodDocuments.OfStep(new Callee(MethodDocuments.Work))], [call]);
    }
}
