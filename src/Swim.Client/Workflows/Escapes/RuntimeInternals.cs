using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swim.Client.Workflows.Escapes;

/// <summary>
/// Reads private state of the runtime's timers and tasks by reflection, to detect nondeterministic code in workflow methods. It never
/// changes that state. <see cref="RuntimeMembers"/> lists the members. If a runtime lacks one, the check that needs it finds nothing.
/// </summary>
internal static class RuntimeInternals
{
    private const BindingFlags AnyMember = RuntimeMembers.AnyMember;
    private const int LinksMax = 10_000;
    private const int AwaitersMax = 32;

    private static readonly Type? TimerQueue = Type.GetType("System.Threading.TimerQueue");
    private static readonly string[] TimerLists = ["_shortTimers", "_longTimers"];
    private static readonly Action<object?> LinkListener = static _ => { };

    /// <summary>Returns the armed timers that have these hash codes, or null if timers cannot be read.</summary>
    public static Dictionary<long, object>? FindTimers(ICollection<long> ids)
    {
        if (!RuntimeMembers.Current.Supports(RuntimeMembers.TimerCheck)) return null;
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

    /// <summary>
    /// Registers a callback that does nothing. It counts as a listener of the timers that the token is linked to, but not of the token's
    /// own timer, because existing workflows pass such a token to <c>WaitUntilAsync</c> and must not be blocked.
    /// </summary>
    public static CancellationTokenRegistration ListenIfLinked(CancellationToken token) => token.UnsafeRegister(LinkListener, null);

    /// <summary>
    /// Returns false if firing the timer would wake nothing, as with a delay that has already lost its race. A linked token source, or a
    /// task that a token would cancel, counts only if it has listeners itself.
    /// </summary>
    public static bool HasListeners(object timer)
    {
        var reached = new Stack<object?>([Read(timer, "_state")]);
        for (var count = 0; reached.TryPop(out var target); count++)
        {
            if (count > LinksMax) return true;
            if (target is CancellationTokenSource source)
            {
                foreach (var next in CallbackTargetsOf(source, isLinked: count > 0).Take(LinksMax + 1)) reached.Push(next);
            }
            else if (target is not Task task || HasContinuations(task))
            {
                return true;
            }
        }

        return false;
    }

    public static bool IsUnobserved(Task faulted) =>
        Read(Read(Read(faulted, "m_contingentProperties", typeof(Task)), "m_exceptionsHolder"), "m_isHandled") is false;

    /// <summary>Returns true for an unfinished task that has never had a continuation, not even that of a race.</summary>
    public static bool WasNeverAwaited(Task task) =>
        RuntimeMembers.Current.Supports(RuntimeMembers.AwaitCheck) && Read(task, "m_continuationObject", typeof(Task)) is null;

    /// <summary>Returns true for an unfinished task that was awaited, but no longer is, because another task has won their race.</summary>
    public static bool HasLostRace(Task task) =>
        RuntimeMembers.Current.Supports(RuntimeMembers.AwaitCheck) && !WasNeverAwaited(task) && !HasContinuations(task);

    public static bool HasContinuations(Task task) => Read(task, "m_continuationObject", typeof(Task)) is { } next
        && (next is not List<object?> continuations || continuations.Exists(static continuation => continuation is not null));

    /// <summary>Returns an unfinished task, the task that awaits or combines it, and so on, as long as there is exactly one.</summary>
    public static List<Task> WithAwaiters(Task task)
    {
        List<Task> chain = [task];
        while (chain.Count < AwaitersMax && AwaiterOf(chain[^1]) is { } next) chain.Add(next);
        return chain;
    }

    public static bool IsAsyncMethod(Task task) => task.GetType().DeclaringType?.Name == typeof(AsyncTaskMethodBuilder<>).Name;

    private static Task? AwaiterOf(Task task)
    {
        var next = Read(task, "m_continuationObject", typeof(Task));
        if (next is List<object?> all) next = all.FindAll(static continuation => continuation is not null) is [var only] ? only : null;
        if (next is null or Task) return next as Task;

        // An await continues with a delegate that is bound to its method's task. Tracing wraps that delegate in another.
        var target = (next as Action ?? Read(next, "m_action") as Action)?.Target;
        while (target is not Task && Read(target, "_continuation") is Action wrapped) target = wrapped.Target;
        return target as Task;
    }

    // The runtime's own callbacks cancel their state. Any other callback could do anything, and yields null.
    private static IEnumerable<object?> CallbackTargetsOf(CancellationTokenSource source, bool isLinked)
    {
        var first = Read(Read(source, "_registrations", typeof(CancellationTokenSource)), "Callbacks");
        for (var node = first; node is not null; node = Read(node, "Next"))
        {
            var callback = Read(node, "Callback") as Delegate;
            if (!isLinked && ReferenceEquals(callback, LinkListener)) continue;
            yield return callback?.Method.Module == typeof(object).Module ? Read(node, "CallbackState") : null;
        }
    }

    private static object? Read(object? owner, string field, Type? declaringType = null) =>
        owner is null ? null : (declaringType ?? owner.GetType()).GetField(field, AnyMember)?.GetValue(owner);
}
