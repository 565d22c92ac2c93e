using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Translates one cell (a replicated value) into entries of its workflow's history. A cell yields up to two entries: the start of an
/// attempt, if the cell holds the attempt's token, and the event that the cell itself records. <c>HistoryPages</c> sorts the entries of all
/// cells. The meaning of the subkey's three numbers, <c>A</c>, <c>B</c> and <c>C</c>, depends on the kind of cell.
/// </summary>
internal readonly struct CellHistory(WorkflowCells cells, Cell cell)
{
    private const int TextBytesMax = 1_024;
    private const int ListedInputsMax = 8;

    private int Task => (int)cell.Key.Subkey.A;

    private bool BelongsToTask => cell.Key.Subkey.A < (ulong)cells.Definition!.Tasks.Count;

    // The timestamp of the attempt's claim if the cell contains it, and otherwise 0.
    private ulong Token => cell.Key.Kind switch
    {
        CellKind.Result when !cells.Definition!.Tasks[Task].IsReplayed => RunPayloads.Result(cell).Token,
        CellKind.Status => cell.Status.State == TaskState.Claimed ? cell.Timestamp.Value : cell.Status.Detail.Token,
        _ => 0,
    };

    // True if the cell's own timestamp yields an entry. Cells that would repeat what another cell reports yield none.
    private bool HasOwnEntry => cell.Key.Kind switch
    {
        CellKind.Definition or CellKind.Event or CellKind.Intervention => true,
        CellKind.JournalEntry => cells.Method?.Journal.PositionOf(cell.Key.Subkey.B) is not null,
        CellKind.Phase => !cells.CellsFrom(CellKind.PhaseEntered, default).Any(),
        // In a `PhaseEntered` cell, `B` is the phase, and `C` is the cause of the stop.
        CellKind.PhaseEntered => cell.Key.Subkey.B != (ulong)WorkflowPhase.Active,
        CellKind.Status =>
            // Rank 1 means failed or cancelled. A success is reported by its result cell instead.
            BelongsToTask && cell.Status is { Rank: 1 } status
                && !cells.EndsOf(Task, status.Generation).Any(end => ReportsSameFailure(end.End, status)),
        CellKind.Result or CellKind.AttemptEnd or CellKind.Duplicate or CellKind.Inputs or CellKind.ConditionFalse or CellKind.Reopened
            or CellKind.AttemptPassed or CellKind.Displaced or CellKind.DroppedAttempts => BelongsToTask,
        _ => false,
    };

    public IEnumerable<HistoryEntryRef> EntryRefs()
    {
        if (BelongsToTask && Token != 0) yield return new HistoryEntryRef(StartTimestamp, cell.Key, IsStart: true);
        if (HasOwnEntry) yield return new HistoryEntryRef(cell.Timestamp, cell.Key, IsStart: false);
    }

    public HistoryEntry ToEntry(bool isStart)
    {
        var entry = WorkflowEntry() ?? TaskEntry() with { Task = cells.PathOf(Task) };
        return isStart ? entry with { Timestamp = StartTimestamp, Kind = HistoryKind.Started, Text = "" } : entry;
    }

    // Returns true if an `AttemptEnd` cell already reports the failure in this status.
    private static bool ReportsSameFailure(AttemptEndValue end, TaskStatus status) => !end.Lost && end.Failure == status.Detail.Failure;

    private HistoryEntry? WorkflowEntry() => cell.Key.Kind switch
    {
        CellKind.Definition when cells.IsUndo =>
            NewWorkflowEntry(HistoryKind.Submitted, $"undo {cells.Id} of key {cells.Lineage!.Key:x16}", null),
        CellKind.Definition when cells.ParentStep is { } step =>
            NewWorkflowEntry(HistoryKind.Submitted, $"{step.Name}{MethodRunText.SourceSuffixOf(step)}, child {cells.Id}", null),
        CellKind.Definition when cells.Lineage is not null => NewWorkflowEntry(HistoryKind.Submitted, $"child {cells.Id}", null),
        CellKind.Definition => NewWorkflowEntry(HistoryKind.Submitted, cells.Definition!.Name, cells.Submitter?.Name),
        CellKind.PhaseEntered when cell.Key.Subkey.B == (ulong)WorkflowPhase.RollingBack =>
            NewWorkflowEntry(HistoryKind.RolledBack, $"for the cause {EnumName.Of((StopCause)cell.Key.Subkey.C)}", null),
        CellKind.PhaseEntered when (StopCause)cell.Key.Subkey.C is not StopCause.Cancelled and var cause =>
            NewWorkflowEntry(HistoryKind.Stopped, EnumName.Of(cause), null),
        CellKind.Phase or CellKind.PhaseEntered => NewWorkflowEntry(HistoryKind.Stopped, "CANCELLED", cells.Canceller?.Name),
        CellKind.Event when CellPayloads.Read(cell, EventValue.Read) is var sent =>
            NewWorkflowEntry(HistoryKind.Event, $"{sent.Name}: {VisiblePayloadOf(sent)}", sent.By),
        CellKind.JournalEntry => OfDecision(StoredDecision.Of(cells, JournalEntry.Of(cell).Entry)),
        CellKind.Intervention when CellPayloads.Read(cell, Intervention.Read) is var intervention =>
            NewWorkflowEntry(intervention.Kind, intervention.Reason, intervention.By),
        _ => null,
    };

    private string VisiblePayloadOf(EventValue signal) =>
        Encoding.UTF8.GetString(RunMasks.Of(cells, signal.Headers)?.HideInStart(signal.Payload) ?? signal.Payload);

    private HistoryEntry TaskEntry() => cell.Key.Kind switch
    {
        CellKind.Result => OfResult(RunPayloads.Result(cell)),
        CellKind.Status => OfStatus(cell.Status),
        CellKind.AttemptEnd when CellPayloads.AttemptEnd(cell) is { IsSnooze: true } snooze =>
            OfAttempt(HistoryKind.Snoozed, snooze.Failure.Message),
        CellKind.AttemptEnd when CellPayloads.AttemptEnd(cell) is var end =>
            OfAttempt(end.Lost ? HistoryKind.Lost : HistoryKind.Failed, $"{end.Failure.Code}: {end.Failure.Message}"),
        CellKind.Duplicate => OfAttempt(HistoryKind.Succeeded, $"result {ShortHash(RunPayloads.Duplicate(cell).Hash)}, too late to count"),
        CellKind.AttemptPassed => OfAttempt(HistoryKind.Succeeded, CellPayloads.Read(cell, NotePayload.Read)),
        CellKind.Displaced => OfAttempt(HistoryKind.Decided, $"another end has replaced {RunPayloads.Displaced(cell).ErrorCode}"),
        CellKind.Inputs when RunPayloads.Inputs(cell) is var inputs =>
            OfAttempt(HistoryKind.Decided, DescribeInputs(inputs)) with { Executor = inputs.Executor },
        CellKind.ConditionFalse => NewEntry(HistoryKind.Skipped, $"'when' is false: {cells.Definition!.Tasks[Task].Flow.When}"),
        CellKind.DroppedAttempts when DroppedAttempts.IsForRounds(cell.Key.Subkey) => OfDroppedRounds(DroppedAttempts.Of(cell).Last - 1),
        CellKind.DroppedAttempts => OfDropped(DroppedAttempts.Of(cell)),
        _ => OfReopening(cell.Key.Subkey),
    };

    // `B` is the generation.
    private HistoryEntry OfDropped(DroppedAttempts dropped)
    {
        var attempts = dropped.Count == 1 ? $"attempt {dropped.Last}" : $"attempts {DroppedAttempts.First} to {dropped.Last}";
        (int Count, string Word)[] counts = [(dropped.Failures, "failed"), (dropped.Snoozes, "snoozed"), (dropped.Losses, "lost")];
        var summary = string.Join(", ", counts.Where(static one => one.Count > 0).Select(static one => $"{one.Count} {one.Word}"));
        var text = $"the errors and logs of {attempts}{(summary.Length > 0 ? $" ({summary})" : "")}";
        return NewEntry(HistoryKind.Dropped, text) with { Generation = (int)cell.Key.Subkey.B };
    }

    private HistoryEntry OfDroppedRounds(int lastGeneration)
    {
        var last = Generations.RoundOf(cells, Task, lastGeneration);
        var rounds = last <= DroppedAttempts.First ? $"round {last}" : $"rounds {DroppedAttempts.First} to {last}";
        return NewEntry(HistoryKind.Dropped, $"the errors and logs of {rounds}") with { Generation = lastGeneration };
    }

    private HistoryEntry OfDecision(StoredDecision stored) =>
        NewEntry(HistoryKind.Decided, MethodRunText.Describe(stored.Decision)) with { Task = cells.Method!.Task.Id };

    // `B` is the new generation, and the high half of `C` is the generation that provides the idempotency key.
    private HistoryEntry OfReopening(Subkey key)
    {
        var text = $"after {CellPayloads.Read(cell, NotePayload.Read)}, with {(key.C >> 32 == key.B ? "a new" : "the same")} idempotency key";
        return NewEntry(HistoryKind.Reopened, text) with { Generation = (int)key.B };
    }

    private HistoryEntry OfResult(ResultValue result)
    {
        var text = $"result {ShortHash(result.Hash)}{(cells.WinnerOf(Task)?.Dot == cell.Dot ? "" : ", since replaced")}";
        return NewEntry(
            HistoryKind.Succeeded, text) with
        { Generation = result.Generation, Attempt = result.Attempt, Executor = result.Executor };
    }

    private HistoryEntry OfStatus(TaskStatus status)
    {
        var kind = status.State == TaskState.Cancelled ? HistoryKind.Cancelled : HistoryKind.Failed;
        var entry = NewEntry(kind, $"{status.Detail.Failure.Code}: {status.Detail.Failure.Message}");
        return entry with { Generation = status.Generation, Attempt = status.Attempt, Executor = status.Detail.Executor };
    }

    private string DescribeInputs(InputsValue inputs)
    {
        var tasks = cells.Definition!.Tasks;
        var names = inputs.Inputs.Take(ListedInputsMax).Select(DependencyOutcome.Of).Select(end =>
            $"{tasks.ElementAtOrDefault(end.Task)?.Id} ({(end.State == TaskState.Succeeded ? ShortHash(end.Hash) : EnumName.Of(end.State))})");
        return $"on {string.Join(", ", names)}{(inputs.Inputs.Count > ListedInputsMax ? $" and {inputs.Inputs.Count - ListedInputsMax} more" : "")}";
    }

    private static string ShortHash(ulong hash) => $"{hash >> 32:x8}";

    // `B` packs the generation and the attempt number, and `C` is the executor.
    private HistoryEntry OfAttempt(HistoryKind kind, string text) => NewEntry(kind, text) with
    {
        Generation = (int)(cell.Key.Subkey.B >> 32),
        Attempt = (int)(uint)cell.Key.Subkey.B,
        Executor = new NodeId(cell.Key.Subkey.C),
    };

    private HistoryEntry NewWorkflowEntry(HistoryKind kind, string text, string? by) =>
        NewEntry(kind, text) with
        {
            By = by ?? "",
            Task = cells.IsStep ? cells.PathOf(0) : cells.Parent?.PathOf(cells.Lineage!.Task) ?? "",
        };

    // An operator can correct a timestamp that a wrong clock put in the future (restamping), which leaves the token unchanged. The minimum
    // keeps the start from following the outcome.
    private HlcTimestamp StartTimestamp => new(Math.Min(Token, cell.Timestamp.Value));

    private HistoryEntry NewEntry(HistoryKind kind, string text) => new(cell.Timestamp, kind, CellPayloads.Clip(text, TextBytesMax));
}
