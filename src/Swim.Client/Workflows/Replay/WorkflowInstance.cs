using System.Collections.ObjectModel;
using System.Diagnostics;
using System.Linq.Expressions;
using System.Security.Cryptography;
using System.Text;
using Swim.Client.Handlers;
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

    private readonly WorkflowProgram _program;
    private readonly EscapeMonitor _escapes;
    private Task? _running;
    private SuccessorCall? _successor;
    private ulong _seed;
    private long _guids;

    /// <summary>The timestamp from which <c>BusyTime</c> counts, or 0 while the method's code isn't running.</summary>
    private long _busySince;
    private bool _hasTakenToken;

    public WorkflowInstance(WorkflowProgram program, Assignment task)
    {
        _program = program;
        _escapes = new EscapeMonitor(this, program.Log);
        Key = new RunKey(task.Namespace, task.WorkflowId);
        Method = program.Handlers[task.Tool];
        Headers = new ReadOnlyDictionary<string, string>(new SortedList<string, string>(task.Headers, StringComparer.Ordinal));
        Scheduler = new WorkflowScheduler(new SourceLine($"the start of {Method.Origin}", 0), _escapes.OnLateEscape);
        Versions = new RunVersions(Method, Scheduler);
        Steps = new StepTable(Key, Scheduler, program.Json, program.Documents, new StepWarnings(this, program.Log));
        Signals = new SignalLoop(Steps, Scheduler);
        Replies = new RequestReplies(Steps, Scheduler, program.Json);
        Calls = new CallReader(program.Handlers, program.Json, call => program.Find(call, Scheduler));
    }

    public RunKey Key { get; }

    public Handler Method { get; }

    public IReadOnlyDictionary<string, string> Headers { get; }

    public WorkflowScheduler Scheduler { get; }

    public RunVersions Versions { get; }

    /// <summary>Gets the first replayed delay whose stored deadline differs from the one in the code, or null.</summary>
    public Step? ChangedDelay { get; private set; }

    public StepTable Steps { get; }

    public SignalLoop Signals { get; }

    public RequestReplies Replies { get; }

    public CallReader Calls { get; }

    /// <summary>Gets the ID of the last decision that was applied, or 0.</summary>
    public ulong LastId { get; private set; }

    public int Decisions { get; private set; }

    public long JournalBytes { get; private set; }

    /// <summary>Gets how long the current decision has taken, less an allowance for its steps. Any thread may read it.</summary>
    public TimeSpan BusyTime => Volatile.Read(ref _busySince) is not 0 and var since
        ? Stopwatch.GetElapsedTime(since) - ((Steps.Draft.Opened.Count + Steps.Draft.Refused) * StepAllowance)
        : TimeSpan.Zero;

    public DateTimeOffset Now { get; private set; }

    /// <summary>Gets whether the instance is blocked, and the timing of thread pool work may be the reason.</summary>
    public bool MayBeBlockedByPoolWork => Scheduler.Blockage is { IsStuck: false } && _escapes.HasQueuedWork;

    /// <summary>Returns true for a final decision that ran no code, because the run was cancelled by force or before it started.</summary>
    public static bool IsEndWithoutCode(Decision stored) =>
        stored is { Inputs: [], Commands: [{ Kind: DecisionCommand.Types.Kind.Cancelled }] };

    /// <summary>Applies a stored decision, and blocks the run if the code doesn't do what the decision recorded.</summary>
    public void Replay(Decision stored)
    {
        if (Scheduler.Blockage is not null) return;
        if (IsEndWithoutCode(stored))
        {
            Scheduler.Halt();
            Commit(stored.Id, 0);
            return;
        }

        Versions.OfDecision = stored.Version;
        var draft = Apply(stored.TimeUnixMs, stored.Inputs, stored);
        if (Scheduler.Blockage is null && DecisionMatch.Bind(draft, stored) is { } difference)
            Scheduler.Block(Blockage.Mismatch(difference, Method.Origin, Math.Max(Method.Version, stored.Version) + 1L));
        ChangedDelay ??= DecisionMatch.FindChangedDelay(draft, stored);
        Commit(stored.Id, stored.CalculateSize());
    }

    /// <summary>Applies all stored decisions before any thread pool work that they queue can run.</summary>
    public void ReplayAheadOfPool(List<Decision> stored) => _escapes.HoldWorkDuring(() => stored.ForEach(Replay));

    /// <summary>Makes a new decision. The caller must discard the result if the instance is blocked afterward.</summary>
    public DecisionAnswer Decide(DecisionRequest request)
    {
        Versions.OfDecision = Method.Version;
        var draft = Apply(request.TimeUnixMs, request.Inputs, stored: null);
        var answer = draft.Finish();
        answer.Version = Method.Version;
        answer.Needs = Versions.Needs;
        if (draft.End is null && Steps.OpenCount == 0) Scheduler.Block(Blockage.NothingOpen(Scheduler.LastSeen));
        Steps.CheckSize();
        Commit(request.Id, request.CalculateSize() + answer.Commands.Sum(static command => command.CalculateSize()));
        if (draft.End is not null || JournalBytes <= Steps.WithReserve(RunLimits.JournalBytesMax)) return answer;
        Scheduler.Block(Blockage.TooLarge(
            $"The arguments and results of this run pass {RunLimits.JournalBytesMax >> 20} MiB at {Scheduler.LastSeen}",
            "End the method here, and pass IDs in place of data"));
        return answer;
    }

    public CancellationToken TakeCancellationToken()
    {
        _hasTakenToken = true;
        return Steps.Cancelled;
    }

    public Guid NewGuid()
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{Key.WorkflowId}/{_seed}/{++_guids}"));
        // These bits mark a version 4 UUID, which some services require.
        hash[6] = (byte)((hash[6] & 0x0f) | 0x40);
        hash[8] = (byte)((hash[8] & 0x3f) | 0x80);
        return new Guid(hash.AsSpan(0, 16), bigEndian: true);
    }

    public void SetStatus(object? status, Type type, SourceLine at)
    {
        if (!Scheduler.IsCalledByOwnCode()) return;
        Scheduler.LastSeen = at;
        try
        {
            // A replay serializes the status too, because a getter or a lazy query in it may change the method's state.
            Steps.Draft.StatusJson = _program.Json.Write(status, type);
            if (!Steps.Draft.IsReplay) CheckSize(Steps.Draft.StatusJson, RunLimits.StatusBytesMax, $"The status at {at}");
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            Scheduler.Block(Blockage.InvalidCall(fault, at));
        }
    }

    public void ContinueAs(LambdaExpression call, SourceLine at)
    {
        if (Scheduler.IsCalledByOwnCode()) _successor = new SuccessorCall(call, at);
    }

    /// <summary>
    /// Feeds a decision's inputs to the method one at a time, and runs its code after each. <c>stored</c> is null for a new decision.
    /// </summary>
    private DecisionDraft Apply(long timeMs, IReadOnlyList<DecisionInput> inputs, Decision? stored)
    {
        var isReplay = stored is not null;
        Volatile.Write(ref _busySince, Stopwatch.GetTimestamp());
        var previous = Now;
        Now = DateTimeOffset.FromUnixTimeMilliseconds(timeMs);
        Steps.Draft = new DecisionDraft(isReplay);
        foreach (var input in inputs.TakeWhile(_ => !Scheduler.IsHalted))
        {
            // Timers aren't checked in a replay, because stored decisions are final. Nor after a cancellation, which must be able to finish
            // the run.
            if (!isReplay && input.Kind != InputKind.Cancelled && !Steps.Cancelled.IsCancellationRequested) _escapes.CheckTimers(previous);
            RunMonitored(() =>
            {
                if (input.Kind == InputKind.Started) Start(input);
                else if (input.Kind == InputKind.Cancelled) Scheduler.Post(Steps.CancelRun);
                else Steps.Deliver(input, stored);
            });
            Signals.OnInput();
            while (Signals.HasWork && !Scheduler.IsHalted && _running is { IsCompleted: false })
                RunMonitored(() => Scheduler.Post(Signals.Advance));
            if (_running is { IsCompleted: true } && !Scheduler.IsHalted) RunMonitored(() => End(_running));
        }

        if (Steps.Cancelled.IsCancellationRequested && Steps.OpenCount == 0 && !Scheduler.IsHalted) EndAsCancelled();
        if (Steps is { Draft.End.Kind: DecisionCommand.Types.Kind.Return, IsCancellationUnobserved: true }) ReviewReturn(stored);
        _escapes.Report();
        if (Steps.Draft.End is not null) Steps.DropUnread(inputs);
        Volatile.Write(ref _busySince, 0);
        return Steps.Draft;
    }

    private void RunMonitored(Action wake)
    {
        EscapeMonitor.Current = _escapes;
        try
        {
            wake();
            Scheduler.Drain();
        }
        finally
        {
            EscapeMonitor.Current = null;
            // Waiting for the thread pool does not count toward the method's time limit.
            var busyTicks = Stopwatch.GetTimestamp() - Interlocked.Exchange(ref _busySince, 0);
            _escapes.Settle();
            Volatile.Write(ref _busySince, Stopwatch.GetTimestamp() - busyTicks);
        }
    }

    // Handles a cancelled method that returned without seeing the cancellation. A cancelled step wins `Task.WhenAny` without throwing, so
    // the result may come from a branch whose step never ran. The run then counts as cancelled, unless the method has the run's token or
    // checks the status of tasks, and so may have handled the cancellation.
    private void ReviewReturn(Decision? stored)
    {
        var hasToken = _hasTakenToken || Method.Method.GetParameters().Any(static one => one.ParameterType == typeof(CancellationToken));
        var isCancelled = stored is null
            ? !hasToken && !WorkflowCode.ChecksTaskStatus(Method.Source!.Owner.Type)
            : stored.Commands is [.., { Kind: DecisionCommand.Types.Kind.Cancelled }];
        if (isCancelled) Steps.Draft.End = new DecisionCommand { Kind = DecisionCommand.Types.Kind.Cancelled };
        if (stored is null) _escapes.Log(() => EscapeLog.UnobservedCancellation(_program.Log, Key.WorkflowId, Scheduler.LastSeen));
    }

    // Finishes a cancelled run that has no open steps. Nothing can wake the method anymore, and its compensations must not wait for a
    // deployment.
    private void EndAsCancelled()
    {
        Steps.Draft.End = new DecisionCommand { Kind = DecisionCommand.Types.Kind.Cancelled };
        Scheduler.Halt();
        if (Steps.Draft.IsReplay) return;
        _escapes.Log(() => EscapeLog.CancelledWhileWaiting(_program.Log, Key.WorkflowId, Scheduler.LastSeen));
    }

    private void Commit(ulong id, int bytes)
    {
        Steps.Commit();
        LastId = id;
        Decisions++;
        JournalBytes += bytes;
    }

    private void Start(DecisionInput started)
    {
        _seed = started.Seed;
        try
        {
            object?[] arguments = [];
            Scheduler.RunOutside(() => arguments = _program.ReadArguments(Method, started.Json));
            Scheduler.Post(() => _running = Begin(arguments));
        }
        catch (TaskFailedException unfit)
        {
            Scheduler.Block(Blockage.Unreadable($"The arguments of {Method.Origin}", unfit));
        }
    }

    private Task Begin(object?[] arguments)
    {
        try
        {
            return Method.BeginOn(_program.CreateObjectFor(this), arguments, Steps.Cancelled);
        }
        catch (TaskFailedException failed)
        {
            // A method without `async` throws synchronously.
            return Task.FromException(failed);
        }
    }

    // The result may be a lazy query that uses the context, so it is serialized on the method's scheduler.
    private void End(Task ended)
    {
        Scheduler.Post(() =>
        {
            Steps.Draft.End = RunEnds.Of(ended, Method, Steps.Cancelled.IsCancellationRequested, _program.Json);
            CheckSize(Steps.Draft.End.Json, RunLimits.ResultBytesMax, $"The result of {Method.Origin}");
            if (Steps.Draft.End.Kind == DecisionCommand.Types.Kind.Return) CompleteReturn();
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

        if (Signals.Unfinished is { } wait) Scheduler.Block(Blockage.ReturnInHandler(wait));
        try
        {
            Steps.Draft.Successor = _successor?.Write(Calls);
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            Scheduler.Block(Blockage.InvalidSuccessor(fault, _successor!.Source));
        }
    }

    private void CheckSize(string json, int bytesMax, string what)
    {
        if (Encoding.UTF8.GetByteCount(json) <= bytesMax) return;
        Scheduler.Block(Blockage.TooLarge($"{what} has more than {bytesMax >> 10} KiB as JSON", "Let a step store it, and pass its ID"));
    }
}
