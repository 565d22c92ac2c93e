using System.Collections.ObjectModel;
using System.Diagnostics;
using System.Linq.Expressions;
using System.Security.Cryptography;
using System.Text;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers;
using Swim.Client.Syntax;
using Swim.Client.Workflows.Calls;
using Swim.Client.Workflows.Escapes;
using Swim.V1;
using InputKind = Swim.V1.DecisionInput.Types.Kind;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Workflows.Replay;

/// <summary>Identifies a run of a workflow method.</summary>
internal readonly record struct RunKey(string Namespace, string WorkflowId);

/// <summary>
/// Holds one run of a workflow method in a worker's memory, suspended after the last decision that was applied. A decision is one
/// resumption of the method: the inputs that it received, and the commands that it issued. <c>WorkflowRunner</c> replays the stored
/// decisions to rebuild an instance, and then has it make the next decision.
/// </summary>
internal sealed class WorkflowInstance
{
    // The extra time that a decision gets for each step, so that a large fan-out on a busy machine doesn't look like an endless loop.
    private static readonly TimeSpan StepAllowance = TimeSpan.FromMilliseconds(2);

    private readonly WorkflowEnvironment _environment;
    private readonly EscapeMonitor _escapes;
    private readonly bool _mayHaveSensitiveCopies;
    private readonly Values.RenameEvidence _minRenameEvidence;

    // The inputs that happened after the deadline of a pending condition, oldest first. See SignalLoop.MustPostpone.
    private readonly Queue<DecisionInput> _postponed = new();
    private Task? _methodTask;
    private SuccessorCall? _successor;
    private ulong _seed;
    private long _guidCount;

    /// <summary>The timestamp from which <c>BusyTime</c> counts, or 0 while the method's code isn't running.</summary>
    private long _busySince;

    /// <summary>The number of steps that had started before the latest input.</summary>
    private int _stepsBeforeInput;

    public WorkflowInstance(WorkflowEnvironment environment, Assignment task)
    {
        _environment = environment;
        _escapes = new EscapeMonitor(this, environment.Log);
        Key = new RunKey(task.Namespace, task.WorkflowId);
        Method = environment.Handlers[task.Tool];
        UsesRuntimeAsync = WorkflowCode.UsesRuntimeAsync(Method.Source!.Owner.Type);
        var headers = new SortedList<string, string>(task.Headers, StringComparer.Ordinal);
        headers.Remove(SensitivePaths.Header);
        headers.Remove(LabelsHeader.Name);
        Headers = new ReadOnlyDictionary<string, string>(headers);
        Scheduler = new WorkflowScheduler(new SourceLine($"the start of {Method.Origin}", 0), _escapes.OnLateEscape);
        Versions = new RunVersions(Method, Scheduler);
        Warnings = new StepWarnings(this, environment.Log);
        Steps = new StepTable(Key, Scheduler, environment.Json, environment.Documents, Warnings);
        Steps.StepsOfLongRun = environment.StepsOfLongRun;
        Signals = new SignalLoop(Steps, Scheduler);
        Replies = new RequestReplier(Steps, Scheduler, Warnings);
        Messages = new MessageWriter(environment, Scheduler, task.Namespace, Steps);
        Calls = new CallReader(environment.Handlers, Steps, call => environment.Find(call, Scheduler));
        Marks.Add(SensitiveHeader.PathsIn(task.Headers));
        Marks.Add(Method.Marks);
        _mayHaveSensitiveCopies = SensitiveHeader.MayHaveCopies(task);
        _minRenameEvidence = UnreadArguments.MinEvidenceFor(task);
    }

    public RunKey Key { get; }

    public Handler Method { get; }

    public bool UsesRuntimeAsync { get; }

    public IReadOnlyDictionary<string, string> Headers { get; }

    public WorkflowScheduler Scheduler { get; }

    public RunVersions Versions { get; }

    /// <summary>Gets the first replayed delay whose stored deadline differs from the one in the code, or null.</summary>
    public Step? ChangedDelay { get; private set; }

    public StepTable Steps { get; }

    public RunMarks Marks => Steps.Marks;

    public SignalLoop Signals { get; }

    public RequestReplier Replies { get; }

    public CallReader Calls { get; }

    public MessageWriter Messages { get; }

    public StepWarnings Warnings { get; }

    /// <summary>Gets the signal handler's run whose exception has blocked the run in the new decision, or null.</summary>
    public HandlerRun? FaultyHandler { get; private set; }

    /// <summary>Gets the ID of the last decision that was applied, or 0.</summary>
    public ulong LastDecisionId { get; private set; }

    public int DecisionCount { get; private set; }

    public long JournalBytes { get; private set; }

    /// <summary>Gets how long the current decision has taken, less an allowance for its steps. Any thread may read it.</summary>
    public TimeSpan BusyTime => Volatile.Read(ref _busySince) is not 0 and var since
        ? Stopwatch.GetElapsedTime(since) - ((Steps.Draft.Opened.Count + Steps.Draft.RejectedSteps) * StepAllowance)
        : TimeSpan.Zero;

    public DateTimeOffset Now { get; private set; }

    /// <summary>Gets whether the instance is blocked, and the timing of thread pool work may be the reason.</summary>
    public bool MayBeBlockedByPoolWork => Scheduler.BlockReason is { IsStuck: false } && _escapes.HasQueuedWork;

    /// <summary>Returns true for a final decision that ran no code, because the run was cancelled by force or before it started.</summary>
    public static bool RanNoCode(Decision stored) =>
        stored is { Inputs: [], Commands: [{ Kind: DecisionCommand.Types.Kind.Cancelled }] };

    /// <summary>Applies a stored decision, and blocks the run if the code doesn't do what the decision recorded.</summary>
    public void Replay(Decision stored)
    {
        if (Scheduler.BlockReason is not null) return;
        if (RanNoCode(stored))
        {
            Scheduler.Halt();
            Commit(stored.Id, 0);
            return;
        }

        Versions.DecisionVersion = stored.Version;
        Signals.MayIsolateSignals = false;
        Signals.IsolatesSignals |= stored.IsolatesSignals;
        var draft = Apply(stored.TimeUnixMs, stored.Inputs, stored, rejected: null);
        if (Scheduler.BlockReason is null && DecisionMatcher.Bind(draft, stored) is { } difference)
            Scheduler.Block(BlockReason.Mismatch(difference, Method.Origin, Math.Max(Method.Version, stored.Version) + 1L));
        Steps.Losers.OnReplayed(draft);
        ChangedDelay ??= DecisionMatcher.FindChangedDelay(draft, stored);
        Commit(stored.Id, stored.CalculateSize());
    }

    /// <summary>Applies all stored decisions before any thread pool work that they queue can run.</summary>
    public void ReplayAheadOfPool(List<Decision> stored) => _escapes.HoldWorkDuring(() => stored.ForEach(Replay));

    /// <summary>Makes a new decision. The caller must discard the result if the instance is blocked afterward.</summary>
    public DecisionAnswer Decide(DecisionRequest request, RejectedSignal? rejected = null)
    {
        Versions.DecisionVersion = Method.Version;
        Signals.MayIsolateSignals = request.MayIsolate && !Method.Settings.KeepsRequestsInRun;
        rejected ??= request.DiscardedStep > 0 ? RejectedSignal.Discarded(request.DiscardedStep) : null;
        var draft = Apply(request.TimeUnixMs, request.Inputs, stored: null, rejected);
        if (draft.HandlerFailure is var (handler, thrown) && Scheduler.BlockReason?.Cause is { } cause
            && (thrown is null ? cause is OperationCanceledException : cause == thrown))
        {
            FaultyHandler = handler;
        }

        var answer = draft.Finish();
        answer.Version = Method.Version;
        answer.Grants.Add(Method.Grants);
        answer.Sensitive = Marks.Paths;
        answer.CompensatesAbandoned = request.MayIsolate;
        answer.IsolatesSignals = Signals.IsolatesSignals;
        if (Marks.Mask is { } mask)
        {
            foreach (var command in answer.Commands) command.Message = mask.HideInText(command.Message);
        }

        answer.Needs = Math.Max(Versions.RequiredVersion, request.Needs);
        if (draft.End is null && Steps.OpenCount == 0) Scheduler.Block(BlockReason.NoOpenStep(Scheduler.LastSeen));
        Steps.CheckSize();
        Commit(request.Id, request.CalculateSize() + answer.Commands.Sum(static command => command.CalculateSize()));
        if (draft.End is not null || JournalBytes <= Steps.WithReserve(RunLimits.JournalBytesMax)) return answer;
        Scheduler.Block(BlockReason.TooLarge(
            $"The arguments and results of this run pass {RunLimits.JournalBytesMax >> 20} MiB at {Scheduler.LastSeen}",
            "End the method here, and pass IDs in place of data"));
        return answer;
    }

    public Guid NewGuid()
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{Key.WorkflowId}/{_seed}/{++_guidCount}"));
        // These bits mark a version 4 UUID, which some services require.
        hash[6] = (byte)((hash[6] & 0x0f) | 0x40);
        hash[8] = (byte)((hash[8] & 0x3f) | 0x80);
        return new Guid(hash.AsSpan(0, 16), bigEndian: true);
    }

    public void SetStatus(object? status, Type type, SourceLine location)
    {
        if (!Scheduler.CheckCaller()) return;
        Scheduler.LastSeen = location;
        Marks.Add(type);
        try
        {
            // A replay serializes the status too, because a getter or a lazy query in it may change the method's state.
            Steps.Draft.StatusJson = Steps.Json.Write(status, type);
            if (!Steps.Draft.IsReplay) CheckSize(Steps.Draft.StatusJson, RunLimits.StatusBytesMax, $"The status at {location}");
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            Steps.BlockAsInvalid(exception, location);
        }
    }

    public void ContinueAs(LambdaExpression call, SourceLine location)
    {
        if (Scheduler.CheckCaller()) _successor = new SuccessorCall(call, location);
    }

    /// <summary>
    /// Feeds a decision's inputs to the method one at a time, and runs its code after each. <c>stored</c> is null for a new decision.
    /// </summary>
    private DecisionDraft Apply(long timeMs, IReadOnlyList<DecisionInput> inputs, Decision? stored, RejectedSignal? rejected)
    {
        var isReplay = stored is not null;
        Volatile.Write(ref _busySince, Stopwatch.GetTimestamp());
        ShareMask();
        var previous = Now;
        Now = DateTimeOffset.FromUnixTimeMilliseconds(timeMs);
        Steps.Draft = new DecisionDraft(isReplay) { Rejected = rejected, Time = Now, Stored = stored?.Commands ?? [] };
        if (Signals.Unfinished is { IsAborted: false } handler && MustAbort(handler.Wait, stored))
        {
            RunMonitored(() => Scheduler.Post(() => Signals.Abort(handler)));
            RunUntilIdle();
        }

        foreach (var input in inputs.TakeWhile(_ => !Scheduler.IsHalted))
        {
            // Timers aren't checked in a replay, because stored decisions are final. Nor after a cancellation, which must be able to finish
            // the run.
            if (!isReplay && input.Kind != InputKind.Cancelled && !Steps.Cancelled.IsCancellationRequested) _escapes.CheckTimers(previous);
            FeedPostponed(stored, all: input.Kind == InputKind.Cancelled);
            if (Signals.MustPostpone(input))
            {
                _postponed.Enqueue(input);
                Steps.Draft.UsedInputTimes = true;
            }
            else if (!Scheduler.IsHalted)
            {
                Feed(input, stored);
            }
        }

        FeedPostponed(stored, all: false);
        if (Steps.Cancelled.IsCancellationRequested && Steps.OpenCount == 0 && !Scheduler.IsHalted) EndAsCancelled();
        if (Steps is { Draft.End.Kind: DecisionCommand.Types.Kind.Return, IsCancellationUnobserved: true })
            CheckReturnAfterCancellation(stored);
        _escapes.Report();
        if (Steps.Draft.End is not null) Steps.DropUnread(inputs);
        Volatile.Write(ref _busySince, 0);
        return Steps.Draft;
    }

    private void Feed(DecisionInput input, Decision? stored)
    {
        _stepsBeforeInput = Steps.StartedCount;
        Marks.OnReceived(input.Json, _mayHaveSensitiveCopies && input.Kind == InputKind.Started);
        ShareMask();
        var overdue = Signals.FindOverdue(input);
        if (overdue.Count > 0) RunMonitored(() => Scheduler.Post(() => overdue.RemoveAll(SignalLoop.IsMetNow)));
        RunMonitored(() =>
        {
            if (input.Kind == InputKind.Started) Start(input);
            else if (input.Kind == InputKind.Cancelled) Scheduler.Post(Steps.CancelRun);
            else WorkflowScheduler.CompleteStep(() => Steps.Deliver(input, stored));
        });
        if (overdue.Count > 0) RunMonitored(() => Scheduler.Post(() => MarkLate(overdue)));
        Signals.OnInput();
        RunUntilIdle();
    }

    // The attempt's ambient values are visible only outside the scheduler.
    private void ShareMask()
    {
        if (Marks.Mask is not null) Scheduler.RunOutside(() => DecisionMask.Current?.Mask = Marks.Mask);
    }

    private void FeedPostponed(Decision? stored, bool all)
    {
        while (!Scheduler.IsHalted && _postponed.TryPeek(out var input) && (all || !Signals.MustPostpone(input)))
            Feed(_postponed.Dequeue(), stored);
    }

    // A replay follows the journal, because the bug for which the handler was aborted may have been fixed since.
    private bool MustAbort(Step wait, Decision? stored) => stored is null
        ? Steps.Draft.Rejected?.Step == wait.Number
        : stored.Commands.Any(command => command.Kind == DecisionCommand.Types.Kind.Cancel && command.Step == wait.Number);

    private void MarkLate(List<Condition> overdue)
    {
        foreach (var condition in overdue.Where(SignalLoop.IsMetNow)) (condition.IsLate, Steps.Draft.UsedInputTimes) = (true, true);
    }

    // Runs the signal handlers that can start, and finishes the run if the method has returned.
    private void RunUntilIdle()
    {
        while (Signals.HasWork && !Scheduler.IsHalted && _methodTask is { IsCompleted: false })
            RunMonitored(() => Scheduler.Post(Signals.Advance));
        if (_methodTask is { IsCompleted: true } && !Scheduler.IsHalted) RunMonitored(() => End(_methodTask));
    }

    private void RunMonitored(Action wake)
    {
        EscapeMonitor.Current = _escapes;
        try
        {
            wake();
            Scheduler.Drain();
            while (Steps.TryDeliverAwaited()) Scheduler.Drain();
        }
        finally
        {
            EscapeMonitor.Current = null;
            // Waiting for the thread pool does not count toward the method's time limit.
            var busyTicks = Stopwatch.GetTimestamp() - Interlocked.Exchange(ref _busySince, 0);
            _escapes.CheckForEscapes();
            Volatile.Write(ref _busySince, Stopwatch.GetTimestamp() - busyTicks);
        }
    }

    // Handles a cancelled method that returned without seeing the cancellation. A cancelled step wins `Task.WhenAny` without throwing, so
    // the result may come from a branch whose step never ran. The run then counts as cancelled, unless its class checks the status of tasks
    // or tokens, and so may have handled the cancellation.
    private void CheckReturnAfterCancellation(Decision? stored)
    {
        var isCancelled = stored is null
            ? !WorkflowCode.ChecksCancellation(Method.Source!.Owner.Type)
            : stored.Commands is [.., { Kind: DecisionCommand.Types.Kind.Cancelled }];
        if (isCancelled) Steps.Draft.End = new DecisionCommand { Kind = DecisionCommand.Types.Kind.Cancelled };
    }

    // Finishes a cancelled run that has no open steps. Nothing can wake the method anymore, so its finally blocks won't run. If those may
    // have cleanup steps, the run is blocked instead.
    private void EndAsCancelled()
    {
        if (!Steps.Draft.IsReplay && CleanupSearch.MayFindIn(Method.Source!.Implementation))
        {
            Scheduler.Block(BlockReason.CleanupUnreachable(Scheduler.LastSeen));
            return;
        }

        Steps.Draft.End = new DecisionCommand { Kind = DecisionCommand.Types.Kind.Cancelled };
        Scheduler.Halt();
    }

    private void Commit(ulong id, int bytes)
    {
        Steps.Commit();
        LastDecisionId = id;
        DecisionCount++;
        JournalBytes += bytes;
    }

    private void Start(DecisionInput started)
    {
        _seed = started.Seed;
        try
        {
            object?[] arguments = [];
            Scheduler.RunOutside(() => arguments = ReadArguments(started.Json));
            Scheduler.Post(() => _methodTask = InvokeMethod(arguments));
        }
        catch (Exception mismatch) when (mismatch is TaskFailedException or System.Text.Json.JsonException)
        {
            Scheduler.Block(BlockReason.Unreadable($"The arguments of {Method.Origin}", mismatch));
        }
    }

    private object?[] ReadArguments(string stored)
    {
        var parsed = JsonMatcher.Parse(stored.Length > 0 ? stored : "{}");
        if (UnreadArguments.FindRenames(Method, parsed, _environment.Json, _minRenameEvidence) is { } renames)
            stored = Steps.Renames.Accept(renames, stored, Steps.Draft.IsReplay, $"The arguments of {Method.Origin}");
        return _environment.ReadArguments(Method, stored, Steps.Renames, Steps.Draft.IsReplay);
    }

    private Task InvokeMethod(object?[] arguments)
    {
        try
        {
            return Method.StartOn(_environment.CreateObjectFor(this), arguments, Steps.Cancelled);
        }
        catch (TaskFailedException failed)
        {
            // A method without `async` throws synchronously.
            return Task.FromException(failed);
        }
    }

    // The result may be a lazy query that uses the context, so it is serialized on the method's scheduler.
    private void End(Task completed)
    {
        Scheduler.Post(() =>
        {
            Steps.Draft.End = EndCommands.Of(completed, Method, Steps.Cancelled.IsCancellationRequested, Steps.Json);
            CheckSize(Steps.Draft.End.Json, RunLimits.ResultBytesMax, $"The result of {Method.Origin}");
            if (Steps.Draft.End.Kind == DecisionCommand.Types.Kind.Return) CompleteReturn();
            if (!Steps.Draft.IsReplay && UnawaitedWork.Find(this, _stepsBeforeInput, _escapes.Exceptions) is { } unawaited)
                Scheduler.Block(unawaited);
            Scheduler.Halt();
        });
    }

    private void CompleteReturn()
    {
        // A cancelled run doesn't continue as a new run, even if the method has caught the cancellation.
        if (Steps.Cancelled.IsCancellationRequested)
        {
            if (_successor is not null) Steps.Draft.End = new DecisionCommand { Kind = DecisionCommand.Types.Kind.Cancelled };
            return;
        }

        if (Signals.Unfinished is { } handler) Scheduler.Block(BlockReason.ReturnInHandler(handler.Wait));
        try
        {
            Steps.Draft.Successor = _successor?.Write(this, _environment);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            Scheduler.Block(BlockReason.InvalidSuccessor(exception, _successor!.Source));
        }
    }

    private void CheckSize(string json, int bytesMax, string what)
    {
        if (Encoding.UTF8.GetByteCount(json) <= bytesMax) return;
        Scheduler.Block(BlockReason.TooLarge($"{what} has more than {bytesMax >> 10} KiB as JSON", "Let a step store it, and pass its ID"));
    }
}
