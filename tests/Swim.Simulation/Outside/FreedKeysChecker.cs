using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Outside;

/// <summary>A call with a plain key, made after the cancellation of the <paramref name="Previous"/> call's job was acknowledged.</summary>
internal sealed record Booking(SubmitCommand Submit, Booking? Previous)
{
    /// <summary>The workflow that the answer has named, or null.</summary>
    public WorkflowId? Answer { get; set; }

    public TimeSpan AnsweredAt { get; set; }

    public bool IsCancelSent { get; set; }

    /// <summary>True if the answer has named a job with this call's document.</summary>
    public bool IsStored => Answer?.Content == Submit.Id.Content;
}

/// <summary>After a cancellation, a later call with the key runs, and a repeated earlier call stores no second job.</summary>
internal sealed class FreedKeysChecker(Transcript transcript, FaultEvidence evidence) : IChecker
{
    public string Name => "CancellationFreesKey";

    public bool IsEventual => true;

    public List<Booking> Bookings { get; } = [];

    public string? FindViolation(Simulator cluster) => Bookings
        .Select(booking => (CheckRepetition(cluster, booking) ?? CheckEffect(cluster, booking)) is { } wrong
            ? $"call {booking.Submit.Options!.Call} of {booking.Submit.Key} {wrong}"
            : null)
        .FirstOrDefault(static wrong => wrong is not null);

    private string? CheckRepetition(Simulator cluster, Booking booking)
    {
        // A proposal that was never given its key hasn't run.
        if (JobsOf(booking).FindAll(write => !IsProposalWithoutKey(write)) is not [var first, var second, ..]) return null;
        if (IsRepeatedAfterExpiry(cluster, booking, second.Workflow)) return null;
        return HadTwoCoordinators(booking) && cluster.Excuses.Use(Excuse.EachSideRunsKey, second.Workflow)
            ? null
            : $"has stored {first.Workflow} at {first.At}, and {second.Workflow} at {second.At}";
    }

    private string? CheckEffect(Simulator cluster, Booking booking)
    {
        if (booking.Answer is not { } job) return null;
        if (!booking.IsStored)
        {
            if (booking.Previous is { } previous && IsRepeatedAfterExpiry(cluster, previous, job)) return null;
            return MayHaveMissedCancellation(booking) && !evidence.Keys.WasSkippedInMinority(booking.Submit.Options!.Call)
                && cluster.Excuses.Use(Excuse.SkippedForCancelledJob, job)
                ? null
                : $"was skipped at {booking.AnsweredAt} for {job}, after the key was cancelled";
        }

        // A proposal that has lost to a cancelled job runs as a copy.
        var copies = JobsOf(booking).Select(static write => $"{write.Workflow}").Append($"{job}").ToList();
        if (booking.IsCancelSent || transcript.Calls.Exists(call => copies.Contains(call.Run))) return null;
        if (evidence.LostAllCopies(job) && cluster.Excuses.Use(Excuse.AllCopiesLost, job)) return null;
        if (evidence.LackedMemory(job) && cluster.Excuses.Use(Excuse.TaskLackedMemory, job)) return null;
        return $"was answered with {job} at {booking.AnsweredAt}, which hasn't run";
    }

    // Returns true if the call has stored `job` as its second, after a jump of the clock past the lifetime of the key's record.
    private bool IsRepeatedAfterExpiry(Simulator cluster, Booking booking, WorkflowId job)
    {
        if (JobsOf(booking) is not [var first, var second, ..] || second.Workflow != job) return false;
        var jump = TimeSpan.FromMilliseconds(second.Cell.Timestamp.PhysicalMs - first.Cell.Timestamp.PhysicalMs) - (second.At - first.At);
        var forgetting = cluster.World.Retention;
        return jump > forgetting.LongestRetention + forgetting.Grace && cluster.Excuses.Use(Excuse.KeyExpiredInClockJump, job);
    }

    private bool IsProposalWithoutKey(TrackedWrite submission) => CellPayloads.Definition(submission.Cell).Options?.IsKeyGuarded == true
        && !evidence.Writes.Of(submission.Workflow).Any(static write => write.Kind == CellKind.KeyHeld);

    private List<TrackedWrite> JobsOf(Booking booking) => [.. SubmissionsOf(booking)
        .Where(write => write.Workflow.Content == booking.Submit.Id.Content && write.WasDurable)
        .DistinctBy(static write => write.Workflow)];

    // An owner skips a call without writing anything, so only the cancellation's write shows that it may have been missed.
    private bool MayHaveMissedCancellation(Booking booking) => HadTwoCoordinators(booking)
        || CancellationsBefore(booking).Any(write => write.IsLost || evidence.WasDisrupted(write, booking.AnsweredAt));

    // A node that doesn't have the job writes only the key's cancellation record.
    private IEnumerable<TrackedWrite> CancellationsBefore(Booking booking) => booking.Previous is { Answer: { } job } previous
        ? evidence.Writes.Of(job).Where(static write => write.Kind == CellKind.Phase).Concat(
            evidence.Writes.Of(CancellationRecord.IdOf(booking.Submit.KeyPlace)).Where(write => write.At >= previous.AnsweredAt
                && write.At <= booking.AnsweredAt && write.Missed.Any(missed => missed.Workflow == job)))
        : [];

    private bool HadTwoCoordinators(Booking booking)
    {
        var jobs = SubmissionsOf(booking).Select(static write => write.Workflow).ToHashSet();
        return SubmissionsOf(booking).Any(write => write.IsLost || evidence.WasUninformed(write, missed => jobs.Contains(missed.Workflow)));
    }

    private IEnumerable<TrackedWrite> SubmissionsOf(Booking booking) => evidence.Writes.InBucket(booking.Submit.Bucket)
        .Where(write => write.Kind == CellKind.Definition && CellPayloads.Definition(write.Cell).Key == booking.Submit.Key);
}
