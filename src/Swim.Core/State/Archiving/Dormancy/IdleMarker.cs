using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Writes an <see cref="IdleMark"/> for each run that this node plans and that only waits, once any owner can use the memory. It passes
/// over the open runs in short steps. See docs/internals/dormant-runs.md.
/// </summary>
internal sealed class IdleMarker(
    TurnContext turn, CellStore store, CellWriter writes, RunTable runs, DormancyPolicy policy, IdleInspector inspector)
{
    // The kind, 7, distinguishes this timer from the core's other timers.
    public static readonly NodeTimer Timer = new(7, 0, 0);

    // A step examines this multiple of `WorkflowsPerStep`.
    private const int RunsFactor = 4;

    // A new mark isn't worth writing if only its time differs, and by no more than this.
    private const long ToleranceMs = 1_000;

    private static readonly TimeSpan StepPause = TimeSpan.FromMilliseconds(1);

    // The pause between two passes grows with their length, so that they take a fixed share of the time.
    private static readonly TimeSpan PausePerRun = TimeSpan.FromMicroseconds(10);

    // The run at which the pass continues, or null between two passes.
    private WorkflowId? _next;
    private long _nextPassTicks;

    private SealingOptions Sealing => turn.Settings.Sealing!;

    // The first file is written when the memory in use reaches `BeginBytesOf`, and the marks should be ready by then.
    private bool IsMemoryWanted => !Sealing.AvoidsFiles(store.Resources.Shares) && (store.History.All.Count > 0
        || writes.Memory.HighestPressure >= MemoryPressure.Low
        || writes.Memory.HeldBytes >= Sealing.BeginBytesOf(store.Resources.Shares) / 2);

    public void OnTick()
    {
        if (policy.Options is null || _next is not null || turn.Now.Ticks < _nextPassTicks || !IsMemoryWanted) return;
        if (!store.System.Level.IsActive(ClusterVersion.V7)) return;
        _next = default(WorkflowId);
        turn.Outbox.SetTimer(Timer, turn.Now.After(StepPause));
    }

    /// <summary>Runs the next step of the pass.</summary>
    public void OnTimer()
    {
        var length = turn.Settings.WorkflowsPerStep * RunsFactor;
        var ids = runs.Open.From(_next!.Value).Take(length + 1).ToList();
        var isCurrent = inspector.IsUpToDate;
        if (isCurrent) Mark(ids.Take(length).Select(store.Find).OfType<WorkflowCells>().Where(IsCandidate).ToList());
        _next = isCurrent && ids.Count > length ? ids[^1] : null;
        if (_next is not null) turn.Outbox.SetTimer(Timer, turn.Now.After(StepPause));
        else _nextPassTicks = turn.Now.After((policy.Options!.WakeLead / 4) + (runs.RunningCount * PausePerRun));
    }

    private bool IsCandidate(WorkflowCells root) => turn.Plans(root) && !DerivedRun.Of(root).IsMarkedIdle && policy.SeemsIdle(root);

    private void Mark(List<WorkflowCells> candidates)
    {
        foreach (var inBucket in candidates.GroupBy(static root => root.OwningBucket!))
        {
            var roots = inBucket.Select(static root => root.Id).ToHashSet();
            store.CloseRecordIfLarge();
            foreach (var tree in ArchiveGroup.Of(inBucket.Key, cells => roots.Contains(cells.RootId), static _ => false).Values) Mark(tree);
        }
    }

    private void Mark(ArchiveGroup tree)
    {
        if (DormancyPolicy.OpenRootOf(tree) is not { } root || DormancyPolicy.DependsOnItsKey(root)) return;
        using var scope = root.BeginWorkScope();
        var (cells, previous) = (tree.Cells.ToList(), IdleMark.Of(root));
        var quietMs = turn.Now.WallMs - cells.Max(static cell => cell.Key.Kind == CellKind.Idle ? 0 : cell.Timestamp.PhysicalMs);

        // Timestamps that a wrong clock has left in the future must not keep a run in memory until that time.
        if (quietMs < QuietPeriod(wasIdleBefore: previous is not null).TotalMilliseconds && quietMs > -HybridLogicalClock.HoldAheadMs)
            return;
        if (inspector.Inspect(root, tree.Workflows, IdleMark.FingerprintOf(cells)) is not { } mark || !policy.IsFarOff(mark.WakeMs)) return;
        if (previous?.Fingerprint != mark.Fingerprint || Math.Abs(previous.WakeMs - mark.WakeMs) > ToleranceMs)
            writes.Write(new CellKey(root.Id, CellKind.Idle, default), mark.Encode());
        DerivedRun.Of(root).IsMarkedIdle = true;
    }

    // A run that has been used again is likely to be used once more, and shouldn't move back and forth.
    private TimeSpan QuietPeriod(bool wasIdleBefore) => wasIdleBefore && writes.Memory.HighestPressure < MemoryPressure.High
        ? policy.Options!.QuietAfterUse
        : Sealing.QuietAt(writes.Memory.HighestPressure);
}
