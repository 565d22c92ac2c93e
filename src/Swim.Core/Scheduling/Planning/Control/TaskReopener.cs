using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Carries out a manual retry. A generation is one series of attempts, and a finished task never changes within its generation. So each
/// retried task gets a new generation, as does each finished workflow that contains one.
/// </summary>
internal sealed class TaskReopener(TurnContext turn, RunWriter writes)
{
    private const int DetailedFailuresMax = 1_000;

    // The number of failures described so far. Beyond `DetailedFailuresMax`, only their codes are recorded.
    private int _failureCount;

    public void Reopen(IReadOnlyList<TaskToReopen> tasks)
    {
        // Parents come first. A workflow that is still running keeps its generation, so that a concurrent cancellation on another node
        // still applies.
        var finished = tasks.Select(static task => task.Cells).Distinct().Where(static cells => !cells.IsOpen).OrderBy(DepthOf).ToList();
        finished.ForEach(Activate);
        foreach (var task in tasks) Reopen(task);
    }

    /// <summary>Makes a finished workflow active again, in a new generation.</summary>
    public void Activate(WorkflowCells cells)
    {
        var entry =
            new PhaseEntry(cells.Generation + 1, WorkflowPhase.Active, StopCause.None) { ParentGeneration = cells.Parent?.Generation ?? 0 };
        writes.Write(new CellKey(cells.Id, CellKind.PhaseEntered, entry.Key), entry.Encode());
    }

    public static int DepthOf(WorkflowCells cells) => cells.Parent is { } parent ? 1 + DepthOf(parent) : 0;

    private void Reopen(TaskToReopen reopening)
    {
        var (cells, task) = (reopening.Cells, reopening.Cells.Definition!.Tasks[reopening.Task]);
        var (status, inputs) =
            (cells.StatusOf(reopening.Task)!, StaleInputs.RecordedInputsOf(cells, task, evenCancelled: true)?.Inputs ?? []);
        // The idempotency keys of a workflow method don't depend on its generation.
        if (!task.IsReplayed) WriteRetryRecord(reopening, task, status);
        var timestamp = writes.NextTimestamp();
        var next = new TaskStatus(status.Generation + 1, TaskState.Pending, 0, timestamp, turn.Self, TaskStatusDetail.Empty);
        var runningDetail = status.Detail with { Token = timestamp.Value, Result = default, Failure = TaskFailure.None };
        var resumes = reopening.KeepsChild || IsRescheduledDelay(cells, task, status);
        if (resumes) next = next with { State = TaskState.Running, Attempt = status.Attempt, Detail = runningDetail };
        writes.WriteStatus(cells.Id, reopening.Task, timestamp, next);
        if (resumes) writes.WriteInputs(ClaimedAttempt.Of(cells.Id, reopening.Task, next), NodeId.None, inputs);
    }

    // Returns true for a cancelled delay that an operator had rescheduled, which must resume instead of starting again. Only its status has
    // the new time, and a new start would compute the original time from the input.
    private static bool IsRescheduledDelay(WorkflowCells cells, TaskDefinition task, TaskStatus status) =>
        status.State == TaskState.Cancelled && cells.TargetOf(task.Index, status) is WaitTarget && !task.Arguments.ContainsKey("event")
        && task.Flow.Section == Section.Tasks && task.DependsOn.All(earlier => cells.StatusOf(earlier)?.State == TaskState.Succeeded)
        && cells.Root!.OfKind(CellKind.Intervention).Any(cell => cell.Timestamp.PhysicalMs >= status.Detail.StartedUnixMs
            && CellPayloads.Read(cell, Intervention.Read).Kind == HistoryKind.Rescheduled);

    // Records which generation the idempotency key comes from, and the earliest generation whose late success still finishes the task.
    private void WriteRetryRecord(TaskToReopen reopening, TaskDefinition task, TaskStatus ended)
    {
        var (next, hasSucceeded) = (ended.Generation + 1, ended.State == TaskState.Succeeded);
        var key = reopening.NewKey
            ? next
            : Generations.KeyGenerationOf(reopening.Cells, reopening.Task, reopening.Cells.RoundOf(reopening.Task, ended));
        var since = reopening.NewKey || hasSucceeded ? next : Generations.FirstCountedGeneration(reopening.Cells, task, ended.Generation);
        var previousOutcome = hasSucceeded ? EnumName.Of(ended.State) : DescribeFailure(reopening, ended);
        writes.Write(new CellKey(reopening.Cells.Id, CellKind.Reopened, Generations.KeyOf(reopening.Task, next, key, since)),
            NotePayload.Encode(previousOutcome));
    }

    // A failure without an attempt is stored only in the status, which the retry replaces. So it is copied to the history, as far as the
    // log record has space.
    private string DescribeFailure(TaskToReopen reopening, TaskStatus ended)
    {
        const int CodeBytesMax = 32, MessageBytesMax = 512;
        var (failure, code) = (ended.Detail.Failure, CellPayloads.Clip(ended.Detail.Failure.Code, CodeBytesMax));
        return ++_failureCount > DetailedFailuresMax
            || reopening.Cells.EndsOf(reopening.Task, ended.Generation).Any(end => end.End.Failure == failure)
            ? code
            : $"{code} at {Rfc3339Text.Format(ended.Timestamp.PhysicalMs)} ({CellPayloads.Clip(failure.Message, MessageBytesMax)})";
    }
}
