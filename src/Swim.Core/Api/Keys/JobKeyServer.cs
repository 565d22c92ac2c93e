using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Writers;
using Swim.Core.Runs.Keys;

namespace Swim.Core.Api;

/// <summary>
/// Serves cancellations by job key, and applies the key's rule to a submission with a reusable key, which is then stored, skipped or
/// rejected. Each of these calls has a call ID, which contains a time and orders the calls with that key. A cancellation is stored as a
/// <c>CancellationRecord</c>, so that it also stops earlier calls that arrive later. A place is the hash that locates a key or a workflow.
/// Only the bucket's planner serves these calls, so concurrent callers see each other. See docs/internals/jobs.md.
/// </summary>
internal sealed class JobKeyServer(
    TurnContext turn, CellStore store, RunWriter writes, JobKeyEnforcer keyRules, PlannerRole plannerRole, DurabilityWaitTable waits,
    WriterCap writerCap, KeyHistory history, ClockMonitor clock)
{
    // Error: CALL_OUT_OF_ORDER (workflow state). The time in `call_id` conflicts with earlier calls for this job key.
    // Remedy: Repeat the call with the error's `call_id`, and without `call_is_new`.
    /// <summary>The error code of the rejection that gives the caller a new call ID to retry with.</summary>
    public const string OutOfOrder = "CALL_OUT_OF_ORDER";

    // A call whose time is further ahead would outrank calls that others haven't made yet.
    private const long AheadUsMax = 500 * CallId.UsPerMs;

    // This node never accepts a call that is so far ahead. If it finds one, the clock must have been set back since.
    private const long ImplausibleUs = 4 * AheadUsMax;

    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromMinutes(1);

    private readonly LateReplacementPolicy _lateReplacements = new(turn, store, history);

    private long NowUs => turn.Now.WallMs * CallId.UsPerMs;

    // The time that callers' clocks show. If the clock was set back, `NowUs` follows only gradually, whereas callers see the step
    // immediately.
    private long MachineUs => NowUs - (clock.AgreedSetBackMs * CallId.UsPerMs);

    /// <summary>
    /// Prepares a submission with a reusable key for storing. A repeated <c>Replace</c> call gets the ID under which it is already stored.
    /// </summary>
    public SubmitCommand Resolve(SubmitCommand submit)
    {
        var stored = store.Find(submit.Bucket)?.HolderOf(submit.Id.Place, submit.Namespace, submit.Key);
        if (submit.Options!.Policy == KeyPolicy.Replace && stored is { } id && store.Find(id) is not { IsComplete: false })
            return submit with { Id = id };
        if (ChainStartOf(submit) is { } start) submit = submit with { Options = submit.Options with { ChainStart = start } };
        if (submit.Options.MaxDelayMs > 0) submit = submit with { Options = submit.Options with { DueByMs = DueByMsOf(submit) } };
        return _lateReplacements.WithNewestArguments(submit);
    }

    /// <summary>
    /// Applies the key's rule to a new submission with a reusable key. Returns false if the submission must be stored. Otherwise it is
    /// either rejected with <paramref name="rejection"/>, or skipped in favor of an existing workflow, and then gets its reply later.
    /// </summary>
    public bool TryHandle(CommandOrigin caller, SubmitCommand submit, out Refused? rejection)
    {
        var (options, keyPlace) = (submit.Options!, submit.KeyPlace);
        var jobs = KeyedJobs.OpenWorkflowsOf(store.Find(submit.Bucket), submit.Namespace, keyPlace);
        rejection = CheckCanServe(submit) ?? CheckCallOrder(options.Call, submit.IsNewCall, jobs, submit.Namespace, keyPlace)
            ?? CheckKeyNotTaken(submit, jobs);
        if (rejection is not null) return true;
        // A call that a cancellation has overtaken is stored and cancelled immediately. It then appears in the history, and doesn't affect
        // the workflow that holds the key.
        if (options.OriginalCall < FindCancellation(keyPlace)?.Call || HolderOf(options.Policy, jobs) is not { } holder) return false;
        keyRules.RecordSkippedCall(holder, options.OriginalCall);
        waits.Add(waits.CreateWait(caller, holder, submit.Ack) with { Existing = true });
        return true;
    }

    /// <summary>Applies the key's rule to the other workflows with the key, after a submission has been stored.</summary>
    public void OnStored(SubmitCommand submit)
    {
        if (submit.Options is not { IsReusable: true } options || store.Find(submit.Id) is not { Definition: { } definition } cells) return;

        // If a user has cancelled or deleted the job of a newer `Replace` call, this late call must not bring that work back.
        if (_lateReplacements.FindWithdrawnSuccessor(submit) is { } successor) writes.WriteStop(cells, StopCause.Superseded, successor);
        keyRules.OnStored(cells);

        // The call is recorded as the key's latest replacement, unless a job enqueued it and it was cancelled on arrival. Otherwise it
        // could outrank a call that was made after that cancellation.
        if (options.Policy != KeyPolicy.Replace || (options.ChainStart != default && cells.Cause == StopCause.Cancelled)) return;
        history.Write(KeyRecord.OfReplacement(submit.Namespace, cells.KeyPlace), options.Call, definition.Retention ?? TimeSpan.Zero);
    }

    /// <summary>
    /// Returns the submission's options as they must be stored. A submission with a plain (not reusable) key is never rejected because of
    /// its call ID. Instead, the call ID is removed if a member doesn't support it, or if a wrong clock could get the job cancelled by
    /// mistake. A new call doesn't need one either, because its timestamp gives its order.
    /// </summary>
    public SubmissionOptions? OptionsToStore(SubmitCommand submit)
    {
        // The guard is only a request, which `KeyArbiter` grants. Storing it alone would give options to a member that can't read any.
        if (submit.Options is { IsKeyGuarded: true, NeedsLevel: false } guard && guard.Call == default) return null;
        if (submit.Options is not { IsReusable: false } options || options.Call == default) return submit.Options;
        var latestUs = Math.Max(options.Call.UnixUs, FindCancellation(submit.Id.Place)?.Call.UnixUs ?? 0);
        if (!submit.IsNewCall && latestUs <= MachineUs + ImplausibleUs
            && LevelRequirements.CheckMembers(turn, SubmissionOptions.Level) is null)
            return options;
        return options.NeedsLevel ? options with { Call = default } : null;
    }

    public Reply? Cancel(CommandOrigin caller, CancelKeyCommand cancel)
    {
        var jobs = KeyedJobs.OpenWorkflowsOf(store.Find(cancel.Bucket), cancel.Namespace, cancel.Place);
        var cancellation = FindCancellation(cancel.Place);
        if ((CheckCanServe(cancel) ?? CheckCallOrder(cancel.Call, cancel.IsNewCall, jobs, cancel.Namespace, cancel.Place)) is { } rejection)
            return rejection;
        // A cancellation that stops work also frees memory, so only one that matches no workflow is subject to the memory limit.
        if (cancellation is null && jobs.Count == 0
            && writes.Memory.ValidateNewWorkflow(cancel.Bucket, MemoryAccount.PerTombstone) is { } full)
            return full;
        if (cancellation is null || cancellation.Call < cancel.Call) WriteCancellation(cancel);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                FindCancellation(cancel.Place)?.Call >= cancel.Call,
                "the cancellation record of a key covers every accepted cancellation");
        }

        history.Write(KeyRecord.OfCancellation(cancel.Namespace, cancel.Place), cancel.Call);
        var cancelled = keyRules.Cancel(jobs, FindCancellation(cancel.Place)!, cancel.By);
        var reply =
            new Operated(AckLevel.None, [.. cancelled.Take(Operated.NamedMax).Select(static job => job.Id.ToString())], cancelled.Count);
        // Any owner with the cancellation record derives from it which jobs are cancelled, so the reply waits only for that record to be
        // durable.
        return waits.Add(waits.CreateTombstoneWait(caller, CancellationRecord.IdOf(cancel.Place)) with { PreparedReply = reply });
    }

    // Returns the open workflow that makes the policy skip a new call, or null.
    private static WorkflowCells? HolderOf(KeyPolicy policy, List<WorkflowCells> jobs) => jobs.FindLast(job =>
        job.Phase == WorkflowPhase.Active
            && (policy == KeyPolicy.SkipWhileOpen || (policy == KeyPolicy.SkipUntilStarted && !job.HasStarted)));

    private static long LatestUsOf(WorkflowCells job) =>
        Math.Max(CallId.Max(job.Call, job.LatestRequest).UnixUs, KeyedJobs.UnixUsOf(job.RequestedWithoutCallAt));

    // A job that enqueues itself passes on the call that started it, so one cancellation stops all later jobs, however late it arrives.
    private CallId? ChainStartOf(SubmitCommand submit)
    {
        if (submit.EnqueuedBy is not { } id || store.Find(id)?.Root is not { Submission: { } submission } enqueuer) return null;
        return enqueuer.KeyPlace == submit.KeyPlace && submission.Namespace == submit.Namespace ? enqueuer.InheritedRequest : null;
    }

    // A replacement inherits the debounce deadline of the job that it supersedes, until one of them starts.
    private long DueByMsOf(SubmitCommand submit) => KeyedJobs.OpenWorkflowsOf(store.Find(submit.Bucket), submit.Namespace, submit.KeyPlace)
        .Where(static job => job is { Phase: WorkflowPhase.Active, HasStarted: false, Submission.Options.DueByMs: > 0 })
        .Select(static job => job.Submission!.Options!.DueByMs).Append(turn.Now.WallMs + submit.Options!.MaxDelayMs).Min();

    private Refused? CheckKeyNotTaken(SubmitCommand submit, List<WorkflowCells> jobs)
    {
        var name = store.ParseDefinition(submit.Definition)?.Name;
        if (jobs.Find(job => job.Definition!.Name != name && !submit.Aliases.Contains(job.Definition.Name)) is not { } other) return null;
        var message = $"The key belongs to the open workflow {other.Id}, which is '{other.Definition!.Name}' and not '{name}'. "
            + "Keys are shared in a namespace: give each kind of work its own prefix.";
        return new Refused(RefusalReason.AlreadyExists, "KEY_TAKEN", message) { Holder = other.Id };
    }

    private CancellationRecord? FindCancellation(ulong keyPlace) =>
        store.Find(Buckets.BucketOf(keyPlace)) is { } bucket ? CancellationRecord.Find(bucket, keyPlace) : null;

    private Refused? CheckCanServe(BucketCommand command)
    {
        if (!plannerRole.LeadsBucket(command.Bucket)) return OwnerRejections.NotPlanner;
        if (!turn.Placement.Acts(command.Bucket)) return OwnerRejections.NotOwner;
        return writerCap.RejectsNewWork(command.Bucket) ? writerCap.Rejection : LevelRequirements.CheckCanStore(turn, store, command);
    }

    // A call whose ID was just generated must be later than the key's other calls, and not in the future, or it is offered another ID. Any
    // other call, such as an outbox row, keeps its ID unless the clock was set back, and must wait if its time is ahead.
    private Refused? CheckCallOrder(CallId id, bool isNew, List<WorkflowCells> jobs, string @namespace, ulong keyPlace)
    {
        var (cancellation, replacement) = (FindCancellation(keyPlace), history.Read(KeyRecord.OfReplacement(@namespace, keyPlace)));
        if (id == cancellation?.Call || id == replacement?.Call) return null;
        var latestUs = jobs.Select(LatestUsOf).Append(cancellation?.Call.UnixUs ?? 0).Append(replacement?.Call.UnixUs ?? 0).Max();

        // `aheadUs` is positive if the call is later than both the tolerated clock difference and the key's latest call allow.
        var aheadUs = id.UnixUs - Math.Max(NowUs + AheadUsMax, latestUs + CallId.UsPerMs);
        var isBehind = id.UnixUs <= latestUs && !jobs.Exists(job => job.LatestCall == id);
        var toleranceUs = clock.AgreedSetBackMs > 0 ? AheadUsMax : ImplausibleUs;
        var wasClockSetBack = latestUs > MachineUs + toleranceUs && id.UnixUs <= MachineUs + AheadUsMax;
        if ((isNew && (aheadUs > 0 || isBehind)) || wasClockSetBack)
        {
            return new Refused(RefusalReason.FailedPrecondition, OutOfOrder,
                "The time in call_id does not fit the earlier calls with this key. Repeat the call with the call_id of this error.")
            { Call = id with { UnixUs = Math.Max(MachineUs, latestUs + 1) } };
        }

        if (aheadUs <= 0) return null;
        var ahead = TimeSpan.FromMilliseconds((aheadUs / CallId.UsPerMs) + 1);

        // Error: CALL_AHEAD (overload). The time in `call_id` is in the future.
        // Remedy: Correct the caller's clock. A retry succeeds once that time has come.
        return new Refused(RefusalReason.ResourceExhausted, "CALL_AHEAD",
            $"The time of this call is {Math.Ceiling(ahead.TotalSeconds)} s ahead of the cluster's. "
            + "It is accepted once that time has come. Correct the clock of the program that made it.")
        { RetryAfter = ahead < RetryAfterMax ? ahead : RetryAfterMax };
    }

    private void WriteCancellation(CancelKeyCommand cancel)
    {
        var timestamp = writes.NextTimestamp();
        var value =
            new TombstoneValue(timestamp, WorkflowState.Cancelled) { Cancellation = new CancellationRecord(cancel.Call, cancel.Namespace) };
        writes.Write(
            timestamp, new CellKey(CancellationRecord.IdOf(cancel.Place), CellKind.Tombstone, default), CellPayloads.Encode(value));
    }
}
