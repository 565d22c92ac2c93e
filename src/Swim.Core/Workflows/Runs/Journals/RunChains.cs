using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Extension members that relate the runs of a chain. A workflow method that runs indefinitely continues as a new run, its successor, and
/// those runs form a chain. Each run links to the next, and the first run also links to the newest. See docs/internals/entities.md.
/// </summary>
internal static class RunChains
{
    extension(WorkflowCells run)
    {
        /// <summary>Gets the ID of the chain's first run. That is the workflow's own ID unless it is a successor.</summary>
        public WorkflowId FirstRunId => (run.IsSuccessor ? run.Submission!.Options?.FirstRun : null) ?? run.Id;

        /// <summary>Gets the run's position in its chain, starting at 1.</summary>
        public long RunNumber => (run.IsSuccessor ? run.Submission!.Options?.RunNumber : null) ?? 1;

        /// <summary>Gets the link to the next run, or null until the handover to that run is complete.</summary>
        public SuccessorLink? NextRun => run.Link(SuccessorLink.Next);

        /// <summary>
        /// Gets the link to the next run as it follows from the final decision, or null. Unlike <c>NextRun</c>, it exists before the
        /// handover, and on an owner that is missing the link's cell.
        /// </summary>
        public SuccessorLink? DecidedLink => run.Method?.Journal.Successor is { } next
            ? new SuccessorLink(next, run.RunNumber + 1) { IsFollowed = run.IsChainFollowed }
            : null;

        /// <summary>Gets the link to the next run if the handover is complete, even if this node is missing the link's cell.</summary>
        public SuccessorLink? KnownNextRun => run.NextRun
            ?? (run.Method is { } method && run.StatusOf(method.Task.Index)?.State == TaskState.Succeeded ? run.DecidedLink : null);

        /// <summary>
        /// Gets whether the chain counts as one piece of work from this run on. Successors inherit that, so that skipping to the newest run
        /// has the same result as visiting each run.
        /// </summary>
        public bool IsChainFollowed => run.HasFollowedPredecessor || run.Method?.Journal.FollowsChain == true;

        /// <summary>
        /// Gets the status that the method last published, which may be from an earlier run of a followed chain. It is null if this node is
        /// missing that status.
        /// </summary>
        public ReadOnlyMemory<byte>? PublishedStatus => run.Method!.Journal.Status is var own && own.IsEmpty && run.HasFollowedPredecessor
            ? run.Link(SuccessorLink.Previous)?.Status
            : own;

        /// <summary>
        /// Gets the latest run of the chain that this node can find without reading a history file, or null if that is this run.
        /// </summary>
        public SuccessorLink? NewestRun => new[] { run.NextRun, run.Link(SuccessorLink.Newest), run.OpenSuccessor }
            .OfType<SuccessorLink>().MaxBy(static link => link.Number);

        /// <summary>
        /// Gets the newest run if this is the first run of a chain, and the newest may still exist. The first run holds the key, so
        /// deleting it before the newest run would allow a second chain to start.
        /// </summary>
        public WorkflowId? OutlivingRun => !run.IsSuccessor && run.NewestRun is { Id: var newest } && run.OwningBucket is { } bucket
            // The newest run exists unless it has a tombstone. It is either in memory, or may be archived (`MustLoad`).
            && bucket.Tombstones.Find(newest) is null && (bucket.Find(newest) is not null || bucket.MustLoad(newest.Place))
                ? newest
                : null;

        /// <summary>
        /// Gets whether this is a first run whose newest run seems to be deleted, although this node may only be missing some writes. A
        /// link can arrive before its run, and a run's tombstone can arrive before the link to a later run.
        /// </summary>
        public bool MayLackNewestRun => !run.IsSuccessor && run.NewestRun is { Id: var newest } && run.OwningBucket is { } bucket
            // With a tombstone, this node may be missing earlier writes of the node that wrote it. Without one, a link that is newer than
            // the bucket's last purge of tombstones may have arrived before its run.
            && (bucket.Tombstones.Find(newest) is { Dot: var deletion }
                ? deletion.Seq > bucket.Context.SeenUpTo(deletion.Writer)
                : run.OfKind(CellKind.Successor).Any(link => link.Timestamp >= bucket.Tombstones.LowWaterMark));

        /// <summary>Gets the chain as a view shows it, or null if the run has neither a predecessor nor a successor.</summary>
        public RunChain? ChainView => run.KnownNextRun is var next && (run.IsSuccessor || next is not null)
            ? new RunChain(
                run.RunNumber, run.FirstRunId, run.IsSuccessor ? run.Submission!.Options?.After : null, next?.Id,
                (run.NewestRun ?? next)?.Id ?? run.Id)
            {
                IsFollowed = next?.IsFollowed ?? run.HasFollowedPredecessor,
            }
            : null;

        private bool HasFollowedPredecessor => run.IsSuccessor && run.Submission!.Options!.IsInFollowedChain;

        /// <summary>Gets the latest later run of the chain that is open and has been released to start, or null.</summary>
        private SuccessorLink? OpenSuccessor => run.NextRun is null ? null : run.OthersWithKey()
            .Where(other => other.FirstRunId == run.FirstRunId && other.RunNumber > run.RunNumber && !other.AwaitsParent)
            .Select(static other => new SuccessorLink(other.Id, other.RunNumber)).LastOrDefault();

        private SuccessorLink? Link(Subkey key) => run.Find(CellKind.Successor, key) is { } cell ? SuccessorLink.Of(cell) : null;
    }
}
