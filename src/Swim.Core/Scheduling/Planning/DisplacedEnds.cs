using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Control;

namespace Swim.Core.Planning;

/// <summary>
/// Keeps which end a task had before another took its place, for the merge report: somebody may have been shown it, and its status is gone. Of a success the result tells.
/// Each owner that held the end writes the same; what comes while this node may not write waits until it may.
/// </summary>
internal sealed partial class DisplacedEnds(ReplicaCall call, CellStore store, RunWriter writes, Func<WorkflowId, bool> mayWrite)
{
    /// <summary>Ends that wait at most; of more than that nothing is told.</summary>
    public const int WaitingMax = 10_000;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<CellKey, DisplacedValue> _noted = [];
    private readonly SortedDictionary<CellKey, DisplacedValue> _waiting = [];
    private long _retryAt;

    /// <summary>Those in which something is still to be written.</summary>
    public IEnumerable<WorkflowId> Workflows => _noted.Keys.Concat(_waiting.Keys).Select(static key => key.Workflow);

    /// <summary>This node is about to replace a status by a later generation.</summary>
    public static void Keep(RunWriter writes, WorkflowId workflow, int task, TaskStatus status)
    {
        if (status.Rank == 1) writes.Write(KeyOf(workflow, task, status), RunPayloads.Encode(ValueOf(status)));
    }

    /// <summary>This node may write now where it could not before.</summary>
    public void LookAgain() => _retryAt = 0;

    /// <summary>Writes what can be written now. What has to wait is looked at once a second, and after <see cref="LookAgain"/>.</summary>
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

    // True when there is nothing left to do.
    private bool TryWrite(CellKey key, DisplacedValue value)
    {
        var isMine = call.Placement.Holds(Buckets.BucketOf(key.Workflow.Place));
        if (isMine && !mayWrite(key.Workflow)) return false;
        if (!isMine || store.Find(key.Workflow) is not { } cells || cells.Find(key.Kind, key.Subkey) is not null) return true;
        var isRetried = Generations.LastRetry(cells, (int)key.Subkey.A) > (int)(key.Subkey.B >> 32);
        if (!isRetried) writes.Write(key, RunPayloads.Encode(value));
        return true;
    }
}
