using System.Reflection;
using Swim.Client.Handlers.Lookup;

namespace Swim.Client.Handlers;

/// <summary>
/// Represents a method or delegate that runs tasks, and invokes it by reflection. It supplies the <c>TaskContext</c> and
/// <c>CancellationToken</c> parameters, and awaits the result. Workflow methods are represented in the same way.
/// </summary>
/// <param name="task">The attribute with the handler's name and default settings.</param>
/// <param name="origin">The text that identifies the handler in error messages.</param>
/// <param name="method">The method, or a delegate's <c>Invoke</c> method.</param>
/// <param name="target">Returns the object to call the method on.</param>
internal sealed class Handler(SwimTaskAttribute task, string origin, MethodInfo method, Func<IServiceProvider, object?> target)
{
    private readonly Type[] _parameters = [.. method.GetParameters().Select(static parameter => parameter.ParameterType)];
    private readonly MethodInfo? _asTask = IsOf(method.ReturnType, typeof(ValueTask), typeof(ValueTask<>))
        ? method.ReturnType.GetMethod("AsTask")
        : null;

    private readonly bool _isTask = IsOf(method.ReturnType, typeof(Task), typeof(Task<>));
    private readonly Type? _awaited = method.ReturnType.GenericTypeArguments.FirstOrDefault();
    private PropertyInfo? _result;
    private int _version;

    /// <summary>Gets the handler's names and its directly declared settings. Reading them creates no service.</summary>
    public SwimTaskAttribute Declared => task;

    /// <summary>Gets the effective settings, including those on the class that implements an interface.</summary>
    public SwimTaskAttribute Settings => Source?.Settings ?? task;

    /// <summary>Gets the class method that the handler comes from, or null for a delegate.</summary>
    public ClassHandler? Source { get; init; }

    /// <summary>Gets the version of a workflow method, which is the highest version among its attributes.</summary>
    public int Version => _version != 0 ? _version : _version = Settings.Version;

    public string Origin => origin;

    public MethodInfo Method => method;

    /// <summary>Gets the parameters that receive the task's arguments.</summary>
    public HandlerInputs Inputs { get; init; } = new(method.GetParameters());

    /// <summary>
    /// Gets the type of the task's output, without any <c>Task</c> or <c>TaskResult</c> wrapper, or null if there is no output.
    /// </summary>
    public Type? Output => typeof(ITaskResult).IsAssignableFrom(Returned) ? Returned.GenericTypeArguments[0] : Returned;

    public Type? Returned => IsAwaited ? _awaited : method.ReturnType == typeof(void) ? null : method.ReturnType;

    public bool IsAwaited => _asTask is not null || _isTask;

    /// <summary>Creates a handler for a delegate. The parameter names and defaults come from the method behind the delegate.</summary>
    public static Handler Of(SwimTaskAttribute task, Delegate lambda)
    {
        var invoke = lambda.GetType().GetMethod(nameof(Action.Invoke))!;
        var (declared, written) = (invoke.GetParameters(), lambda.Method.GetParameters());
        return new Handler(task, $"AddTask(\"{task.Name}\")", invoke, _ => lambda)
        {
            Inputs = new HandlerInputs(IsSameSignature(declared, written) ? written : declared),
        };
    }

    /// <summary>Calls the handler with a value for each input, and returns its output.</summary>
    public async ValueTask<object?> CallAsync(object?[] inputs, TaskContext context)
    {
        // A synchronous handler gets its own thread. If it blocked a thread pool thread, it could delay heartbeats.
        if (!IsAwaited) return await OnOwnThreadAsync(inputs, context).ConfigureAwait(false);
        var running = AsTask(Invoke(inputs, context));
        await running.ConfigureAwait(false);
        return ResultOf(running);
    }

    /// <summary>Starts a workflow method on the calling thread.</summary>
    public Task BeginOn(object instance, object?[] inputs, CancellationToken cancel) => AsTask(Invoke(instance, inputs, null, cancel));

    /// <summary>Returns the output of a call that has succeeded.</summary>
    public object? ResultOf(Task ended)
    {
        if (_awaited is null) return null;
        _result ??= (_asTask ?? method).ReturnType.GetProperty(nameof(Task<>.Result))!;
        return _result.GetValue(ended);
    }

    private static bool IsOf(Type type, Type plain, Type generic) =>
        type.IsGenericType ? type.GetGenericTypeDefinition() == generic : type == plain;

    private static bool IsSameSignature(ParameterInfo[] one, ParameterInfo[] other) =>
        one.Select(static parameter => parameter.ParameterType).SequenceEqual(other.Select(static parameter => parameter.ParameterType));

    private Task<object?> OnOwnThreadAsync(object?[] inputs, TaskContext context) =>
        HandlerThreads.Shared.RunAsync(() => Invoke(inputs, context));

    private Task AsTask(object? returned) => (Task)(_asTask?.Invoke(returned, null) ?? returned)!;

    private object? Invoke(object?[] inputs, TaskContext context) =>
        Invoke(target(context.Services), inputs, context, context.CancellationToken);

    private object? Invoke(object? instance, object?[] inputs, TaskContext? context, CancellationToken cancel)
    {
        var next = 0;
        var arguments = new object?[_parameters.Length];
        for (var at = 0; at < arguments.Length; at++)
        {
            var type = _parameters[at];
            arguments[at] = type == typeof(TaskContext) ? context : type == typeof(CancellationToken) ? cancel : inputs[next++];
        }

        return method.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }
}
