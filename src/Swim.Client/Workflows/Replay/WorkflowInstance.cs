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

internal readonly record struct RunKey(string Namespace, string WorkflowId);

/// <summary>One run of a workflow method in memory, as far as the decisions that were applied to it.</summary>
internal sealed class WorkflowInstance
{
    // A large fan-out on a busy machine must not look like an endless loop.
    private static readonly TimeSpan StepAllowance = TimeSpan.FromMilliseconds(2);

    private readonly WorkflowProgram _program;
    private readonly EscapeMonitor _escapes;
    private Task? _running;
    private SuccessorCall? _successor;
    private ulong _seed;
    private long _guids;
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

    /// <summary>The first replayed delay that has had another deadline in the run, or null.</summary>
    public Step? ChangedDelay { get; private set; }

    public StepTable Steps { get; }

    public SignalLoop Signals { get; }

    public RequestReplies Replies { get; }

    public CallReader Calls { get; }

    /// <summary>The ID of the last decision that was applied, or 0.</summary>
    public ulong LastId { get; private set; }

    public int Decisions { get; private set; }

    public long JournalBytes { get; private set; }

    /// <summary>How long the current decision has taken, less an allowance for its steps. Any thread may read it.</summary>
    public TimeSpan BusyTime => Volatile.Read(ref _busySince) is not 0 and var since
        ? Stopwatch.GetElapsedTime(since) - ((Steps.Draft.Opened.Count + Steps.Draft.Refused) * StepAllowance)
        : TimeSpan.Zero;

    public DateTimeOffset Now { get; private set; }

    /// <summary>True if the instance is blocked, and the timing of thread pool work may be the reason.</summary>
    public bool MayBeBlockedByPoolWork => Scheduler.Blockage is { IsStuck: false } && _escapes.HasQueuedWork;

    /// <summary>True for the last decision of a run that was cancelled by force, or before its start.</summary>
    public static bool IsEndWithoutCode(Decision stored) =>
        stored is { Inputs: [], Commands: [{ Kind: DecisionCommand.Types.Kind.Cancelled }] };

    /// <summary>Applies a stored decision, and blocks the run unless the code does what is stored.</summary>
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

    /// <summary>Makes a new decision. The answer is void if the run is blocked afterwards.</summary>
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
        // These bits mark a UUID of version 4, which some services demand.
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
            // A replay writes it too, because a getter or a query in it may change the method's state.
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

    private DecisionDraft Apply(long timeMs, IReadOnlyList<DecisionInput> inputs, Decision? stored)
    {
        var isReplay = stored is not null;
        Volatile.Write(ref _busySince, Stopwatch.GetTimestamp());
        var previous = Now;
        Now = DateTimeOffset.FromUnixTimeMilliseconds(timeMs);
        Steps.Draft = new DecisionDraft(isReplay);
        foreach (var input in inputs.TakeWhile(_ => !Scheduler.IsHalted))
        {
            // Stored decisions stand, and a cancellation must still be able to end the run.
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

    // A cancelled step wins Task.WhenAny without throwing, so the result may come from a branch whose step never happened. A method that
    // has the run's token, or checks the status of tasks, may have handled the cancellation, and keeps its result.
    private void ReviewReturn(Decision? stored)
    {
        var hasToken = _hasTakenToken || Method.Method.GetParameters().Any(static one => one.ParameterType == typeof(CancellationToken));
        var isCancelled = stored is null
            ? !hasToken && !WorkflowCode.ChecksTaskStatus(Method.Source!.Owner.Type)
            : stored.Commands is [.., { Kind: DecisionCommand.Types.Kind.Cancelled }];
        if (isCancelled) Steps.Draft.End = new DecisionCommand { Kind = DecisionCommand.Types.Kind.Cancelled };
        if (stored is null) _escapes.Log(() => EscapeLog.UnobservedCancellation(_program.Log, Key.WorkflowId, Scheduler.LastSeen));
    }

    // Nothing can wake the method anymore, and its compensations must not wait for a deployment.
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
            // A method without 'async' throws at once.
            return Task.FromException(failed);
        }
    }

    // The result may be a lazy query that uses the context, so it is written as a part of the method.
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
        // A cancellation ends the whole chain, even if the method has caught it.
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
