using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;

namespace Swim.Simulation.Outside;

/// <summary>
/// Every acknowledged call with a reusable key leads to a job that has run, or to a later cancel. Without faults, the jobs of a key also
/// run one after the other, none that was asked for before a cancel starts after it, and none restores replaced arguments.
/// </summary>
internal sealed class ReusableKeysChecker(Transcript transcript) : IChecker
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

    // These faults may give a bucket two planners, or a new one that lacks the last writes.
    private static bool MayPartPlanners(Fault fault) => fault is not (WorkerFault or ShortDiskFault);

    private static string? FindOverlap(List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends)
    {
        var times = calls.SelectMany(call => ends[call.Job?.Place]).Select(static end => end.At).Order().ToList();
        return times.Zip(times.Skip(1)).Where(static two => two.Second - two.First < JobTime)
            .Select(two => $"two jobs of {calls[0].Key} ran at once, until {two.First} and {two.Second}").FirstOrDefault();
    }

    private static string? FindIgnoredCancel(List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends) => (
        from cancel in calls
        where cancel is { Job: null, AnsweredAt: not null }
        from job in calls
        where job.Job is not null && job.Id < cancel.Id && !calls.Exists(skip => job.Owns(skip.Answer) && skip.Id > cancel.Id)
        where !calls.Exists(
            skip => IsSkip(skip) && skip.Id > cancel.Id && calls.Exists(held => held.Owns(skip.Answer) && held.Id < job.Id))
        where ends[job.Job?.Place].Any(end => end.At > cancel.AnsweredAt + StopTime)
        select $"{job.Job} of {job.Key} ran although the key was cancelled at {cancel.AnsweredAt}").FirstOrDefault();

    private static string? FindOldArguments(List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends) => (
        from older in calls
        from newer in calls
        where older.IsReplace && newer.IsReplace && older.Id < newer.Id
        where ends[older.Job?.Place].Any(end => RunOf(end) == older.Job && ends[newer.Job?.Place].Any(before => before.At < end.At))
        select $"{older.Job} of {older.Key} ran with its own arguments after the newer {newer.Job}").FirstOrDefault();

    private static string? FindSecondJob(List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends) => calls
        .Where(call => ends[call.Job?.Place].DistinctBy(RunOf).Count() > 1)
        .Select(static call => $"call {call.Id} of {call.Key} ran as two jobs").FirstOrDefault();

    private string? Judge(Simulator cluster, List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends)
    {
        if (calls.Find(call => call.Answer is not null && IsLost(cluster, call, calls, ends)) is { } lost)
            return $"call {lost.Id} of {lost.Key} was answered with {lost.Answer} at {lost.AnsweredAt}, and no job has run for it";
        var doubled = FindOverlap(calls, ends) ?? FindIgnoredCancel(calls, ends) ?? FindOldArguments(calls, ends)
            ?? FindSecondJob(calls, ends);
        return doubled is null || (cluster.Faults.Exists(MayPartPlanners) && cluster.Excuses.Use(Excuse.EachSideRunsKey, calls[0].Key))
            ? null
            : doubled;
    }

    private bool IsLost(Simulator cluster, KeyCall call, List<KeyCall> calls, ILookup<ulong?, HandlerCall> ends)
    {
        var holder = calls.Find(other => other.Owns(call.Answer))!;
        var standIns = calls.FindAll(other => other.Job is not null && other.Id >= holder.Id);
        if (standIns.Exists(other => ends.Contains(other.Job?.Place)) || calls.Exists(other => other.Job is null && other.Id > call.Id))
            return false;
        // Why such a job may fail is for the checker of all acknowledged work.
        if (standIns.Exists(other => JobOf(other)?.View?.State is WorkflowState.Failed or WorkflowState.Partial))
            return false;
        if (transcript.DisksLostSince(TimeSpan.Zero) > 0 && MayHaveLostCopy(standIns))
            return !cluster.Excuses.Use(Excuse.AllCopiesLost, call.Id);
        var mayLackNote = IsSkip(call) && cluster.Faults.Exists(MayPartPlanners)
            && calls.Exists(other => other.Job is null && other.Id > holder.Id);
        return !(mayLackNote && cluster.Excuses.Use(Excuse.SkippedForCancelledJob, call.Id));
    }

    private Job? JobOf(KeyCall call) => transcript.Find(call.Owns(call.Answer) ? call.Answer!.Value : call.Job!.Value);

    // A successor that nobody was told of may have had one copy when it superseded the job.
    private bool MayHaveLostCopy(List<KeyCall> standIns) => standIns.Exists(call =>
        JobOf(call) is { } job ? transcript.DisksLostSince(job.Submitted) >= job.Copies : !IsSkip(call));
}
