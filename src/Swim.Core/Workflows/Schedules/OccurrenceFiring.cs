using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>Sends a command to the nodes that store its target, as a client would, and passes the reply to the callback.</summary>
internal delegate void CommandSender(BucketCommand command, Action<Reply> onReply);

/// <summary>
/// Handles one due occurrence of a schedule. It checks whether an earlier run is still open (unfinished) and applies the overlap policy,
/// then submits the run, and only then records the occurrence in the schedule's progress. Any owner (a node that stores the schedule) can
/// safely repeat each step, because the run's idempotency key contains the occurrence's time. <paramref name="onDone"/> is called once,
/// with the reason why the occurrence has to wait, or with null.
/// </summary>
/// <remarks>
/// A run's ID has two halves. <c>Place</c> is a hash of its namespace and idempotency key, so all runs for one occurrence share it.
/// <c>Content</c> depends on its document and input, so it differs between versions of the schedule.
/// </remarks>
internal sealed class OccurrenceFiring(
    TurnContext turn, CellStore store, RunWriter writes, CommandSender send, ScheduleState schedule, DueOccurrence due,
    Action<string?> onDone)
{
    // A redirect normally leads to the newest run of a chain at once.
    private const int RedirectsMax = 32;

    private readonly OverlapPolicy _overlap = schedule.Stored.Timing.Overlap;
    private readonly string _namespace = schedule.Cells.Submission!.Namespace;
    private readonly string _occurrenceText = Rfc3339Text.Format(due.OccurrenceMs);

    // The timestamp of the progress cell when this firing started.
    private readonly HlcTimestamp? _progressTimestamp = ProgressTimestampOf(schedule.Cells);

    // The earlier runs that remain to be checked for an overlap.
    private readonly Queue<WorkflowId> _runsToCheck = [];

    // The manually triggered runs that count for the overlap policy.
    private readonly List<WorkflowId> _triggered = [.. TriggeredRuns.Of(schedule.Cells)];

    // Identifies the latest write to each of the schedule's cells. If any of them differs later, the schedule has changed.
    private Dot[] _version = VersionOf(schedule.Cells);

    // The run to record in the progress if this occurrence starts none. It is the default value if there is no such run.
    private WorkflowId _lastRun = schedule.Progress.Run;

    // The first run that this firing asked to cancel, or null. The occurrence then has to wait for that run to finish.
    private WorkflowId? _firstCancelled;

    // The runs that `TryFollowHolder` has already followed, or null if there are none.
    private HashSet<WorkflowId>? _followedHolders;

    /// <summary>Returns false for a tool that needs a worker and has none.</summary>
    public required Predicate<string> IsServed { get; init; }

    /// <summary>
    /// Returns false while this node may not write to the schedule's bucket. That can change while the firing waits for a reply.
    /// </summary>
    public required Func<bool> MayWrite { get; init; }

    // False if the schedule was paused, replaced or otherwise changed while the firing waited for a reply.
    private bool IsCurrent =>
        MayWrite() && store.Find(schedule.Cells.Id) is { } cells && cells == schedule.Cells && VersionOf(cells).SequenceEqual(_version);

    private string RunKey => Timetables.RunKeyOf(schedule.Stored.Name, _occurrenceText);

    public void Begin()
    {
        // Another node may have submitted this occurrence, and crashed before recording it. If the occurrence then waited for another run
        // until its key was forgotten, it would run twice. A key is remembered for at least the grace period.
        var isOld = turn.Now.WallMs - due.AtMs >= turn.Settings.Forgetting.Grace.TotalMilliseconds / 2;
        if (isOld && _overlap != OverlapPolicy.Allow) send(new FindCommand(_namespace, RunKey), OnOwnRunRead);
        else CheckEarlierRuns();
    }

    // Submitting an occurrence again starts nothing while its key is taken, so it can't overlap.
    private void OnOwnRunRead(Reply reply)
    {
        if (!IsCurrent) onDone(null);
        else if (reply is Found or Refused { Code: WorkflowFinder.Collected }) Submit();
        else CheckEarlierRuns();
    }

    private void CheckEarlierRuns()
    {
        if (_overlap != OverlapPolicy.Allow)
        {
            // A backfill may have run this same occurrence, which doesn't overlap with itself.
            var ownPlace = WorkflowId.PlaceOf(_namespace, RunKey);
            foreach (var run in schedule.PossiblyUnrecordedRuns(due).Where(CanReachMajority).Prepend(_lastRun))
            {
                if (run != default && run.Place != ownPlace) _runsToCheck.Enqueue(run);
            }

            foreach (var run in _triggered.Where(CanReachMajority)) _runsToCheck.Enqueue(run);
        }

        CheckNextRun();
    }

    // Every manual trigger writes the `LastRun` cell. If that counted as a change, frequent triggers could restart the occurrence
    // indefinitely.
    private static Dot[] VersionOf(WorkflowCells cells) =>
        [.. cells.All.Where(static cell => cell.Key.Kind != CellKind.LastRun).Select(static cell => cell.Dot)];

    private static HlcTimestamp? ProgressTimestampOf(WorkflowCells cells) => cells.Find(CellKind.ScheduleProgress, default)?.Timestamp;

    // Returns true if enough of the run's owners are up to report that the run doesn't exist. That takes a majority of them, or one node in
    // a cluster of two (where `Partner` is set).
    private bool CanReachMajority(WorkflowId run)
    {
        var homes = turn.Placement.Map.HomeOwners(Buckets.BucketOf(run.Place)).ToArray();
        return 2 * homes.Count(turn.Placement.IsDown) < homes.Length || turn.Placement.Partner is not null;
    }

    private void CheckNextRun()
    {
        if (_runsToCheck.TryDequeue(out var run)) CheckRun(run);
        else if (_firstCancelled is { } cancelled) WaitFor(cancelled);
        else Submit();
    }

    private void CheckRun(WorkflowId run)
    {
        // The empty page requests the run's state without any of its tasks. Behind a backlog of other reads, an archived run could keep
        // the occurrence waiting until it counts as missed.
        var get = new GetCommand(_namespace, run, TimeSpan.Zero) { Page = (0, 0), IsUrgent = true };
        send(get, reply =>
        {
            // A workflow method that has finished may have continued as a new run. Its chain is still known by the ID and the creation time
            // of this first run, which is kept for as long as the chain is.
            var view = (reply as Shown)?.View;
            if (view is { Brief.IsMethod: true } && view.State.IsTerminal())
                SendAlongChain(get with { FollowsChain = true }, last => OnRunRead(run, view.CreatedUnixMs, last));
            else OnRunRead(run, view?.CreatedUnixMs ?? 0, reply);
        });
    }

    private void SendAlongChain(WorkflowCommand command, Action<Reply> onReply, int redirects = 0) => send(command, reply =>
    {
        if (reply is Refused { Successor: { } later } && redirects < RedirectsMax)
            SendAlongChain(command with { Id = later }, onReply, redirects + 1);
        else onReply(reply);
    });

    // If the last recorded run can't be read, the occurrence waits. Unrecorded and manually triggered runs are rare, so the occurrence
    // doesn't wait for their owners.
    private void OnRunRead(WorkflowId run, long createdMs, Reply reply)
    {
        if (!IsCurrent) onDone(null);
        else if (IsUnreadable(reply)) IgnoreRun(run, reply);
        else if (reply is Refused { Reason: not RefusalReason.NotFound } rejection && (run.Place == _lastRun.Place || turn.IsDiskFull))
            onDone($"The last run cannot be seen. {rejection.Message}");
        else if (reply is Shown { View: var view } shown && !view.State.IsTerminal()) OnRunOpen(run, createdMs, shown);

        // The run lost its idempotency key to another run (the holder), which may still be open, so that run is checked instead.
        else if (reply is Shown { View.SupersededBy: { } holder } && (holder < run || TryFollowHolder(run, holder))) CheckRun(holder);
        else IgnoreRun(run, reply);
    }

    // If two runs have the same key, the lower ID normally wins, so following holders to lower IDs always ends. The exception is a workflow
    // method that has already started, which keeps its key even against a lower ID. Such a holder is followed only once, so that the search
    // terminates.
    private bool TryFollowHolder(WorkflowId run, WorkflowId holder) => holder.Place == run.Place && (_followedHolders ??= []).Add(holder);

    // Returns true if the run is in a damaged history file. Only finished workflows are in history files, so such a run can't overlap.
    private static bool IsUnreadable(Reply reply) => reply is Refused { Code: "HISTORY_UNREADABLE" };

    private bool IsTriggered(WorkflowId run) => _triggered.Exists(triggered => triggered.Place == run.Place);

    // Continues with the next run, because this run doesn't overlap. If it was triggered manually and has finished, is stranded or no
    // longer exists, it is also removed from the stored list, so that later occurrences don't check it again.
    private void IgnoreRun(WorkflowId run, Reply reply)
    {
        var isGone = reply is Refused { Reason: RefusalReason.NotFound } && !TriggeredRuns.MayBeInFlight(turn, schedule.Cells, run);
        TriggeredRuns.Remove(
            writes, schedule.Cells, triggered => reply is Shown ? triggered.Place == run.Place : isGone && triggered == run);

        // The removal is this firing's own write, so it must not count as a change of the schedule.
        _version = VersionOf(schedule.Cells);
        CheckNextRun();
    }

    // A run of an earlier version of the schedule may be stranded: it waits for a handler that was removed with that version. Such a run
    // isn't cancelled, but must not block the schedule forever. If the current version has no workers either, they may all be restarting,
    // so the run still counts.
    private void OnRunOpen(WorkflowId run, long createdMs, Shown shown)
    {
        var mustQueue = due.MustQueue || (!IsTriggered(run) && schedule.IsCatchingUp(due, createdMs));
        var mustCancel = _overlap == OverlapPolicy.CancelRunning && !mustQueue && shown.View.State != WorkflowState.RollingBack;
        if (mustCancel || !IsOfEarlierVersion(run) || !schedule.Stored.Tools.All(IsServed.Invoke)) OnOverlap(run, shown.View, mustQueue);
        else new StrandedRunCheck(send, _namespace, IsServed, OnChecked).Check(shown.View.Id);

        void OnChecked(bool isStranded)
        {
            if (!IsCurrent) onDone(null);
            else if (turn.IsDiskFull) onDone(DiskFullRejections.StateUnknown.Message);
            else if (isStranded) IgnoreRun(run, shown);
            else OnOverlap(run, shown.View, mustQueue);
        }
    }

    private bool IsOfEarlierVersion(WorkflowId run) =>
        schedule.BuildSubmission(_occurrenceText) is { } submission && submission.Id.Content != run.Content;

    // `open` is the view of the run itself, or of the newest run of its chain.
    private void OnOverlap(WorkflowId run, WorkflowView open, bool mustQueue)
    {
        if (!IsTriggered(run)) _lastRun = run;
        if (mustQueue || _overlap == OverlapPolicy.Queue) WaitFor(open.Id);
        else if (_overlap == OverlapPolicy.Skip) Skip(open.Id);
        else if (open.Id == run) send(new CancelOverlapCommand(_namespace, run, due.OccurrenceMs), _ => OnCancelled(run));

        // A workflow method is cancelled only with a quorum anyway. A busy chain could outrun a separate check for each run.
        else SendAlongChain(new CancelCommand(_namespace, open.Id), _ => OnCancelled(open.Id));
    }

    private void Skip(WorkflowId open)
    {
        turn.Outbox.Notify(new TickOverlapped(_namespace, schedule.Stored.Name, turn.Now.WallMs, open));
        Finish(null);
    }

    // All open runs are cancelled before any is awaited. Otherwise frequent triggers could block the occurrence forever.
    private void OnCancelled(WorkflowId run)
    {
        _firstCancelled ??= run;
        CheckNextRun();
    }

    private void WaitFor(WorkflowId open)
    {
        // `IsQueueing` records that occurrences are late because they wait for a run, so that they don't count as missed.
        if (_overlap == OverlapPolicy.Queue && !due.IsBackfill && !schedule.Progress.IsQueueing)
            Write(schedule.Progress with { IsQueueing = true });
        onDone($"Waits for the end of {open}.");
    }

    private void Submit()
    {
        if (schedule.BuildSubmission(_occurrenceText) is not { } submit) onDone("Its document has not arrived on this node yet.");
        else send(submit, OnSubmitted);
    }

    // The key is already taken if an earlier version of the schedule ran this occurrence.
    private void OnSubmitted(Reply reply)
    {
        if (reply is Refused { Reason: not RefusalReason.AlreadyExists } rejection && !IsKeyOfUnreadableRun(rejection))
            onDone($"{rejection.Code}: {rejection.Message}");
        else Finish((reply as Submitted)?.Id ?? (reply as Refused)?.Holder ?? _lastRun);
    }

    // This rejection is final only if no other owner has the run. If another owner may reply later, the occurrence waits.
    private static bool IsKeyOfUnreadableRun(Refused rejection) =>
        rejection.Reason == RefusalReason.FailedPrecondition && IsUnreadable(rejection);

    // Records the occurrence as handled, with `run` as null if it was skipped. This happens even after a pause or a new version of the
    // schedule. But it must not overwrite progress that another owner, or a new schedule with the same name, has written in the meantime.
    private void Finish(WorkflowId? run)
    {
        if (MayWrite() && store.Find(schedule.Cells.Id) is { Submission: not null } cells
            && ProgressTimestampOf(cells) == _progressTimestamp)
            Write(schedule.ProgressAfter(due, run) with { Run = run ?? _lastRun });
        onDone(null);
    }

    private void Write(ScheduleProgress progress)
    {
        // The progress cell's timestamp serves as the time of its run. This write changes that timestamp, so the time is saved first.
        if (progress.Run == schedule.Progress.Run)
            LastRunCell.Write(writes, schedule.Cells, LastRunCell.Read(schedule.Cells, progress.Run));
        ProgressCells.Write(turn, writes, schedule.Cells, progress, due.IsBackfill);
    }
}
