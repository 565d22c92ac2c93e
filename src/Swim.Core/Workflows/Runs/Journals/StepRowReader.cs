using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds the rows for one page of <c>ListSteps</c>, which shows the steps of a workflow method's run. It decodes each decision once, and
/// counts the bytes that it reads and returns, so that the caller can end the page at a limit.
/// </summary>
internal sealed class StepRowReader(WorkflowCells run, bool withWholeValues)
{
    private const int ReadBytesMax = 8 << 20;
    private const int ValueBytesMax = 1_024;
    private const int MessageBytesMax = 512;

    private readonly Dictionary<ulong, Decision> _decisionCache = [];
    private readonly SensitiveMask? _runMask = RunMasks.Of(run);

    // The mask for the row that is being read.
    private SensitiveMask? _mask;
    private long _readBytes;
    private long _returnedBytes;

    /// <summary>True once the page has reached a size limit.</summary>
    public bool IsFull => _readBytes >= ReadBytesMax || _returnedBytes >= JournalLimits.PageBytes;

    public StepRow Read(Step step)
    {
        var headers = step.HasEvent ? StepHeaders.OfSignal(run, step) : default;
        var declared = RunMasks.DeclaredFor(run, step.Name);
        _mask = headers.IsEmpty && declared.Length == 0 ? _runMask : RunMasks.Of(run, headers, declared);
        var row = step.Child is { } id
            ? OfCall(step, run.Child(id))
            : step.IsMessage ? OfMessage(step)
            : new StepRow(step.View, step.AwaitsEvent ? StepRowKind.Event : StepRowKind.Delay, StepRowState.Waiting)
            {
                DueMs = step.DeadlineMs,
            };

        // A message is delivered even if its step is cancelled, so its row keeps showing the delivery.
        if (step is not ({ State: StepState.Open } or { State: StepState.Stopped, IsMessage: true }))
            row = WithOutcome(row, step, run.Method!.Chain.Committed[step.ClosedIn - 1]);
        if (step.ReplyEntry > 0) row = WithReply(row, step, run.Method!.Chain.Committed[step.ReplyEntry - 1]);
        row = row with
        {
            StartedMs = TimeOf(step.OpenedBy),
            Message = withWholeValues ? row.Message : CellPayloads.Clip(row.Message, MessageBytesMax),
        };
        _returnedBytes += row.Size;
        return row;
    }

    private StepRow OfMessage(Step step)
    {
        var send = DecisionOf(step.OpenedBy).Commands.ElementAtOrDefault(step.CommandIndex);
        var row = new StepRow(step.View, StepRowKind.Message, StepRowState.Queued)
        {
            Arguments = ToShownValue(send?.Json ?? default),
            DueMs = send?.DeadlineMs ?? 0,
        };
        var cell = DeliveryRecord.FindCell(run, step.Key);
        var record = cell is null ? null : DeliveryRecord.Of(cell);
        if (record is { Run: var recipient } && recipient != default) row = row with { View = row.View with { Child = recipient } };
        var isOpen = step.State == StepState.Open;
        return record?.OutcomeIn(run.Method!.Journal.Generation) switch
        {
            { } outcome => row with
            {
                State = isOpen ? StepRowState.Ended : outcome.Code.Length > 0 ? StepRowState.Failed : StepRowState.Succeeded,
                FinishedMs = cell!.Timestamp.PhysicalMs,
                Result = ToShownValue(outcome.Json),
                Code = outcome.Code,
                Message = outcome.Message,
            },
            _ when !isOpen && (record?.Stage == DeliveryStage.Stored || !run.IsOpen) => row with { State = StepRowState.Cancelled },
            _ when step.DeliveryError is { } error => WithFailure(row, StepRowState.Retrying, error),
            _ => record is null ? row : row with { State = StepRowState.Waiting },
        };
    }

    private StepRow OfCall(Step step, WorkflowCells? child)
    {
        var call = DecisionOf(step.OpenedBy).Commands.ElementAtOrDefault(step.CommandIndex);
        var row = new StepRow(step.View, StepRowKind.Task, StepRowState.Queued)
        {
            Arguments = ToShownValue(StepArgumentJson.Of(call?.Json ?? default)),
        };
        if (child is null) return row;
        _readBytes += child.Submission!.Definition.Length;
        var isOpen = step.State == StepState.Open;
        if (child.Definition is { Kind: WorkflowKind.Job, IsDelayed: false }) return WithTask(row, child, isOpen);

        // The child of a flow call has a single task, which runs the flow as a further child.
        row = child.Definition!.Kind != WorkflowKind.Method
            ? row with { Kind = StepRowKind.Flow, View = row.View with { Child = child.ChildIdOf(0) ?? child.Id } }
            : row with { Kind = StepRowKind.Method };
        return isOpen ? WithWorkflow(row, child) : row;
    }

    private StepRow WithTask(StepRow row, WorkflowCells child, bool isOpen)
    {
        if (child.StatusOf(0) is not { } status) return row;
        row = row with { Attempt = status.Attempt, FinishedMs = status.State.IsTerminal() ? status.Timestamp.PhysicalMs : 0 };
        if (!isOpen) return row;
        var dueMs = status.Detail.RetryAtUnixMs;
        return status.State switch
        {
            TaskState.Pending => row,
            TaskState.Claimed or TaskState.Running => row with { State = StepRowState.Running },
            TaskState.RetryWait when status.Attempt == 0 || child.IsSnoozed(0, status) =>
                row with { State = StepRowState.Waiting, DueMs = dueMs },
            TaskState.RetryWait => WithFailure(row, StepRowState.Retrying, status.Detail.Failure) with { DueMs = dueMs },
            TaskState.Succeeded => row with { State = StepRowState.Ended, Result = ResultOf(child) },
            _ => WithFailure(row, StepRowState.Ended, status.Detail.Failure),
        };
    }

    // The tree below the child isn't examined, because it can have any size.
    private StepRow WithWorkflow(StepRow row, WorkflowCells child)
    {
        var summary = DerivedRun.Of(child).Summary!;
        if (!summary.Outcome.IsTerminal())
            return child.Method?.BlockReason is { } block
                ? WithFailure(row, StepRowState.Blocked, block)
                : row with { State = StepRowState.Running };
        row = row with { State = StepRowState.Ended, FinishedMs = summary.FinishedMs, Result = ResultOf(child) };
        return summary.Failure?.Details is { } failure ? row with { Code = failure.Code, Message = failure.Message } : row;
    }

    // The outcome is taken from the journal, which has what the method saw. A merge may have changed the child's outcome since.
    private StepRow WithOutcome(StepRow row, Step step, JournalEntry entry)
    {
        if (row.FinishedMs == 0) row = row with { FinishedMs = TimeOf(entry) };
        if (step.State == StepState.Stopped) return row with { State = StepRowState.Cancelled };
        return DecisionOf(entry).Inputs.FirstOrDefault(input => input.Step == step.Number) switch
        {
            { Kind: InputKind.Failed } failed => row with { State = StepRowState.Failed, Code = failed.Code, Message = failed.Message },
            { Kind: InputKind.Due } when step.AwaitsEvent => row with { State = StepRowState.TimedOut },
            var input => row with { State = StepRowState.Succeeded, Result = ToShownValue(input?.Json ?? default) },
        };
    }

    // A request that was rejected as unreadable has a cancelled wait without a result, so its payload is taken from the decision.
    private StepRow WithReply(StepRow row, Step wait, JournalEntry entry)
    {
        var decision = DecisionOf(entry);
        if (decision.Commands.FirstOrDefault(command => command.Kind == CommandKind.Reply && command.Step == wait.Number) is not { } reply)
            return row;
        var payload = row.Result ?? ToShownValue(decision.Inputs.FirstOrDefault(input => input.Step == wait.Number)?.Json ?? default);
        return wait.HasErrorReply
            ? row with { Result = payload, State = StepRowState.Failed, Code = reply.Code, Message = reply.Message }
            : row with { Result = payload, Reply = ToShownValue(reply.Json) };
    }

    private static StepRow WithFailure(StepRow row, StepRowState state, TaskFailure failure) =>
        row with { State = state, Code = failure.Code, Message = failure.Message };

    private StepValueView? ResultOf(WorkflowCells child)
    {
        var result = child.ResultOf(0) ?? default;
        _readBytes += result.Length;
        return ToShownValue(result);
    }

    // Returns a value for display. A large value is represented only by its length and a summary, unless whole values were requested.
    private StepValueView? ToShownValue(ReadOnlyMemory<byte> json)
    {
        if (json.IsEmpty) return null;
        var isWhole = withWholeValues || json.Length <= ValueBytesMax;
        var shown = _mask is null ? json : isWhole ? _mask.HideInJson(json.Span) : _mask.HideInStart(json.Span);
        return new(isWhole ? shown : default, isWhole ? shown.Length : json.Length, InputSummary.Of(shown.Span));
    }

    private long TimeOf(JournalEntry entry) => run.Find(CellKind.JournalEntry, entry.Key)!.Timestamp.PhysicalMs;

    private Decision DecisionOf(JournalEntry entry)
    {
        if (_decisionCache.TryGetValue(entry.Id, out var cached)) return cached;
        _readBytes += entry.BodyBytes;
        return _decisionCache[entry.Id] = StoredDecision.Of(run, entry).Decision;
    }
}
