using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Swim.Client.Flows;
using Swim.Client.Values;
using Swim.Client.Workflows.Calls;
using CommandKind = Swim.V1.DecisionCommand.Types.Kind;
using InputKind = Swim.V1.DecisionInput.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Tracks the open steps of one workflow method instance. It starts calls, delays and waits, records them in the current
/// <c>DecisionDraft</c>, and completes or cancels them as inputs arrive. Invalid use blocks the run instead of throwing, because a broad
/// <c>catch</c> in the method would hide an exception.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "An instance is dropped without running its code, and the source holds no timer.")]
internal sealed class StepTable(RunKey run, WorkflowScheduler scheduler, ValueJson json, RecentDocuments documents, StepWarnings warnings)
{
    /// <summary>The number of decisions in which a cancelled run may try to start steps before it is forced to finish.</summary>
    private const int RoundsOfCleanup = 100;
    private const int CleanupStepsPerBranch = 4;

    private readonly HashSet<Step> _open = [];
    private readonly HashSet<Step> _cleanupDelays = [];
    private readonly Dictionary<int, Step> _byNumber = [];
    private readonly Dictionary<string, Step> _byEvent = [];
    private readonly CancellationTokenSource _cancelled = new();
    private int _count;
    private long _receivedBytes;
    private int _refusingDecisions;

    /// <summary>The step count up to which a cancelled run may keep cleaning up, even after <c>CleanupRoundsMax</c> decisions.</summary>
    private int _lastCleanupStep;
    private int _callsWhileHalted;
    private bool _hasCancelledStep;
    private bool _hasThrownCancellation;

    public DecisionDraft Draft { get; set; } = new(isReplay: true);

    /// <summary>Gets whether the run's cancellation has stopped or rejected a step, but hasn't yet been thrown in the method.</summary>
    public bool IsCancellationUnobserved => _hasCancelledStep && !_hasThrownCancellation;

    public int OpenCount => _open.Count;

    public bool IsLong => _count >= RunLimits.StepsOfLongRun || _receivedBytes >= RunLimits.ReceivedBytesOfLongRun;

    public CancellationToken Cancelled => _cancelled.Token;

    public Task<T> Call<T>(Func<StepCall> read, StepOptions? options, SourceLine at, CancellationToken cancel)
    {
        options ??= StepOptions.Default;
        if (Refusal<T>(options.Cleanup, at, cancel) is { } refused) return refused;
        try
        {
            var call = read();
            var (document, input) = documents.Write(call, options, Draft.IsReplay);
            var step = new Step<T> { Name = call.Task.Name, Aliases = call.Task.Aliases, Source = at, Options = options, InputJson = input };
            return TryOpen(step, document, cancel) ? step.Task : Never<T>();
        }
        catch (Exception fault) when (RunEnds.FailureOf(fault) is null)
        {
            return Block<T>(Blockage.InvalidCall(fault, at));
        }
    }

    public Task Delay(DateTimeOffset deadline, bool isCleanup, SourceLine at, CancellationToken cancel)
    {
        if (Refusal<NoResult>(isCleanup, at, cancel) is { } refused) return refused;
        var step = Step<NoResult>.OfDelay(deadline, at);
        if (isCleanup) _cleanupDelays.Add(step);
        return TryOpen(step, null, cancel) ? step.Task : Never<NoResult>();
    }

    public Task<T> Wait<T>(SwimEvent<T> signal, DateTimeOffset? deadline, bool isPoll, SourceLine at, CancellationToken cancel)
    {
        if (Refusal<T>(isCleanup: false, at, cancel) is { } refused) return refused;
        if (_byEvent.TryGetValue(signal.Name, out var first)) return Block<T>(Blockage.SecondWait(first, at));
        var step = Step<T>.OfSignal(signal, deadline, isPoll, at);
        return TryOpen(step, null, cancel) ? step.Task : Never<T>();
    }

    /// <summary>Opens a wait or a delay for the <see cref="SignalLoop"/>, which has checked that the run isn't cancelled.</summary>
    public Step Listen(Step wait)
    {
        if (_byEvent.TryGetValue(wait.Name, out var first)) scheduler.Block(Blockage.SecondWait(first, wait.Source));
        else TryOpen(wait, null, default);
        return wait;
    }

    public void Cancel(Step step, CancellationToken cause)
    {
        if (!scheduler.IsCalledByOwnCode() || !_open.Contains(step)) return;
        Close(step);
        Draft.Cancel(step);
        step.Cancel(cause);
    }

    /// <summary>
    /// Completes a step with its input. This runs outside the scheduler's queue, so that code after <c>ConfigureAwait(false)</c> continues
    /// immediately and is detected.
    /// </summary>
    public void Deliver(V1.DecisionInput input, V1.Decision? stored)
    {
        if (!_byNumber.TryGetValue(input.Step, out var step)) return;
        _receivedBytes += Encoding.UTF8.GetByteCount(input.Json);
        if (input.Kind == InputKind.Event && IsDiscarded(step, input, stored))
        {
            Reopen(step);
            return;
        }

        Close(step);
        scheduler.LastSeen = step.Source;
        if (input.Kind == InputKind.Failed) step.Fail(input.Code, input.Message);
        else if (input.Kind == InputKind.Due && step.IsWaitForEvent) step.Fail(SwimErrorCodes.Timeout, $"No '{step.Name}' came in time.");
        else Succeed(step, input);
    }

    /// <summary>
    /// Cancels the steps whose inputs came after the method finished, so that the node doesn't count their effects as seen by the method.
    /// </summary>
    public void DropUnread(IEnumerable<V1.DecisionInput> inputs)
    {
        foreach (var input in inputs)
        {
            if (_byNumber.Remove(input.Step, out var step)) Draft.Cancel(step);
        }
    }

    public void CancelRun()
    {
        _lastCleanupStep = _count + (CleanupStepsPerBranch * _open.Count);
        _hasCancelledStep = _open.Any(StopsWithRun);
        _cancelled.Cancel();
        foreach (var step in _open.Where(StopsWithRun).OrderBy(static step => step.Order).ToList()) Cancel(step, Cancelled);

        bool StopsWithRun(Step step) => step.Options?.Cleanup != true && !_cleanupDelays.Contains(step);
    }

    public void OnThrown(Exception exception) =>
        _hasThrownCancellation |= Cancelled.IsCancellationRequested && exception.GetBaseException() is OperationCanceledException;

    /// <summary>Finishes a decision. Its steps now have their final numbers, and can receive inputs.</summary>
    public void Commit()
    {
        warnings.OnDecided(Draft, _open);
        foreach (var step in Draft.Opened.Where(_open.Contains)) _byNumber[step.Number] = step;
        Draft = new DecisionDraft(isReplay: true);
    }

    /// <summary>Returns the limit, increased by half for a cancelled run so that it can clean up.</summary>
    public int WithReserve(int limit) => Cancelled.IsCancellationRequested ? limit + (limit / 2) : limit;

    public void CheckSize()
    {
        if (!Draft.IsTooLarge) return;
        scheduler.Block(Blockage.TooLarge(
            $"The steps that begin together at {scheduler.LastSeen} take more than {RunLimits.DecisionBytesMax >> 20} MiB",
            "Pass IDs in place of data, or await the steps in groups"));
    }

    /// <summary>Returns the task that the method gets in place of a new step, or null if the step may start.</summary>
    public Task<T>? Refusal<T>(bool isCleanup, SourceLine at, CancellationToken cancel)
    {
        if (!scheduler.IsCalledByOwnCode()) return Never<T>();
        // A halted method must be stopped, so alternate. A task that never completes stops a loop that catches everything, and an exception
        // stops a loop that doesn't await.
        if (scheduler.IsHalted) return _callsWhileHalted++ % 2 == 0 ? Never<T>() : throw new OperationCanceledException();
        scheduler.LastSeen = at;
        // A rejected step throws immediately, so a method that retries by calling itself would overflow the stack.
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            return Cancelled.IsCancellationRequested ? EndAsCancelled<T>() : Block<T>(Blockage.TooDeep(at));
        var cause = cancel.IsCancellationRequested || isCleanup ? cancel : Cancelled;
        if (!cause.IsCancellationRequested) return null;
        _hasCancelledStep |= Cancelled.IsCancellationRequested;
        if (cause == Cancelled) warnings.OnSkipped(Draft, at);
        return !Cancelled.IsCancellationRequested || MayRefuseAgain() ? Task.FromCanceled<T>(cause) : EndAsCancelled<T>();
    }

    private static Task<T> Never<T>() => new TaskCompletionSource<T>().Task;

    private Task<T> Block<T>(Blockage why)
    {
        scheduler.Block(why);
        return Never<T>();
    }

    private Task<T> EndAsCancelled<T>()
    {
        Draft.End = new V1.DecisionCommand { Kind = CommandKind.Cancelled };
        scheduler.Halt();
        return Never<T>();
    }

    // Returns false once a cancelled method has tried too many steps, because a loop that catches everything must be ended. A large fan-out
    // gets more rounds, because each branch may be rejected before and after its cleanup.
    private bool MayRefuseAgain()
    {
        if (Draft.Refused++ == 0) _refusingDecisions++;
        return Draft.Refused < RunLimits.StepsMax && (_refusingDecisions < RoundsOfCleanup || _count <= _lastCleanupStep);
    }

    private bool TryOpen(Step step, string? document, CancellationToken cancel)
    {
        if (_count >= WithReserve(RunLimits.StepsMax))
        {
            var tooLarge = Blockage.TooLarge(
                $"A run can have {RunLimits.StepsMax} steps, and {step} is one more", "End the method here, and ContinueAs a new run");
            _ = Cancelled.IsCancellationRequested ? EndAsCancelled<NoResult>() : Block<NoResult>(tooLarge);
            return false;
        }

        step.Number = step.Order = ++_count;
        _open.Add(step);
        if (step.IsWaitForEvent) _byEvent[step.Name] = step;
        Draft.Open(step, document);
        if (step.Options?.WaitForStop == true) Draft.WaitForStop(step);
        CheckSize();
        step.Cancellation = cancel.UnsafeRegister((_, cause) => Cancel(step, cause), null);
        return true;
    }

    // A replay follows the journal, because newer code may be able to read a payload that was discarded.
    private bool IsDiscarded(Step wait, V1.DecisionInput signal, V1.Decision? stored)
    {
        if (stored is not null) return stored.Commands is [{ Kind: CommandKind.Cancel } first, ..] && first.Step == signal.Step;
        // Discarding uses up a step. At the limit, the run is blocked instead, and an operator can still discard the signal.
        if (!wait.DiscardsUnreadable || _count >= RunLimits.StepsMax) return false;
        try
        {
            var payload = json.Read(signal.Json.Length > 0 ? signal.Json : "null", wait.ResultType);
            if (payload is null && wait.IsRequest && !wait.ResultType.IsValueType)
                throw new JsonException("The payload is missing or null.");
            return false;
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            warnings.OnDiscarded(wait, signal.EventId, fault);
            var message = RunLimits.Cut($"The payload of '{wait.Name}' cannot be read: {fault.Message}", RunLimits.MessageLengthMax);
            if (wait.IsRequest) Draft.Reply(wait, new V1.DecisionCommand { Code = Blockage.UnreadableCode, Message = message });
            return true;
        }
    }

    // Discards a signal. The journal shows a cancelled wait and a new one with the same deadline, but the method keeps its task.
    private void Reopen(Step wait)
    {
        _byNumber.Remove(wait.Number);
        Draft.Cancel(new Step<NoResult> { Name = "", Source = wait.Source, Number = wait.Number });
        wait.Number = ++_count;
        Draft.Open(wait, null);
    }

    private void Succeed(Step step, V1.DecisionInput input)
    {
        try
        {
            step.Succeed(input.Json, json);
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // Constructors and converters may throw anything.
            scheduler.Block(input.Kind == InputKind.Event
                ? Blockage.UnreadableSignal(run, step, input.EventId, fault)
                : Blockage.Unreadable($"The result of {step}", fault));
        }
    }

    private void Close(Step step)
    {
        _open.Remove(step);
        _cleanupDelays.Remove(step);
        _byNumber.Remove(step.Number);
        if (step.IsWaitForEvent) _byEvent.Remove(step.Name);
        step.Cancellation.Unregister();
    }
}
