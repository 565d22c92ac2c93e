using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Serves <c>GetCommand</c>, which reads a workflow and can long-poll. The reply is sent when the workflow has finished, when its view
/// differs from the one that the caller knows, or when the wait time is over.
/// </summary>
internal sealed class GetServer(TurnContext turn, CellStore store, ReplicationAcks acks, Pusher pusher, WorkflowFinder finder)
{
    private readonly WaitsByWorkflow<Wait> _waits = new();

    // The outcomes that aren't durable enough to show yet, each with the time at which this was first noticed. `FinishedMs` tells a retried
    // run's outcomes apart, because a replica may receive the retry and its result together.
    private readonly Dictionary<WorkflowId, (long FinishedMs, long SeenTicks)> _hiddenOutcomes = [];
    private readonly WatchTracker _watches = new(turn, store);

    /// <summary>The number of workflows that callers are waiting for.</summary>
    public int Count => _waits.Count;

    public bool Has(WorkflowId workflow) => _waits.Of(workflow) is not null;

    public Reply? Serve(CommandOrigin caller, GetCommand get)
    {
        if (finder.Find(get) is null) return RedirectOf(get) ?? finder.RejectUnknown(get);
        _waits.Add(get.Id, new Wait(caller, turn.Now.After(get.Wait), get));
        Reevaluate(get.Id);
        return null;
    }

    /// <summary>Returns the workflows in a bucket that callers are waiting for.</summary>
    public List<WorkflowId> InBucket(int bucket) => _waits.InBucket(bucket);

    /// <summary>Replies to the waits that are now satisfied. Call it when the workflow has changed, or has reached more owners.</summary>
    public void Reevaluate(WorkflowId workflow)
    {
        if (_waits.Of(workflow) is not { } waits || !turn.MayServeReads(Buckets.BucketOf(workflow.Place))) return;
        if (turn.Placement.Withdrawn.Contains(turn.Self))
        {
            RejectAll(workflow, static _ => OwnerRejections.NotOwner);
            return;
        }

        if (_hiddenOutcomes.ContainsKey(workflow) && store.Find(workflow)?.Run?.Outcome.IsTerminal() != true)
            _hiddenOutcomes.Remove(workflow);
        if (store.Find(workflow)?.Observer is DerivedRun { IsIdleJob: true } && !MayNeedEarlyReply(waits)) return;
        if (store.Find(workflow) is { Run: { } run } cells) ReplyIfDue(cells, run, waits);
        // The workflow was deleted while a caller waited for its outcome to become durable.
        else RejectAll(workflow, get => RedirectOf(get) ?? finder.RejectUnknown(get));
    }

    /// <summary>Replies to the waits that have timed out.</summary>
    public void OnTick()
    {
        foreach (var workflow in _waits.All()) Reevaluate(workflow);
        _watches.OnTick();
    }

    /// <summary>Rejects the waits in a bucket that this node has dropped, so that they are retried at one of the bucket's owners.</summary>
    public void OnDrop(int bucket)
    {
        foreach (var workflow in _waits.InBucket(bucket)) RejectAll(workflow, static _ => OwnerRejections.NotOwner);
    }

    private Refused? RedirectOf(GetCommand get) => get.FollowsChain ? finder.RedirectAlongChain(get) : null;

    private void RejectAll(WorkflowId workflow, Func<GetCommand, Refused> rejectionOf)
    {
        foreach (var wait in _waits.Of(workflow)!) wait.Caller.SendReply(turn, rejectionOf(wait.Get));
        _waits.Remove(workflow);
        _hiddenOutcomes.Remove(workflow);
    }

    private void ReplyIfDue(WorkflowCells cells, RunState run, List<Wait> waits)
    {
        if (run.Outcome.IsTerminal() || MayNeedEarlyReply(waits)) ReplyToDueWaits(cells, run, waits);
    }

    // Most callers only wait for the workflow to finish, and need no reply before that.
    // `Known` is the fingerprint of the view that a watching caller already has, or 0 for any other caller.
    private bool MayNeedEarlyReply(List<Wait> waits) => waits.Exists(static wait => wait.Get.Known != 0) || HasExpiredWait(waits);

    // Returns true if the workflow seems to have failed, but may really have been cancelled. That is possible if it has cancelled tasks
    // although no stop is recorded, and this node is missing some writes of a node that wrote to it. If this node is the planner, it only
    // waits for a writer that is down, because a writer that is up may have lost the write too.
    private bool MayBeMissingCancellation(WorkflowCells cells, RunState run)
    {
        if (run.Outcome is not (WorkflowState.Failed or WorkflowState.Partial) || run.CountOf(TaskState.Cancelled) == 0) return false;
        if (cells.Phase != WorkflowPhase.Active) return false;
        foreach (var write in cells.LastWrites)
        {
            if (write.Seq <= cells.OwningBucket!.Context.SeenUpTo(write.Writer)) continue;
            if (!turn.Plans(cells) || (turn.Placement.IsDown(write.Node) && turn.Placement.OtherHolders.Contains(write.Node))) return true;
        }

        return false;
    }

    private void ReplyToDueWaits(WorkflowCells cells, RunState run, List<Wait> waits)
    {
        if (Assertions.Enabled)
            Assertions.Check(turn.MayServeReads(cells.Bucket), "a node with a full disk reveals only state that is in its log");
        using var subjectScope = cells.BeginWorkScope();
        var (level, hasFinished) = (acks.LevelOf(cells), run.Outcome.IsTerminal());
        // An outcome isn't revealed until it is durable enough. For an open workflow, `TryBeginCheck` limits how often the view is rebuilt.
        if (hasFinished ? !IsDurableEnough(cells, level) : !_watches.TryBeginCheck(cells.Id, run, HasExpiredWait(waits))) return;
        var isWatched = waits.Exists(static wait => wait.Get.Known != 0);
        WorkflowView? view = null;
        ulong? fingerprint = null;
        waits.RemoveAll(TryReply);
        if (waits.Count == 0) _waits.Remove(cells.Id);

        WorkflowView FullView() => view ??= isWatched ? WorkflowViews.OfWatched(cells, run, level) : WorkflowViews.Of(cells, run, level);

        Reply ReplyTo(GetCommand get) => WorkflowViews.PartOf(cells, run, level, get) ?? _watches.ToReply(FullView(), get);

        bool HasChanged(GetCommand get) => get.Known != 0 && get.Known != (fingerprint ??= _watches.FingerprintOf(FullView()));

        bool TryReply(Wait wait)
        {
            if (!hasFinished && !IsExpired(wait) && !HasChanged(wait.Get)) return false;
            // A schedule requests an empty page of tasks. It only needs to know that the run has finished, and not why.
            var rejection = RedirectOf(wait.Get)
                ?? (wait.Get.Page != (0, 0) && MayBeMissingCancellation(cells, run) ? WorkflowFinder.Incomplete : null);
            wait.Caller.SendReply(turn, rejection ?? WithBrief(cells, ReplyTo(wait.Get)));
            return true;
        }
    }

    private Reply WithBrief(WorkflowCells cells, Reply reply)
    {
        if (reply is not Shown shown) return reply;
        var brief = RunBriefs.Of(cells, TreeActivity.Of(cells, turn.Now.WallMs).Due, withInput: true);
        if (cells.Definition!.Kind == WorkflowKind.Method)
            brief = (brief ?? new(RunActivity.None, 0, "", "")) with { IsMethod = true, Chain = cells.ChainView };
        return brief is null ? shown : shown with { View = shown.View with { Brief = brief } };
    }

    private bool HasExpiredWait(List<Wait> waits)
    {
        foreach (var wait in waits)
        {
            if (IsExpired(wait)) return true;
        }

        return false;
    }

    private bool IsExpired(Wait wait) => turn.Now.Ticks >= wait.Deadline;

    // A new outcome is shown once it is as durable as the submission requested. After the acknowledgment timeout, it is shown with the
    // level that it has reached.
    private bool IsDurableEnough(WorkflowCells cells, AckLevel level)
    {
        if (level < cells.Submission!.Ack.OrDefault() && !acks.LacksOnlyDownOwners(cells.Bucket, cells.LastWrites))
        {
            var finishedMs = DerivedRun.Of(cells).Summary!.FinishedMs;
            if (!_hiddenOutcomes.TryGetValue(cells.Id, out var hidden) || hidden.FinishedMs != finishedMs)
            {
                _hiddenOutcomes[cells.Id] = hidden = (finishedMs, turn.Now.Ticks);
                pusher.Expedite(cells.Bucket, cells.Submission.Ack);
            }

            if (turn.Now.Since(hidden.SeenTicks) < turn.Settings.AckTimeout) return false;
        }

        _hiddenOutcomes.Remove(cells.Id);
        return true;
    }

    private sealed record Wait(CommandOrigin Caller, long Deadline, GetCommand Get);
}
