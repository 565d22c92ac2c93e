using System.Linq.Expressions;
using Swim.Client.Flows;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Values;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows.Calls;

/// <summary>
/// Describes a workflow method's call, with its arguments evaluated. <paramref name="Inputs"/> is null unless the call was given as a
/// lambda.
/// </summary>
internal sealed record StepCall(SwimTaskAttribute Task, HandlerInputs? Inputs, JobArguments Arguments, UndoCall? Undo)
{
    /// <summary>Gets whether the lambda calls a handler that this application doesn't have.</summary>
    public bool IsRemote { get; init; }

    /// <summary>Gets the function that writes the document of a typed flow, or null for any other call.</summary>
    public Func<StepOptions, string>? WriteFlow { get; init; }

    public bool IsWorkflowCall => WriteFlow is not null || Task.IsWorkflow;
}

/// <summary>Describes the compensation of a call. Its arguments can be computed from that call's result.</summary>
internal sealed record UndoCall(SwimTaskAttribute Task, StepArguments Arguments);

/// <summary>
/// Converts the arguments of <c>WorkflowContext.CallAsync</c> into a <c>StepCall</c>. The call can be a lambda, a handler name or a typed
/// flow. An invalid call throws <c>ArgumentException</c>, which blocks the run.
/// </summary>
internal sealed class CallReader(HandlerTable handlers, StepTable steps, Func<HandlerCall, HandlerBinding> findHandler)
{
    private static readonly ParameterExpression Unused = Expression.Parameter(typeof(object));

    private ValueJson Json => steps.Json;

    private RunMarks Marks => steps.Marks;

    public StepCall Read(LambdaExpression lambda, LambdaExpression? undo, Type result)
    {
        var call = JobCall.Read(lambda);
        var handler = findHandler(call.Target);
        if (result.IsAssignableTo(typeof(ITaskResult)))
            throw new ArgumentException($"{call.Target} returns a TaskResult. Let it return a value, and make the further calls here.");
        Marks.Add(handler.Marks);
        var arguments = JobArguments.OfAnySize(handler, call.Values, Json, StepDocument.ExtraMember);
        return new StepCall(handler.Task, handler.Inputs, arguments, undo is null ? null : ReadUndo(undo)) { IsRemote = !handler.IsLocal };
    }

    public StepCall Read(string tool, object? arguments)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(tool);
        for (var type = arguments?.GetType(); type is { IsGenericType: true }; type = type.BaseType)
        {
            if (type.GetGenericTypeDefinition() == typeof(Flow<,>))
                throw new ArgumentException("Give the flow its input as a third argument.");
        }

        var input = arguments is null ? [.. "{}"u8] : Json.WriteUtf8(arguments, arguments.GetType());
        var names = RecordMembers.FindNames(input, StepDocument.ExtraMember)
            ?? throw new ArgumentException($"The arguments of {tool} must be the properties of an object, as in 'new {{ id = 7 }}'.");
        if (arguments is not null) Marks.Add(arguments.GetType());
        if (handlers.Find(tool) is { } local) Marks.Add(local.Marks);
        var task = handlers.Find(tool)?.Settings.Renamed(tool, [])
            ?? new SwimTaskAttribute(tool) { IsWorkflow = tool.StartsWith(SwimWorkflowAttribute.Prefix, StringComparison.Ordinal) };
        return new StepCall(task, null, new JobArguments(input, names), null);
    }

    /// <summary>
    /// Reads the call of a typed flow. Compiling the flow resolves its handlers, which may start threads, so that is done through
    /// <paramref name="runOutside"/>, away from the workflow's scheduler.
    /// </summary>
    public StepCall Read<TIn, TOut>(string name, Flow<TIn, TOut> flow, TIn input, LambdaExpression? undo, Action<Action> runOutside)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(flow);
        byte[] written = [(byte)'{', .. ArgumentNames.PrefixOf(StepDocument.FlowInput), .. Json.WriteUtf8(input, typeof(TIn)), (byte)'}'];
        var arguments = new JobArguments(written, []);
        Marks.Add(typeof(TIn));
        return new StepCall(new SwimTaskAttribute(name), null, arguments, undo is null ? null : ReadUndo(undo)) { WriteFlow = Write };

        string Write(StepOptions step)
        {
            var options = new FlowOptions { Name = name, Json = Json.Options, Priority = step.Priority, Timeout = step.Timeout };
            options = options with { OnSensitive = Marks.Add };
            var document = "";
            runOutside(() => document = FlowConstants.Compile(flow, options.For(handlers.Lookup), Json));
            return document;
        }
    }

    private static SwimTaskAttribute ValidateUndo(SwimTaskAttribute undo) => undo.IsWorkflow
        ? throw new ArgumentException($"The undo {undo.Name} is a workflow method. An undo is never replayed, so name a handler.")
        : undo;

    private static Projection ReadUndoArgument(Expression argument, ParameterExpression result, Type parameter)
    {
        try
        {
            return SelectorReader.ReadArgument(argument, result, parameter);
        }
        catch (ArgumentException exception) when (Lambdas.Uses(argument, result))
        {
            throw new ArgumentException(
                $"An undo runs without the workflow method, so it can only pass on the result '{result}' or its properties. "
                + $"Compute '{argument}' inside the undo's handler.", exception);
        }
    }

    private UndoCall ReadUndo(LambdaExpression undo)
    {
        var instance = undo.Parameters[0];
        if (Lambdas.Unwrap(undo.Body) is not MethodCallExpression body
            || (body.Object is { } owner && Lambdas.Unwrap(owner) != instance)
            || body.Arguments.Any(argument => Lambdas.Uses(argument, instance)))
        {
            throw new ArgumentException($"The undo must be one call of a method of {instance.Type.Name}, such as '{instance}.Refund(id)'.");
        }

        var handler = findHandler(HandlerCall.Of(body));
        Marks.Add(handler.Marks);
        var result = undo.Parameters.ElementAtOrDefault(1) ?? Unused;
        var values =
            from parameter in handler.Inputs.All
            let argument = body.Arguments[parameter.Position]
            select (argument.Type, ReadUndoArgument(argument, result, parameter.ParameterType));
        return new UndoCall(ValidateUndo(handler.Task), new StepArguments(handler.Inputs, [.. values]));
    }
}
