using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Lets a call with a plain key store a new job after the key's job was cancelled. The cancelled job keeps the key's place (placement
/// hash), so the call becomes one with the reusable rule <see cref="KeyPolicy.Renewed"/>. A key record names that call, and every further
/// call with the key becomes a repetition of it, until its job is cancelled too. A continuation stays in its parent's bucket, so
/// it takes the next of a series of places instead. See docs/internals/jobs.md.
/// </summary>
internal sealed class KeyRenewer(TurnContext turn, CellStore store, KeyHistory history, JobKeyServer keys, ArchiveLoader loads)
{
    // Bounds the walk from a job to its replacements, which can form a cycle after a partition.
    private const int HopsMax = 16;

    // How often the key of a continuation can be used with one parent.
    private const int UsesMax = 100;

    private static readonly Refused UsedTooOften = new(
        RefusalReason.FailedPrecondition, "KEY_TAKEN",
        $"{UsesMax} continuations with this key and this parent have been cancelled, which is the limit. Choose another key.");

    /// <summary>
    /// Returns the places that must be in memory before a command with a plain key is served. Loading them can reveal further places.
    /// </summary>
    public IEnumerable<ulong> PlacesFor(BucketCommand command) => command switch
    {
        SubmitCommand submit when JobKeyServer.HasPlainUserKey(submit) =>
            submit.Options?.After is null ? PlacesForCall(submit) : PlacesForContinuation(submit),
        FindCommand find when !history.HasOpenSuccessor(find) => PlacesOfRenewal(find.Namespace, find.Place),
        _ => [],
    };

    /// <summary>Serves the submission unchanged, unless its key has been renewed or this call renews it.</summary>
    public Reply? Serve(CommandOrigin caller, SubmitCommand submit, SubmissionServer submissions)
    {
        if (!JobKeyServer.HasPlainUserKey(submit)) return submissions.Serve(caller, submit);
        if (turn.IsInMinorityOrDemoted && NeedsConfirmedKey(submit)) return MinorityAnswers.ContinuationUnconfirmed;
        if (Resolve(submit) is not { } resolved) return UsedTooOften;
        return CheckCanSkip(submit, resolved) ?? submissions.Serve(caller, resolved);
    }

    /// <summary>
    /// Returns true for a continuation with a user's key. It is acknowledged only once that key is decided, because it is then on enough
    /// owners for a cancellation by key to find it.
    /// </summary>
    public bool NeedsConfirmedKey(SubmitCommand submit) =>
        submit.Options?.After is not null && JobKeyServer.HasPlainUserKey(submit) && store.System.Level.IsActive(ClusterVersion.V7);

    /// <summary>Returns a rejection if the call would be skipped for a job whose cancellation this node may have missed.</summary>
    public Refused? CheckCanSkip(SubmitCommand submit, SubmitCommand resolved) =>
        JobKeyServer.HasPlainUserKey(submit) && IsSkippedForOpenJob(submit, resolved) ? keys.CheckCanSkip(submit.Bucket) : null;

    /// <summary>Returns true if a cancellation or a renewal that affects the submission has arrived since it was served.</summary>
    public bool IsOutdated(SubmitCommand served) => JobKeyServer.HasPlainUserKey(served) && !ReferenceEquals(Resolve(served), served);

    /// <summary>
    /// Returns the renewal that a call makes or repeats, and the job that it has already stored, if any. Returns null if there is none.
    /// </summary>
    public (SubmitCommand Call, WorkflowId? Job)? FindRenewal(SubmitCommand submit) =>
        ResolveJob(submit) is { Options.Policy: KeyPolicy.Renewed } renewal ? (renewal, HolderAt(submit, renewal.Id.Place)) : null;

    /// <summary>Returns true if the job was cancelled before this call was made.</summary>
    public bool Renews(SubmitCommand submit, WorkflowId job) => CancellationOf(submit, job) is { } cancellation
        && MayBeLaterCall(submit, job) && (submit.IsNewCall || submit.Options!.Call > cancellation);

    /// <summary>
    /// Makes the record of a renewal outlive the job that has just finished, however long that was open. If the record is archived, this
    /// returns false, and calls <paramref name="onLoaded"/> if it can be loaded now.
    /// </summary>
    public bool TryRetain(WorkflowCells job, Action onLoaded)
    {
        var record = KeyRecord.OfRenewal(job.Submission!.Namespace, job.KeyPlace);
        if (job.HasKeptMark) return true;
        if (loads.MustLoad(record.Place))
        {
            loads.TryLoad([record.Place], 0, isRead =>
            {
                if (isRead) onLoaded();
            });
            return false;
        }

        // A failed entity keeps its key until it is deleted. The record has no effect after that.
        var isEntity = job.Method is not null && KeptFailures.IsAlwaysKept(job);
        var retention = isEntity ? KeyHistory.LifetimeMax : job.Definition!.Retention ?? TimeSpan.Zero;
        history.Write(record, job.Call, retention, renewsBefore: job.OfKind(CellKind.Status).Select(static cell => cell.Timestamp)
            .Append(job.Created).Max());
        return true;
    }

    // Returns null if the key of a continuation has been used too often.
    private SubmitCommand? Resolve(SubmitCommand submit)
    {
        if (submit.Options?.After is null) return ResolveJob(submit);
        if (PlaceOfCurrentUse(submit) is not { } place) return null;
        return place == submit.Id.Place ? submit : submit with { Id = submit.Id with { Place = place } };
    }

    // Returns true if the call would store a job, had the key's holder been cancelled without this node's knowledge. A minority
    // can record the call in a proposal only if that has the same content, and hasn't renewed the key itself.
    private bool IsSkippedForOpenJob(SubmitCommand submit, SubmitCommand resolved) =>
        HolderAt(submit, resolved.Id.Place) is { } holder && MayBeLaterCall(submit, holder)
        && store.Find(SuccessionOf(holder).Last()) is { Submission: not null, Phase: WorkflowPhase.Active, IsOpen: true } job
        && (!job.AwaitsKey || (turn.IsInMinorityOrDemoted && (job.HasReusableKey || job.Id != CurrentIdOf(resolved))));

    private WorkflowId CurrentIdOf(SubmitCommand submit) => KeptFailures.WithIdOfCurrentUse(store.Find(submit.Bucket), submit).Id;

    private SubmitCommand ResolveJob(SubmitCommand submit)
    {
        if (store.Find(submit.Bucket) is not { } bucket) return submit;
        var (call, first) = (submit.Options?.Call ?? default, bucket.HolderOf(submit.KeyPlace, submit.Namespace, submit.Key));
        if (RenewedKeys.FindJob(bucket, submit.Namespace, submit.Key) is not var (job, renewal))
            return first is { } holder && Renews(submit, holder) ? Renew(submit, previous: default) : submit;
        if (call == renewal || (submit.IsNewCall && call.Random == renewal.Random)) return AsCall(submit, renewal);
        if (RecordOfDirectCall(submit) is { } record && history.Read(record) is { } earlier) return AsCall(submit, earlier.Call);
        if (first is { } cancelled && call != default && CancellationOf(submit, cancelled) is not null && !Renews(submit, cancelled))
            return submit;
        return Renews(submit, job) ? Renew(submit, renewal) : AsCall(submit, renewal);
    }

    private static SubmitCommand AsCall(SubmitCommand submit, CallId call)
    {
        var options = (submit.Options ?? new SubmissionOptions()) with
        {
            Policy = KeyPolicy.Renewed,
            Call = call,
            CallBits = CallBitsOf(submit),
        };
        return submit with { Id = options.AdjustId(submit.Id), Options = options, IsNewCall = false };
    }

    // A direct call counts as later whatever its time is, so only its own record shows that it has renewed the key before.
    private static KeyRecord? RecordOfDirectCall(SubmitCommand submit) =>
        CallBitsOf(submit) is not 0 and var bits ? KeyRecord.OfDirectRenewal(submit.Namespace, submit.KeyPlace, bits) : null;

    private static ulong CallBitsOf(SubmitCommand submit) =>
        (submit.IsNewCall ? submit.Options?.Call.Random : submit.Options?.CallBits) ?? 0;

    private static CallId CallAt(HlcTimestamp timestamp) => new(KeyedJobs.UnixUsOf(timestamp), 0);

    // A new call is happening now, whatever its caller's clock says. It keeps its random bits, by which a repetition is recognized.
    private SubmitCommand Renew(SubmitCommand submit, CallId previous)
    {
        var call = submit.Options?.Call is { UnixUs: > 0 } own ? own : new CallId(0, submit.Id.Content);
        if (submit.IsNewCall) call = keys.Reissue(submit, call);
        return AsCall(submit, call with { UnixUs = Math.Max(call.UnixUs, previous.UnixUs + 1) });
    }

    /// <summary>Returns false for the call that stored the job. A call that is neither new nor has an ID may be a repetition.</summary>
    public bool MayBeLaterCall(SubmitCommand submit, WorkflowId job)
    {
        if (!store.System.Level.IsActive(ClusterVersion.V7)) return false;
        var (call, stored) = (submit.Options?.Call ?? default, store.Find(job)?.Submission?.Options);
        return call == default ? submit.IsNewCall : stored is null || (call != stored.Call && call.Random != stored.CallBits);
    }

    // Returns when the job's work was cancelled, or null if it wasn't. A cancellation by key counts from its call, because it may have
    // waited in an outbox together with the call that follows it.
    private CallId? CancellationOf(SubmitCommand submit, WorkflowId holder)
    {
        var id = SuccessionOf(holder).Last();
        var isContinuation = submit.Options?.After is not null;
        var byKey = isContinuation ? null : history.Read(KeyRecord.OfCancellation(submit.Namespace, submit.KeyPlace));
        if (store.Find(id) is not { Submission: not null } job)
        {
            return store.Find(submit.Bucket)!.Tombstones.Find(id) is { } cell
                && CellPayloads.Tombstone(cell) is { Outcome: WorkflowState.Cancelled } deleted
                    ? CallId.Max(CallAt(deleted.Created), byKey?.Call ?? default)
                    : null;
        }

        if (job.Cause is not (StopCause.Cancelled or StopCause.KeepEffects)) return null;

        // The key's records are in another bucket. A call that precedes the cancellation is cancelled when it is stored.
        if (isContinuation) return job.Call == default ? CallAt(job.Created) : job.Call;
        if (byKey is not null && job.IsCancelledBy(byKey)) return byKey.Call;
        return CallAt(job.StoppedAt);
    }

    // Returns the job, followed by those that have taken over its work: the newest run of its chain, or its replacement.
    private IEnumerable<WorkflowId> SuccessionOf(WorkflowId id)
    {
        for (var hops = 0; hops < HopsMax; hops++)
        {
            yield return id;
            if (store.Find(id) is not { Submission: not null } job) yield break;
            if ((job.NewestRun?.Id ?? (job.IsReplaced ? job.SupersededBy : null)) is not { } next) yield break;
            id = next;
        }
    }

    // Returns the place of the continuation that this call doesn't follow, or else the first free place after the cancelled ones.
    private ulong? PlaceOfCurrentUse(SubmitCommand submit)
    {
        ulong? free = null;
        foreach (var place in UsesOf(submit))
        {
            if (HolderAt(submit, place) is not { } holder) free ??= place;
            else if (Renews(submit, holder)) free = null;
            else return place;
        }

        return free;
    }

    // Returns the places that the continuations with this key and parent may have. One that has expired leaves a gap in the series. That
    // takes at least the grace period, so the series of a younger parent ends at its first free place.
    private IEnumerable<ulong> UsesOf(SubmitCommand submit)
    {
        var mayHaveGaps = store.Find(submit.Options!.After!.Value) is not { Submission: not null } parent
            || turn.Now.WallMs - parent.Created.PhysicalMs >= turn.Settings.Forgetting.Grace.TotalMilliseconds / 2;
        var place = submit.Id.Place;
        for (var uses = 0; uses < UsesMax; uses++)
        {
            yield return place;
            if (!mayHaveGaps && HolderAt(submit, place) is null) yield break;
            place = Buckets.InSameBucket(place, StableHash.Of(place, 1UL));
        }
    }

    private WorkflowId? HolderAt(SubmitCommand submit, ulong place) =>
        store.Find(submit.Bucket)?.HolderOf(place, submit.Namespace, submit.Key);

    private IEnumerable<ulong> PlacesForContinuation(SubmitCommand submit) => UsesOf(submit).SelectMany(
        place => HolderAt(submit, place) is { } holder ? SuccessionOf(holder).Select(static id => id.Place) : [place]);

    private IEnumerable<ulong> PlacesOfRenewal(string @namespace, ulong keyPlace)
    {
        var record = KeyRecord.OfRenewal(@namespace, keyPlace);
        yield return record.Place;
        if (history.Read(record) is { } renewal) yield return RenewedKeys.PlaceOf(keyPlace, renewal.Call);
    }

    private IEnumerable<ulong> PlacesForCall(SubmitCommand submit)
    {
        foreach (var place in PlacesOfRenewal(submit.Namespace, submit.KeyPlace)) yield return place;
        if (store.Find(submit.Bucket) is not { } bucket) yield break;
        WorkflowId?[] holders =
            [bucket.HolderOf(submit.KeyPlace, submit.Namespace, submit.Key), RenewedKeys.FindJob(bucket, submit.Namespace, submit.Key)?.Id];
        if (holders[^1] is not null && RecordOfDirectCall(submit) is { } record) yield return record.Place;
        foreach (var holder in holders.OfType<WorkflowId>())
        {
            foreach (var id in SuccessionOf(holder)) yield return id.Place;
            if (CancellationOf(submit, holder) is not null) yield return KeyRecord.OfCancellation(submit.Namespace, submit.KeyPlace).Place;
        }

        var resolved = ResolveJob(submit);
        if (ReferenceEquals(resolved, submit)) yield break;
        foreach (var place in history.PlacesFor(resolved).Append(resolved.Id.Place)) yield return place;
    }
}
