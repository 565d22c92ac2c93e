using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Outside;

/// <summary>
/// Every acknowledged call with a reusable key leads to a job that has run, or to a later cancel. While one node coordinates the key, its
/// jobs also run one after the other, none that was asked for before a cancel starts after it, and none restores replaced arguments.
/// </summary>
internal sealed class ReusableKeysChecker(Transcript transcript, FaultEvidence evidence) : IChecker
{
    /// <summary>How long each of these jobs runs.</summary>
    public static readonly TimeSpan JobTime = TimeSpan.FromMilliseconds(800);

    // A claim may be on its way to its executor while the cancel is answered, and the order to stop follows it.
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(2);

    public string Name => "KeyCallsHaveTheirEffect";

    public bool IsEventual => true;

    public List<KeyCall> Calls { get; } = [];

    public string? FindViolation(Simulator cluster)
    {
        var ends = transcript.Calls.ToLookup(static call => (ulong?)RunOf(call).Place);
        return Calls.GroupBy(static call => call.Key).Select(calls => Judge(cluster, [.. calls], ends))
            .FirstOrDefault(static wrong => wrong is not null);
    }

    private static bool IsSkip(KeyCall call) => call.Answer is not null && !call.Owns(call.Answer);

    private static WorkflowId RunOf(HandlerCall call) => WorkflowId.TryParse(call.Run, out var run) ? run : default;

    private static IEnumerable<Anomaly> FindOverlaps(List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends)
    {
        var all = calls.SelectMany(call => ends[call.Job?.Place]).OrderBy(static end => end.At).ToList();
        return
            from two in all.Zip(all.Skip(1))
            where two.Second.At - two.First.At < JobTime
            select new Anomaly($"{two.First.Run} and {two.Second.Run} ran at once, until {two.Second.At}", two.First, two.Second)
            {
                IsAboutTiming = true,
            };
    }

    private static IEnumerable<Anomaly> FindIgnoredCancels(List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends) =>
        from cancel in calls
        where cancel is { Job: null, AnsweredAt: not null }
        from job in calls
        where job.Job is not null && job.Id < cancel.Id && !calls.Exists(skip => job.Owns(skip.Answer) && skip.Id > cancel.Id)
        where !(job.IsRedrawn && job.SentAt > cancel.AnsweredAt)
        where !calls.Exists(
            skip => IsSkip(skip) && skip.Id > cancel.Id && calls.Exists(held => held.Owns(skip.Answer) && held.Id < job.Id))
        from end in ends[job.Job?.Place]
        where end.At > cancel.AnsweredAt + StopTime
        select new Anomaly($"{end.Run} ran although the key was cancelled at {cancel.AnsweredAt}", end)
        {
            IsAboutTiming = true,
            Cancel = cancel,
        };

    private static IEnumerable<Anomaly> FindOldArguments(List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends) =>
        from older in calls
        from newer in calls
        where older.IsReplace && newer.IsReplace && older.Id < newer.Id
        from end in ends[older.Job?.Place]
        from before in ends[newer.Job?.Place]
        where RunOf(end) == older.Job && before.At < end.At
        select new Anomaly($"{end.Run} ran with its own arguments after the newer {before.Run}", end, before) { IsAboutTiming = true };

    private static IEnumerable<Anomaly> FindSecondJobs(List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends) =>
        from call in calls
        where ends[call.Job?.Place].DistinctBy(RunOf).Count() > 1
        select new Anomaly($"call {call.Id} ran as two jobs at the place of {call.Job}", [.. ends[call.Job?.Place]]);

    private string? Judge(Simulator cluster, List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends)
    {
        if (calls.Find(call => call.Answer is not null && IsLost(cluster, call, calls, ends)) is { } lost)
            return $"call {lost.Id} of {lost.Key} was answered with {lost.Answer} at {lost.AnsweredAt}, and no job has run for it";
        if (calls.Find(call => call.Job is { } job && evidence.Keys.WasStartedInMinority(job)) is { } started)
            return $"{started.Job} of {started.Key} was stored and started without a majority";
        if (calls.Find(call => WasStoppedWithoutCause(call, calls)) is { } stopped)
            return $"{stopped.Answer} of {stopped.Key} was stopped before any later call had been sent";
        if (calls.Find(call => WasSkippedForFinishedJob(cluster, call, ends) && !WasMadeUpFor(call, calls)) is { } skipped)
            return $"call {skipped.Id} of {skipped.Key} was skipped for {skipped.Answer}, which had finished before {skipped.SentAt}";
        return FindOverlaps(calls, ends).Concat(FindIgnoredCancels(calls, ends)).Concat(FindOldArguments(calls, ends))
            .Concat(FindSecondJobs(calls, ends)).Where(anomaly => !IsExcused(cluster, anomaly, calls))
            .Select(anomaly => $"{calls[0].Key}: {anomaly.Description}").FirstOrDefault();
    }

    private bool WasStoppedWithoutCause(KeyCall call, List<KeyCall> calls) => call.Owns(call.Answer)
        && evidence.Writes.Of(call.Answer!.Value).FirstOrDefault(static write => write.Kind == CellKind.Phase) is { } stop
        && !calls.Exists(other => other.Id > call.Id && other.SentAt <= stop.At) && !HadTwoCoordinators(stop.Workflow, stop.At, calls)
        && !WasHeldAndSkipped(stop.Workflow);

    // The rule of a job that a minority has held is applied later, and may skip it for an earlier job.
    private bool WasHeldAndSkipped(WorkflowId job) => evidence.Writes.SubmissionsOf(job).Any(
        static write => CellPayloads.Definition(write.Cell).Options is { IsKeyGuarded: true, Policy: not KeyPolicy.Replace });

    private bool WasSkippedForFinishedJob(Simulator cluster, KeyCall call, ILookup<ulong?, HandlerCall> ends)
    {
        if (!IsSkip(call) || ends[call.Answer?.Place].FirstOrDefault() is not { Attempt: var attempt }) return false;
        var writes = evidence.Writes.Of(call.Answer!.Value).ToList();
        var success = writes.Find(write => write is { Kind: CellKind.Status, Cell.Status.State: TaskState.Succeeded }
            && write.Cell.Key.Subkey.A == (ulong)attempt.Task && write.At < call.SentAt);
        if (success is null) return false;
        var mayBeUnknown = success.IsLost || writes.Exists(write => evidence.WasUninformed(write, missed => missed == success))
            || WasMissedByDisruptedOwner(success, call);
        return !(mayBeUnknown && ExcusesSkip(cluster, call));
    }

    // A minority has recorded the skip, and a job was then stored for that call or a later one, unless the key was cancelled.
    private bool WasMadeUpFor(KeyCall call, List<KeyCall> calls) =>
        evidence.Writes.Of(call.Answer!.Value).Any(write => write.Kind == CellKind.SkippedCall
            && write.Cell.Key.Subkey == HeldSkips.Recorded && CellPayloads.Read(write.Cell, CallId.Read) >= call.Id)
        && calls.Exists(other => other.Id >= call.Id && (other.Job is not { } job || evidence.Writes.InBucket(Buckets.BucketOf(job.Place))
            .Any(write => write is { Kind: CellKind.Definition, WasDurable: true } && other.Owns(write.Workflow))));

    // An owner may skip a call without writing anything, so no write shows that it had missed the success.
    private bool WasMissedByDisruptedOwner(TrackedWrite success, KeyCall call)
    {
        var lateOwners = success.FirstStoredAt.Where(copy => copy.Value > call.AnsweredAt).Select(static copy => copy.Key);
        return lateOwners.Any(node => Had(node, Disruption.Partition) || (Had(node, Disruption.Down) && Had(node, Disruption.MessageLoss)));

        bool Had(int node, Disruption kind) => evidence.Disruptions.Affected(node, success.At, call.AnsweredAt!.Value, kind);
    }

    private bool IsExcused(Simulator cluster, Anomaly anomaly, List<KeyCall> calls) => anomaly.Executions.Any(execution =>
        (HadTwoCoordinators(RunOf(execution), execution.At, calls) && cluster.Excuses.Use(Excuse.EachSideRunsKey, execution.Run))
        || (anomaly.Cancel is { } cancel && ArrivedAfterGrace(cluster, RunOf(execution), cancel)
            && cluster.Excuses.Use(Excuse.CancellationExpired, execution.Run))
        || (anomaly.IsAboutTiming && WasOutOfReach(execution) && cluster.Excuses.Use(Excuse.RanAgainAtTakeover, execution.Run)));

    // A clock that jumps forward can end the grace period while a client is still retrying.
    private bool ArrivedAfterGrace(Simulator cluster, WorkflowId job, KeyCall cancel) =>
        evidence.Writes.Of(job).FirstOrDefault(static write => write.WasDurable) is { } stored
        && evidence.Writes.InBucket(Buckets.BucketOf(job.Place)).LastOrDefault(
            write => write.Kind == CellKind.Tombstone && CellPayloads.Tombstone(write.Cell).Cancellation?.Call == cancel.Id) is { } mark
        && stored.Cell.Timestamp.PhysicalMs - mark.Cell.Timestamp.PhysicalMs >= cluster.World.Retention.Grace.TotalMilliseconds;

    // A decision about the job and another one about its key were made without knowing of each other.
    private bool HadTwoCoordinators(WorkflowId job, TimeSpan until, List<KeyCall> calls)
    {
        return evidence.Writes.InBucket(Buckets.BucketOf(job.Place)).Any(write => write.At <= until && write.WasDurable && IsOfKey(write)
            && evidence.WasUninformed(write, missed => write.Workflow == job ? IsOfKey(missed) : missed.Workflow == job));

        bool IsOfKey(TrackedWrite write) => calls.Exists(call => call.Owns(write.Workflow))
            || (write.Kind == CellKind.Tombstone && CellPayloads.Tombstone(write.Cell).Cancellation is not null);
    }

    // The planner stopped or gave up the attempt, but a fault kept that from its executor.
    private bool WasOutOfReach(HandlerCall execution) => evidence.Writes.ClaimOf(execution.Attempt) is { } claim
        && evidence.WasDisrupted(claim, execution.At)
        && evidence.Writes.Of(claim.Workflow).Any(write => claim.At < write.At && write.At <= execution.At
            && (write.Kind is CellKind.Phase or CellKind.PhaseEntered
                || (write.Cell.Key == claim.Cell.Key && write.Cell.Status.State != TaskState.Running && write.At < execution.At)));

    private bool IsLost(Simulator cluster, KeyCall call, List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends)
    {
        var holder = calls.Find(other => other.Owns(call.Answer))!;
        var first = WasHeldAndSkipped(call.Answer!.Value) ? FirstCallThatStandsFor(holder, calls) : holder;
        var standIns = calls.FindAll(other => other.Job is not null && other.Id >= first.Id);
        if (standIns.Exists(other => ends.Contains(other.Job?.Place)) || calls.Exists(other => other.Job is null && other.Id > call.Id))
            return false;
        // Why such a job may fail is for the checker of all acknowledged work.
        if (standIns.Exists(other => JobOf(other)?.View?.State is WorkflowState.Failed or WorkflowState.Partial))
            return false;
        if (standIns.Exists(HasLostAllCopies)) return !cluster.Excuses.Use(Excuse.AllCopiesLost, call.Id);
        var mayLackNote = IsSkip(call) && HadTwoCoordinators(call.Answer!.Value, cluster.Elapsed, calls)
            && calls.Exists(other => other.Job is null && other.Id > holder.Id);
        return !(mayLackNote && ExcusesSkip(cluster, call));
    }

    private bool ExcusesSkip(Simulator cluster, KeyCall call) =>
        !evidence.Keys.WasSkippedInMinority(call.Id) && cluster.Excuses.Use(Excuse.SkippedForCancelledJob, call.Id);

    // A held job that is skipped for an earlier one passes its calls on, as a job that is superseded does.
    private KeyCall FirstCallThatStandsFor(KeyCall held, List<KeyCall> calls) => calls
        .Where(other => other.Job is { } job && other.Id < held.Id && evidence.Writes.Of(job)
            .Any(write => write.Kind == CellKind.SkippedCall && CellPayloads.Read(write.Cell, CallId.Read) >= held.Id))
        .Append(held).MinBy(static other => other.Id)!;

    private Job? JobOf(KeyCall call) => transcript.Find(call.Owns(call.Answer) ? call.Answer!.Value : call.Job!.Value);

    // A successor that nobody was told of may have had one copy when it superseded the job.
    private bool HasLostAllCopies(KeyCall call) => JobOf(call) is { } job
        ? evidence.LostAllCopies(job.Id, job.Copies)
        : evidence.Writes.OfRun(call.Job!.Value).Any(write => evidence.LostAllCopies(write.Workflow));

    /// <summary>Executions that a single coordinator of the key would not have allowed.</summary>
    private sealed record Anomaly(string Description, params HandlerCall[] Executions)
    {
        /// <summary>True if an attempt that outlives its claim can explain it.</summary>
        public bool IsAboutTiming { get; init; }

        /// <summary>The cancellation that should have prevented it, if any.</summary>
        public KeyCall? Cancel { get; init; }
    }
}
