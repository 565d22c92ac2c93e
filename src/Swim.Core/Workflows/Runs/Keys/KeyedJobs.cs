using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Runs.Keys;

/// <summary>Where the workflows of a key stand towards each other. Design: docs/internals/jobs.md.</summary>
internal static class KeyedJobs
{
    /// <summary>Returns the open workflows of a key in the order of their calls. The plain one comes first.</summary>
    public static List<WorkflowCells> OpenOf(Bucket? bucket, string @namespace, ulong keyPlace)
    {
        if (bucket is null) return [];
        var jobs = bucket.WorkflowsAt(keyPlace)
            .FindAll(static cells => cells is { Lineage: null, HasReusableKey: false, Submission.Key.Length: > 0, IsOpen: true });
        var plainCount = jobs.Count;
        foreach (var id in bucket.Keys?.Of(keyPlace) ?? [])
        {
            if (bucket.Find(id) is not { } cells || DerivedRun.Of(cells).Summary is not { } summary) continue;
            if (summary.Outcome.IsTerminal()) bucket.Keys!.Remove(keyPlace, id);
            else jobs.Add(cells);
        }

        jobs.Sort(plainCount, jobs.Count - plainCount, Comparer<WorkflowCells>.Create(Compare));
        jobs.RemoveAll(cells => cells.Submission!.Namespace != @namespace);
        return jobs;
    }

    /// <summary>Returns the time of a stamp in the unit of <see cref="CallId"/>.</summary>
    public static long UnixUsOf(HlcTimestamp stamp) => stamp.PhysicalMs * CallId.UsPerMs;

    private static int Compare(WorkflowCells one, WorkflowCells other) =>
        (one.Call, one.RunNumber, one.Id).CompareTo((other.Call, other.RunNumber, other.Id));

    private static CallId CallAt(HlcTimestamp stamp) => new(UnixUsOf(stamp), 0);

    extension(WorkflowCells cells)
    {
        /// <summary>The call that has stored it. It is zero for a plain key that was submitted directly.</summary>
        public CallId Call => cells.Submission!.Terms?.Call ?? default;

        /// <summary>The latest call that it stands for: its own, or one that was skipped in its favour.</summary>
        public CallId LatestCall => CallId.Max(cells.Call, cells.SkippedCall);

        /// <summary>Like its latest call, except that a job in a chain counts from the start of that chain.</summary>
        public CallId LatestRequest => CallId.Max(cells.Submission!.Terms?.Requested ?? default, cells.SkippedCall);

        /// <summary>
        /// The call that work inherits if it continues this workflow under the same key. One cancellation then stops all later rounds,
        /// however late it arrives.
        /// </summary>
        public CallId InheritedRequest
        {
            get
            {
                // Once a retried job is stopped, its latest phase has the time of the stop instead of that of the retry.
                if (cells is { Generation: > 0, Phase: not WorkflowPhase.Active })
                    return CallId.Max(cells.LatestRequest, CallAt(cells.Created));
                var start = CallId.Max(cells.LatestRequest, CallAt(cells.AskedWithoutCall));

                // A timestamp is coarser than a call ID. A cancellation that has spared the job must spare its next round too.
                var mark = CancelMark.Find(cells.Home!, cells.KeyPlace);
                return mark is not null && !cells.IsCancelledBy(mark) ? CallId.Max(start, mark.Call) : start;
            }
        }

        private CallId SkippedCall =>
            cells.Find(CellKind.SkippedCall, default) is { } cell ? CellPayloads.Read(cell, CallId.Read) : default;

        /// <summary>
        /// When it was last asked for without a call ID: by a direct plain submission, or by a retry. It is zero otherwise.
        /// </summary>
        public HlcTimestamp AskedWithoutCall =>
            cells.Generation > 0 ? cells.Entered!.Timestamp : cells.Call == default ? cells.Created : HlcTimestamp.Zero;

        /// <summary>True once it has begun its work. A successor counts as started, because its chain has.</summary>
        public bool HasStarted => cells.IsSuccessor || cells.Run?.Start.HasStarted == true;

        /// <summary>
        /// True between two attempts, while nothing else of it runs. A saga is left out, since its end would start a rollback.
        /// </summary>
        public bool AwaitsRetry => cells.Run is { Effects: null } run && run.CountOf(TaskState.RetryWait) > 0
            && run.CountOf(TaskState.Claimed) + run.CountOf(TaskState.Running) == 0
            && cells.OfKind(CellKind.Status).Any(static cell => cell.Status is { State: TaskState.RetryWait, Attempt: > 0 });

        /// <summary>The workflow with its key that has to end before it starts, or null.</summary>
        public WorkflowCells? Predecessor => cells.HasReusableKey && cells.Home?.Keys?.HasOnly(cells) != true && !cells.HasStarted
            ? cells.OthersOfKey().Find(static other => other.HasStarted)
            : null;

        /// <summary>Returns the other open workflows that have its key.</summary>
        public List<WorkflowCells> OthersOfKey() => cells.Home?.Keys?.Has(cells.KeyPlace) == true || cells.HasReusableKey
            ? OpenOf(cells.Home, cells.Submission!.Namespace, cells.KeyPlace).FindAll(other => other != cells)
            : [];

        /// <summary>True if the workflow was asked for before that cancel.</summary>
        public bool IsCancelledBy(CancelMark mark) => cells.Submission!.Namespace == mark.Namespace && cells.LatestRequest < mark.Call
            && cells.AskedWithoutCall < mark.Timestamp && UnixUsOf(cells.AskedWithoutCall) <= mark.Call.UnixUs;
    }
}
