using System.Reflection;

namespace Swim.Client.Workflows.Escapes;

/// <summary>
/// Lists the private members of the runtime that the checks of workflow methods rely on, and finds out which of them a runtime lacks.
/// </summary>
internal sealed class RuntimeMembers(Func<string, Type?> findType)
{
    public const string TimerCheck = "detection of system timers";
    public const string ExceptionCheck = "detection of unobserved exceptions";
    public const string AwaitCheck = "detection of unawaited calls";
    public const string FullHeapCheck = "protection of runtime events from a full heap";
    public const string ForwardingCheck = "recognition of runtime async, without which a valid await can block a run";

    public const BindingFlags AnyMember = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private const string TaskType = "System.Threading.Tasks.Task";
    private const string TokenSourceType = "System.Threading.CancellationTokenSource";

    private static readonly (string Check, string Type, string[] Members)[] Required =
    [
        (TimerCheck, "System.Threading.TimerQueue", ["Instances", "SharedLock", "_shortTimers", "_longTimers"]),
        (TimerCheck, "System.Threading.TimerQueueTimer", ["_next", "_state", "_executionContext", "_dueTime"]),
        (TimerCheck, TaskType, ["m_continuationObject"]),
        (TimerCheck, TokenSourceType, ["_registrations"]),
        (TimerCheck, $"{TokenSourceType}+Registrations", ["Callbacks"]),
        (TimerCheck, $"{TokenSourceType}+CallbackNode", ["Next", "Callback", "CallbackState"]),
        (AwaitCheck, TaskType, ["m_continuationObject"]),
        (AwaitCheck, "System.Threading.Tasks.AwaitTaskContinuation", ["m_action"]),
        (ExceptionCheck, TaskType, ["m_contingentProperties"]),
        (ExceptionCheck, $"{TaskType}+ContingentProperties", ["m_exceptionsHolder"]),
        (ExceptionCheck, "System.Threading.Tasks.TaskExceptionHolder", ["m_isHandled"]),
        (FullHeapCheck, "System.Diagnostics.Tracing.EventSource", [EventErrorGuard.FlagName]),
        (ForwardingCheck, TaskType, ["RunContinuations"]),
        (ForwardingCheck, RuntimeAsync.ContinuationType, ["Execute", "QueueIfNecessary"]),
        (ForwardingCheck, RuntimeAsync.TaskType, ["DispatchContinuations"]),
    ];

    public static RuntimeMembers Current { get; } = new(typeof(object).Assembly.GetType);

    public IReadOnlyList<(string Check, string Name)> Missing { get; } =
    [
        .. Required.Where(static required => required.Check != ForwardingCheck || RuntimeAsync.IsSupported)
            .SelectMany(required => required.Members
                .Where(member => findType(required.Type)?.GetMember(member, AnyMember) is not [_, ..])
                .Select(member => (required.Check, $"{required.Type}.{member}"))),
    ];

    public bool Supports(string check) => Missing.All(member => member.Check != check);
}
