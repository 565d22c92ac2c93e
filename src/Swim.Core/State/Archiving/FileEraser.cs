using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Serves an operator's request to take all deleted data out of this node's files now. The request names no workflows, so that a repeated
/// request also covers the deletions that this node has missed while it was down.
/// </summary>
/// <remarks>
/// A request is an iterator that takes one step in each tick:
/// <list type="number">
/// <item>Wait for a repair with every member that is up, which brings the deletions that any of them had.</item>
/// <item>Wait until this node has handed off the buckets of other owners, and the children of deleted workflows are collected.</item>
/// <item>Compact every history file that has a dead entry.</item>
/// <item>Have <see cref="LogEraser"/> replace the log and the checkpoint.</item>
/// <item>Check in the directory that the history files are gone, and look for files that are kept for manual recovery.</item>
/// </list>
/// </remarks>
internal sealed class FileEraser(
    TurnContext turn, CellStore store, Replicator replicator, Archiver archiver, HistoryFileCompactor compactor)
{
    // The oldest request is forgotten beyond this number. It starts again if its caller still asks.
    private const int RequestsMax = 16;
    private const int BucketsPerTick = 512;

    private static readonly ErasureProgress Replicating = new(false, "It is fetching deletions from the other members.");
    private static readonly ErasureProgress HandingOff = new(false, "It is handing off data that belongs to other members.");
    private static readonly ErasureProgress Collecting = new(false, "It is deleting the children of deleted workflows.");
    private static readonly ErasureProgress Compacting = new(false, "It is rewriting its history files.");
    private static readonly ErasureProgress Checkpointing = new(false, "It is rewriting its log, which needs free disk space.");

    private readonly List<Erasure> _erasures = [];

    /// <summary>Starts the erasure with this ID unless it has already started, and returns its progress.</summary>
    public ErasureProgress Request(string requestId)
    {
        if (_erasures.Find(erasure => erasure.Id == requestId) is { } known) return known.Progress;
        if (_erasures.Count == RequestsMax) _erasures.RemoveAt(0);
        _erasures.Add(new Erasure(requestId, Run().GetEnumerator()));
        return Replicating;
    }

    public void OnTick()
    {
        foreach (var erasure in _erasures)
        {
            if (erasure.Steps.MoveNext()) erasure.Progress = erasure.Steps.Current;
        }
    }

    private IEnumerable<ErasureProgress> Run()
    {
        var startedMs = turn.Now.WallMs;
        while (!replicator.Readiness.IsReady || !UnheardSince(startedMs).TrueForAll(turn.Placement.IsDown)) yield return Replicating;
        var unheard = UnheardSince(startedMs);

        // While a member is down, other nodes keep its buckets, and the erasure is incomplete anyway.
        if (unheard.Count == 0)
        {
            foreach (var step in AwaitRemovals()) yield return step;
        }

        // A file that is being written may have a workflow that has been deleted since.
        for (var round = archiver.CurrentRound; round is not null && round == archiver.CurrentRound;) yield return Compacting;
        for (var copy = compactor.CurrentCopy; copy is not null && copy == compactor.CurrentCopy;) yield return Compacting;
        var obsolete = store.History.All.Where(static file => !file.IsBeingIndexed && file.LiveCount != file.Table?.EntryCount).ToList();
        foreach (var file in obsolete.Where(static file => !file.IsDead)) compactor.Expedite(file);
        while (!obsolete.TrueForAll(static file => file.IsDead)) yield return Compacting;

        // The extra removal covers what an earlier release has left in the log, and lets a checkpoint release the history files.
        var removals = store.Resources.Removals;
        removals.OnRemoved();
        removals.MakeDue();
        for (var due = removals.Due; removals.Erased < due;) yield return Checkpointing;

        RemainingFiles? remaining = null;
        while (remaining is not { HasObsolete: false })
        {
            var isListing = true;
            replicator.Jobs.Start(
                new FindRemainingFilesJob(obsolete.ConvertAll(static file => file.Name)), found => (remaining, isListing) = (found, false));
            while (isListing) yield return Compacting;
        }

        yield return new ErasureProgress(true, string.Join(' ', ProblemsOf(unheard, remaining)));
    }

    private List<NodeId> UnheardSince(long unixMs) =>
        [.. turn.Placement.OtherHolders.Where(member => !replicator.Collector.Horizon.HasRepairedAfter(member, unixMs))];

    private IEnumerable<ErasureProgress> AwaitRemovals()
    {
        for (var number = 0; number < Buckets.Count; number++)
        {
            while (store.Find(number) is { CellCount: > 0 } && !turn.Placement.Map.IsHomeOwner(number, turn.Self)) yield return HandingOff;
            while (store.Find(number) is { } bucket && HasOrphan(bucket))
            {
                replicator.Collector.Expedite(number);
                yield return Collecting;
            }

            if (number % BucketsPerTick == BucketsPerTick - 1) yield return Collecting;
        }
    }

    private static bool HasOrphan(Bucket bucket) =>
        bucket.Workflows.Any(cells => cells.Lineage is { } lineage && bucket.Find(lineage.Root) is null);

    private IEnumerable<string> ProblemsOf(List<NodeId> unheard, RemainingFiles remaining)
    {
        if (unheard.Count > 0)
        {
            var names = unheard.Select(member => turn.Placement.Find(member)?.Meta.Name ?? member.ToString());
            yield return $"It has rewritten its files, but may have missed deletions, because it can't reach {string.Join(", ", names)}.";
        }

        if (remaining.HasRecoveryFiles)
            yield return "Its data directory has 'damaged-' or 'aside-' files, which Swim doesn't rewrite. Delete them manually.";
        if (store.Buckets.Any(static bucket => bucket.Tombstones.QuarantinedCells.Count > 0))
            yield return "It has quarantined workflows, which Swim doesn't erase. To remove them, replace the node with an empty one.";
        if (store.Resources.QuarantinedRoots.Count > 0)
        {
            yield return "It has set aside workflows that made it hang, and no filter finds them. "
                + $"Delete them by ID, starting with {store.Resources.QuarantinedRoots.Min}.";
        }
    }

    private sealed record Erasure(string Id, IEnumerator<ErasureProgress> Steps)
    {
        public ErasureProgress Progress { get; set; } = Replicating;
    }
}

/// <summary>How far a node has come with an erasure.</summary>
/// <param name="IsFinished">True if the node has done all that it can.</param>
/// <param name="Problem">The reason why its files may still have deleted data, or an empty string if they have none.</param>
internal sealed record ErasureProgress(bool IsFinished, string Problem);

/// <summary>Tells whether any obsolete history file still exists, and whether any file is kept for manual recovery.</summary>
internal sealed record RemainingFiles(bool HasObsolete, bool HasRecoveryFiles);

/// <summary>Looks in the data directory for files that may have deleted data.</summary>
internal sealed record FindRemainingFilesJob(IReadOnlyList<string> Obsolete) : HistoryJob<RemainingFiles>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override RemainingFiles Execute(HistoryDisk disk)
    {
        var names = disk.Disk.List();
        return new(names.Intersect(Obsolete).Any(), names.Any(DamagedFileCopy.IsCopy) || QuarantinedLog.Prefixes(disk.Disk).Count > 0);
    }
}
