using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Relates the workflows that share a job key. Each call (a client's enqueue or cancel request) has a call ID, which contains a time and
/// orders the calls with that key. A reusable key can have several workflows over time, whereas a plain key has only one. A key place is
/// the hash that locates a key's workflows. Every owner derives the same relations from the cells. See docs/internals/jobs.md.
/// </summary>
internal static class KeyedJobs
{
    /// <summary>
    /// Returns the key's open workflows in the order of their calls. A workflow with a plain key comes first. This also removes finished
    /// workflows from the key index.
    /// </summary>
    public static List<WorkflowCells> OpenWorkflowsOf(Bucket? bucket, string @namespace, ulong keyPlace)
    {
        if (bucket is null) return [];
        var jobs = bucket.WorkflowsAt(keyPlace)
            .FindAll(static cells => cells is { Lineage: null, HasReusableKey: false, Submission.Key.Length: > 0, IsOpen: true });
        var plainCount = jobs.Count;
        foreach (var id in bucket.ReusableKeys?.Of(keyPlace) ?? [])
        {
            if (bucket.Find(id) is not { } cells || DerivedRun.Of(cells).Summary is not { } summary) continue;
            if (Assertions.Enabled) Assertions.Check(cells.KeyPlace == keyPlace, "the key index lists a workflow only under its own key");
            if (summary.Outcome.IsTerminal()) bucket.ReusableKeys!.Remove(keyPlace, id);
            else jobs.Add(cells);
        }

        jobs.Sort(plainCount, jobs.Count - plainCount, Comparer<WorkflowCells>.Create(Compare));
        jobs.RemoveAll(cells => cells.Submission!.Namespace != @namespace);
        return jobs;
    }

    /// <summary>Returns the time of a timestamp in microseconds, the unit of <see cref="CallId"/>.</summary>
    public static long UnixUsOf(HlcTimestamp timestamp) => timestamp.PhysicalMs * CallId.UsPerMs;

    /// <summary>Returns the subkey of the <see cref="CellKind.UnconfirmedCall"/> cell that marks a call as settled.</summary>
    public static Subkey SettlementOf(CallId call) => new(1, call.Random, (ulong)call.UnixUs);

    private static int Compare(WorkflowCells left, WorkflowCells right) =>
        (left.Call, left.RunNumber, left.Id).CompareTo((right.Call, right.RunNumber, right.Id));

    private static CallId CallAt(HlcTimestamp timestamp) => new(UnixUsOf(timestamp), 0);

    extension(WorkflowCells cells)
    {
        /// <summary>
        /// The ID of the call that stored the workflow. It is zero for a plain key that was submitted directly, instead of through an
        /// outbox.
        /// </summary>
        public CallId Call => cells.Submission!.Options?.Call ?? default;

        /// <summary>
        /// The latest call that the workflow represents: its own, or one that was skipped because this workflow had the key.
        /// </summary>
        public CallId LatestCall => CallId.Max(cells.Call, cells.SkippedCall);

        /// <summary>
        /// Like <c>LatestCall</c>, except for a job that an earlier job with the same key has enqueued. Such jobs form a chain, and each
        /// counts from the call that started the chain.
        /// </summary>
        public CallId LatestRequest => CallId.Max(cells.Submission!.Options?.OriginalCall ?? default, cells.SkippedCall);

        /// <summary>
        /// The call ID that a new job inherits if this workflow enqueues it under the same key. One cancellation then stops all later jobs
        /// of that chain, however late it arrives.
        /// </summary>
        public CallId InheritedRequest
        {
            get
            {
                // Once a retried job is stopped, its latest phase has the time of the stop instead of the time of the retry.
                if (cells is { Generation: > 0, Phase: not WorkflowPhase.Active })
                    return CallId.Max(cells.LatestRequest, CallAt(cells.Created));
                var start = CallId.Max(cells.LatestRequest, CallAt(cells.RequestedWithoutCallAt));

                // A timestamp is coarser than a call ID. A cancellation that doesn't affect this job must not affect the next job of its
                // chain either.
                var cancellation = CancellationRecord.Find(cells.OwningBucket!, cells.KeyPlace);
                return cancellation is not null && !cells.IsCancelledBy(cancellation) ? CallId.Max(start, cancellation.Call) : start;
            }
        }

        /// <summary>True if the workflow has taken a plain key after a cancellation (see <c>KeyRenewer</c>).</summary>
        public bool HasRenewedKey => cells is { HasReusableKey: true, Submission.Options.Policy: KeyPolicy.Renewed };

        /// <summary>True if the workflow has a user's plain key and was cancelled, which frees that key from level 7.</summary>
        public bool HasFreedPlainKey =>
            cells is { Phase: not WorkflowPhase.Active, Cause: StopCause.Cancelled or StopCause.KeepEffects, Submission: { } submission }
            && (cells.HasReusableKey ? cells.HasRenewedKey : GeneratedKeyPrefixes.IsUserKey(submission.Key, cells.IsKeyGuarded));

        /// <summary>The options of the latest call that was acknowledged while the workflow's plain key was undecided, or null.</summary>
        public SubmissionOptions? UnconfirmedCall =>
            cells.Find(CellKind.UnconfirmedCall, default) is { } cell ? CellPayloads.Read(cell, SubmissionOptions.Read) : null;

        /// <summary>True if the workflow was cancelled, and no planner has checked yet whether that call came later.</summary>
        public bool HasUnsettledCall =>
            cells.MayHave(CellKind.UnconfirmedCall) && cells is { HasFreedPlainKey: true, UnconfirmedCall: not null, Settlement: null };

        /// <summary>The cell with the result of that check, or null.</summary>
        public Cell? Settlement =>
            cells.UnconfirmedCall is { } options ? cells.Find(CellKind.UnconfirmedCall, SettlementOf(options.Call)) : null;

        private CallId SkippedCall =>
            cells.Find(CellKind.SkippedCall, default) is { } cell ? CellPayloads.Read(cell, CallId.Read) : default;

        /// <summary>
        /// The time at which the workflow was last requested without a call ID, by a direct submission with a plain key or by a manual
        /// retry. It is zero otherwise.
        /// </summary>
        public HlcTimestamp RequestedWithoutCallAt =>
            cells.Generation > 0 ? cells.EnteredPhase!.Timestamp : cells.Call == default ? cells.Created : HlcTimestamp.Zero;

        /// <summary>When the workflow was stopped. Read it only if its phase isn't <c>Active</c>.</summary>
        public HlcTimestamp StoppedAt => cells.EnteredPhase?.Timestamp ?? cells.Find(CellKind.Phase, default)!.Timestamp;

        /// <summary>
        /// True once the workflow has started its work. A successor, which is a run that a workflow method has continued as, always counts
        /// as started.
        /// </summary>
        public bool HasStarted => cells.IsSuccessor || cells.Run?.Start.HasStarted == true;

        /// <summary>
        /// True while a task waits for a retry and no other task is running. It is false for a saga, because superseding a saga would start
        /// its rollback.
        /// </summary>
        public bool AwaitsRetry => cells.Run is { Effects: null } run && run.CountOf(TaskState.RetryWait) > 0
            && run.CountOf(TaskState.Claimed) + run.CountOf(TaskState.Running) == 0
            && cells.OfKind(CellKind.Status).Any(static cell => cell.Status is { State: TaskState.RetryWait, Attempt: > 0 });

        /// <summary>
        /// True if more remains than the call of one handler: the workflow is a method, a document with several tasks, or a job whose
        /// handler has returned a workflow. It is false once only compensations and cleanup tasks remain.
        /// </summary>
        public bool HasFurtherSteps => cells.Run is { Rules.HasMainEnded: false, Definition: var definition }
            && (definition.Kind != WorkflowKind.Job || cells.ChildIdOf(definition.Tasks.Count - 1) is not null);

        /// <summary>The workflow with the same key that must finish before this one starts, or null.</summary>
        public WorkflowCells? Predecessor =>
            cells.HasReusableKey && cells.OwningBucket?.ReusableKeys?.HasOnly(cells) != true && !cells.HasStarted
            ? cells.OthersWithKey().Find(static other => other.HasStarted)
            : null;

        /// <summary>Returns the other open workflows with the same key.</summary>
        public List<WorkflowCells> OthersWithKey() =>
            cells.OwningBucket?.ReusableKeys?.Contains(cells.KeyPlace) == true || cells.HasReusableKey
            ? OpenWorkflowsOf(cells.OwningBucket, cells.Submission!.Namespace, cells.KeyPlace).FindAll(other => other != cells)
            : [];

        /// <summary>Returns true if the workflow was requested before this cancellation of its key.</summary>
        public bool IsCancelledBy(CancellationRecord cancellation) =>
            cells.Submission!.Namespace == cancellation.Namespace && cells.LatestRequest < cancellation.Call
            && cells.RequestedWithoutCallAt < cancellation.Timestamp && UnixUsOf(cells.RequestedWithoutCallAt) <= cancellation.Call.UnixUs;
    }
}
