using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;
using Swim.Core.Runs;
using Swim.Core.Runs.Activities;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Serves <c>GetCommand</c>, which reads a workflow and can long-poll. The reply is sent when the workflow has finished, when its view
/// differs from the one that the caller knows, or when the wait time is over.
/// </summary>
internal sealed class GetWaits(ReplicaCall call, CellStore store, ReplicationAcks acks, WorkflowFinder finder)
{
    private readonly WaitsByWorkflow<Wait> _waits = new();

    // For each finished workflow whose outcome isn't durable enough to show yet, the time at which this was first noticed.
    private readonly Dictionary<WorkflowId, long> _endedAt = [];
    private readonly FollowerLooks _looks = new(call, store);

    /// <summary>The number of workflows that callers are waiting for.</summary>
    public int Count => _waits.Count;

    public bool Has(WorkflowId workflow) => _waits.Of(workflow) is not null;

    public Reply? Serve(Origin asker, GetCommand get)
    {
        if (finder.Find(get) is null) return finder.WhyUnknown(get);
        _waits.Add(get.Id, new Wait(asker, call.Now.After(get.Wait), get));
        Review(get.Id);
        return null;
    }

    /// <summary>Returns the workflows in a bucket that callers are waiting for.</summary>
    public List<WorkflowId> InBucket(int bucket) => _waits.InBucket(bucket);

    /// <summary>Replies to the waits that are now satisfied. Call it when the workflow has changed, or has reached more owners.</summary>
    public void Review(WorkflowId workflow)
    {
        if (_waits.Of(workflow) is not { } waits || !call.MayTell(Buckets.BucketOf(workflow.Place))) return;
        if (store.Find(workflow)?.Follower is DerivedRun { IsRestingJob: true } && !WantsNews(waits)) return;
        if (store.Find(workflow) is { Run: { } run } cells) AnswerDue(cells, run, waits);
        // The workflow was deleted while a caller waited for its outcome to become durable.
        else Refuse(workflow, finder.WhyUnknown(waits[0].Get));
    }

    /// <summary>Replies to the waits that have timed out.</summary>
    public void Tend()
    {
        foreach (var workflow in _waits.All()) Review(workflow);
        _looks.Tend();
    }

    /// <summary>Rejects the waits in a bucket that this node has dropped, so that they are retried at one of the bucket's owners.</summary>
    public void OnDrop(int bucket)
    {
        foreach (var workflow in _waits.InBucket(bucket)) Refuse(workflow, OwnerRefusals.NotOwner);
    }

    private void Refuse(WorkflowId workflow, Refused refusal)
    {
        foreach (var wait in _waits.Of(workflow)!) wait.Asker.Answer(call, refusal);
        _waits.Remove(workflow);
        _endedAt.Remove(workflow);
    }

    private void AnswerDue(WorkflowCells cells, RunState run, List<Wait> waits)
    {
        if (run.Outcome.IsTerminal() || WantsNews(waits)) Answer(cells, run, waits);
    }

    // Most callers only wait for the workflow to finish, and need no reply before that.
    private bool WantsNews(List<Wait> waits) => waits.Exists(static wait => wait.Get.Known != 0) || AreSomeLate(waits);

    // Returns true if a lost push may have contained a cancellation, without which a cancelled task looks like a failure. The planner
    // doesn't wait for a writer that is up, because that writer may have lost the write too.
    private bool MayLackCause(WorkflowCells cells, RunState run)
    {
        if (run.Outcome is not (WorkflowState.Failed or WorkflowState.Partial) || run.CountOf(TaskState.Cancelled) == 0) return false;
        if (cells.Phase != WorkflowPhase.Active) return false;
        foreach (var write in cells.LastWrites)
        {
            if (write.Seq <= cells.Home!.Context.SeenUpTo(write.Writer)) continue;
            if (!call.Plans(cells) || (call.Placement.IsDown(write.Node) && call.Placement.OtherHolders.Contains(write.Node))) return true;
        }

        return false;
    }

    private void Answer(WorkflowCells cells, RunState run, List<Wait> waits)
    {
        if (Assertions.Enabled)
            Assertions.Check(call.MayTell(cells.Bucket), "a node with a full disk reveals only state that is in its log");
        using var holding = cells.TakeInHand();
        var (level, hasEnded) = (acks.LevelOf(cells), run.Outcome.IsTerminal());
        // An outcome isn't revealed until it is durable enough.
        if (hasEnded ? !IsDurableEnough(cells, level) : !_looks.TryLook(cells.Id, run, AreSomeLate(waits))) return;
        var isFollowed = waits.Exists(static wait => wait.Get.Known != 0);
        WorkflowView? view = null;
        ulong? fingerprint = null;
        waits.RemoveAll(TryAnswer);
        if (waits.Count == 0) _waits.Remove(cells.Id);

        WorkflowView Whole() => view ??= isFollowed ? WorkflowViews.OfFollowed(cells, run, level) : WorkflowViews.Of(cells, run, level);

        Reply ReplyTo(GetCommand get) => WorkflowViews.PartOf(cells, run, level, get) ?? _looks.Show(Whole(), get);

        bool HasNews(GetCommand get) => get.Known != 0 && get.Known != (fingerprint ??= _looks.FingerprintOf(Whole()));

        bool TryAnswer(Wait wait)
        {
            if (!hasEnded && !IsLate(wait) && !HasNews(wait.Get)) return false;
            // A schedule requests an empty page of tasks. It only needs to know that the run has finished, and not why.
            if (wait.Get.Page != (0, 0) && MayLackCause(cells, run)) wait.Asker.Answer(call, WorkflowFinder.Incomplete);
            else wait.Asker.Answer(call, Briefed(cells, ReplyTo(wait.Get)));
            return true;
        }
    }

    private Reply Briefed(WorkflowCells cells, Reply reply)
    {
        if (reply is not Shown shown) return reply;
        var brief = RunBriefs.Of(cells, TreeActivity.Of(cells, call.Now.WallMs).Due, withInput: true);
        if (cells.Definition!.Kind == WorkflowKind.Method)
            brief = (brief ?? new(RunActivity.None, 0, "", "")) with { IsMethod = true, Chain = cells.ChainView };
        return brief is null ? shown : shown with { View = shown.View with { Brief = brief } };
    }

    private bool AreSomeLate(List<Wait> waits)
    {
        foreach (var wait in waits)
        {
            if (IsLate(wait)) return true;
        }

        return false;
    }

    private bool IsLate(Wait wait) => call.Now.Ticks >= wait.Deadline;

    // A new outcome is shown once it is as durable as the submission requested. After the acknowledgment timeout, it is shown with the
    // level that it has reached.
    private bool IsDurableEnough(WorkflowCells cells, AckLevel level)
    {
        if (level < cells.Submission!.Ack.OrDefault() && !acks.LacksOnlyDownOwners(cells.Bucket, cells.LastWrites))
        {
            _endedAt.TryAdd(cells.Id, call.Now.Ticks);
            if (call.Now.Since(_endedAt[cells.Id]) < call.Settings.AckTimeout) return false;
        }

        _endedAt.Remove(cells.Id);
        return true;
    }

    private sealed record Wait(Origin Asker, long Deadline, GetCommand Get);
}
