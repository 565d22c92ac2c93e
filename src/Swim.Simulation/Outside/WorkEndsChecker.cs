using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;

namespace Swim.Simulation.Outside;

/// <summary>
/// Acknowledged work is there until it is deleted or expires. It ends, and what was meant to succeed has had its effects.
/// </summary>
internal sealed class WorkEndsChecker(Transcript transcript) : IChecker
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
        return transcript.Replaced.Concat(transcript.Jobs)
            .Select(job => Judge(cluster, job, effects[$"{job.Id}"]) is { } wrong && !MayBeGone(cluster, job) ? $"{job} {wrong}" : null)
            .FirstOrDefault(static wrong => wrong is not null);
    }

    private string? Judge(Simulator cluster, Job job, IEnumerable<HandlerCall> calls)
    {
        var isDeleted = job.MissingSince is not null && transcript.WasAsked<DeleteCommand>(job);
        var steps = transcript.Skew + (job.Submitted < cluster.HealedAt + FollowTime ? cluster.Stepped : TimeSpan.Zero);
        var missingSince = job.MissingSince < transcript.JoinedAt ? transcript.JoinedAt : job.MissingSince;
        if (!isDeleted && (job.CollectedSince ?? missingSince) is { } gone
            && gone - job.Submitted + steps < cluster.World.Forgetting.Retention)
            return $"is not found since {gone.TotalSeconds:0.0} s";

        var due = transcript.DocumentOf(job).Effects;
        var next =
            transcript.Replaced.Append(transcript.Find(job.Id)!).FirstOrDefault(use => use.Id == job.Id && use.Submitted > job.Submitted);
        var done = calls.Where(call => call.At >= job.Submitted && (next is null || call.At < next.Submitted))
            .DistinctBy(static call => call.Effect).Count();
        if (due == 0 || (done == due && (!job.HasEnded || job.View!.State == WorkflowState.Succeeded))) return null;
        var wrong = $"is {job.View?.State} ({TasksOf(job)}) with {done} of {due} effects";
        return job.View?.State == WorkflowState.Succeeded || !MayFail(cluster, job) ? wrong : null;
    }

    private bool MayFail(Simulator cluster, Job job) => transcript.WasAsked<CancelCommand>(job)
        || (transcript.HasRival(job) && cluster.Excuses.Use(Excuse.KeyLostToRival, job))
        || (HasFailedWith(job, MemoryShares.NotEnough) && cluster.Excuses.Use(Excuse.TaskLackedMemory, job))
        || (HasFailedWith(job, "POISONED") && MayLoseTrial(cluster, job) && cluster.Excuses.Use(Excuse.LostDuringTrial, job));

    // A bystander has its first losses from the bad job beside it. An orderly stop is no loss.
    private static bool MayLoseTrial(Simulator cluster, Job job) => job.View?.Name == "bystander"
        ? cluster.Faults.Count > 0
        : cluster.Faults.Count(EndsProcess) >= Losses.PlacesMax;

    private static bool EndsProcess(Fault fault) => fault is CrashFault or WipeFault or RestoreFault or DecayFault or RestampFault
        or LoseMachineFault or LosePodFault or WorkerFault { IsKilled: true };

    // A loop names the error of its element in its message.
    private static bool HasFailedWith(Job job, string code) =>
        job.View?.Tasks.Any(task => $"{task.Failure}".Contains(code, StringComparison.Ordinal)) == true;

    private static string TasksOf(Job job) =>
        string.Join(", ", job.View?.Tasks.Select(static task => $"{task.Id} {task.State} {task.Failure?.Code}") ?? []);

    private bool MayBeGone(Simulator cluster, Job job)
    {
        if (job.MissingSince is null) return false;
        if (transcript.DisksLostSince(job.Submitted) >= job.Copies) return cluster.Excuses.Use(Excuse.AllCopiesLost, job);
        var taken = cluster.World.Forgetting.Grace + transcript.Skew;
        var isKeyTaken = transcript.WasAsked<DeleteCommand>(job, before: taken)
            || transcript.Replaced.Exists(use => use.Id == job.Id && use.Submitted < job.Submitted && use.ShownAt + taken >= job.Submitted);
        return isKeyTaken && cluster.Faults.Count > 0 && cluster.Excuses.Use(Excuse.DeletionWins, job);
    }
}
