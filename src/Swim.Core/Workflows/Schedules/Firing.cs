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

/// <summary>Gives a command like a client, and is told its answer.</summary>
internal delegate void Asking(BucketCommand command, Action<Reply> then);

/// <summary>
/// Handles one tick: looks at the last run, submits, and only then notes the tick. Each step may be repeated, by any owner. <paramref
/// name="done"/> is told why the tick has to wait, or null.
/// </summary>
internal sealed class Firing(
    ReplicaCall call, CellStore store, RunWriter writes, Asking ask, ScheduleState schedule, DueTick due, Action<string?> done)
{
    private readonly OverlapPolicy _overlap = schedule.Stored.Timing.Overlap;
    private readonly string _namespace = schedule.Cells.Submission!.Namespace;
    private readonly string _tick = MomentText.Of(due.TickMs);
    private readonly HlcTimestamp? _noted = NotedAt(schedule.Cells);
    private readonly Queue<WorkflowId> _earlier = [];
    private readonly List<WorkflowId> _triggered = [.. TriggeredRuns.Of(schedule.Cells)];
    private Dot[] _version = VersionOf(schedule.Cells);
    private WorkflowId _last = schedule.Progress.Run;
    private WorkflowId? _cancelled;
    private HashSet<WorkflowId>? _holders;

    /// <summary>False for a tool that needs a worker and has none.</summary>
    public required Predicate<string> IsServed { get; init; }

    /// <summary>False while this node may not write in the schedule's bucket. That can begin while it waits for an answer.</summary>
    public required Func<bool> MayWrite { get; init; }

    // Somebody may have paused or replaced it meanwhile.
    private bool IsCurrent =>
        MayWrite() && store.Find(schedule.Cells.Id) is { } cells && cells == schedule.Cells && VersionOf(cells).SequenceEqual(_version);

    public void Begin()
    {
        if (_overlap != OverlapPolicy.Allow)
        {
            // A backfill may have run this very tick, which does not overlap with itself.
            var own = WorkflowId.PlaceOf(_namespace, Timetables.KeyOf(schedule.Stored.Name, _tick));
            foreach (var run in schedule.Unnoted(due).Where(HasMostOwners).Prepend(_last))
            {
                if (run != default && run.Place != own) _earlier.Enqueue(run);
            }

            foreach (var run in _triggered.Where(HasMostOwners)) _earlier.Enqueue(run);
        }

        LookAtNext();
    }

    // Every trigger writes the last run. If that counted as a change, frequent triggers could restart the occurrence indefinitely.
    private static Dot[] VersionOf(WorkflowCells cells) =>
        [.. cells.All.Where(static cell => cell.Key.Kind != CellKind.LastRun).Select(static cell => cell.Dot)];

    private static HlcTimestamp? NotedAt(WorkflowCells cells) => cells.Find(CellKind.ScheduleProgress, default)?.Timestamp;

    // Only most of its owners together can say that a run does not exist, or one of two members.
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

    // A run that was never noted or was triggered by hand is rare. Where its owners cannot be reached, the tick does not wait for them.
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

    // A workflow method that has begun keeps its key against a lower ID. Each is followed once, so that the search ends.
    private bool MayFollowUp(WorkflowId run, WorkflowId holder) => holder.Place == run.Place && (_holders ??= []).Add(holder);

    // Only workflows that have ended are in history files.
    private static bool IsUnreadable(Reply reply) => reply is Refused { Code: "HISTORY_UNREADABLE" };

    private bool IsTriggered(WorkflowId run) => _triggered.Exists(one => one.Place == run.Place);

    // Later ticks need not ask for a triggered run that is over.
    private void PassOver(WorkflowId run, Reply reply)
    {
        var isGone = reply is Refused { Reason: RefusalReason.NotFound } && !TriggeredRuns.MayBeOnItsWay(call, schedule.Cells, run);
        TriggeredRuns.Remove(writes, schedule.Cells, one => reply is Shown ? one.Place == run.Place : isGone && one == run);
        _version = VersionOf(schedule.Cells);
        LookAtNext();
    }

    // A run of an earlier version may wait for a handler that went with that version. It stays, but must not hold the schedule for ever.
    // While the present version has no workers either, they may all be restarting.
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

    // All open runs are cancelled before any is awaited. Otherwise frequent triggers could hold the tick for ever.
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

    // The key is taken where an earlier version of the schedule ran this tick.
    private void OnSubmitted(Reply reply)
    {
        if (reply is Refused { Reason: not RefusalReason.AlreadyExists } refusal && !IsKeyOfUnreadableRun(refusal))
            done($"{refusal.Code}: {refusal.Message}");
        else Finish((reply as Submitted)?.Id ?? (reply as Refused)?.Holder ?? _last);
    }

    // Where another owner may answer later, the tick waits for it.
    private static bool IsKeyOfUnreadableRun(Refused refusal) => refusal.Reason == RefusalReason.FailedPrecondition && IsUnreadable(refusal);

    // The run is noted also after a pause or a new version, but not over what another owner or a new schedule has noted meanwhile.
    private void Finish(WorkflowId? run)
    {
        if (MayWrite() && store.Find(schedule.Cells.Id) is { Submission: not null } cells && NotedAt(cells) == _noted)
            Write(schedule.After(due, run) with { Run = run ?? _last });
        done(null);
    }

    private void Write(ScheduleProgress progress)
    {
        // The progress cell is about to lose the time of its run.
        if (progress.Run == schedule.Progress.Run)
            LastRunCell.Write(writes, schedule.Cells, LastRunCell.Read(schedule.Cells, progress.Run));
        ProgressCells.Write(call, writes, schedule.Cells, progress, due.IsBackfill);
    }
}
