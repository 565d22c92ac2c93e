using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Extensions.Logging;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;
using Swim.Client.Values.State;
using Swim.Client.Workflows.Calls;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Holds the application's services that all workflow method instances in a worker share: the handlers, the serializer, the document cache
/// and the log. It also creates the object of each workflow class.
/// </summary>
internal sealed class WorkflowEnvironment(HandlerTable handlers, ILoggerFactory loggers)
{
    private readonly ConcurrentDictionary<HandlerCall, HandlerBinding> _bindings = new();
    private readonly IgnoredArgumentLog _ignoredArguments = new(handlers.Json, HandlerLookup.LogOf(loggers));

    public HandlerTable Handlers => handlers;

    public ValueJson Json { get; } = new(handlers.Json, HandlerLookup.LogOf(loggers));

    /// <summary>Gets the types of the state that <c>ContinueAs</c> passes on. That call checks for lost data itself.</summary>
    public StateShapes Shapes => field ??= new(Json.Unchecked);

    /// <summary>Gets or sets the number of steps after which <c>WorkflowContext.IsLong</c> is true. Only tests change it.</summary>
    public int StepsOfLongRun { get; set; } = RunLimits.StepsOfLongRun;

    public StepDocumentCache Documents { get; } = new(handlers.Json);

    public ILogger Log { get; } = new MaskingLogger(LogOf(loggers), static () => DecisionMask.Current?.Mask);

    public static ILogger LogOf(ILoggerFactory loggers) => loggers.CreateLogger("Swim.Workflows");

    public static ConstructorInfo? ConstructorOf(Type type) =>
        type.GetConstructor(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance, [typeof(WorkflowContext)]);

    public HandlerBinding Find(HandlerCall call, WorkflowScheduler scheduler)
    {
        // The first lookup may create services, which may start threads, so it runs outside the workflow's scheduler.
        if (!_bindings.ContainsKey(call)) scheduler.RunOutside(() => _bindings[call] = handlers.Lookup.Find(call));
        ReplayTrace.Current.Value?.Handlers.TryAdd(call, _bindings[call]);
        return _bindings[call];
    }

    /// <exception cref="TaskFailedException">The arguments, or the state in them, don't match the method's parameters.</exception>
    public object?[] ReadArguments(Handler method, string json, RunRenames renames, bool isReplay)
    {
        var (arguments, patch) = StateArgument.Split(json, method.Inputs, handlers.Json);
        var values = ReadArguments(method, arguments, patch is null ? Json : Shapes.Json);
        if (patch is not { } state) return values;
        var unread = StateArgument.Restore(state, arguments, method.Declared.Name, method.Inputs, values, Shapes, renames.OnTrial)
            .Where(member => !(isReplay && renames.TryDefer(member, $"The arguments of {method.Origin}"))).ToList();
        return unread.Count == 0 ? values : throw new TaskFailedException(
            "INVALID_ARGUMENT",
            $"Nothing reads the stored state in '{string.Join("', '", unread)}'. If you renamed a member, keep its stored name with "
            + "[JsonPropertyName]. To drop a member on purpose, keep it and mark it with [JsonIgnore].");
    }

    /// <summary>
    /// Creates the workflow class's object. This runs as the first part of the workflow method, so the method inherits the replay trace.
    /// </summary>
    public object CreateObjectFor(WorkflowInstance run)
    {
        if (handlers.StartTrace is { } start) ReplayTrace.Current.Value = start();
        return ConstructorOf(run.Method.Source!.Owner.Type)!
            .Invoke(BindingFlags.DoNotWrapExceptions, null, [new WorkflowContext(run, Log)], null);
    }

    private object?[] ReadArguments(Handler method, string arguments, ValueJson json)
    {
        try
        {
            var task = new V1.Assignment { Tool = method.Declared.Name, ArgumentsJson = arguments };
            return new ArgumentReader(method, task, json).Read(_ignoredArguments);
        }
        catch (TaskFailedException mismatch)
        {
            throw new TaskFailedException(mismatch.Code, $"{mismatch.Message} Give a new parameter or member a default value.", mismatch);
        }
    }
}
