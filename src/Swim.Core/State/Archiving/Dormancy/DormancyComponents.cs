using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>Creates and drives the components that mark, wake and count dormant runs. See docs/internals/dormant-runs.md.</summary>
internal sealed class DormancyComponents
{
    private readonly CellStore _store;
    private readonly OldCopyGuard _oldCopy;
    private readonly RunWaker _waker;

    public DormancyComponents(
        TurnContext turn, CellStore store, CellWriter writes, RunTable runs, Replicator replicator, JournalAgreement agreement,
        PlannerRole role, ReadyTaskPipeline waiting, IdleInspector inspector)
    {
        (_store, _oldCopy) = (store, new OldCopyGuard(turn, store, replicator.Acks));
        Policy = new DormancyPolicy(turn, store, role, _oldCopy, agreement.Proposer);
        Marker = new IdleMarker(turn, store, writes, runs, Policy, inspector);
        Counter = new DormantCounter(turn, store, waiting, agreement, replicator.Jobs);
        var finder = new DueRunFinder(turn, store, Policy, agreement, replicator.Jobs);
        _waker = new RunWaker(turn, store, Policy, role, finder, replicator.ArchiveLoader, writes.Memory);
        store.History.OnDormancyChanged = Counter.OnChanged;
    }

    public DormancyPolicy Policy { get; }

    public IdleMarker Marker { get; }

    public DormantCounter Counter { get; }

    /// <summary>Tells the operator about dormant runs that can't be read, or is null if there are none.</summary>
    public string? DamageReport => _store.History.SuspectedBuckets.Count > 0
        && _store.History.DormantFiles.FirstOrDefault(static file => file.IsDamaged) is { } damaged
            ? $"Some waiting workflows in {damaged.Name} cannot be read, and cannot continue unless another owner has them."
            : null;

    public void OnStart(Now now) => _oldCopy.OnStart(now);

    public void OnTick()
    {
        if (Policy.Options is null) return;
        Marker.OnTick();
        _waker.OnTick();
        Counter.OnTick();
    }
}
