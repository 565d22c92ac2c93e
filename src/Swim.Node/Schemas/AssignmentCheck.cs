using System.Diagnostics;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Node.Schemas;

/// <summary>
/// Validates the arguments of each attempt for the worker that is about to get it: against its JSON Schema, and against the form of the
/// arguments that its limits depend on. The check at submission knows neither the values of references nor the workers that connect later.
/// Each connection has its own instance.
/// </summary>
internal sealed class AssignmentCheck
{
    // The worker's pings wait behind the check.
    private static readonly TimeSpan TimeBudget = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, ArgumentSchema> _schemasByTool = [];
    private readonly Dictionary<string, (ValueForm Form, string[] Sources)> _formsByTool = [];
    private readonly Stopwatch _elapsed = new();
    private string? _unknownSpelling;

    public AssignmentCheck(WorkerHello hello)
    {
        foreach (var handler in hello.Pools.SelectMany(static pool => pool.Handlers))
        {
            if (IsEnforced(hello, handler))
                _schemasByTool[handler.Tool] = new ArgumentSchema(handler.Schema, () => _elapsed.Elapsed < TimeBudget);
            if (handler.Limits is not { } limits || ValueForm.Parse(limits.ArgumentForm, RejectSpelling) is not { } form) continue;
            _formsByTool[handler.Tool] = (form, [.. new[] { limits.ConcurrencyBy, limits.RateBy, limits.FairnessBy }.Distinct()]);
        }
    }

    /// <summary>Returns a message for each schema of a valid hello that can't be enforced.</summary>
    public static IEnumerable<string> FaultsIn(WorkerHello hello) =>
        from handler in hello.Pools.SelectMany(static pool => pool.Handlers)
        where IsEnforced(hello, handler)
        let fault = SchemaSupport.FindFault(new ArgumentSchema(handler.Schema, static () => true).Root)
        where fault is not null
        select $"The schema of {handler.Tool} can't be enforced: {fault} Remove it from the schema, and check that rule in the handler.";

    /// <summary>Returns the attempt's failure if the message assigns arguments that the worker must not get, or else null.</summary>
    public ResultInput? FindFailure(WorkerOutput output)
    {
        if (output is not AssignToWorker { Dispatch: var dispatch } assign || dispatch.ForWorker?.Decide is not null) return null;
        if (!_schemasByTool.ContainsKey(dispatch.Tool) && !_formsByTool.ContainsKey(dispatch.Tool)) return null;
        if (!UserJson.TryRead(dispatch.Arguments.Span, out var arguments, out _)) return null;
        if (FindError(dispatch.Tool, arguments.ToRunInput().Value) is not { } error) return null;

        // As in the workers, a job or a step is retried, because another version of its handler may accept the arguments.
        var isRetryable = dispatch.TaskName is JobConventions.TaskId or JobConventions.StepTaskId;
        return new ResultInput(assign.Token, AttemptOutcomeKind.Failed, default, new TaskFailure("INVALID_ARGUMENT", error, isRetryable));
    }

    /// <summary>Returns the reason why a handler must not get these arguments, or null.</summary>
    public string? FindError(string tool, JsonNode? arguments) => CheckSchema(tool, arguments) ?? CheckSpellings(tool, arguments);

    // The only schemas in a node's own process are those of MCP servers, which validate their arguments themselves.
    private static bool IsEnforced(WorkerHello hello, HandlerOffer handler) => !hello.IsInProcess && handler.Schema.Length > 0;

    private string? CheckSchema(string tool, JsonNode? arguments)
    {
        _elapsed.Restart();
        try
        {
            var fault = _schemasByTool.GetValueOrDefault(tool)?.CheckResolved(arguments).FirstOrDefault();
            return fault is null ? null : $"The schema of {tool} rejects the call: {fault.Message}";
        }
        catch (TimeoutException)
        {
            return $"The arguments of {tool} couldn't be checked against its schema, because the check took over a second or was nested "
                + "too deeply. Simplify the schema and its patterns, or pass smaller arguments.";
        }
    }

    // The handler may read a spelling that the node doesn't know as a value that has another key.
    private string? CheckSpellings(string tool, JsonNode? arguments)
    {
        if (arguments is not JsonObject members || !_formsByTool.TryGetValue(tool, out var declared)) return null;
        _unknownSpelling = null;
        foreach (var by in declared.Sources) declared.Form.Select(by, members, static resolved => resolved);
        return _unknownSpelling is null ? null : $"{tool}: {_unknownSpelling}, because a limit depends on it.";
    }

    private void RejectSpelling(string message) => _unknownSpelling ??= message;
}
