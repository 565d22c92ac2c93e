using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The state of a workflow method's run, built by applying its committed decisions in order: its steps, its signals, its status and its
/// outcome. A decision records one resumption of the method, with the inputs that it received and the commands that it issued. Each
/// decision is applied once. See docs/internals/workflow-methods.md.
/// </summary>
internal sealed class Journal
{
    private readonly WorkflowCells _run;
    private readonly int _task;
    private readonly List<JournalEntry> _decisions = [];
    private readonly Dictionary<ulong, int> _positionByDecision = [];
    private readonly List<Step> _steps = [];
    private readonly SortedSet<int> _openSteps = [];

    /// <summary>The deadlines of the open waits.</summary>
    private readonly SortedSet<(long DeadlineMs, int Step)> _timers = [];

    /// <summary>The number of calls so far with each combination of name and arguments.</summary>
    private readonly Dictionary<ulong, int> _callCountByHash = [];
    private readonly SortedDictionary<ulong, RequestScope> _scopesBySaga = [];
    private long _stepBytes;

    public Journal(WorkflowCells run, int task)
    {
        _run = run;
        _task = task;
        Key = TaskKeys.Of(run, task, generation: 0);
        Inbox = new EventInbox(run);
        MinVersion = run.IsSuccessor ? run.Submission!.Options?.MinVersion ?? 0 : 0;
        foreach (var cell in run.OfKind(CellKind.Event)) Inbox.Add(cell.Key.Subkey);
    }

    /// <summary>The idempotency key of the run.</summary>
    public ulong Key { get; }

    /// <summary>The last committed entry that was applied, or null.</summary>
    public JournalEntry? Tail { get; private set; }

    /// <summary>True while an entry is known to be committed, but hasn't arrived.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>The committed decisions, excluding those that a manual retry has made void.</summary>
    public IReadOnlyList<JournalEntry> Decisions => _decisions;

    /// <summary>
    /// The number of decisions, including void ones, plus two for each retry entry. The generation of the method's task is derived from it.
    /// </summary>
    public int Rounds { get; private set; }

    /// <summary>The run's generation in the latest manual retry that the journal has recorded, or 0.</summary>
    public int Generation { get; private set; }

    /// <summary>
    /// The number of the last entry that started a call or sent a reply without finishing the run, or 0. A manual retry continues from that
    /// entry.
    /// </summary>
    public int LastCallEntry { get; private set; }

    /// <summary>
    /// The number of the last entry that sent a reply, or 0. Unlike <see cref="LastCallEntry"/>, it can be the final entry.
    /// </summary>
    public int LastReplyEntry { get; private set; }

    /// <summary>The number of the last entry that sent a message to another workflow, or 0. It can be the final entry.</summary>
    public int LastMessageEntry { get; private set; }

    /// <summary>The number of the wait that received the latest event, or 0.</summary>
    public int LastEventStep { get; private set; }

    /// <summary>The wait whose event an operator has discarded after it was received, or 0. The next decision resets it.</summary>
    public int DiscardedStep { get; private set; }

    /// <summary>The requests for which the method has made calls with compensations.</summary>
    public IEnumerable<RequestScope> Scopes => _scopesBySaga.Values;

    /// <summary>The waits whose signal's handler has failed, and for which this node hasn't looked for a dead letter yet.</summary>
    public Queue<Step> UnexaminedSignals { get; } = new();

    /// <summary>The number of the entry in which the method received a cancellation, or null.</summary>
    public int? CancelEntry { get; private set; }

    /// <summary>The total size of all decisions, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>The run's time at its last decision, in Unix milliseconds.</summary>
    public long TimeMs { get; private set; }

    /// <inheritdoc cref="Decision.MinVersion"/>
    public int MinVersion { get; private set; }

    /// <summary>The sensitive paths that the decisions have declared.</summary>
    public string Sensitive { get; private set; } = "";

    /// <summary>True if a call that succeeds after the method has abandoned it is compensated even if the run succeeds.</summary>
    public bool CompensatesAbandoned { get; private set; }

    /// <summary>True if each signal is handled like a request, so that only a worker that does so may continue the run.</summary>
    public bool IsolatesSignals { get; private set; }

    /// <summary>
    /// How far the run's time is ahead of the wall clock. It is 0 unless a wrong clock gave a decision a time in the future, and an
    /// operator has since corrected the entry's timestamp. The run's time never goes back.
    /// </summary>
    public long AheadMs => Inbox.AheadMs;

    public IReadOnlyList<Step> Steps => _steps;

    public int OpenCount => _openSteps.Count;

    public IEnumerable<Step> OpenSteps => _openSteps.Select(number => _steps[number - 1]);

    /// <summary>The open waits that have a deadline, earliest first.</summary>
    public IEnumerable<Step> Timers => _timers.Select(timer => _steps[timer.Step - 1]);

    public long? NextDeadlineMs => _timers.Count > 0 ? _timers.Min.DeadlineMs : null;

    public EventInbox Inbox { get; }

    /// <summary>The status that the method last published, as JSON. It is empty until the method publishes one.</summary>
    public ReadOnlyMemory<byte> Status { get; private set; }

    /// <summary>True once the method has received a cancellation.</summary>
    public bool IsCancelled => CancelEntry is not null;

    /// <summary>The command with which the method finished, or null.</summary>
    public DecisionCommand? FinalCommand { get; private set; }

    /// <summary>The ID of the run that the method continues as, or null. It is derived from the final decision alone.</summary>
    public WorkflowId? Successor { get; private set; }

    /// <summary>True if the method has continued with the option that makes its chain count as one piece of work.</summary>
    public bool FollowsChain { get; private set; }

    /// <summary>
    /// The planner's pending work for the calls. Null on other owners, and whenever another node may have planned the run in between.
    /// </summary>
    public CallTracker? Calls { get; set; }

    public long HeldBytes =>
        _stepBytes + Status.Length + (sizeof(char) * Sensitive.Length) + (FinalCommand?.Json.Length ?? 0)
        + ((long)_run.EventCount * MemoryAccount.PerJournalEvent);

    public Step? FindStep(int number) => number > 0 && number <= _steps.Count ? _steps[number - 1] : null;

    public RequestScope? FindScope(ulong saga) => _scopesBySaga.GetValueOrDefault(saga);

    /// <summary>Returns the position, starting at 1, of the decision with this ID. Returns null if it isn't in <c>Decisions</c>.</summary>
    public int? PositionOf(ulong decision) => _positionByDecision.TryGetValue(decision, out var position) ? position : null;

    /// <summary>Returns the method's reply to the request that a wait received, or null.</summary>
    public RequestReply? ReplyOf(int step)
    {
        if (FindStep(step) is not { ReplyEntry: > 0 } wait) return null;
        var commands = StoredDecision.Of(_run, _run.Method!.Chain.Committed[wait.ReplyEntry - 1]).Decision.Commands;
        return commands.FirstOrDefault(command => command.Kind == CommandKind.Reply && command.Step == step) is { } reply
            ? new RequestReply(reply.Json, reply.Code, reply.Message)
            : null;
    }

    public void OnCell(in CellKey key)
    {
        if (key.Kind == CellKind.Event) Inbox.Add(key.Subkey);
    }

    /// <summary>
    /// Applies the newly committed entries. Returns a new journal instead if they are on another branch, or if a retry rewinds entries that
    /// were already applied.
    /// </summary>
    public Journal Refresh(EntryChain chain)
    {
        IsBehind = chain.IsBehind;
        if (chain.Committed is not [.., var last] || last == Tail) return this;
        var entries = new Stack<(JournalEntry Entry, bool IsVoid)>();

        // Walk backward, because a retry makes void the decisions between its rewind point and itself.
        var keptUpTo = int.MaxValue;
        for (var number = last.Number; number > (Tail?.Number ?? 0); number--)
        {
            entries.Push((chain.Committed[number - 1], number > keptUpTo));
            keptUpTo = Math.Min(keptUpTo, chain.Committed[number - 1].RewindsTo ?? int.MaxValue);
        }

        if (Tail is not null && (keptUpTo < Tail.Number || !chain.IsCommitted(Tail))) return new Journal(_run, _task).Refresh(chain);
        foreach (var (entry, isVoid) in entries)
        {
            if (Assertions.Enabled)
            {
                Assertions.Check(
                    chain.IsCommitted(entry) && entry.Number == (Tail?.Number ?? 0) + 1,
                    "only committed entries are applied, in order and without gaps");
            }

            Tail = entry;
            if (entry.IsDecision) Rounds++;
            if (entry.IsDecision && !isVoid && FinalCommand is null) ApplyDecision(entry);
            if (entry.RewindsTo is not null) ApplyRetry(StoredRetry.Of(_run, entry));
        }

        return this;
    }

    private void ApplyRetry(StoredRetry retry)
    {
        // A retry entry either records a manual retry or discards signals. A manual retry may reopen calls, so the planner must examine
        // them all again.
        if (retry.Discarded.Count == 0) Calls = null;
        Rounds += 2;
        Generation = Math.Max(Generation, retry.Generation);
        foreach (var (number, generation) in retry.Steps) FindStep(number)?.ReopenedAfter = generation;
        foreach (var (name, id) in retry.Discarded)
        {
            if (Inbox.ReceiverOf(name, id) is > 0 and var wait) DiscardedStep = wait;
            Inbox.Discard(name, id);
        }
    }

    private void ApplyDecision(JournalEntry entry)
    {
        var decision = StoredDecision.Of(_run, entry).Decision;
        _decisions.Add(entry);
        DiscardedStep = 0;
        _positionByDecision[entry.Id] = _decisions.Count;
        Bytes += entry.BodyBytes;
        MinVersion = Math.Max(MinVersion, decision.MinVersion);
        Sensitive = SensitivePaths.Union(Sensitive, decision.Sensitive);
        CompensatesAbandoned |= decision.CompensatesAbandoned;
        IsolatesSignals |= decision.IsolatesSignals;
        TimeMs = Math.Max(TimeMs, decision.TimeMs);
        Inbox.AheadMs = Math.Max(AheadMs, TimeMs - _run.Find(CellKind.JournalEntry, entry.Key)!.Timestamp.PhysicalMs);

        // Cancellations are applied first, because the method ignores the input of a step that it cancelled earlier in this decision.
        foreach (var cancel in decision.Commands.Where(static command => command.Kind == CommandKind.Cancel)) StopStep(cancel.Step);
        foreach (var input in decision.Inputs) ApplyInput(entry, input);
        for (var at = 0; at < decision.Commands.Count && FinalCommand is null; at++) ApplyCommand(entry, decision.Commands[at], at);
        if (FinalCommand is null && decision.Commands.Any(static command => command.IsIrrevocable)) LastCallEntry = entry.Number;
        if (_run.Lineage is null && decision.Commands is [.., { Kind: CommandKind.Continue }, { Kind: CommandKind.Return }])
            Successor = entry.SuccessorOf(_run.Id);
    }

    private void ApplyInput(JournalEntry entry, DecisionInput input)
    {
        if (input.Kind == InputKind.Cancelled) CancelEntry ??= entry.Number;
        if (FindStep(input.Step) is not { } step) return;

        // A method discards an event by cancelling the wait in the decision that delivers it.
        if (input.Kind == InputKind.Event && step.State == StepState.Stopped) Inbox.Discard(step.Name, input.EventId, step.Number);
        else if (input.Kind == InputKind.Event) Inbox.Receive(step.Name, input.EventId, step.Number);
        if (input.Kind == InputKind.Event)
            (step.HasEvent, step.EventIdHash, LastEventStep) = (true, StableHash.Of(input.EventId), step.Number);
        if (step.State != StepState.Open) return;
        if (input.Kind == InputKind.Succeeded) step.Result = (entry, Blob.FingerprintOf(input.Json.Span));
        step.IsCutOff = AttemptEndValue.IsCutOff(input.Code);
        CloseStep(step, input.Kind == InputKind.Failed ? StepState.Failed : StepState.Succeeded);
    }

    private void ApplyCommand(JournalEntry entry, DecisionCommand command, int index)
    {
        if (command.OpensStep && command.Step == _steps.Count + 1) OpenStep(CreateStep(entry, command, index));
        if (command.Kind == CommandKind.Send) LastMessageEntry = entry.Number;
        if (command.Kind == CommandKind.Cancel) StopStep(command.Step);
        if (command.Kind == CommandKind.Unused && FindStep(command.Step) is { } loser)
            (loser.IsUnused, loser.MayBeUnused) = (!command.KeepsEffects, command.KeepsEffects);
        if (command.Kind == CommandKind.Status) Status = command.Json;
        if (command.Kind == CommandKind.Continue) FollowsChain = command.FollowsChain;

        // The first reply counts. Changed code may reply again, because a replay doesn't compare replies.
        if (command.Kind == CommandKind.Reply && FindStep(command.Step) is { ReplyEntry: 0 } wait)
        {
            wait.ReplyEntry = LastReplyEntry = entry.Number;
            wait.HasErrorReply = command.Code.Length > 0;
            if (wait is { HasErrorReply: true, HasEvent: true } && command.Name.Length > 0) UnexaminedSignals.Enqueue(wait);
            DecideScope(wait.Scope, wait.HasErrorReply && !command.KeepsEffects ? SagaVerdict.Due : SagaVerdict.Kept);
        }

        if (!command.EndsRun) return;
        FinalCommand = command;

        // A manual retry continues a method that didn't return, and may still use its losers.
        foreach (var unused in _steps.Where(step => step.IsUnused && command.Kind != CommandKind.Return))
            (unused.IsUnused, unused.MayBeUnused) = (false, true);
        while (_openSteps.Count > 0) StopStep(_openSteps.Min);
        foreach (var scope in Scopes) DecideScope(scope, SagaVerdict.Due);
        if (Assertions.Enabled)
            Assertions.Check(_timers.Count == 0 && !Inbox.HasDeliverable, "a finished method has no timer left and receives no signal");
    }

    // A call's idempotency key is derived from its name, its arguments and the number of equal calls before it, and not from the step's
    // number. It is therefore the same on every branch, and after a restore.
    private Step CreateStep(JournalEntry entry, DecisionCommand command, int index)
    {
        if (command.Kind == CommandKind.Wait) return new Step(command, entry, index);
        var callHash = ArgumentHash.Of(command.Json.Span, StableHash.Of(command.Name, Key));
        var earlierCount = _callCountByHash.GetValueOrDefault(callHash);
        _callCountByHash[callHash] = earlierCount + 1;
        var key = StableHash.Of(callHash, (ulong)earlierCount);
        if (command.Outgoing is { } message)
            return new Step(command, entry, index) { Key = key, RecipientHash = message.RecipientHash ?? key };
        var call = new Step(command, entry, index)
        {
            Child = entry.ChildOf(_run.Id, _task, command.Step),
            Key = key,
            Generation = Generation,
            Scope = command.RollsBackWithRequest ? ScopeOf(FindStep(command.RequestStep)) : null,
        };
        call.Scope?.Calls.Add(call);
        return call;
    }

    // The saga's ID is derived from the request, so that it is the same on every branch. A call after the reply belongs to the run.
    private RequestScope? ScopeOf(Step? wait)
    {
        if (wait is not { AwaitsEvent: true, HasEvent: true, ReplyEntry: 0 }) return null;
        if (wait.Scope is not null) return wait.Scope;
        var saga = Math.Max(1, StableHash.Of(StableHash.Of(wait.Name), wait.EventIdHash, Key));
        _stepBytes += MemoryAccount.PerStep;
        return wait.Scope = _scopesBySaga[saga] = new RequestScope(wait, saga);
    }

    private void DecideScope(RequestScope? scope, SagaVerdict outcome)
    {
        if (scope is not { Outcome: SagaVerdict.Open }) return;
        (scope.Outcome, scope.DecidedIn) = (outcome, Tail!.Number);
        Calls?.Touch(scope.Wait);
    }

    private void OpenStep(Step step)
    {
        _steps.Add(step);
        _openSteps.Add(step.Number);
        _stepBytes += MemoryAccount.PerStep + (sizeof(char) * (step.Name.Length + step.Source.Length));
        if (step.DeadlineMs != 0) _timers.Add((step.DeadlineMs, step.Number));
        if (step.AwaitsEvent) Inbox.AddWait(step);
        Calls?.Touch(step);
    }

    private void StopStep(int number)
    {
        if (FindStep(number) is { State: StepState.Open } step) CloseStep(step, StepState.Stopped);
    }

    private void CloseStep(Step step, StepState state)
    {
        if (Assertions.Enabled)
            Assertions.Check(step.State == StepState.Open && _openSteps.Contains(step.Number), "a step is closed only once");
        step.State = state;
        step.ClosedIn = Tail!.Number;
        _openSteps.Remove(step.Number);
        _timers.Remove((step.DeadlineMs, step.Number));
        if (step.AwaitsEvent) Inbox.RemoveWait(step);
        Calls?.Touch(step);
    }
}
