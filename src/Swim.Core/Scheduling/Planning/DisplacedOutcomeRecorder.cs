using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Records the outcome that a task had before a merge replaced (displaced) it with another. A task has one status cell. If both sides of a
/// network partition finish the task, the merge keeps the winning status and overwrites the other. A client may have seen the losing
/// outcome, so it is saved in a <c>Displaced</c> cell for the merge report. A replaced success needs no record, because its result cell
/// remains. Every owner that had the outcome writes the same cell, and defers the write while <c>mayWrite</c> returns false.
/// </summary>
internal sealed partial class DisplacedOutcomeRecorder(TurnContext turn, CellStore store, RunWriter writes, Func<WorkflowId, bool> mayWrite)
{
    /// <summary>The maximum number of outcomes that wait to be written. Further outcomes are not reported.</summary>
    public const int PendingMax = 10_000;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    // The outcomes recorded since the last flush, and those that an earlier flush wasn't allowed to write.
    private readonly SortedDictionary<CellKey, DisplacedValue> _new = [];
    private readonly SortedDictionary<CellKey, DisplacedValue> _deferred = [];
    private long _retryTicks;

    /// <summary>The workflows for which an outcome still has to be written.</summary>
    public IEnumerable<WorkflowId> Workflows => _new.Keys.Concat(_deferred.Keys).Select(static key => key.Workflow);

    /// <summary>Records a failure or cancellation that this node is about to replace with a later generation.</summary>
    public static void RecordBeforeNewGeneration(RunWriter writes, WorkflowId workflow, int task, TaskStatus status)
    {
        // Rank 1 means failed or cancelled.
        if (status.Rank == 1) writes.Write(KeyOf(workflow, task, status), RunPayloads.Encode(ValueOf(status)));
    }

    /// <summary>Retries the deferred writes at the next flush. Call it when this node may have become able to write.</summary>
    public void ExpediteRetry() => _retryTicks = 0;

    /// <summary>
    /// Writes the recorded outcomes where possible. Deferred writes are retried once a second, and after <see cref="ExpediteRetry"/>.
    /// </summary>
    public void Flush()
    {
        // In the key of a task's cell, `Subkey.A` is the task's index.
        foreach (var (before, after) in store.TakeReplacedOutcomes())
            OnWinnerChanged(after.Key.Workflow, (int)after.Key.Subkey.A, before.Status, after.Status);
        if (_new.Count > 0) FlushNew();
        if (_deferred.Count == 0 || turn.Now.Ticks < _retryTicks) return;
        _retryTicks = turn.Now.After(RetryPeriod);
        foreach (var (key, value) in _deferred.ToList())
        {
            if (TryWrite(key, value)) _deferred.Remove(key);
        }
    }

    private static CellKey KeyOf(WorkflowId workflow, int task, TaskStatus outcome) =>
        new(workflow, CellKind.Displaced, CellPayloads.AttemptEndKey(task, outcome.Generation, outcome.Attempt, outcome.Detail.Executor));

    private static DisplacedValue ValueOf(TaskStatus outcome) =>
        new(outcome.Timestamp, outcome.Node, CellPayloads.Clip(outcome.Detail.Failure.Code, TaskOutcomeWriter.ErrorMessageBytesMax));

    private void OnWinnerChanged(WorkflowId workflow, int task, TaskStatus from, TaskStatus to)
    {
        Record(workflow, task, from);
        var name = store.TaskNameOf(workflow, task);
        turn.Outbox.Notify(new WinnerFlipped(workflow, name, from.State, from.Detail.Executor, to.State, to.Attempt, to.Detail.Executor));
    }

    private void Record(WorkflowId workflow, int task, TaskStatus outcome)
    {
        if (outcome.State == TaskState.Succeeded || _new.Count + _deferred.Count >= PendingMax) return;
        _new[KeyOf(workflow, task, outcome)] = ValueOf(outcome);
    }

    private void FlushNew()
    {
        foreach (var (key, value) in _new)
        {
            if (!TryWrite(key, value)) _deferred[key] = value;
        }

        _new.Clear();
    }

    // Returns false if the write must be retried later, and true if it was done or isn't needed.
    private bool TryWrite(CellKey key, DisplacedValue value)
    {
        var isStoredHere = turn.Placement.Holds(Buckets.BucketOf(key.Workflow.Place));
        if (isStoredHere && !mayWrite(key.Workflow)) return false;
        if (!isStoredHere || store.Find(key.Workflow) is not { } cells || cells.Find(key.Kind, key.Subkey) is not null) return true;

        // The upper half of subkey B is the generation. An outcome that a manual retry has replaced is not a merge conflict.
        var isRetried = Generations.LastRetry(cells, (int)key.Subkey.A) > (int)(key.Subkey.B >> 32);
        if (!isRetried) writes.Write(key, RunPayloads.Encode(value));
        return true;
    }
}
