using Swim.Client.Workflows.Escapes;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Implements <c>WorkflowContext.On</c> and <c>WaitUntilAsync</c>. While a workflow method waits for a condition, this class keeps a wait
/// open for each signal handler, and runs the handlers one at a time.
/// </summary>
/// <remarks>
/// The journal shows only ordinary waits, one for each handler. The node delivers the oldest signal among the open waits, and only one
/// signal per decision. All waits are cancelled while a handler awaits something, so later signals stay on the node in their order.
/// Changing when waits are opened or cancelled would break the replay of stored runs.
/// </remarks>
internal sealed class SignalLoop(StepTable steps, WorkflowScheduler scheduler)
{
    private readonly List<SignalHandler> _handlers = [];

    // The pending conditions, oldest first.
    private readonly List<Condition> _conditions = [];

    // The open waits by the index of their handler. They all have the deadline of _earliest.
    private readonly SortedDictionary<int, Step> _waits = [];
    private Condition? _earliest;

    // The delay that takes the place of the waits if there are no handlers.
    private Step? _timer;
    private HandlerRun? _running;

    /// <summary>Gets the handler's run that has started and not finished, or null.</summary>
    public HandlerRun? Unfinished => _running is { Task.IsCompleted: false } ? _running : null;

    /// <summary>Gets whether the method may have changed something that <see cref="Advance"/> hasn't processed yet.</summary>
    public bool HasWork { get; private set; }

    /// <summary>Gets or sets whether ordinary signals have their own scopes. The journal stores this, and it never turns off.</summary>
    public bool IsolatesSignals { get; set; }

    /// <summary>Gets or sets whether the current decision turns on <see cref="IsolatesSignals"/> if it adds the first handler.</summary>
    public bool MayIsolateSignals { get; set; }

    public void Add(SignalHandler handler)
    {
        if (!scheduler.CheckCaller()) return;
        IsolatesSignals |= MayIsolateSignals && handler.IsPlain && !_handlers.Exists(static other => other.IsPlain);
        if (_handlers.Find(other => other.Name == handler.Name) is { } first) scheduler.Block(BlockReason.SecondHandler(first, handler));
        else _handlers.Add(handler);
    }

    public Task<bool> WaitUntil(Condition condition)
    {
        if (steps.FindRejection<bool>(isCleanup: false, condition.Source, condition.Cancel) is { } rejected) return rejected;
        if (_running is not null && HandlerRun.Current == _running)
            scheduler.Block(BlockReason.WaitInHandler(_running.Wait, condition.Source));
        else if (_running is null && condition.IsMet()) return Task.FromResult(true);
        condition.Listener = RuntimeInternals.ListenIfLinked(condition.Cancel);
        _conditions.Add(condition);
        HasWork = true;
        return condition.Completion.Task;
    }

    /// <summary>
    /// Returns the unmet conditions whose deadline passed before the input happened. If the input makes one of them true, it is too late.
    /// The steps of the running handler don't count, because its signal came in time.
    /// </summary>
    public List<Condition> FindOverdue(V1.DecisionInput input)
    {
        if (input.AtUnixMs == 0 || _conditions.Count == 0 || steps.Find(input.Step) is not { } step) return [];
        if (step.StartedBy is { IsFinished: false }) return [];
        return _conditions.FindAll(condition =>
            condition is { IsPoll: false, IsLate: false, Deadline: { } deadline } && Step.UnixMsOf(deadline) < input.AtUnixMs);
    }

    /// <summary>
    /// Returns true if the input must wait for the signals that came before an overdue condition's deadline, because those may still make
    /// the condition true in time. A handler that has no open step of its own may be awaiting this input, so it doesn't wait then.
    /// </summary>
    public bool MustPostpone(V1.DecisionInput input) =>
        _handlers.Count > 0 && steps.Find(input.Step) is { IsWaitForEvent: false } && FindOverdue(input).Count > 0
        && (Unfinished is not { } handler || steps.HasOpenStepOf(handler));

    /// <summary>Evaluates a condition at any time. A running handler may have left the state inconsistent, so it may throw.</summary>
    public static bool IsMetNow(Condition condition) => Evaluate(condition) is { IsCompletedSuccessfully: true, Result: true };

    /// <summary>Abandons the running handler, and cancels its open steps. The method then continues with the next signal.</summary>
    public void Abort(HandlerRun run)
    {
        run.IsAborted = true;
        steps.Abort(run);
        _running = null;
        HasWork = true;
    }

    /// <summary>Records that the method has received an input, which may have changed a condition.</summary>
    public void OnInput() => HasWork = _conditions.Count > 0;

    /// <summary>
    /// Makes one transition, such as starting a handler, while the method's other code is idle. That code runs again before the next
    /// transition.
    /// </summary>
    public void Advance()
    {
        HasWork = false;
        if (_conditions is not [var oldest, ..]) return;
        if (oldest.Context is { } context) ExecutionContext.Run(context, _ => HasWork = TryAdvance(), null);
        else HasWork = TryAdvance();
    }

    // Returns false if nothing can happen before the next input.
    private bool TryAdvance()
    {
        if (_running is { Task: var handler })
        {
            if (!handler.IsCompleted)
            {
                CancelWaits();
                return false;
            }

            if (!handler.IsCompletedSuccessfully) steps.Draft.HandlerFailure = (_running, handler.Exception?.InnerException);
            _running = null;
            if (!handler.IsCompletedSuccessfully) FailAll(handler);
            return true;
        }

        if (TryStartHandler() || _conditions.Exists(TryComplete)) return true;
        OpenWaits();
        return false;
    }

    private bool TryStartHandler()
    {
        var (index, wait) = _waits.FirstOrDefault(static entry => entry.Value.Completion.IsCompletedSuccessfully);
        if (wait is null) return false;
        _waits.Remove(index);

        // The handler counts as running from its first statement.
        _running = new HandlerRun(_handlers[index], wait, IsolatesSignals);
        _running.Start();
        return true;
    }

    private bool TryComplete(Condition condition)
    {
        var cause = condition.Cancel.IsCancellationRequested ? condition.Cancel : steps.Cancelled;
        var hasExpired = ReferenceEquals(condition, _earliest)
            && (_timer?.Completion.IsCompletedSuccessfully == true || _waits.Values.Any(static wait => wait.Completion.IsFaulted));
        var result = cause.IsCancellationRequested ? Task.FromCanceled<bool>(cause) : Evaluate(condition);
        if (result is { IsCompletedSuccessfully: true, Result: false } && !hasExpired) return false;

        // Close the waits first, because the method may now wait for these signal names itself.
        CancelWaits();
        _conditions.RemoveAll(other => ReferenceEquals(other, condition));
        condition.Listener.Unregister();
        condition.Completion.SetFromTask(result);
        return true;
    }

    // Every pending condition gets the handler's exception, because the method may have abandoned some of them.
    private void FailAll(Task handler)
    {
        CancelWaits();
        var failed = _conditions.ToList();
        _conditions.Clear();
        foreach (var condition in failed)
        {
            condition.Listener.Unregister();
            if (handler.Exception is { } exception) condition.Completion.SetException(exception.InnerExceptions);
            else condition.Completion.SetCanceled(steps.Cancelled.IsCancellationRequested ? steps.Cancelled : default);
        }
    }

    private static Task<bool> Evaluate(Condition condition)
    {
        try
        {
            return Task.FromResult(!condition.IsLate && condition.IsMet());
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return Task.FromException<bool>(exception);
        }
    }

    private void OpenWaits()
    {
        var earliest = _conditions.MinBy(static condition => condition.Deadline ?? DateTimeOffset.MaxValue)!;
        if (!ReferenceEquals(earliest, _earliest) || (_timer is not null && _handlers.Count > 0)) CancelWaits();
        _earliest = earliest;
        if (_handlers.Count == 0)
            _timer ??= steps.OpenForSignalLoop(Step<NoResult>.OfDelay(earliest.Deadline ?? DateTimeOffset.MaxValue, earliest.Source));
        for (var index = 0; index < _handlers.Count && !scheduler.IsHalted; index++)
        {
            if (!_waits.ContainsKey(index))
                _waits[index] = steps.OpenForSignalLoop(_handlers[index].NewWait(earliest.Deadline, earliest.IsPoll));
        }
    }

    private void CancelWaits()
    {
        foreach (var wait in _waits.Values) steps.Cancel(wait, default);
        if (_timer is not null) steps.Cancel(_timer, default);
        _waits.Clear();
        _timer = null;
        _earliest = null;
    }
}
