using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Handlers;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Client.Tests.Flows;

/// <summary>Runs the handlers of <see cref="Maths"/> as a real worker does, while virtual time stands still.</summary>
internal sealed class VirtualWorker
{
    private static readonly ServiceProvider Services =
        new SwimBuilder(new ServiceCollection().AddLogging().AddMetrics()).AddTasks<Maths>().Services.BuildServiceProvider();

    public List<(ulong Key, string Call)> Attempts { get; } = [];

    /// <summary>What a service has done that heeds idempotency keys.</summary>
    public List<string> Effects => [.. Attempts.DistinctBy(static one => one.Key).Select(static one => one.Call).Order()];

    /// <summary>A tool whose attempts fail.</summary>
    public string? Broken { get; set; }

    public static WorkerHello Hello(string id)
    {
        var offers = Services.GetRequiredService<HandlerTable>().Names.Select(static tool => new HandlerOffer(tool));
        return new WorkerHello(id, [new ServedPool("maths", 16, [.. offers])], [], []) { IsInProcess = true };
    }

    public static AttemptOutcome Run(StartTask task, Now now)
    {
        var end = BuiltinTools.Run(task.Tool, JsonNode.Parse(task.Arguments.Span)!.AsObject());
        var kind = end.IsSuccess ? AttemptOutcomeKind.Succeeded : AttemptOutcomeKind.Failed;
        return new AttemptOutcome(kind, end.OutputJson, end.Failure ?? TaskFailure.None, now.WallMs, now.WallMs);
    }

    public ResultInput Run(AssignToWorker given)
    {
        var arguments = Encoding.UTF8.GetString(given.Dispatch.Arguments.Span);
        var task = new V1.Assignment { Tool = given.Dispatch.Tool, ArgumentsJson = arguments };
        Attempts.Add((given.Dispatch.IdempotencyKey, $"{task.Tool} {task.ArgumentsJson}"));
        var end = task.Tool == Broken ? new V1.WorkerMessage { Failure = new() { Code = "BROKEN" } } : Call(task);
        return end.Failure is { } failure
            ? new(given.Token, AttemptOutcomeKind.Failed, default, new TaskFailure(failure.Code, failure.Message, !failure.Permanent))
            : new(given.Token, AttemptOutcomeKind.Succeeded, OutputOf(end), TaskFailure.None);
    }

    private static V1.WorkerMessage Call(V1.Assignment task) => Services.GetRequiredService<AttemptRunner>()
        .RunAsync(task, "n", new AttemptOutbox("", static _ => { }), CancellationToken.None).GetAwaiter().GetResult();

    private static byte[] OutputOf(V1.WorkerMessage end) => end.Workflow is { } child
        ? ReturnedWorkflow.Encode(VirtualRun.Canonical(child.Document, child.InputJson), VirtualRun.Bytes(child.InputJson))
        : VirtualRun.Bytes(end.OutputJson);
}
