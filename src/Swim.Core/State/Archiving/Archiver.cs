using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Moves finished workflows and tombstones from memory into history files. Workflows that belong together form an <c>ArchiveGroup</c>,
/// which becomes one entry of a file. See docs/internals/history.md.
/// </summary>
/// <remarks>
/// Each round writes one file. A round is an iterator that does a little work in each turn, so it never blocks the state loop. Its steps
/// are:
/// <list type="number">
/// <item>Choose the groups to archive.</item>
/// <item>Encode the groups that haven't changed since.</item>
/// <item>Wait while another thread writes the file.</item>
/// <item>Index the groups that still haven't changed, and evict them from memory.</item>
/// </list>
/// </remarks>
internal sealed class Archiver(TurnContext turn, CellStore store, ArchivingPolicy policy, HistoryJobRunner jobs, ArchiveLoader loader)
{
    // The kind, 4, distinguishes this timer from the core's other timers.
    public static readonly NodeTimer Timer = new(4, 0, 0);

    // The cost of inspecting one workflow, in the bytes by which a step's work is measured.
    private const int InspectionCost = 32;

    // A workflow takes about this many times more memory than its archive entry has bytes.
    private const int MemoryPerEncodedByte = 4;

    // The memory of a small job. A tombstone counts as this much in a batch, because encoding it needs as much memory.
    private const int GroupBytesMin = 1_500;

    // A round with fewer entries finishes too quickly to affect other work.
    private const int LargeRoundEntries = 4_096;

    private static readonly TimeSpan StepPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan IdleTimeMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleTimePerInspection = TimeSpan.FromMicroseconds(20);
    private static readonly TimeSpan IdleTimePerEntry = TimeSpan.FromMicroseconds(200);

    private readonly SealingOptions _options = loader.Options;

    // The round in progress, or null.
    private IEnumerator<Step>? _round;

    // Tells whether a workflow is in use and must stay in memory. It is refreshed before each step.
    private Predicate<WorkflowId> _isInUse = static _ => true;

    // The next round starts once this time has come, or once the memory usage has reached this size.
    private (long UntilTicks, long UntilBytes) _idle;

    // The work that the current step has done, measured in bytes.
    private long _spentBytes;
    private int _nextBucket;

    // True if the last round found too little to archive, or couldn't write its file.
    private bool _wasUnproductive;

    // True if the last attempt to write a file failed.
    private bool _hasFailed;

    private enum Step
    {
        Continue,
        WaitForDisk,
    }

    // A file is rewritten when some of its entries die, so groups with different lifetimes get separate files.
    private enum Lifetime
    {
        // A `KeyRecord` is a tombstone that records the latest replacement or cancellation of a job key. Reusing the key overwrites it.
        KeyRecord,

        // Among expiring workflows, a kept failure would be rewritten once in every retention period.
        Kept,
        Expiring,
        Dormant,
    }

    /// <summary>Identifies the round in progress, or is null if there is none.</summary>
    public object? CurrentRound => _round;

    private long UsedBytes => store.Resources.Memory.Bytes;

    private MemoryShares Shares => store.Resources.Shares;

    private long BatchBytes => _options.BatchBytesOf(Shares);

    private bool IsMemoryLow => store.Resources.Pressure >= MemoryPressure.High;

    // True if the operator has turned history files off, and the node has none yet.
    private bool AvoidsFiles => store.History.All.Count == 0 && _options.AvoidsFiles(Shares);

    // The smallest amount of finished workflows that is worth a file. It decreases as the node's memory fills.
    private long BatchBytesMin
    {
        get
        {
            var next = _options.NextBytesOf(Shares, store.History.All.Count);
            if (AvoidsFiles || !IsMemoryLow) return store.History.All.Count == 0 ? _options.BeginBytesOf(Shares) : next;
            return store.Resources.Pressure < MemoryPressure.Full ? next / 4 : Math.Min(next / 4, Shares.ArchiveBatchMin);
        }
    }

    // A restart needs memory for everything that was archived since the last checkpoint, and a checkpoint with a large index takes a while.
    private bool WaitsForCheckpoint => store.History.IsCheckpointInProgress && store.History.FreedBytes >= Shares.ReplayMax;

    private TimeSpan QuietPeriod => _options.QuietAt(store.Resources.Pressure);

    /// <summary>
    /// Starts a round if one may be worthwhile, and publishes the archiver's status. Called periodically, and after each step of a round.
    /// </summary>
    public void OnTick()
    {
        if (turn.Settings.Sealing is null) return;
        var isIdleOver = turn.Now.Ticks >= _idle.UntilTicks || UsedBytes >= _idle.UntilBytes;
        var waits = WaitsForCheckpoint;
        if (_round is null && isIdleOver && !waits && UsedBytes >= BatchBytesMin)
        {
            _round = RunRound().GetEnumerator();
            ScheduleNextStep();
        }

        store.History.IsArchivingBehind = (_round is not null || waits) && UsedBytes >= 2 * BatchBytes;
        store.History.IsArchivingIdle = _wasUnproductive || UsedBytes < BatchBytesMin;
        store.History.CanArchive = !AvoidsFiles && !_hasFailed;
    }

    /// <summary>Runs the next step of the current round.</summary>
    public void OnTimer()
    {
        (_spentBytes, _isInUse) = (0, loader.FindInUse());
        if (!_round!.MoveNext()) _round = null;
        else if (_round.Current == Step.Continue) ScheduleNextStep();
        OnTick();
    }

    private void ScheduleNextStep() => turn.Outbox.SetTimer(Timer, turn.Now.After(StepPause));

    private bool SpendStepBudget(long bytes) => (_spentBytes += bytes) >= _options.StepBytes;

    private void IdleFor(TimeSpan time, bool wasUnproductive)
    {
        _idle = (turn.Now.After(time), UsedBytes + (BatchBytes / 2));
        _wasUnproductive = wasUnproductive;
    }

    private IEnumerable<Step> RunRound()
    {
        var usedBytesBefore = UsedBytes;

        // Each list holds the groups of one bucket.
        var chosen = new List<List<GroupSnapshot>>();
        foreach (var step in ChooseGroups(chosen)) yield return step;
        var content = new HistoryFileContent(chosen.Sum(static snapshots => snapshots.Count));
        foreach (var step in EncodeGroups(chosen, content)) yield return step;
        if (chosen.Count == 0) yield break;
        var number = store.History.AllocateNumber();
        HistoryTable? table = null;
        jobs.Start(new WriteFileJob(number, content), written =>
        {
            table = written;
            ScheduleNextStep();
        });

        // The iterator would otherwise keep the content alive until the round ends.
        content = null;
        yield return Step.WaitForDisk;
        _hasFailed = table is null;
        if (table is null)
        {
            IdleFor(10 * IdleTimeMin, wasUnproductive: true);
            yield break;
        }

        store.History.IsIndexing = true;
        while (store.History.IsScanInProgress) yield return Step.Continue;
        foreach (var step in IndexGroups(chosen, store.History.Add(new HistoryFile(number, table) { IsBeingIndexed = true })))
            yield return step;
        store.History.IsIndexing = false;
        if (table.EntryCount >= LargeRoundEntries && store.Resources.Pressure < MemoryPressure.Moderate)
            DelayNextRound(table.EntryCount, usedBytesBefore);
    }

    // Several files in a row would occupy half of the state thread for a long time. So the next round waits until new work has nearly
    // replaced what this round archived.
    private void DelayNextRound(int entryCount, long usedBytesBefore) =>
        _idle = (turn.Now.After(entryCount * IdleTimePerEntry), Math.Min(
            usedBytesBefore - (BatchBytes / 16), Shares.ThresholdOf(MemoryPressure.Moderate)));

    // Adds the groups for the next file to the list. Leaves the list empty if too few workflows have finished.
    private IEnumerable<Step> ChooseGroups(List<List<GroupSnapshot>> chosen)
    {
        // `candidateBytes` is the memory of all archivable groups found, and decides whether a file is worthwhile. `copyBytes` is the
        // memory needed to encode them, and limits how many are chosen. `finishedBytes` also includes groups that have only just finished.
        var (candidateBytes, copyBytes, inspected, minBytes, firstBucket) = (0L, 0L, 0L, BatchBytesMin, _nextBucket);
        var finishedBytes = 0L;
        var byLifetime = Array.ConvertAll(Enum.GetValues<Lifetime>(), static _ => (Groups: new List<List<GroupSnapshot>>(), Bytes: 0L));
        for (var offset = 0; offset < Buckets.Count && candidateBytes < Math.Max(minBytes, BatchBytes); offset++)
        {
            if (store.Find((firstBucket + offset) % Buckets.Count) is not { } bucket) continue;
            foreach (var archiveGroup in policy.ArchivableGroupsOf(bucket, QuietPeriod, _isInUse).Values)
            {
                var lifetime = (int)LifetimeOf(archiveGroup);
                if (copyBytes < BatchBytes) Append(byLifetime[lifetime].Groups, archiveGroup.Snapshot);
                byLifetime[lifetime].Bytes += archiveGroup.MemoryBytes;
                copyBytes += Math.Max(archiveGroup.CopyBytes, GroupBytesMin);
                candidateBytes += archiveGroup.MemoryBytes;
            }

            if (IsMemoryLow) finishedBytes += BytesAboutToLeave(bucket);
            var count = bucket.WorkflowCount + bucket.Tombstones.Count + 1;
            inspected += count;
            if (SpendStepBudget((long)count * InspectionCost)) yield return Step.Continue;
        }

        chosen.AddRange(byLifetime.MaxBy(static candidates => candidates.Groups.Count > 0 ? candidates.Bytes : -1).Groups);
        if (candidateBytes >= minBytes && chosen.Count > 0)
        {
            _wasUnproductive = false;
            _nextBucket = (chosen[^1][0].Bucket.Number + 1) % Buckets.Count;
            yield break;
        }

        chosen.Clear();
        // Workflows that have only just finished will free memory in a moment. If there are enough of them, the node is busy, not full.
        IdleFor(IdleTimeMin + (inspected * IdleTimePerInspection), wasUnproductive: finishedBytes == 0 || finishedBytes < minBytes);
    }

    private long BytesAboutToLeave(Bucket bucket) => Math.Max(
        ArchivableGroupsOf(bucket).Values.Sum(static archiveGroup => archiveGroup.MemoryBytes),
        policy.BytesAboutToLeave(bucket, QuietPeriod));

    private static void Append(List<List<GroupSnapshot>> byBucket, GroupSnapshot snapshot)
    {
        if (byBucket is [.., var last] && last[0].Bucket == snapshot.Bucket) last.Add(snapshot);
        else byBucket.Add([snapshot]);
    }

    private static Lifetime LifetimeOf(ArchiveGroup archiveGroup) => archiveGroup switch
    {
        { Mark: not null } => Lifetime.Dormant,
        { Workflows: [], Tombstones: [var only] } when CancellationRecord.IsStoredIn(only) => Lifetime.KeyRecord,
        { Tombstones: [] } when archiveGroup.Workflows.TrueForAll(static cells => cells.Lineage is not null || IsKept(cells)) =>
            Lifetime.Kept,
        _ => Lifetime.Expiring,
    };

    private static bool IsKept(WorkflowCells root) => root.HasKeptMark || ArchivingPolicy.HasUnsettledEffects(root);

    // Removes the groups that have changed from the lists, so that the rest are in the order of the file's entries.
    private IEnumerable<Step> EncodeGroups(List<List<GroupSnapshot>> chosen, HistoryFileContent content)
    {
        foreach (var snapshots in chosen)
        {
            if (SpendStepBudget(EncodeBucket(snapshots, content))) yield return Step.Continue;
        }

        chosen.RemoveAll(static snapshots => snapshots.Count == 0);
    }

    // Returns the size of the encoded entries.
    private long EncodeBucket(List<GroupSnapshot> snapshots, HistoryFileContent content)
    {
        var groups = ArchivableGroupsOf(snapshots[0].Bucket);
        snapshots.RemoveAll(snapshot => !IsUnchanged(snapshot, groups));
        return snapshots.Sum(snapshot => content.Add(groups[snapshot.LowestPlace]));
    }

    private IEnumerable<Step> IndexGroups(List<List<GroupSnapshot>> encoded, HistoryFile file)
    {
        var ordinal = 0;
        foreach (var snapshots in encoded)
        {
            var freed = IndexBucket(snapshots, file, ordinal);
            ordinal += snapshots.Count;
            store.History.FreedBytes += freed;
            if (SpendStepBudget(freed / MemoryPerEncodedByte)) yield return Step.Continue;
        }

        store.History.OnIndexed(file);
        IdleFor(TimeSpan.Zero, wasUnproductive: false);
    }

    // Returns the memory that is freed, either now or once a backup or checkpoint unpins it.
    private long IndexBucket(List<GroupSnapshot> snapshots, HistoryFile file, int firstOrdinal)
    {
        var bucket = snapshots[0].Bucket;
        var (groups, usedBytesBefore) = (ArchivableGroupsOf(bucket), UsedBytes - store.History.TransientBytes);
        foreach (var (index, snapshot) in snapshots.Index())
        {
            if (!IsUnchanged(snapshot, groups)) continue;
            var address = new ArchiveAddress(bucket.Number, file, firstOrdinal + index);
            policy.OnLeaving(groups[snapshot.LowestPlace]);
            bucket.MoveToArchive(address, groups[snapshot.LowestPlace].Cells, snapshot.Version);
        }

        return usedBytesBefore - (UsedBytes - store.History.TransientBytes);
    }

    // Returns the groups that can be archived, however recently they finished. There are none if the bucket has been dropped in the
    // meantime.
    private Dictionary<ulong, ArchiveGroup> ArchivableGroupsOf(Bucket bucket) =>
        store.Find(bucket.Number) == bucket ? policy.ArchivableGroupsOf(bucket, TimeSpan.Zero, _isInUse) : [];

    private static bool IsUnchanged(GroupSnapshot snapshot, Dictionary<ulong, ArchiveGroup> groups) =>
        groups.GetValueOrDefault(snapshot.LowestPlace)?.Snapshot == snapshot;
}
