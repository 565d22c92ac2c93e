using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Control;

namespace Swim.Core.Planning;

/// <summary>
/// Records the outcome that a task had before a merge replaced it with another. A client may have seen that outcome, so the merge report
/// must show it, although its status cell is overwritten. A replaced success needs no record, because its result cell remains. Every owner
/// that had the outcome writes the same cell, and defers the write while it isn't allowed to write.
/// </summary>
internal sealed partial class DisplacedEnds(ReplicaCall call, CellStore store, RunWriter writes, Func<WorkflowId, bool> mayWrite)
{
    /// <summary>The maximum number of outcomes that wait to be written. Further outcomes are not reported.</summary>
    public const int WaitingMax = 10_000;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<CellKey, DisplacedValue> _noted = [];
    private readonly SortedDictionary<CellKey, DisplacedValue> _waiting = [];
    private long _retryAt;

    /// <summary>The workflows for which an outcome still has to be written.</summary>
    public IEnumerable<WorkflowId> Workflows => _noted.Keys.Concat(_waiting.Keys).Select(static key => key.Workflow);

    /// <summary>Records a failure or cancellation that this node is about to replace with a later generation.</summary>
    public static void Keep(RunWriter writes, WorkflowId workflow, int task, TaskStatus status)
    {
        if (status.Rank == 1) writes.Write(KeyOf(workflow, task, status), RunPayloads.Encode(ValueOf(status)));
    }

    /// <summary>Retries the deferred writes at the next flush. Call it when this node may have become able to write.</summary>
    public void LookAgain() => _retryAt = 0;

    /// <summary>
    /// Writes the recorded outcomes where possible. Deferred writes are retried once a second, and after <see cref="LookAgain"/>.
    /// </summary>
    public void Settle()
    {
        foreach (var (before, after) in store.TakeFlips()) OnFlip(after.Key.Workflow, (int)after.Key.Subkey.A, before.Status, after.Status);
        if (_noted.Count > 0) SettleNoted();
        if (_waiting.Count == 0 || call.Now.Ticks < _retryAt) return;
        _retryAt = call.Now.After(RetryPeriod);
        foreach (var (key, value) in _waiting.ToList())
        {
            if (TryWrite(key, value)) _waiting.Remove(key);
        }
    }

    private static CellKey KeyOf(WorkflowId workflow, int task, TaskStatus end) =>
        new(workflow, CellKind.Displaced, CellPayloads.AttemptEndKey(task, end.Generation, end.Attempt, end.Detail.Executor));

    private static DisplacedValue ValueOf(TaskStatus end) =>
        new(end.Timestamp, end.Node, CellPayloads.Clip(end.Detail.Failure.Code, TaskEnds.ErrorMessageBytesMax));

    private void OnFlip(WorkflowId workflow, int task, TaskStatus from, TaskStatus to)
    {
        Note(workflow, task, from);
        var name = store.NameOf(workflow, task);
        call.Outbox.Notify(new WinnerFlipped(workflow, name, from.State, from.Detail.Executor, to.State, to.Attempt, to.Detail.Executor));
    }

    private void Note(WorkflowId workflow, int task, TaskStatus end)
    {
        if (end.State == TaskState.Succeeded || _noted.Count + _waiting.Count >= WaitingMax) return;
        _noted[KeyOf(workflow, task, end)] = ValueOf(end);
    }

    private void SettleNoted()
    {
        foreach (var (key, value) in _noted)
        {
            if (!TryWrite(key, value)) _waiting[key] = value;
        }

        _noted.Clear();
    }

    // Returns false if the write must be retried later, and true if it was done or isn't needed.
    private bool TryWrite(CellKey key, DisplacedValue value)
    {
        var isMine = call.Placement.Holds(Buckets.BucketOf(key.Workflow.Place));
        if (isMine && !mayWrite(key.Workflow)) return false;
        if (!isMine || store.Find(key.Workflow) is not { } cells || cells.Find(key.Kind, key.Subkey) is not null) return true;

        // The upper half of subkey B is the generation. An outcome that a manual retry has replaced is not a merge conflict.
        var isRetried = Generations.LastRetry(cells, (int)key.Subkey.A) > (int)(key.Subkey.B >> 32);
        if (!isRetried) writes.Write(key, RunPayloads.Encode(value));
        return true;
    }
}
