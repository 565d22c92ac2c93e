using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Time;

namespace Swim.Simulation.Faults;

/// <summary>
/// The next node that writes a cell of this kind crashes, stands still or is cut off just afterwards, for so long. Before that, some of
/// the others may already have ceased to hear it.
/// </summary>
internal sealed record AfterWriteFault(CellKind Written, TimeSpan Duration, ulong Seed) : Fault
{
    internal override void Inject(Simulator cluster) => cluster.World.Observers.Add(new Trigger(cluster, this));

    private FaultPlan PlanFor(int writer, int nodes)
    {
        var prng = new Prng(Seed);
        var plan = new FaultPlan();
        var delay = prng.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(prng.Chance(500) ? 8 : 300));
        int[] others = [.. prng.Order(nodes).Where(node => node != writer)];
        if (prng.Chance(700)) plan.OneWay(TimeSpan.Zero, delay + Duration, [writer], others[prng.Next(nodes)..]);
        return prng.Next(5) switch
        {
            0 => plan.Add(delay, new PauseFault(writer, Duration)),
            1 => plan.Split(delay, Duration, [writer], others),
            _ => plan.Add((delay, new CrashFault(writer, prng.Chance(500))), (delay + Duration, new RestartFault(writer))),
        };
    }

    private sealed class Trigger(Simulator cluster, AfterWriteFault fault) : IObserver
    {
        private bool _hasFired;

        public void OnWriting(int node, Cell cell, Now now)
        {
            if (_hasFired || cell.Key.Kind != fault.Written || cluster.IsHealed) return;
            _hasFired = true;
            foreach (var (delay, next) in fault.PlanFor(node, cluster.Nodes.Count).Entries.SelectMany(static entry => entry))
                cluster.Post(EventKind.Fault, -1, delay, () => InflictBeforeHeal(next));
        }

        private void InflictBeforeHeal(Fault next)
        {
            if (!cluster.IsHealed) cluster.Inflict(next);
        }
    }
}
