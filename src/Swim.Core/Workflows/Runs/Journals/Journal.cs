using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;

namespace Swim.Core.Runs.Journals;

/// <summary>
/// What the firm decisions of a run come to: its steps, its status and its end. Each decision is read once. Design:
/// docs/internals/workflow-methods.md.
/// </summary>
internal sealed class Journal
{
    private readonly WorkflowCells _root;
    private readonly int _task;
    private readonly List<JournalEntry> _decisions = [];
    private readonly Dictionary<ulong, int> _positions = [];
    private readonly List<Step> _steps = [];
    private readonly SortedSet<int> _open = [];
    private readonly SortedSet<(long DeadlineMs, int Step)> _timers = [];
    private readonly Dictionary<ulong, int> _equalCalls = [];
    private long _stepBytes;

    public Journal(WorkflowCells root, int task)
    {
        _root = root;
        _task = task;
        Key = TaskKeys.Of(root, task, generation: 0);
        Inbox = new EventInbox(root);
        foreach (var cell in root.OfKind(CellKind.Event)) Inbox.Add(cell.Key.Subkey);
    }

    /// <summary>The idempotency key of the run.</summary>
    public ulong Key { get; }

    /// <summary>The last firm entry, or null.</summary>
    public JournalEntry? Tail { get; private set; }

    /// <summary>True while an entry is known to be firm, and has not arrived.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>The firm decisions, without those that a retry has made void.</summary>
    public IReadOnlyList<JournalEntry> Decisions => _decisions;

    /// <summary>Counts the decisions, void ones too, and each retry twice. The generation of the method's task follows from it.</summary>
    public int Rounds { get; private set; }

    /// <summary>The generation of the run whose retry it has answered last, or 0.</summary>
    public int Generation { get; private set; }

    /// <summary>The number of the last entry that has started a call or sent a reply, or 0. A retry continues from there.</summary>
    public int LastCallIn { get; private set; }

    /// <summary>The number of the last entry that has a reply, or 0. Unlike <see cref="LastCallIn"/>, it can be the final one.</summary>
    public int LastReplyIn { get; private set; }

    /// <summary>The number of the entry in which the method was told that its run is to end, or null.</summary>
    public int? CancelledIn { get; private set; }

    /// <summary>The size of all decisions.</summary>
    public long Bytes { get; private set; }

    /// <summary>The time of the last decision.</summary>
    public long TimeMs { get; private set; }

    /// <inheritdoc cref="Decision.Needs"/>
    public int Needs { get; private set; }

    /// <summary>How far the run's time is ahead of the clocks. It is 0 unless a decision from the future has been restamped.</summary>
    public long AheadMs => Inbox.AheadMs;

    public IReadOnlyList<Step> Steps => _steps;

    public int OpenCount => _open.Count;

    public IEnumerable<Step> OpenSteps => _open.Select(number => _steps[number - 1]);

    /// <summary>The open waits that have a deadline, the earliest first.</summary>
    public IEnumerable<Step> Timers => _timers.Select(timer => _steps[timer.Step - 1]);

    public long? NextDeadlineMs => _timers.Count > 0 ? _timers.Min.DeadlineMs : null;

    public EventInbox Inbox { get; }

    /// <summary>The JSON that the method has published last. It is empty until then.</summary>
    public ReadOnlyMemory<byte> Status { get; private set; }

    /// <summary>True once the method was told that its run is to end.</summary>
    public bool IsCancelled => CancelledIn is not null;

    /// <summary>The command with which the method has ended, or null.</summary>
    public DecisionCommand? End { get; private set; }

    /// <summary>The ID of the run that the method continues as, or null. It follows from the final decision alone.</summary>
    public WorkflowId? Successor { get; private set; }

    /// <summary>What the planner has to do for the calls. It is null on other owners, and once another node may have planned.</summary>
    public CallWork? Work { get; set; }

    public long HeldBytes => _stepBytes + Status.Length + (End?.Json.Length ?? 0) + ((long)_root.EventCount * HeldMemory.OfJournalEvent);

    public Step? FindStep(int number) => number > 0 && number <= _steps.Count ? _steps[number - 1] : null;

    /// <summary>Returns how many decisions there are up to and including that one, or null if it is none of them.</summary>
    public int? PositionOf(ulong decision) => _positions.TryGetValue(decision, out var position) ? position : null;

    /// <summary>Returns the reply to the event of a wait, or null.</summary>
    public RequestReply? ReplyOf(int step)
    {
        if (FindStep(step) is not { RepliedIn: > 0 } wait) return null;
        var commands = StoredDecision.Of(_root, _root.Method!.Chain.Firm[wait.RepliedIn - 1]).Decision.Commands;
        return commands.FirstOrDefault(command => command.Kind == CommandKind.Reply && command.Step == step) is { } reply
            ? new RequestReply(reply.Json, reply.Code, reply.Message)
            : null;
    }

    public void OnCell(in CellKey key)
    {
        if (key.Kind == CellKind.Event) Inbox.Add(key.Subkey);
    }

    /// <summary>Takes in the entries that have become firm. Returns another journal if they lie on another branch, or go back.</summary>
    public Journal Refresh(EntryChain chain)
    {
        IsBehind = chain.IsBehind;
        if (chain.Firm is not [.., var last] || last == Tail) return this;
        var entries = new Stack<(JournalEntry Entry, bool IsVoid)>();
        var keptUpTo = int.MaxValue;
        for (var number = last.Number; number > (Tail?.Number ?? 0); number--)
        {
            entries.Push((chain.Firm[number - 1], number > keptUpTo));
            keptUpTo = Math.Min(keptUpTo, chain.Firm[number - 1].RewindsTo ?? int.MaxValue);
        }

        if (Tail is not null && (keptUpTo < Tail.Number || !chain.IsFirm(Tail))) return new Journal(_root, _task).Refresh(chain);
        foreach (var (entry, isVoid) in entries)
        {
            Tail = entry;
            if (entry.IsDecision) Rounds++;
            if (entry.IsDecision && !isVoid && End is null) Apply(entry);
            if (entry.RewindsTo is not null) Apply(StoredRetry.Of(_root, entry));
        }

        return this;
    }

    private void Apply(StoredRetry retry)
    {
        // A manual retry may reopen calls, whereas a discard leaves them as they are.
        if (retry.Discarded.Count == 0) Work = null;
        Rounds += 2;
        Generation = Math.Max(Generation, retry.Generation);
        foreach (var (number, generation) in retry.Steps) FindStep(number)?.ReopenedAfter = generation;
        foreach (var (name, id) in retry.Discarded) Inbox.Discard(name, id);
    }

    private void Apply(JournalEntry entry)
    {
        var decision = StoredDecision.Of(_root, entry).Decision;
        _decisions.Add(entry);
        _positions[entry.Id] = _decisions.Count;
        Bytes += entry.Bytes;
        Needs = Math.Max(Needs, decision.Needs);
        TimeMs = Math.Max(TimeMs, decision.TimeMs);
        Inbox.AheadMs = Math.Max(AheadMs, TimeMs - _root.Find(CellKind.JournalEntry, entry.Key)!.Timestamp.PhysicalMs);

        // The method ignores the input of a step that it has cancelled earlier in this decision.
        foreach (var cancel in decision.Commands.Where(static command => command.Kind == CommandKind.Cancel)) Stop(cancel.Step);
        foreach (var input in decision.Inputs) Apply(entry, input);
        for (var at = 0; at < decision.Commands.Count && End is null; at++) Apply(entry, decision.Commands[at], at);
        if (End is null && decision.Commands.Any(static command => command.IsIrrevocable)) LastCallIn = entry.Number;
        if (_root.Lineage is null && decision.Commands is [.., { Kind: CommandKind.Continue }, { Kind: CommandKind.Return }])
            Successor = entry.SuccessorOf(_root.Id);
    }

    private void Apply(JournalEntry entry, DecisionInput input)
    {
        if (input.Kind == InputKind.Cancelled) CancelledIn ??= entry.Number;
        if (FindStep(input.Step) is not { } step) return;

        // A method discards an event by cancelling the wait in the decision that delivers it.
        if (input.Kind == InputKind.Event && step.State == StepState.Stopped) Inbox.Discard(step.Name, input.EventId, step.Number);
        else if (input.Kind == InputKind.Event) Inbox.Receive(step.Name, input.EventId, step.Number);
        step.HasEvent |= input.Kind == InputKind.Event;
        if (step.State != StepState.Open) return;
        if (input.Kind == InputKind.Succeeded) step.Result = (entry, Blob.FingerprintOf(input.Json.Span));
        Close(step, input.Kind == InputKind.Failed ? StepState.Failed : StepState.Succeeded);
    }

    private void Apply(JournalEntry entry, DecisionCommand command, int index)
    {
        if (command.OpensStep && command.Step == _steps.Count + 1) Open(StepOf(entry, command, index));
        if (command.Kind == CommandKind.Cancel) Stop(command.Step);
        if (command.Kind == CommandKind.Status) Status = command.Json;

        // The first reply stands. Changed code may reply again, because a replay doesn't compare replies.
        if (command.Kind == CommandKind.Reply && FindStep(command.Step) is { RepliedIn: 0 } wait)
        {
            wait.RepliedIn = LastReplyIn = entry.Number;
            wait.HasErrorReply = command.Code.Length > 0;
        }

        if (!command.EndsRun) return;
        End = command;
        while (_open.Count > 0) Stop(_open.Min);
    }

    // A key comes from what is called, and not from the step's number. So it is the same on every branch, and after a restore.
    private Step StepOf(JournalEntry entry, DecisionCommand command, int index)
    {
        if (command.Kind == CommandKind.Wait) return new Step(command, entry, index);
        var call = ArgumentHash.Of(command.Json.Span, StableHash.Of(command.Name, Key));
        var earlier = _equalCalls.GetValueOrDefault(call);
        _equalCalls[call] = earlier + 1;
        return new Step(command, entry, index)
        {
            Child = entry.ChildOf(_root.Id, _task, command.Step),
            Key = StableHash.Of(call, (ulong)earlier),
            Generation = Generation,
        };
    }

    private void Open(Step step)
    {
        _steps.Add(step);
        _open.Add(step.Number);
        _stepBytes += HeldMemory.OfStep + (sizeof(char) * (step.Name.Length + step.Source.Length));
        if (step.DeadlineMs != 0) _timers.Add((step.DeadlineMs, step.Number));
        if (step.AwaitsEvent) Inbox.Open(step);
        Work?.Touch(step);
    }

    private void Stop(int number)
    {
        if (FindStep(number) is { State: StepState.Open } step) Close(step, StepState.Stopped);
    }

    private void Close(Step step, StepState state)
    {
        step.State = state;
        step.ClosedIn = Tail!.Number;
        _open.Remove(step.Number);
        _timers.Remove((step.DeadlineMs, step.Number));
        if (step.AwaitsEvent) Inbox.Close(step);
        Work?.Touch(step);
    }
}
