using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Time;

namespace Swim.Simulation.Faults;

/// <summary>The next node that claims a task is cut off at once. It can start the task, but no other node sees the claim.</summary>
internal sealed record CutOffAtClaimFault(TimeSpan Duration) : Fault
{
    internal override void Inject(Simulator cluster) => cluster.World.Observers.Add(new Trigger(cluster, Duration));

    private sealed class Trigger(Simulator cluster, TimeSpan duration) : IObserver
    {
        private bool _hasFired;

        public void OnWriting(int node, Cell cell, Now now)
        {
            if (_hasFired || cell is not { Key.Kind: CellKind.Status, Status.State: TaskState.Claimed }) return;
            _hasFired = true;
            int[] others = [.. Enumerable.Range(0, cluster.Nodes.Count).Where(other => other != node)];
            foreach (var (delay, next) in new FaultPlan().Split(TimeSpan.Zero, duration, [node], others).Entries[0])
                cluster.Post(EventKind.Fault, -1, delay, () => InflictBeforeHeal(next));
        }

        private void InflictBeforeHeal(Fault next)
        {
            if (!cluster.IsHealed) cluster.Inflict(next);
        }
    }
}
