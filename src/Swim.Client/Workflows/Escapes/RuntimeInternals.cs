using System.Reflection;

namespace Swim.Client.Workflows.Escapes;

/// <summary>
/// Reads private state of the runtime's timers and tasks by reflection, to detect nondeterministic code in workflow methods. It never
/// changes that state. If a future runtime lacks one of these members, the result is the one that neither blocks a run nor logs anything.
/// </summary>
internal static class RuntimeInternals
{
    private const BindingFlags AnyMember = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private static readonly Type? TimerQueue = Type.GetType("System.Threading.TimerQueue");
    private static readonly string[] TimerLists = ["_shortTimers", "_longTimers"];

    /// <summary>Returns the armed timers that have these hash codes, or null if timers cannot be read.</summary>
    public static Dictionary<long, object>? FindTimers(ICollection<long> ids)
    {
        if (TimerQueue?.GetProperty("Instances", AnyMember)?.GetValue(null) is not object[] queues) return null;
        var timers = new Dictionary<long, object>();
        foreach (var queue in queues)
        {
            if (TimerQueue.GetProperty("SharedLock", AnyMember)?.GetValue(queue) is not Lock queueLock) return null;
            using var held = queueLock.EnterScope();
            foreach (var list in TimerLists)
            {
                for (var timer = Read(queue, list); timer is not null && timers.Count < ids.Count; timer = Read(timer, "_next"))
                {
                    if (ids.Contains(timer.GetHashCode())) timers[timer.GetHashCode()] = timer;
                }
            }
        }

        return timers;
    }

    /// <summary>
    /// Returns true for a callback timer that the code in this context only rescheduled, such as the flush timer of a logger.
    /// </summary>
    public static bool WasCreatedElsewhere(object timer, ExecutionContext? context) =>
        Read(timer, "_state") is not (Task or CancellationTokenSource) and var state
        && state?.GetType().DeclaringType != typeof(PeriodicTimer)
        && !ReferenceEquals(Read(timer, "_executionContext"), context);

    public static bool IsPending(object timer) =>
        Read(timer, "_state") is Task task ? !task.IsCompleted : Read(timer, "_dueTime") is uint and not uint.MaxValue;

    /// <summary>Returns false if firing the timer would wake nothing, as with a delay that has already lost its race.</summary>
    public static bool HasListeners(object timer) => Read(timer, "_state") switch
    {
        Task task => Read(task, "m_continuationObject", typeof(Task)) is { } next
            && (next is not List<object?> continuations || continuations.Exists(static continuation => continuation is not null)),
        CancellationTokenSource source => Read(Read(source, "_registrations", typeof(CancellationTokenSource)), "Callbacks") is not null,
        _ => true,
    };

    public static bool IsUnobserved(Task faulted) =>
        Read(Read(Read(faulted, "m_contingentProperties", typeof(Task)), "m_exceptionsHolder"), "m_isHandled") is false;

    private static object? Read(object? owner, string field, Type? declaringType = null) =>
        owner is null ? null : (declaringType ?? owner.GetType()).GetField(field, AnyMember)?.GetValue(owner);
}
