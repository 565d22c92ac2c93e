using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Outside;

/// <summary>
/// Acknowledged work is there until it is deleted or expires. It ends, and what was meant to succeed has had its effects, but not
/// before its delay.
/// </summary>
internal sealed class WorkEndsChecker(Transcript transcript, FaultEvidence evidence) : IChecker
{
    // Nodes follow a step of their clocks within this time, unless a fault keeps them from it.
    private static readonly TimeSpan FollowTime = TimeSpan.FromSeconds(12);

    public string Name => "AcknowledgedWorkEnds";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster)
    {
        if (transcript.Jobs.FirstOrDefault(job => job.ReadAt < cluster.HealedAt) is { } unread) return $"{unread} cannot be read";
        if (transcript.Jobs.Where(static job => job is { HasEnded: false, MissingSince: null })
            .MinBy(static job => job.Submitted) is { } open)
            return $"{open} is {open.View?.State}: {TasksOf(open)}";
        var effects = transcript.Calls.ToLookup(static call => call.Run);
        var violations =
            from job in transcript.Replaced.Concat(transcript.Jobs)
            let wrong = CheckPresence(cluster, job) ?? CheckDelay(cluster, job, effects[$"{job.Id}"])
                ?? CheckEffects(cluster, job, effects[$"{job.Id}"])
            where wrong is not null && !MayBeGone(cluster, job)
            select $"{job} {wrong}";
        return violations.FirstOrDefault();
    }

    private static string TasksOf(Job job) =>
        string.Join(", ", job.View?.Tasks.Select(static task => $"{task.Id} {task.State} {task.Failure?.Code}") ?? []);

    private string? CheckPresence(Simulator cluster, Job job)
    {
        if (job.MissingSince is not { } missingSince) return null;
        if (evidence.Deletions.Of(job.Id).FirstOrDefault(one => one.Tombstone.At >= job.Submitted) is not { } deletion)
            return $"is not found since {missingSince.TotalSeconds:0.0} s, but has neither expired nor been deleted on request";

        // The deletion log measures the retention period by timestamps. This measures it in true time.
        var age = deletion.Tombstone.At - job.Submitted + ClockErrorOf(cluster, job);
        return deletion.WasRequested || age >= cluster.World.Retention.Retention
            ? null
            : $"expired at {deletion.Tombstone.At.TotalSeconds:0.0} s";
    }

    private string? CheckDelay(Simulator cluster, Job job, IEnumerable<HandlerCall> calls)
    {
        var delay = transcript.DocumentOf(job).Delay;
        if (delay == TimeSpan.Zero || evidence.Requests.WasSent<RescheduleCommand>(job.Id)) return null;

        // An earlier use of the key had the same ID, and a delay of its own.
        var usedSince = evidence.Deletions.Of(job.Id).Select(static one => one.Tombstone.At).Where(at => at < job.Submitted)
            .DefaultIfEmpty().Max();
        var early = calls.FirstOrDefault(call => call.At >= usedSince && call.At + ClockErrorOf(cluster, job) < job.Submitted + delay);
        return early is null ? null : $"ran at {early.At.TotalSeconds:0.0} s despite its delay of {delay.TotalSeconds:0.0} s";
    }

    private TimeSpan ClockErrorOf(Simulator cluster, Job job) => TimeSpan.FromMilliseconds(2 * evidence.ClockErrorMsOf(job.Id))
        + (job.Submitted < cluster.HealedAt + FollowTime ? cluster.TotalClockStep : TimeSpan.Zero);

    private string? CheckEffects(Simulator cluster, Job job, IEnumerable<HandlerCall> calls)
    {
        var due = transcript.DocumentOf(job).Effects;
        var next =
            transcript.Replaced.Append(transcript.Find(job.Id)!).FirstOrDefault(use => use.Id == job.Id && use.Submitted > job.Submitted);
        var done = calls.Where(call => call.At >= job.Submitted && (next is null || call.At < next.Submitted))
            .DistinctBy(static call => call.Effect).Count();
        if (due == 0 || (done == due && (!job.HasEnded || job.View!.State == WorkflowState.Succeeded))) return null;
        var wrong = $"is {job.View?.State} ({TasksOf(job)}) with {done} of {due} effects";
        return job.View?.State == WorkflowState.Succeeded || !MayFail(cluster, job) ? wrong : null;
    }

    private bool MayFail(Simulator cluster, Job job) => evidence.Requests.MayHaveArrived<CancelCommand>(job.Id, job.Submitted)
        || (transcript.HasRival(job) && evidence.Keys.ExcusesLoss(job.Id))
        || (evidence.LackedMemory(job.Id) && cluster.Excuses.Use(Excuse.TaskLackedMemory, job))
        || (HasLostTrial(job) && cluster.Excuses.Use(Excuse.LostDuringTrial, job));

    // A bystander has its first losses from the bad job beside it. Any other job needs a crash for each of them.
    private bool HasLostTrial(Job job)
    {
        if (evidence.Writes.OfRun(job.Id).FirstOrDefault(static write => write.RecordsFailure("POISONED")) is not { } end) return false;
        var claims = evidence.Writes.Of(end.Workflow).Where(write => write.IsClaim && write.Cell.Key == end.Cell.Key && write.At < end.At);
        return job.View?.Name == "bystander"
            ? evidence.WasDisrupted(claims.Last(), end.At) || WasTriedBeforeBadJob([.. claims], end.At)
            : claims.Count(claim => evidence.WasDisrupted(claim, end.At, Disruption.Crash)) >= LossPolicy.DistinctLocationsMax;
    }

    // After a crash, two planners can disagree on whether an attempt was lost or stopped. The bystander's trial can then begin while the
    // bad job has too few losses for a trial of its own, and so runs beside it.
    private bool WasTriedBeforeBadJob(List<TrackedWrite> claims, TimeSpan poisonedAt)
    {
        var trial = claims[^1];
        return IsDueForTrial(trial.Workflow, trial.At)
            && claims.Exists(claim => evidence.WasDisrupted(claim, trial.At, Disruption.Crash))
            && transcript.Jobs.Any(job => job.View?.Name == "killer" && !IsDueForTrial(job.Id, trial.At) && RanDuringTrial(job.Id));

        bool RanDuringTrial(WorkflowId badJob) =>
            evidence.Writes.Of(badJob).LastOrDefault(write => write.IsClaim && write.At < poisonedAt) is { } claim
            && LossesOf(badJob).FirstOrDefault(loss => loss.At > claim.At)?.At > trial.At;
    }

    // Two planners may record the loss of the same attempt.
    private bool IsDueForTrial(WorkflowId job, TimeSpan at) =>
        LossesOf(job).Where(loss => loss.At <= at).DistinctBy(static loss => loss.Cell.Key.Subkey.B).Count() >= LossPolicy.DistinctLocationsMax - 1;

    private IEnumerable<TrackedWrite> LossesOf(WorkflowId job) => evidence.Writes.Of(job).Where(static write =>
        write.Kind == CellKind.AttemptEnd
        && CellPayloads.AttemptEnd(write.Cell) is { Lost: true, Failure.Code: not (LossPolicy.Stopped or LossPolicy.NotStarted) });

    private bool MayBeGone(Simulator cluster, Job job)
    {
        if (job.MissingSince is null) return false;
        if (evidence.LostAllCopies(job.Id, job.Copies, job.Submitted)) return cluster.Excuses.Use(Excuse.AllCopiesLost, job);

        // One node accepted the key again while another, which it didn't hear, deleted the previous use.
        var deletions = evidence.Deletions.Of(job.Id).Select(static deletion => deletion.Tombstone).ToList();
        var submissions = evidence.Writes.SubmissionsOf(job.Id).Where(write => write.At >= job.Submitted).ToList();
        var hasRacedDeletion = submissions.Exists(submission => evidence.WasUninformed(submission, deletions.Contains))
            || deletions.Exists(deletion => evidence.WasUninformed(deletion, submissions.Contains));
        return hasRacedDeletion && cluster.Excuses.Use(Excuse.DeletionWins, job);
    }
}
