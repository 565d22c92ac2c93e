using System.Reflection;
using Swim.Client.Handlers.Lookup;

namespace Swim.Client.Handlers;

/// <summary>A method that runs a task, and how to call it.</summary>
/// <param name="task">Its name and defaults.</param>
/// <param name="origin">What messages call it.</param>
/// <param name="method">The method, or <c>Invoke</c> of a delegate.</param>
/// <param name="target">Gives the object to call it on.</param>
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

    /// <summary>Its names and its own settings. Reading them creates no service.</summary>
    public SwimTaskAttribute Declared => task;

    /// <summary>The settings that count, with those of the class behind an interface.</summary>
    public SwimTaskAttribute Settings => Source?.Settings ?? task;

    /// <summary>Null for a lambda.</summary>
    public ClassHandler? Source { get; init; }

    /// <summary>The version of a workflow method: the highest that one of its marks has.</summary>
    public int Version => _version != 0 ? _version : _version = Settings.Version;

    public string Origin => origin;

    public MethodInfo Method => method;

    /// <summary>The parameters that the runtime does not fill.</summary>
    public HandlerInputs Inputs { get; init; } = new(method.GetParameters());

    /// <summary>The output of its task; null for nothing.</summary>
    public Type? Output => typeof(ITaskResult).IsAssignableFrom(Returned) ? Returned.GenericTypeArguments[0] : Returned;

    public Type? Returned => IsAwaited ? _awaited : method.ReturnType == typeof(void) ? null : method.ReturnType;

    public bool IsAwaited => _asTask is not null || _isTask;

    /// <summary>A lambda as a handler. The names and defaults of its parameters are those of the method behind the delegate.</summary>
    public static Handler Of(SwimTaskAttribute task, Delegate lambda)
    {
        var invoke = lambda.GetType().GetMethod(nameof(Action.Invoke))!;
        var (declared, written) = (invoke.GetParameters(), lambda.Method.GetParameters());
        return new Handler(task, $"AddTask(\"{task.Name}\")", invoke, _ => lambda)
        {
            Inputs = new HandlerInputs(IsSameSignature(declared, written) ? written : declared),
        };
    }

    /// <summary>Calls it with a value for each input, and gives its output.</summary>
    public async ValueTask<object?> CallAsync(object?[] inputs, TaskContext context)
    {
        // One that blocks would take a thread of the pool, which heartbeats need.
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
