using System.Diagnostics;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Node.Schemas;

/// <summary>
/// Validates the arguments of each attempt against the JSON Schema of the worker that is about to get it. The check at submission knows
/// neither the values of references nor the schemas of workers that connect later. Each connection has its own instance.
/// </summary>
internal sealed class AssignmentCheck
{
    // The worker's pings wait behind the check.
    private static readonly TimeSpan TimeBudget = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, ArgumentSchema> _schemasByTool = [];
    private readonly Stopwatch _elapsed = new();

    public AssignmentCheck(WorkerHello hello)
    {
        // The only schemas in a node's own process are those of MCP servers, which validate their arguments themselves.
        if (hello.IsInProcess) return;
        foreach (var handler in hello.Pools.SelectMany(static pool => pool.Handlers).Where(static handler => handler.Schema.Length > 0))
            _schemasByTool[handler.Tool] = new ArgumentSchema(handler.Schema, () => _elapsed.Elapsed < TimeBudget);
    }

    /// <summary>Returns the attempt's failure if the message assigns arguments that the schema rejects, or else null.</summary>
    public ResultInput? FindFailure(WorkerOutput output)
    {
        if (output is not AssignToWorker { Dispatch: var dispatch } assign || !_schemasByTool.TryGetValue(dispatch.Tool, out var schema))
            return null;
        if (dispatch.ForWorker?.Decide is not null || !CanonicalJson.TryRead(dispatch.Arguments.Span, out var arguments)) return null;
        _elapsed.Restart();
        if (schema.CheckResolved(arguments).FirstOrDefault() is not { } fault) return null;

        // As in the workers, a job or a step is retried, because another version of its handler may accept the arguments.
        var isRetryable = dispatch.TaskName is JobConventions.TaskId or JobConventions.StepTaskId;
        var failure = new TaskFailure("INVALID_ARGUMENT", $"The schema of {dispatch.Tool} rejects the call: {fault.Message}", isRetryable);
        return new ResultInput(assign.Token, AttemptOutcomeKind.Failed, default, failure);
    }
}
