using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Records the latest <c>Replace</c> call and the latest cancellation of each job key, and keeps them after the key's jobs have finished.
/// This prevents a delayed submission or a bulk retry from running with outdated arguments after a newer job has run. Each record is stored
/// as a <c>CancellationRecord</c> in a tombstone at an unused place (placement hash) in the key's bucket, called its shadow place. It is
/// therefore replicated, archived and expired like any tombstone. See docs/internals/jobs.md.
/// </summary>
internal sealed class KeyHistory(TurnContext turn, CellStore store, RunWriter writes)
{
    // Only a badly wrong clock leaves a call this far ahead. Its record would outrank every new call, so it is ignored until it expires.
    private const long AheadUsMax = 3_600_000 * CallId.UsPerMs;

    /// <summary>Keeps the expiry time within the range of a timestamp.</summary>
    public static readonly TimeSpan LifetimeMax = TimeSpan.FromDays(36_500);

    /// <summary>
    /// Returns the places that must be in memory before the key rules can serve a command. Loading them can reveal further places.
    /// </summary>
    public IEnumerable<ulong> PlacesFor(BucketCommand command) => command switch
    {
        SubmitCommand { Options.IsReusable: true } submit => PlacesForCall(submit),
        CancelKeyCommand cancel => PlacesOfRecords(cancel.Namespace, cancel.Place),
        RetryCommand retry when store.Find(retry.Id)?.Root is { } root => PlacesOfRecords(retry.Namespace, root.KeyPlace),
        DeleteCommand delete when store.Find(delete.Id) is { IsSuccessor: false, NewestRun: { } newest } => [newest.Id.Place],
        GetCommand { FollowsChain: true } or RunStatusCommand { FollowsChain: true }
            when FollowedChains.PointerOf(store, command.Subject.Id) is { } chain => [chain.First.Place],
        _ => [],
    };

    /// <summary>
    /// Returns true if the key has an open successor (a run that a workflow method has continued as), so that its lookup needs no history
    /// file. Otherwise the method's archived first run would be read for every lookup.
    /// </summary>
    public bool HasOpenSuccessor(FindCommand find) => BucketOf(find.Place) is { ReusableKeys: { } keyIndex } bucket
        && keyIndex.Of(find.Place).Exists(id => bucket.Find(id) is { IsSuccessor: true, IsOpen: true });

    /// <summary>Returns the recorded call, or null if there is none in memory.</summary>
    public CancellationRecord? Read(KeyRecord record) =>
        BucketOf(record.Place) is { } bucket && CancellationRecord.Find(bucket, record.ShadowPlace) is { } latest
        && latest.Namespace == record.Namespace && IsPlausible(latest.Call)
            ? latest
            : null;

    /// <summary>
    /// Records a call, unless a later one is already recorded. <paramref name="retention"/> is the retention of the call's job, if it has
    /// its own. A record of the same call that was written before <paramref name="renewsBefore"/> starts its lifetime again.
    /// </summary>
    public void Write(KeyRecord record, CallId id, TimeSpan retention = default, HlcTimestamp renewsBefore = default)
    {
        // The place is still archived at this point only if its history file is unreadable.
        if (BucketOf(record.Place) is not { } bucket || bucket.MustLoad(record.Place)) return;
        var latest = CancellationRecord.Find(bucket, record.ShadowPlace);
        if (!IsPlausible(id) || latest?.Call > id || (latest?.Call == id && latest.Timestamp >= renewsBefore)) return;

        // A tombstone expires one grace period after its creation time, so a time in the future makes it outlive the earlier jobs.
        var settings = turn.Settings.Forgetting;
        var lifetime = new[] { retention, settings.LongestRetention, 2 * settings.Grace }.Max();
        var lifetimeMs = (long)Math.Min(lifetime.TotalMilliseconds, LifetimeMax.TotalMilliseconds);
        var timestamp = writes.NextTimestamp();
        var previous = bucket.Tombstones.Find(CancellationRecord.IdOf(record.ShadowPlace));
        var createdMs = Math.Max(timestamp.PhysicalMs + lifetimeMs, previous is null
            ? 0
            : CellPayloads.Tombstone(previous).Created.PhysicalMs);
        var value = new TombstoneValue(HlcTimestamp.From(createdMs, 0), KeyRecord.Outcome)
        {
            Cancellation = new CancellationRecord(id, record.Namespace),
        };
        writes.Write(
            timestamp, new CellKey(CancellationRecord.IdOf(record.ShadowPlace), CellKind.Tombstone, default), CellPayloads.Encode(value));
    }

    /// <summary>Returns the job of the newest <c>Replace</c> call, if that call has overtaken this one. The job may be deleted.</summary>
    public WorkflowId? FindNewerJob(SubmitCommand submit) =>
        PlaceOfNewerJob(submit) is { } place ? BucketOf(place)!.HolderOf(place, submit.Namespace, submit.Key) : null;

    /// <summary>
    /// Returns true if a newer <c>Replace</c> call has followed the job. That doesn't apply to a job that was stored after the call,
    /// because such a job already has the call's arguments.
    /// </summary>
    public bool WasReplacedLater(WorkflowCells job) =>
        Read(KeyRecord.OfReplacement(job.Submission!.Namespace, job.KeyPlace)) is { } latest && job.Created < latest.Timestamp
        && (job.Call == default ? KeyedJobs.UnixUsOf(job.Created) <= latest.Call.UnixUs : job.Call < latest.Call);

    /// <summary>True if the job's key was cancelled after the job had stopped.</summary>
    public bool WasCancelledLater(WorkflowCells job) =>
        Read(KeyRecord.OfCancellation(job.Submission!.Namespace, job.KeyPlace)) is { } latest && job.IsCancelledBy(latest)
        && (job.Find(CellKind.Phase, default) is not { } stop || stop.Timestamp < latest.Timestamp);

    private static ulong[] PlacesOfRecords(string @namespace, ulong keyPlace) =>
        [KeyRecord.OfReplacement(@namespace, keyPlace).Place, KeyRecord.OfCancellation(@namespace, keyPlace).Place];

    private IEnumerable<ulong> PlacesForCall(SubmitCommand submit)
    {
        if (submit.EnqueuedBy is { } enqueuer && Buckets.BucketOf(enqueuer.Place) == submit.Bucket) yield return enqueuer.Place;
        if (submit.Options!.Policy == KeyPolicy.Replace) yield return KeyRecord.OfReplacement(submit.Namespace, submit.KeyPlace).Place;
        if (submit.Options.Policy == KeyPolicy.Renewed) yield return KeyRecord.OfRenewal(submit.Namespace, submit.KeyPlace).Place;
        if (submit.Options is { Policy: KeyPolicy.Renewed, CallBits: not 0 and var bits })
            yield return KeyRecord.OfDirectRenewal(submit.Namespace, submit.KeyPlace, bits).Place;
        if (PlaceOfNewerJob(submit) is { } place) yield return place;
    }

    private ulong? PlaceOfNewerJob(SubmitCommand submit) =>
        submit.Options is { Policy: KeyPolicy.Replace } options
        && Read(KeyRecord.OfReplacement(submit.Namespace, submit.KeyPlace)) is { } latest && latest.Call > options.Call
            ? (options with { Call = latest.Call }).AdjustId(new WorkflowId(submit.KeyPlace, 0)).Place
            : null;

    private bool IsPlausible(CallId id) => id.UnixUs <= (turn.Now.WallMs * CallId.UsPerMs) + AheadUsMax;

    private Bucket? BucketOf(ulong place) => store.Find(Buckets.BucketOf(place));
}
