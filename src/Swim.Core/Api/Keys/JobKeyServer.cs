using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Reads and writes the state of job keys for the calls that use them. It serves cancellations by key, and helps <c>SubmissionServer</c>
/// with submissions that have a reusable key. The rules themselves are in <see cref="KeyDecision"/>.
/// </summary>
/// <remarks>
/// Each call has a call ID, which contains a time and orders the calls with that key. Only the bucket's planner serves a new call, so
/// concurrent callers see each other. A key's place is the hash that locates its workflows and records. See docs/internals/jobs.md.
/// </remarks>
internal sealed class JobKeyServer(
    TurnContext turn, CellStore store, RunWriter writes, JobKeyEnforcer keyRules, PlannerRole plannerRole, DurabilityWaitTable waits,
    WriterCap writerCap, KeyHistory history, ClockMonitor clock, ContinuationCanceller continuations)
{
    // Error: CALL_OUT_OF_ORDER (workflow state). The time in `call_id` conflicts with earlier calls for this job key.
    // Remedy: Repeat the call with the error's `call_id`, and without `call_is_new`.
    /// <summary>The error code of the rejection that gives the caller a new call ID to retry with.</summary>
    public const string OutOfOrder = "CALL_OUT_OF_ORDER";

    // The Hangfire adapter stores its own records under these keys, and needs them to stay taken when it cancels a record.
    private static readonly string[] HangfireRecordPrefixes = ["hf-link/", "hf-timeout/"];

    public LateReplacementPolicy LateReplacements { get; } = new(store, history);

    private CallClock Clock => new(turn.Now.WallMs, clock.AgreedSetBackMs);

    /// <summary>Returns true if the submission has a plain key that a user has chosen.</summary>
    public static bool HasPlainUserKey(SubmitCommand submit) =>
        submit is { Options: null or { IsReusable: false }, HasUserKey: true }
        && !Array.Exists(HangfireRecordPrefixes, prefix => submit.Key.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Returns the call ID with the current time, or with the first time after the key's latest call if that is later.</summary>
    public CallId Reissue(SubmitCommand submit, CallId call) =>
        Clock.Reissue(call, ReadState(submit.Namespace, submit.KeyPlace, OpenJobsOf(submit.Namespace, submit.KeyPlace)).LatestUs);

    /// <summary>Adds to a submission with a reusable key what it inherits from the key's earlier jobs.</summary>
    public SubmitCommand Resolve(SubmitCommand submit)
    {
        // A `Replace` call may have been stored with a newer job's arguments, and so under another ID.
        if (submit.Options!.Policy == KeyPolicy.Replace && FindStored(submit) is { } id && !IsPartlyStored(id))
            return submit with { Id = id };
        if (ChainStartOf(submit) is { } start) submit = submit with { Options = submit.Options with { ChainStart = start } };
        return submit.Options.MaxDelayMs > 0 ? submit with { Options = submit.Options with { DueByMs = DueByMsOf(submit) } } : submit;
    }

    /// <summary>Returns what must happen to a resolved submission. It writes nothing.</summary>
    /// <param name="submit">The submission.</param>
    /// <param name="isHeld">The result of <c>KeyArbiter.MustHoldCall</c>.</param>
    public KeyDecision Decide(SubmitCommand submit, bool isHeld)
    {
        // Any owner can answer a repeated call, and doesn't need the key's state for that.
        var stored = FindStored(submit);
        if (stored is { } id && !IsPartlyStored(id))
        {
            // All calls with a renewed key have one call ID, so the caller must be told that the job already existed.
            return submit.Options!.Policy == KeyPolicy.Renewed && id == submit.Id ? new KeyDecision.Skip(id) : new KeyDecision.Repeat();
        }

        var newer = LateReplacements.FindNewerJob(submit);
        var jobs = OpenJobsOf(submit.Namespace, submit.KeyPlace);
        var state = ReadState(submit.Namespace, submit.KeyPlace, jobs) with
        {
            NewerJob = newer,
            HeldJobs = isHeld ? HeldJobsWith(submit.Options!.Policy, jobs) : [],
        };
        if (stored is null && CheckCanServe(submit) is { } rejection) return new KeyDecision.Reject(rejection);
        var call = new ArrivingCall(submit.Options!, store.ParseDefinition(submit.Definition)?.Name)
        {
            Aliases = submit.Aliases,
            IsNew = submit.IsNewCall,
            WasAccepted = stored is not null,
            IsHeld = isHeld,
        };
        return KeyDecision.For(call, state);
    }

    /// <summary>Returns a rejection if this node may have missed the cancellation of a job in the bucket, or null.</summary>
    public Refused? CheckCanSkip(int bucket) => !plannerRole.LeadsBucket(bucket) ? OwnerRejections.NotPlanner
        : turn.IsInMinorityOrDemoted ? MinorityAnswers.HolderUnconfirmed
        : null;

    /// <summary>Records that the call was skipped. Returns null if the reply waits until that record is durable.</summary>
    public Reply? Skip(CommandOrigin caller, SubmitCommand submit, WorkflowId holder)
    {
        if (store.Find(holder) is not { } cells) return new Submitted(holder, AckLevel.K, Existing: true);
        if (holder != submit.Id) keyRules.RecordSkippedCall(cells, submit.Options!.OriginalCall);
        if (turn.IsInMinorityOrDemoted && cells is { AwaitsKey: true, HasReusableKey: true, HasRenewedKey: false }
            && submit.Options is { Call: var call } && call > HeldSkips.Read(cells, HeldSkips.Recorded))
            writes.Write(new CellKey(holder, CellKind.SkippedCall, HeldSkips.Recorded), CellPayloads.Write(call.Write));
        return waits.Add(waits.CreateWait(caller, cells, submit.Ack) with { Existing = true, IsKeyUnconfirmed = cells.IsKeyUnconfirmed });
    }

    /// <summary>
    /// Records a call that is acknowledged with a proposal whose key is undecided. Other owners may have cancelled a job with the key, and
    /// even with the same ID, so <c>UnconfirmedCallResolver</c> may have to run the call as a new job.
    /// </summary>
    public void RecordUnconfirmedCall(SubmitCommand submit, WorkflowCells proposal)
    {
        var options = submit.Options ?? new SubmissionOptions();
        var own = options.Call;
        if (!HasPlainUserKey(submit) || (own == default && !submit.IsNewCall) || !store.System.Level.IsActive(ClusterVersion.V7)) return;
        var timestamp = writes.NextTimestamp();

        // A new call is happening now. A cancellation in the same millisecond counts as later.
        if (own == default || !KeepsCallId(submit, own))
        {
            var call = new CallId(KeyedJobs.UnixUsOf(timestamp) - 1, own == default ? submit.Id.Content : own.Random);
            options = options with { Call = call, CallBits = own.Random };
        }

        // A repetition must not replace the record of a later call.
        if (proposal.UnconfirmedCall is { } latest && (latest.Call >= options.Call
            || (options.CallBits is not 0 and var bits && (bits == latest.CallBits || bits == proposal.Submission!.Options?.CallBits))))
            return;
        var payload = CellPayloads.Write((ref writer) => SubmissionOptions.Write(ref writer, options));
        writes.Write(timestamp, new CellKey(proposal.Id, CellKind.UnconfirmedCall, default), payload);
    }

    /// <summary>
    /// Returns the options to store with a submission, or null if it needs none. With a plain (not reusable) key, the call ID and
    /// <c>IsKeyGuarded</c> are only requests. This method decides about the call ID, and <c>KeyArbiter.MarkProposal</c> about the guard.
    /// </summary>
    public SubmissionOptions? OptionsToStore(SubmitCommand submit)
    {
        if (submit.Options is not { IsReusable: false } options) return submit.Options;
        var isUnchanged = options.Call == default ? !options.IsKeyGuarded : KeepsCallId(submit, options.Call);
        if (isUnchanged) return options;
        if (options.Call != default && HasPlainUserKey(submit) && store.System.Level.IsActive(ClusterVersion.V7))
            return options with { Call = default, CallBits = options.Call.Random };

        // If nothing else is set, the job is stored without options, which owners then don't have to decode.
        return options.HasJobOptions ? options with { Call = default } : null;
    }

    /// <summary>Applies the key's rule to the other workflows with the key, after a submission has been stored.</summary>
    public void OnStored(SubmitCommand submit, WorkflowId? supersededBy)
    {
        if (submit.Options is not { IsReusable: true } options || store.Find(submit.Id) is not { Definition: { } definition } cells) return;
        if (supersededBy is { } newer) writes.WriteStop(cells, StopCause.Superseded, newer);
        keyRules.OnStored(cells);
        var retention = definition.Retention ?? TimeSpan.Zero;
        if (options.Policy == KeyPolicy.Renewed)
            history.Write(KeyRecord.OfRenewal(submit.Namespace, cells.KeyPlace), options.Call, retention);
        if (options is { Policy: KeyPolicy.Renewed, CallBits: not 0 })
            history.Write(KeyRecord.OfDirectRenewal(submit.Namespace, cells.KeyPlace, options.CallBits), options.Call, retention);

        // If a job of a cancelled chain were recorded as the latest replacement, it could outrank a call made after the cancellation.
        var isInCancelledChain = options.ChainStart != default && cells.Cause == StopCause.Cancelled;
        if (options.Policy != KeyPolicy.Replace || isInCancelledChain) return;
        history.Write(KeyRecord.OfReplacement(submit.Namespace, cells.KeyPlace), options.Call, retention);
    }

    /// <summary>
    /// Cancels the key's jobs that were requested before this call. It leaves a <see cref="CancellationRecord"/>, which also stops earlier
    /// calls that arrive later.
    /// </summary>
    public Reply? Cancel(CommandOrigin caller, CancelKeyCommand cancel)
    {
        var jobs = OpenJobsOf(cancel.Namespace, cancel.Place);
        var state = ReadState(cancel.Namespace, cancel.Place, jobs);
        if ((CheckCanServe(cancel) ?? KeyDecision.CheckOrder(cancel.Call, cancel.IsNewCall, state)) is { } rejection) return rejection;

        // A cancellation that stops work also frees memory, so only one that matches no workflow is subject to the memory limit.
        if (state is { Cancellation: null, OpenJobs.Count: 0 }
            && writes.Memory.ValidateNewWorkflow(cancel.Bucket, MemoryAccount.PerTombstone) is { } full)
            return full;
        if (state.Cancellation is null || state.Cancellation < cancel.Call) WriteCancellation(cancel);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                FindCancellation(cancel.Place)?.Call >= cancel.Call,
                "the cancellation record of a key covers every accepted cancellation");
        }

        history.Write(KeyRecord.OfCancellation(cancel.Namespace, cancel.Place), cancel.Call);
        var record = FindCancellation(cancel.Place)!;
        var cancelled = keyRules.Cancel(jobs, record, cancel.By);
        if (turn.IsInMinorityOrDemoted) return MinorityAnswers.CancellationUnconfirmed;

        // A job that was stopped before it started may stay open until its key is decided. A later job can have finished by then.
        var ids = cancelled.FindAll(job => job.HasStarted || job.StoppedAt >= record.Timestamp).ConvertAll(static job => job.Id);
        if (!store.System.Level.IsActive(ClusterVersion.V7) || GeneratedKeyPrefixes.Matches(cancel.Key))
            return AcknowledgeCancellation(caller, cancel, ids);

        // A new call follows every continuation that is stored, although the clocks of their owners may be somewhat ahead.
        var recordedUs = KeyedJobs.UnixUsOf(record.Timestamp);
        var before = cancel.IsNewCall ? cancel.Call with { UnixUs = recordedUs + CallClock.SkewUsMax } : cancel.Call;
        continuations.Cancel(cancel, before, (more, failure) =>
            caller.SendReply(turn, failure ?? AcknowledgeCancellation(caller, cancel, [.. ids, .. more])));
        return null;
    }

    /// <summary>Tells the owner of a continuation whether a cancellation has overtaken its call.</summary>
    public Reply Check(CheckKeyCancelledCommand check) => turn.Placement.Acts(check.Bucket)
        ? OperationHandler.Done with { Count = FindCancellation(check.Place)?.Call > check.Call ? 1 : 0 }
        : OwnerRejections.NotOwner;

    // Any owner with the cancellation record derives from it which jobs are cancelled, so the reply waits only for that record to be
    // durable.
    private Reply? AcknowledgeCancellation(CommandOrigin caller, CancelKeyCommand cancel, List<WorkflowId> cancelled)
    {
        if (FindCancellation(cancel.Place) is null) return OwnerRejections.NotOwner;
        var names = cancelled.Take(Operated.NamedMax).Select(static id => id.ToString());
        var reply = new Operated(AckLevel.None, [.. names], cancelled.Count);
        return waits.Add(waits.CreateTombstoneWait(caller, CancellationRecord.IdOf(cancel.Place)) with { PreparedReply = reply });
    }

    // Returns the workflow that an earlier try of this call has stored. It may have been deleted since.
    private WorkflowId? FindStored(SubmitCommand submit) =>
        store.Find(submit.Bucket)?.HolderOf(submit.Id.Place, submit.Namespace, submit.Key);

    // A skipped call may later run as a copy of the held job (see `HeldSkipResolver`), so both must have the same rule.
    private static List<WorkflowId> HeldJobsWith(KeyPolicy policy, List<WorkflowCells> jobs) =>
        [.. jobs.Where(job => job.AwaitsKey && job.Submission!.Options?.Policy == policy).Select(static job => job.Id)];

    private bool IsPartlyStored(WorkflowId id) => store.Find(id) is { IsComplete: false };

    private KeyState ReadState(string @namespace, ulong keyPlace, List<WorkflowCells> jobs) =>
        new(Clock, jobs.ConvertAll(static cells => new OpenJob(cells)))
        {
            Cancellation = FindCancellation(keyPlace)?.Call,
            Replacement = history.Read(KeyRecord.OfReplacement(@namespace, keyPlace))?.Call,
        };

    private List<WorkflowCells> OpenJobsOf(string @namespace, ulong keyPlace) =>
        KeyedJobs.OpenWorkflowsOf(store.Find(Buckets.BucketOf(keyPlace)), @namespace, keyPlace);

    private CancellationRecord? FindCancellation(ulong keyPlace) =>
        store.Find(Buckets.BucketOf(keyPlace)) is { } bucket ? CancellationRecord.Find(bucket, keyPlace) : null;

    private Refused? CheckCanServe(BucketCommand command)
    {
        if (!plannerRole.LeadsBucket(command.Bucket)) return OwnerRejections.NotPlanner;
        if (!turn.Placement.Acts(command.Bucket)) return OwnerRejections.NotOwner;
        return writerCap.RejectsNewWork(command.Bucket) ? writerCap.Rejection : LevelRequirements.CheckCanStore(turn, store, command);
    }

    // A job that enqueues itself passes on the call that started it, so one cancellation stops all later jobs, however late it arrives.
    private CallId? ChainStartOf(SubmitCommand submit)
    {
        if (submit.EnqueuedBy is not { } id || store.Find(id)?.Root is not { Submission: { } submission } enqueuer) return null;
        return enqueuer.KeyPlace == submit.KeyPlace && submission.Namespace == submit.Namespace ? enqueuer.InheritedRequest : null;
    }

    // A replacement inherits the debounce deadline of the job that it supersedes, until one of them starts.
    private long DueByMsOf(SubmitCommand submit) => OpenJobsOf(submit.Namespace, submit.KeyPlace)
        .Where(static job => job is { Phase: WorkflowPhase.Active, HasStarted: false, Submission.Options.DueByMs: > 0 })
        .Select(static job => job.Submission!.Options!.DueByMs).Append(turn.Now.WallMs + submit.Options!.MaxDelayMs).Min();

    // A plain job's call ID only orders it against cancellations, and without one, the time of its arrival does that. So a new call needs
    // none. And where a wrong clock could get the job cancelled by mistake, the ID is dropped instead of rejecting the job.
    private bool KeepsCallId(SubmitCommand submit, CallId call) =>
        !submit.IsNewCall && Clock.IsPlausible(Math.Max(call.UnixUs, FindCancellation(submit.Id.Place)?.Call.UnixUs ?? 0));

    private void WriteCancellation(CancelKeyCommand cancel)
    {
        var timestamp = writes.NextTimestamp();
        var value =
            new TombstoneValue(timestamp, WorkflowState.Cancelled) { Cancellation = new CancellationRecord(cancel.Call, cancel.Namespace) };
        writes.Write(
            timestamp, new CellKey(CancellationRecord.IdOf(cancel.Place), CellKind.Tombstone, default), CellPayloads.Encode(value));
    }

    private sealed class OpenJob(WorkflowCells cells) : IOpenJob
    {
        public WorkflowId Id => cells.Id;

        public string? Name => cells.Definition!.Name;

        public bool IsActive => cells is { Phase: WorkflowPhase.Active, RivalHolder: null };

        public bool HasStarted => cells.HasStarted;

        public CallId LatestCall => cells.LatestCall;

        public long LatestUs => Math.Max(
            CallId.Max(CallId.Max(cells.Call, cells.LatestRequest), cells.UnconfirmedCall?.Call ?? default).UnixUs,
            KeyedJobs.UnixUsOf(cells.RequestedWithoutCallAt));
    }
}
