using System.Reflection;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Syntax;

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
    private readonly MethodInfo? _asTask = MatchesType(method.ReturnType, typeof(ValueTask), typeof(ValueTask<>))
        ? method.ReturnType.GetMethod("AsTask")
        : null;

    private readonly bool _isTask = MatchesType(method.ReturnType, typeof(Task), typeof(Task<>));
    private readonly Type? _taskResultType = method.ReturnType.GenericTypeArguments.FirstOrDefault();
    private PropertyInfo? _resultProperty;
    private int _version;

    /// <summary>Gets the handler's names and its directly declared settings. Reading them creates no service.</summary>
    public SwimTaskAttribute Declared => task;

    /// <summary>Gets the effective settings, including those on the class that implements an interface.</summary>
    public SwimTaskAttribute Settings => Source?.Settings ?? task;

    /// <summary>Gets the class method that the handler comes from, or null for a delegate.</summary>
    public ClassHandler? Source { get; init; }

    /// <summary>Gets the version of a workflow method, which is the highest version among its attributes.</summary>
    public int Version => _version != 0 ? _version : _version = Settings.Version;

    /// <summary>Gets the grants that a workflow method declares for its steps.</summary>
    public IReadOnlyList<string> Grants => field ??= MethodGrants.Split(Settings.Grants);

    public string Origin => origin;

    public MethodInfo Method => method;

    /// <summary>Gets the parameters that receive the task's arguments.</summary>
    public HandlerInputs Inputs { get; init; } = new(method.GetParameters());

    /// <summary>Gets the sensitive parameters and members. Read it only after startup has found the class behind an interface.</summary>
    public HandlerMarks Marks => field ??= new(Inputs, method, Source?.Implementation ?? method);

    /// <summary>
    /// Gets the type of the task's output, without any <c>Task</c> or <c>TaskResult</c> wrapper, or null if there is no output.
    /// </summary>
    public Type? Output => typeof(ITaskResult).IsAssignableFrom(ResultType) ? ResultType.GenericTypeArguments[0] : ResultType;

    public Type? ResultType => IsAsync ? _taskResultType : method.ReturnType == typeof(void) ? null : method.ReturnType;

    public bool IsAsync => _asTask is not null || _isTask;

    public bool TakesToken => _parameters.Contains(typeof(CancellationToken));

    /// <summary>Creates a handler for a delegate. The parameter names and defaults come from the method behind the delegate.</summary>
    public static Handler Of(SwimTaskAttribute task, Delegate lambda)
    {
        var invoke = lambda.GetType().GetMethod(nameof(Action.Invoke))!;
        var (declared, actual) = (invoke.GetParameters(), lambda.Method.GetParameters());
        return new Handler(task, $"AddTask(\"{task.Name}\")", invoke, _ => lambda)
        {
            Inputs = new HandlerInputs(IsSameSignature(declared, actual) ? actual : declared),
        };
    }

    /// <summary>Calls the handler with a value for each input, and returns its output.</summary>
    public async ValueTask<object?> CallAsync(object?[] inputs, TaskContext context)
    {
        // A synchronous handler gets its own thread. If it blocked a thread pool thread, it could delay heartbeats.
        if (!IsAsync) return await OnOwnThreadAsync(inputs, context).ConfigureAwait(false);
        var running = AsTask(Invoke(inputs, context));
        await running.ConfigureAwait(false);
        return ResultOf(running);
    }

    /// <summary>Starts a workflow method on the calling thread.</summary>
    public Task StartOn(object instance, object?[] inputs, CancellationToken cancel) => AsTask(Invoke(instance, inputs, null, cancel));

    /// <summary>Returns the output of a call that has succeeded.</summary>
    public object? ResultOf(Task completed)
    {
        if (_taskResultType is null) return null;
        _resultProperty ??= (_asTask ?? method).ReturnType.GetProperty(nameof(Task<>.Result))!;
        return _resultProperty.GetValue(completed);
    }

    private static bool MatchesType(Type type, Type plain, Type generic) =>
        type.IsGenericType ? type.GetGenericTypeDefinition() == generic : type == plain;

    private static bool IsSameSignature(ParameterInfo[] first, ParameterInfo[] second) =>
        first.Select(static parameter => parameter.ParameterType).SequenceEqual(second.Select(static parameter => parameter.ParameterType));

    private Task<object?> OnOwnThreadAsync(object?[] inputs, TaskContext context) =>
        HandlerThreadScheduler.Shared.RunAsync(() => Invoke(inputs, context));

    private Task AsTask(object? returned) => (Task)(_asTask?.Invoke(returned, null) ?? returned)!;

    private object? Invoke(object?[] inputs, TaskContext context) =>
        Invoke(target(context.Services), inputs, context, context.Stopping);

    private object? Invoke(object? instance, object?[] inputs, TaskContext? context, CancellationToken cancel)
    {
        var next = 0;
        var arguments = new object?[_parameters.Length];
        for (var index = 0; index < arguments.Length; index++)
        {
            var type = _parameters[index];
            arguments[index] = type == typeof(TaskContext) ? context : type == typeof(CancellationToken) ? cancel : inputs[next++];
        }

        return method.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }
}
