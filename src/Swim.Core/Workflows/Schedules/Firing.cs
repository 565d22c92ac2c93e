using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Schedules;

/// <summary>Sends a command to the owners of its bucket, as a client would, and passes the reply to the callback.</summary>
internal delegate void Asking(BucketCommand command, Action<Reply> then);

/// <summary>
/// Handles one due occurrence of a schedule. It checks whether an earlier run is still open and applies the overlap policy, then submits
/// the run, and only then records the occurrence in the schedule's progress. Any owner can safely repeat each step, because the run's
/// idempotency key contains the occurrence's time. <paramref name="done"/> is called once, with the reason why the occurrence has to wait,
/// or with null.
/// </summary>
internal sealed class Firing(
    ReplicaCall call, CellStore store, RunWriter writes, Asking ask, ScheduleState schedule, DueTick due, Action<string?> done)
{
    private readonly OverlapPolicy _overlap = schedule.Stored.Timing.Overlap;
    private readonly string _namespace = schedule.Cells.Submission!.Namespace;
    private readonly string _tick = MomentText.Of(due.TickMs);

    // The timestamp of the progress cell when this firing started.
    private readonly HlcTimestamp? _noted = NotedAt(schedule.Cells);

    // The earlier runs that remain to be checked for an overlap.
    private readonly Queue<WorkflowId> _earlier = [];
    private readonly List<WorkflowId> _triggered = [.. TriggeredRuns.Of(schedule.Cells)];
    private Dot[] _version = VersionOf(schedule.Cells);
    private WorkflowId _last = schedule.Progress.Run;
    private WorkflowId? _cancelled;
    private HashSet<WorkflowId>? _holders;

    /// <summary>Returns false for a tool that needs a worker and has none.</summary>
    public required Predicate<string> IsServed { get; init; }

    /// <summary>
    /// Returns false while this node may not write to the schedule's bucket. That can change while the firing waits for a reply.
    /// </summary>
    public required Func<bool> MayWrite { get; init; }

    // False if the schedule was paused, replaced or otherwise changed while the firing waited for a reply.
    private bool IsCurrent =>
        MayWrite() && store.Find(schedule.Cells.Id) is { } cells && cells == schedule.Cells && VersionOf(cells).SequenceEqual(_version);

    public void Begin()
    {
        if (_overlap != OverlapPolicy.Allow)
        {
            // A backfill may have run this same occurrence, which doesn't overlap with itself.
            var own = WorkflowId.PlaceOf(_namespace, Timetables.KeyOf(schedule.Stored.Name, _tick));
            foreach (var run in schedule.Unnoted(due).Where(HasMostOwners).Prepend(_last))
            {
                if (run != default && run.Place != own) _earlier.Enqueue(run);
            }

            foreach (var run in _triggered.Where(HasMostOwners)) _earlier.Enqueue(run);
        }

        LookAtNext();
    }

    // Every manual trigger writes the `LastRun` cell. If that counted as a change, frequent triggers could restart the occurrence
    // indefinitely.
    private static Dot[] VersionOf(WorkflowCells cells) =>
        [.. cells.All.Where(static cell => cell.Key.Kind != CellKind.LastRun).Select(static cell => cell.Dot)];

    private static HlcTimestamp? NotedAt(WorkflowCells cells) => cells.Find(CellKind.ScheduleProgress, default)?.Timestamp;

    // Only a majority of a run's owners, or one node in a cluster of two, can report that the run doesn't exist.
    private bool HasMostOwners(WorkflowId run)
    {
        var homes = call.Placement.Map.HomeOwners(Buckets.BucketOf(run.Place)).ToArray();
        return 2 * homes.Count(call.Placement.IsDown) < homes.Length || call.Placement.Partner is not null;
    }

    private void LookAtNext()
    {
        if (_earlier.TryDequeue(out var run)) LookAt(run);
        else if (_cancelled is { } cancelled) WaitFor(cancelled);
        else Submit();
    }

    private void LookAt(WorkflowId run) =>
        ask(new GetCommand(_namespace, run, TimeSpan.Zero) { Page = (0, 0) }, reply => OnSeen(run, reply));

    // If the last recorded run can't be read, the occurrence waits. Unrecorded and manually triggered runs are rare, so the occurrence
    // doesn't wait for their owners.
    private void OnSeen(WorkflowId run, Reply reply)
    {
        if (!IsCurrent) done(null);
        else if (IsUnreadable(reply)) PassOver(run, reply);
        else if (reply is Refused { Reason: not RefusalReason.NotFound } refusal && (run.Place == _last.Place || call.IsDiskFull))
            done($"The last run cannot be seen. {refusal.Message}");
        else if (reply is Shown { View: var view } shown && !view.State.IsTerminal()) OnOpen(run, shown);
        else if (reply is Shown { View.SupersededBy: { } holder } && (holder < run || MayFollowUp(run, holder))) LookAt(holder);
        else PassOver(run, reply);
    }

    // A run normally loses its key only to a lower ID, but a workflow method that has started keeps it against one. Each such holder is
    // followed only once, so that the search terminates.
    private bool MayFollowUp(WorkflowId run, WorkflowId holder) => holder.Place == run.Place && (_holders ??= []).Add(holder);

    // Only finished workflows are in history files, so an unreadable run can't overlap.
    private static bool IsUnreadable(Reply reply) => reply is Refused { Code: "HISTORY_UNREADABLE" };

    private bool IsTriggered(WorkflowId run) => _triggered.Exists(one => one.Place == run.Place);

    // A triggered run that has finished is removed from the list, so that later occurrences don't check it again.
    private void PassOver(WorkflowId run, Reply reply)
    {
        var isGone = reply is Refused { Reason: RefusalReason.NotFound } && !TriggeredRuns.MayBeOnItsWay(call, schedule.Cells, run);
        TriggeredRuns.Remove(writes, schedule.Cells, one => reply is Shown ? one.Place == run.Place : isGone && one == run);
        _version = VersionOf(schedule.Cells);
        LookAtNext();
    }

    // A run of an earlier version of the schedule may wait for a handler that was removed with that version. Such a run isn't cancelled,
    // but must not block the schedule forever. If the current version has no workers either, they may all be restarting, so the run still
    // counts.
    private void OnOpen(WorkflowId run, Shown shown)
    {
        var isInLine = due.IsInLine || (!IsTriggered(run) && schedule.IsCatchingUp(due, shown.View.CreatedUnixMs));
        var mustCancel = _overlap == OverlapPolicy.CancelRunning && !isInLine && shown.View.State != WorkflowState.RollingBack;
        if (mustCancel || !IsOfEarlierVersion(run) || !schedule.Stored.Tools.All(IsServed.Invoke)) OnOverlap(run, isInLine);
        else new StrandedRunCheck(ask, _namespace, IsServed, OnChecked).LookAt(run);

        void OnChecked(bool isStranded)
        {
            if (!IsCurrent) done(null);
            else if (call.IsDiskFull) done(DiskFull.CannotSay.Message);
            else if (isStranded) PassOver(run, shown);
            else OnOverlap(run, isInLine);
        }
    }

    private bool IsOfEarlierVersion(WorkflowId run) => schedule.Submission(_tick) is { } own && own.Id.Content != run.Content;

    private void OnOverlap(WorkflowId open, bool isInLine)
    {
        if (!IsTriggered(open)) _last = open;
        if (isInLine || _overlap == OverlapPolicy.Queue) WaitFor(open);
        else if (_overlap == OverlapPolicy.Skip) Skip(open);
        else ask(new CancelCommand(_namespace, open), _ => OnCancelled(open));
    }

    private void Skip(WorkflowId open)
    {
        call.Outbox.Notify(new TickOverlapped(_namespace, schedule.Stored.Name, call.Now.WallMs, open));
        Finish(null);
    }

    // All open runs are cancelled before any is awaited. Otherwise frequent triggers could block the occurrence forever.
    private void OnCancelled(WorkflowId run)
    {
        _cancelled ??= run;
        LookAtNext();
    }

    private void WaitFor(WorkflowId open)
    {
        if (_overlap == OverlapPolicy.Queue && !due.IsBackfill && !schedule.Progress.IsQueueing)
            Write(schedule.Progress with { IsQueueing = true });
        done($"Waits for the end of {open}.");
    }

    private void Submit()
    {
        if (schedule.Submission(_tick) is not { } submit) done("Its document has not arrived on this node yet.");
        else ask(submit, OnSubmitted);
    }

    // The key is already taken if an earlier version of the schedule ran this occurrence.
    private void OnSubmitted(Reply reply)
    {
        if (reply is Refused { Reason: not RefusalReason.AlreadyExists } refusal && !IsKeyOfUnreadableRun(refusal))
            done($"{refusal.Code}: {refusal.Message}");
        else Finish((reply as Submitted)?.Id ?? (reply as Refused)?.Holder ?? _last);
    }

    // This rejection is final only if no other owner has the run. If another owner may reply later, the occurrence waits.
    private static bool IsKeyOfUnreadableRun(Refused refusal) => refusal.Reason == RefusalReason.FailedPrecondition && IsUnreadable(refusal);

    // The run is recorded even after a pause or a new version of the schedule. But it must not overwrite progress that another owner, or a
    // new schedule with the same name, has written in the meantime.
    private void Finish(WorkflowId? run)
    {
        if (MayWrite() && store.Find(schedule.Cells.Id) is { Submission: not null } cells && NotedAt(cells) == _noted)
            Write(schedule.After(due, run) with { Run = run ?? _last });
        done(null);
    }

    private void Write(ScheduleProgress progress)
    {
        // The progress cell's timestamp serves as the time of its run. This write changes that timestamp, so the time is saved first.
        if (progress.Run == schedule.Progress.Run)
            LastRunCell.Write(writes, schedule.Cells, LastRunCell.Read(schedule.Cells, progress.Run));
        ProgressCells.Write(call, writes, schedule.Cells, progress, due.IsBackfill);
    }
}
