using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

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
internal sealed class Sealer(ReplicaCall call, CellStore store, SealingRules rules, HistoryJobs jobs, PackLoads loads)
{
    public static readonly NodeTimer Timer = new(4, 0, 0);

    // The cost of inspecting one workflow, in the bytes by which a step's work is measured.
    private const int LookBytes = 32;

    // A workflow takes about this many times more memory than its archive entry has bytes.
    private const int HeldPerPacked = 4;

    // The memory of a small job. A tombstone counts as this much in a batch, because encoding it needs as much memory.
    private const int FamilyBytesMin = 1_500;

    // A round with fewer entries finishes too quickly to affect other work.
    private const int LargeRoundPacks = 4_096;

    private static readonly TimeSpan StepPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan RestMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RestPerLook = TimeSpan.FromMicroseconds(20);
    private static readonly TimeSpan RestPerPack = TimeSpan.FromMicroseconds(200);

    private readonly SealingOptions _options = loads.Options;
    private IEnumerator<Step>? _round;
    private Predicate<WorkflowId> _isInUse = static _ => true;

    // The next round starts once this time has come, or once the memory usage has reached this size.
    private (long UntilTicks, long UntilBytes) _rest;
    private long _spentBytes;
    private int _nextBucket;

    // True if the last round found too little to archive, or couldn't write its file.
    private bool _wasInVain;
    private bool _hasFailed;

    private enum Step
    {
        GoesOn,
        WaitsForDisk,
    }

    private long HeldBytes => store.Commons.Memory.Bytes;

    private MemoryShares Shares => store.Commons.Shares;

    private long BatchBytes => _options.BatchBytesOf(Shares);

    private bool IsShort => store.Commons.Pressure >= MemoryPressure.High;

    private bool AvoidsFiles => store.History.All.Count == 0 && _options.AvoidsFiles(Shares);

    // The smallest amount of finished workflows that is worth a file. It decreases as the node's memory fills.
    private long LeastBytes
    {
        get
        {
            var next = _options.NextBytesOf(Shares, store.History.All.Count);
            if (AvoidsFiles || !IsShort) return store.History.All.Count == 0 ? _options.BeginBytesOf(Shares) : next;
            return store.Commons.Pressure < MemoryPressure.Full ? next / 4 : Math.Min(next / 4, Shares.OfLeastBatch);
        }
    }

    // A restart needs memory for everything that was archived since the last checkpoint, and a checkpoint with a large index takes a while.
    private bool WaitsForCheckpoint => store.History.IsCheckpointUnderWay && store.History.FreedBytes >= Shares.OfReplay;

    // How long a workflow stays in memory after it has finished.
    private TimeSpan Quiet => store.Commons.Pressure >= MemoryPressure.Moderate ? _options.Quiet / 10 : _options.Quiet;

    /// <summary>
    /// Starts a round if one may be worthwhile, and publishes the archiver's status. Called periodically, and when memory fills.
    /// </summary>
    public void Tend()
    {
        if (call.Settings.Sealing is null) return;
        var hasRested = call.Now.Ticks >= _rest.UntilTicks || HeldBytes >= _rest.UntilBytes;
        var waits = WaitsForCheckpoint;
        if (_round is null && hasRested && !waits && HeldBytes >= LeastBytes)
        {
            _round = Round().GetEnumerator();
            GoOnSoon();
        }

        store.History.IsBehind = (_round is not null || waits) && HeldBytes >= 2 * BatchBytes;
        store.History.IsSealingIdle = _wasInVain || HeldBytes < LeastBytes;
        store.History.CanSeal = !AvoidsFiles && !_hasFailed;
    }

    /// <summary>Runs the next step of the current round.</summary>
    public void OnTimer()
    {
        (_spentBytes, _isInUse) = (0, loads.FindInUse());
        if (!_round!.MoveNext()) _round = null;
        else if (_round.Current == Step.GoesOn) GoOnSoon();
        Tend();
    }

    private void GoOnSoon() => call.Outbox.SetTimer(Timer, call.Now.After(StepPause));

    private bool Spends(long bytes) => (_spentBytes += bytes) >= _options.StepBytes;

    private void Rest(TimeSpan time, bool wasInVain)
    {
        _rest = (call.Now.After(time), HeldBytes + (BatchBytes / 2));
        _wasInVain = wasInVain;
    }

    private IEnumerable<Step> Round()
    {
        var heldBefore = HeldBytes;
        var chosen = new List<FamilyMark>();
        foreach (var step in Choose(chosen)) yield return step;
        var (content, packed) = (new FileContent(), new List<PackedFamily>());
        foreach (var step in Pack(chosen, content, packed)) yield return step;
        if (packed.Count == 0) yield break;
        var number = store.History.TakeNumber();
        HistoryTable? table = null;
        jobs.Start(new WriteFile(number, content), written =>
        {
            table = written;
            GoOnSoon();
        });

        // The iterator would otherwise keep the content alive until the round ends.
        content = null;
        yield return Step.WaitsForDisk;
        _hasFailed = table is null;
        if (table is null)
        {
            Rest(10 * RestMin, wasInVain: true);
            yield break;
        }

        store.History.IsIndexing = true;
        while (store.History.IsMemoryScanned) yield return Step.GoesOn;
        foreach (var step in Index(packed, store.History.Add(new HistoryFile(number, table) { IsFilling = true }))) yield return step;
        store.History.IsIndexing = false;
        if (packed.Count >= LargeRoundPacks && store.Commons.Pressure < MemoryPressure.Moderate) Pace(packed.Count, heldBefore);
    }

    // Several files in a row would occupy half of the state thread for a long time. So the next round waits until new work has nearly
    // replaced what this round archived.
    private void Pace(int packs, long heldBefore) =>
        _rest = (call.Now.After(packs * RestPerPack), Math.Min(heldBefore - (BatchBytes / 16), Shares.StartOf(MemoryPressure.Moderate)));

    // Adds the groups for the next file to the list. Leaves the list empty if too few workflows have finished.
    private IEnumerable<Step> Choose(List<FamilyMark> chosen)
    {
        var (bytes, batchBytes, looks, least, first) = (0L, 0L, 0L, LeastBytes, _nextBucket);
        var endedBytes = 0L;
        var (records, recordBytes) = (new List<FamilyMark>(), 0L);
        for (var offset = 0; offset < Buckets.Count && bytes < Math.Max(least, BatchBytes); offset++)
        {
            if (store.Find((first + offset) % Buckets.Count) is not { } bucket) continue;
            foreach (var family in rules.FamiliesOf(bucket, Quiet, _isInUse).Values)
            {
                var isRecord = family is { Workflows: [], Tombstones: [var only] } && CancelMark.IsIn(only);
                if (batchBytes < BatchBytes) (isRecord ? records : chosen).Add(family.Mark);
                if (isRecord) recordBytes += family.HeldBytes;
                batchBytes += Math.Max(family.CopyBytes, FamilyBytesMin);
                bytes += family.HeldBytes;
            }

            if (IsShort) endedBytes += FamiliesOf(bucket).Values.Sum(static family => family.HeldBytes);
            var count = bucket.WorkflowCount + bucket.Forgotten.TombstoneCount + 1;
            looks += count;
            if (Spends((long)count * LookBytes)) yield return Step.GoesOn;
        }

        // Reusing a job key overwrites its `KeyRecord`, which causes the record's whole file to be rewritten. So key records get their own
        // files.
        if (records.Count > 0 && (2 * recordBytes >= bytes || chosen.Count == 0))
        {
            chosen.Clear();
            chosen.AddRange(records);
        }

        if (bytes >= least && chosen.Count > 0)
        {
            _wasInVain = false;
            _nextBucket = (chosen[^1].Bucket.Number + 1) % Buckets.Count;
            yield break;
        }

        chosen.Clear();
        // Workflows that have only just finished will free memory in a moment. If there are enough of them, the node is busy, not full.
        Rest(RestMin + (looks * RestPerLook), wasInVain: endedBytes == 0 || endedBytes < least);
    }

    private IEnumerable<Step> Pack(List<FamilyMark> chosen, FileContent content, List<PackedFamily> packed)
    {
        foreach (var ofBucket in chosen.GroupBy(static mark => mark.Bucket))
        {
            if (Spends(PackBucket(ofBucket, content, packed))) yield return Step.GoesOn;
        }
    }

    // Returns the size of the encoded entries.
    private long PackBucket(IGrouping<Bucket, FamilyMark> chosen, FileContent content, List<PackedFamily> packed)
    {
        var (families, size) = (FamiliesOf(chosen.Key), 0L);
        foreach (var mark in chosen.Where(mark => IsUnchanged(mark, families)))
        {
            var (outline, bytes) = content.Add(families[mark.FirstPlace]);
            packed.Add(new PackedFamily(mark, packed.Count, outline));
            size += bytes;
        }

        return size;
    }

    private IEnumerable<Step> Index(List<PackedFamily> packed, HistoryFile file)
    {
        foreach (var ofBucket in packed.GroupBy(static one => one.Mark.Bucket))
        {
            var freed = IndexBucket(ofBucket, file);
            store.History.FreedBytes += freed;
            if (Spends(freed / HeldPerPacked)) yield return Step.GoesOn;
        }

        file.IsFilling = false;
        Rest(TimeSpan.Zero, wasInVain: false);
    }

    // Returns the memory that is freed, either now or once a backup or checkpoint unpins it.
    private long IndexBucket(IGrouping<Bucket, PackedFamily> packed, HistoryFile file)
    {
        var (bucket, families, before) = (packed.Key, FamiliesOf(packed.Key), HeldBytes - store.History.ReadBytes);
        foreach (var one in packed.Where(one => IsUnchanged(one.Mark, families)))
            bucket.Seal(new PackAddress(bucket.Number, file, one.Ordinal), one.Outline, one.Mark.Version);
        return before - (HeldBytes - store.History.ReadBytes);
    }

    // Returns the groups that can be archived, however recently they finished. There are none if the bucket has been dropped in the
    // meantime.
    private Dictionary<ulong, Family> FamiliesOf(Bucket bucket) =>
        store.Find(bucket.Number) == bucket ? rules.FamiliesOf(bucket, TimeSpan.Zero, _isInUse) : [];

    private static bool IsUnchanged(FamilyMark mark, Dictionary<ulong, Family> families) =>
        families.GetValueOrDefault(mark.FirstPlace)?.Mark == mark;

    private readonly record struct PackedFamily(FamilyMark Mark, int Ordinal, PackOutline Outline);
}
