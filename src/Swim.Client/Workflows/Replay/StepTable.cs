using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Values;
using Swim.Client.Workflows.Calls;
using CommandKind = Swim.V1.DecisionCommand.Types.Kind;
using InputKind = Swim.V1.DecisionInput.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Tracks the open steps of one workflow method instance. It starts calls, delays and waits, records them in the current
/// <c>DecisionDraft</c>, and completes or cancels them as inputs arrive. Invalid use blocks the run instead of throwing, because a broad
/// <c>catch</c> in the method would hide an exception. Only an invalid value that may have come from a user fails its task, since no
/// deployment could fix it.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "An instance is dropped without running its code, and the source holds no timer.")]
internal sealed class StepTable(RunKey run, WorkflowScheduler scheduler, ValueJson json, StepDocumentCache documents, StepWarnings warnings)
{
    /// <summary>The number of decisions in which a cancelled run may try to start steps before it is forced to finish.</summary>
    private const int CleanupRoundsMax = 100;
    private const int CleanupStepsPerBranch = 4;

    private readonly HashSet<Step> _open = [];
    private readonly HashSet<Step> _cleanupDelays = [];
    private readonly Dictionary<int, Step> _byNumber = [];
    private readonly Dictionary<string, Step> _waitsBySignal = [];
    private readonly CancellationTokenSource _cancelled = new();
    private int _stepCount;
    private long _receivedBytes;
    private int _decisionsWithRejections;

    /// <summary>The step count up to which a cancelled run may keep cleaning up, even after <c>CleanupRoundsMax</c> decisions.</summary>
    private int _lastCleanupStep;
    private int _callsWhileHalted;
    private bool _hasCancelledStep;
    private bool _hasThrownCancellation;

    public DecisionDraft Draft { get; set; } = new(isReplay: true);

    /// <summary>Gets whether the run's cancellation has stopped or rejected a step, but hasn't yet been thrown in the method.</summary>
    public bool IsCancellationUnobserved => _hasCancelledStep && !_hasThrownCancellation;

    public RunMarks Marks { get; } = new(json.Options);

    public RunRenames Renames { get; } = new();

    public RaceLosers Losers { get; } = new();

    /// <summary>Gets the serializer for the current decision. A replay never rejects a value, because its journal is final.</summary>
    public ValueJson Json => Draft.IsReplay ? json.Unchecked : json;

    public int OpenCount => _open.Count;

    /// <summary>Gets the open calls of handlers and child workflows.</summary>
    public IEnumerable<Step> OpenCalls => _open.Where(static step => step is { IsCall: true, Message: null });

    public int StartedCount => _stepCount;

    public int StepsOfLongRun { get; set; }

    public bool IsLong => _stepCount >= StepsOfLongRun || _receivedBytes >= RunLimits.ReceivedBytesOfLongRun;

    public CancellationToken Cancelled => _cancelled.Token;

    public Task<T> Call<T>(Func<StepCall> read, StepOptions? options, SourceLine location, CancellationToken cancel)
    {
        options ??= StepOptions.Default;
        if (FindRejection<T>(options.Cleanup, location, cancel) is { } rejected) return rejected;
        try
        {
            var call = read();
            if (!call.Arguments.IsWithinLimit)
                return Fail<T>(new InvalidValueException(call.Task.Name, JobArguments.DescribeTooLarge(call.Task.Name)), location);
            var (document, input) = documents.Write(call, options, Draft.IsReplay);
            var step = new Step<T>
            {
                Name = call.Task.Name,
                Aliases = call.Task.Aliases,
                Source = location,
                Options = options,
                InputJson = input,
                HasCompensation = call.Undo is not null,
            };
            if (step.HasCompensation) HandlerRun.Current?.HasCompensation = true;
            return TryOpen(step, document, cancel) ? step.Task : Never<T>();
        }
        catch (Exception exception) when (EndCommands.FailureOf(exception) is null)
        {
            BlockAsInvalid(exception, location);
            return Never<T>();
        }
    }

    public Task<T> Send<T>(Func<StepMessage> write, SendStepOptions? options, SourceLine location, CancellationToken cancel)
    {
        if (FindRejection<T>(options?.Cleanup == true, location, cancel) is { } rejected) return rejected;
        try
        {
            var message = write();
            if (options?.Deadline is not null && !message.Message.IsRequest)
                throw new ArgumentException("Only a request can have a Deadline. Remove the option, or use AskAsync.");
            var step = new Step<T>
            {
                Name = message.Name,
                Aliases = message.Aliases,
                Source = location,
                Options = new StepOptions { Cleanup = options?.Cleanup == true, AcceptChanged = options?.AcceptChanged == true },
                InputJson = message.Json,
                DeadlineMs = Step.UnixMsOf(options?.Deadline),
                Message = message.Message,
            };
            return TryOpen(step, null, cancel) ? step.Task : Never<T>();
        }
        catch (InvalidValueException invalid)
        {
            return Fail<T>(invalid, location);
        }
        catch (Exception exception) when (EndCommands.FailureOf(exception) is null)
        {
            BlockAsInvalid(exception, location);
            return Never<T>();
        }
    }

    public Task Delay(DateTimeOffset deadline, bool isCleanup, SourceLine location, CancellationToken cancel)
    {
        if (FindRejection<NoResult>(isCleanup, location, cancel) is { } rejected) return rejected;
        var step = Step<NoResult>.OfDelay(deadline, location);
        if (isCleanup) _cleanupDelays.Add(step);
        return TryOpen(step, null, cancel) ? step.Task : Never<NoResult>();
    }

    public Task<T> Wait<T>(SwimEvent<T> signal, DateTimeOffset? deadline, bool isPoll, SourceLine location, CancellationToken cancel)
    {
        if (FindRejection<T>(isCleanup: false, location, cancel) is { } rejected) return rejected;
        if (_waitsBySignal.TryGetValue(signal.Name, out var first)) return Block<T>(BlockReason.SecondWait(first, location));
        var step = Step<T>.OfSignal(signal, deadline, isPoll, location);
        return TryOpen(step, null, cancel) ? step.Task : Never<T>();
    }

    /// <summary>Opens a wait or a delay for the <see cref="SignalLoop"/>, which has checked that the run isn't cancelled.</summary>
    public Step OpenForSignalLoop(Step wait)
    {
        if (_waitsBySignal.TryGetValue(wait.Name, out var first)) scheduler.Block(BlockReason.SecondWait(first, wait.Source));
        else TryOpen(wait, null, default);
        return wait;
    }

    public void Cancel(Step step, CancellationToken cause)
    {
        if (!scheduler.CheckCaller() || !_open.Contains(step)) return;
        Close(step);
        Draft.Cancel(step);
        Losers.OnEnding(step, isSuccess: false);
        step.Cancel(cause);
    }

    /// <summary>Returns the open step that an input with this number is for, or null.</summary>
    public Step? Find(int number) => _byNumber.GetValueOrDefault(number);

    /// <summary>
    /// Cancels the open steps of a signal handler. The journal also gets a cancellation of the handler's wait, which is already closed. A
    /// replay recognizes the abort by that.
    /// </summary>
    /// <remarks>The steps' tasks never complete. A cancelled task would win a <c>Task.WhenAny</c>, and so look like a success.</remarks>
    public void Abort(HandlerRun handler)
    {
        Draft.Cancel(handler.Wait);
        if ((handler.HasOwnScope || handler.Wait.IsRequest) && Draft.Rejected is { } rejected) Draft.Reply(handler.Wait, rejected.Reply);
        foreach (var step in _open.Where(step => step.StartedBy == handler).OrderBy(static step => step.Order).ToList())
        {
            Close(step);
            Draft.Cancel(step);
        }
    }

    public bool HasOpenStepOf(HandlerRun handler) => _open.Any(step => step.StartedBy == handler);

    /// <summary>Blocks the run because a call couldn't be made. If a signal handler made the call, that handler has failed.</summary>
    public void BlockAsInvalid(Exception exception, SourceLine location)
    {
        if (HandlerRun.Current is { } handler) Draft.HandlerFailure = (handler, exception);
        scheduler.Block(BlockReason.InvalidCall(exception, location));
    }

    /// <summary>
    /// Completes a step with its input. This runs outside the scheduler's queue, so that code after <c>ConfigureAwait(false)</c> is
    /// detected even without runtime events.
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
        step.EventId = input.EventId;
        scheduler.LastSeen = step.Source;
        var hasTimedOut = input.Kind == InputKind.Due && step.IsWaitForEvent;
        if (hasTimedOut || input.Kind == InputKind.Failed) Losers.OnEnding(step, isSuccess: false);
        if (input.Kind == InputKind.Failed) step.Fail(input.Code, input.Message);
        else if (hasTimedOut) step.Fail(SwimErrorCodes.Timeout, $"No '{step.Name}' came in time.");
        else if (!Losers.TryWithhold(step, input)) Succeed(step, input);
    }

    /// <summary>
    /// Delivers the results that a trial has withheld and now waits for, so that one trial finds all losers that the method awaits. Returns
    /// true if the method can continue.
    /// </summary>
    public bool TryDeliverAwaited()
    {
        if (Losers.TakeAwaited() is not { Count: > 0 } awaited || scheduler.IsHalted) return false;
        foreach (var (step, result) in awaited) WorkflowScheduler.CompleteStep(() => Succeed(step, result));
        return true;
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
        _lastCleanupStep = _stepCount + (CleanupStepsPerBranch * _open.Count);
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
        warnings.OnDecided(Draft, OpenCalls);
        foreach (var step in Draft.Opened.Where(_open.Contains)) _byNumber[step.Number] = step;
        Draft = new DecisionDraft(isReplay: true);
    }

    /// <summary>Returns the limit, increased by half for a cancelled run so that it can clean up.</summary>
    public int WithReserve(int limit) => Cancelled.IsCancellationRequested ? limit + (limit / 2) : limit;

    public void CheckSize()
    {
        if (!Draft.IsTooLarge) return;
        scheduler.Block(BlockReason.TooLarge(
            $"The steps that begin together at {scheduler.LastSeen} take more than {RunLimits.DecisionBytesMax >> 20} MiB",
            "Pass IDs in place of data, or await the steps in groups"));
    }

    /// <summary>Returns the task that the method gets in place of a new step, or null if the step may start.</summary>
    public Task<T>? FindRejection<T>(bool isCleanup, SourceLine location, CancellationToken cancel)
    {
        if (!scheduler.CheckCaller() || HandlerRun.Current is { IsAborted: true }) return Never<T>();
        // A halted method must be stopped, so alternate. A task that never completes stops a loop that catches everything, and an exception
        // stops a loop that doesn't await.
        if (scheduler.IsHalted) return _callsWhileHalted++ % 2 == 0 ? Never<T>() : throw new OperationCanceledException();
        scheduler.LastSeen = location;
        // A rejected step throws immediately, so a method that retries by calling itself would overflow the stack.
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            return Cancelled.IsCancellationRequested ? EndAsCancelled<T>() : Block<T>(BlockReason.TooDeep(location));
        var cause = cancel.IsCancellationRequested || isCleanup ? cancel : Cancelled;
        if (!cause.IsCancellationRequested) return null;
        _hasCancelledStep |= Cancelled.IsCancellationRequested;
        if (cause == Cancelled) warnings.OnSkipped(Draft, location);
        return !Cancelled.IsCancellationRequested || MayRejectAgain() ? Task.FromCanceled<T>(cause) : EndAsCancelled<T>();
    }

    private static Task<T> Never<T>() => new TaskCompletionSource<T>().Task;

    private Task<T> Block<T>(BlockReason reason)
    {
        scheduler.Block(reason);
        return Never<T>();
    }

    // The call or message becomes no step, and leaves no trace in the journal, because a replay finds the same values invalid.
    private Task<T> Fail<T>(InvalidValueException invalid, SourceLine location)
    {
        warnings.OnInvalidValue(Draft, location, invalid.Message);
        var failed = Task.FromException<T>(new StepFailedException(0, invalid.Name, SwimErrorCodes.InvalidArgument, invalid.Message));

        // A method is free to ignore a message. Reading the exception marks it as observed.
        _ = failed.Exception;
        return failed;
    }

    private Task<T> EndAsCancelled<T>()
    {
        Draft.End = new V1.DecisionCommand { Kind = CommandKind.Cancelled };
        scheduler.Halt();
        return Never<T>();
    }

    // Returns false once a cancelled method has tried too many steps, because a loop that catches everything must be ended. A large fan-out
    // gets more rounds, because each branch may be rejected before and after its cleanup.
    private bool MayRejectAgain()
    {
        if (Draft.RejectedSteps++ == 0) _decisionsWithRejections++;
        return Draft.RejectedSteps < RunLimits.StepsMax && (_decisionsWithRejections < CleanupRoundsMax || _stepCount <= _lastCleanupStep);
    }

    private bool TryOpen(Step step, string? document, CancellationToken cancel)
    {
        if (_stepCount >= WithReserve(RunLimits.StepsMax))
        {
            var tooLarge = BlockReason.TooLarge(
                $"A run can have {RunLimits.StepsMax} steps, and {step} is one more", "End the method here, and ContinueAs a new run");
            _ = Cancelled.IsCancellationRequested ? EndAsCancelled<NoResult>() : Block<NoResult>(tooLarge);
            return false;
        }

        step.Number = step.Order = ++_stepCount;
        step.StartedBy = HandlerRun.Current;
        Marks.Add(step.ResultType);
        _open.Add(step);
        if (step.IsWaitForEvent) _waitsBySignal[step.Name] = step;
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
        if (_stepCount >= RunLimits.StepsMax) return false;
        if (Draft.Rejected is { } rejected && rejected.Step == wait.Number)
        {
            Draft.Reply(wait, rejected.Reply);
            return true;
        }

        if (!wait.DiscardsUnreadable) return false;
        try
        {
            if (wait.FindRenames(signal.Json, json) is { } renames) throw renames.ToException();
            var payload = json.Read(signal.Json.Length > 0 ? signal.Json : "null", wait.ResultType);
            if (payload is null && wait.IsRequest && !wait.ResultType.IsValueType)
                throw new JsonException("The payload is missing or null.");
            return false;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            warnings.OnDiscarded(wait, signal.EventId, exception);
            var message = RunLimits.Truncate(
                $"The payload of '{wait.Name}' cannot be read: {exception.Message}", RunLimits.MessageLengthMax);
            if (wait.IsRequest) Draft.Reply(wait, new V1.DecisionCommand { Code = BlockReason.UnreadableCode, Message = message });
            return true;
        }
    }

    // Discards a signal. The journal shows a cancelled wait and a new one with the same deadline, but the method keeps its task.
    private void Reopen(Step wait)
    {
        _byNumber.Remove(wait.Number);
        Draft.Discard(new Step<NoResult> { Name = "", Source = wait.Source, Number = wait.Number });
        wait.Number = ++_stepCount;
        Draft.Open(wait, null);
    }

    private void Succeed(Step step, V1.DecisionInput input)
    {
        try
        {
            var result = step.FindRenames(input.Json, json) is { } renames
                ? Renames.Accept(renames, input.Json, Draft.IsReplay, $"The result of {step}")
                : input.Json;
            step.Succeed(result, json);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Constructors and converters may throw anything.
            scheduler.Block(input.Kind == InputKind.Event
                ? BlockReason.UnreadableSignal(run, step, input.EventId, exception)
                : BlockReason.Unreadable($"The result of {step}", exception));
        }
    }

    private void Close(Step step)
    {
        _open.Remove(step);
        _cleanupDelays.Remove(step);
        _byNumber.Remove(step.Number);
        if (step.IsWaitForEvent) _waitsBySignal.Remove(step.Name);
        step.Cancellation.Unregister();
    }
}
