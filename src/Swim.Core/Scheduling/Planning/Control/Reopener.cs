using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Planning.Control;

/// <summary>
/// Carries out a manual retry. A finished task never changes within its generation, so each retried task gets a new generation, as does
/// each finished workflow that contains one.
/// </summary>
internal sealed class Reopener(ReplicaCall call, RunWriter writes)
{
    private const int ToldMax = 1_000;

    private int _told;

    public void Reopen(IReadOnlyList<Reopening> tasks)
    {
        // Parents come first. A workflow that is still running keeps its generation, so that a concurrent cancellation on another node
        // still applies.
        var ended = tasks.Select(static task => task.Cells).Distinct().Where(static cells => !cells.IsOpen).OrderBy(DepthOf).ToList();
        ended.ForEach(Activate);
        foreach (var task in tasks) Reopen(task);
    }

    /// <summary>Makes a finished workflow active again, in a new generation.</summary>
    public void Activate(WorkflowCells cells)
    {
        var entry = new PhaseEntry(cells.Generation + 1, WorkflowPhase.Active, StopCause.None) { Outer = cells.Parent?.Generation ?? 0 };
        writes.Write(new CellKey(cells.Id, CellKind.PhaseEntered, entry.Key), entry.Encode());
    }

    public static int DepthOf(WorkflowCells cells) => cells.Parent is { } parent ? 1 + DepthOf(parent) : 0;

    private void Reopen(Reopening one)
    {
        var (cells, task) = (one.Cells, one.Cells.Definition!.Tasks[one.Task]);
        var (status, given) = (cells.StatusOf(one.Task)!, StaleInputs.OfStatus(cells, task, evenCancelled: true)?.Inputs ?? []);
        // The idempotency keys of a workflow method don't depend on its generation.
        if (!task.IsReplayed) WriteKey(one, task, status);
        var stamp = writes.Tick();
        var next = new TaskStatus(status.Generation + 1, TaskState.Pending, 0, stamp, call.Self, TaskStatusDetail.Empty);
        var follows = status.Detail with { Token = stamp.Value, Result = default, Failure = TaskFailure.None };
        var resumes = one.KeepsChild || IsRescheduledDelay(cells, task, status);
        if (resumes) next = next with { State = TaskState.Running, Attempt = status.Attempt, Detail = follows };
        writes.WriteStatus(cells.Id, one.Task, stamp, next);
        if (resumes) writes.WriteInputs(ClaimedAttempt.Of(cells.Id, one.Task, next), NodeId.None, given);
    }

    // Only the status has a rescheduled delay's new time. If the delay started again, it would take its original time from the input.
    private static bool IsRescheduledDelay(WorkflowCells cells, TaskDefinition task, TaskStatus status) =>
        status.State == TaskState.Cancelled && cells.FollowedBy(task.Index, status) is FollowedWait && !task.Arguments.ContainsKey("event")
        && task.Flow.Section == Section.Tasks && task.DependsOn.All(earlier => cells.StatusOf(earlier)?.State == TaskState.Succeeded)
        && cells.Root!.OfKind(CellKind.Intervention).Any(cell => cell.Timestamp.PhysicalMs >= status.Detail.StartedUnixMs
            && CellPayloads.Read(cell, Intervention.Read).Kind == HistoryKind.Rescheduled);

    // Records which generation the idempotency key comes from, and the earliest generation whose late success still finishes the task.
    private void WriteKey(Reopening one, TaskDefinition task, TaskStatus ended)
    {
        var (next, hasSucceeded) = (ended.Generation + 1, ended.State == TaskState.Succeeded);
        var key = one.NewKey ? next : Generations.OfKey(one.Cells, one.Task, one.Cells.RoundOf(one.Task, ended));
        var since = one.NewKey || hasSucceeded ? next : Generations.Since(one.Cells, task, ended.Generation);
        var was = hasSucceeded ? EnumName.Of(ended.State) : FailureOf(one, ended);
        writes.Write(new CellKey(one.Cells.Id, CellKind.Reopened, Generations.KeyOf(one.Task, next, key, since)), Note.Encode(was));
    }

    // A failure without an attempt is stored only in the status, which the retry replaces. So it is copied to the history, as far as the
    // log record has space.
    private string FailureOf(Reopening one, TaskStatus ended)
    {
        const int CodeBytesMax = 32, MessageBytesMax = 512;
        var (failure, code) = (ended.Detail.Failure, CellPayloads.Clip(ended.Detail.Failure.Code, CodeBytesMax));
        return ++_told > ToldMax || one.Cells.EndsOf(one.Task, ended.Generation).Any(end => end.End.Failure == failure)
            ? code
            : $"{code} at {MomentText.Of(ended.Timestamp.PhysicalMs)} ({CellPayloads.Clip(failure.Message, MessageBytesMax)})";
    }
}
