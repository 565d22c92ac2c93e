using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Simulation.Everything;
using Swim.Simulation.Faults;

namespace Swim.Simulation.Methods;

/// <summary>Plans changes of the ring that give a run other owners. At most one disk is lost or set back by them.</summary>
internal static class RingChanges
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static void OfMachines(FaultDraw draw)
    {
        if (draw.Nodes == 1) return;
        var (at, length) = draw.Window(0.5, 8);
        var node = draw.AnyNode();
        switch (draw.Prng.Next(14))
        {
            case 0 or 1: Grow(draw); break;
            case 2 or 3: Shrink(draw, draw.Shuffled()); break;
            case 4:
                Grow(draw);
                Shrink(draw, [.. draw.Shuffled().Where(static other => other != 0)]);
                break;
            case 5: draw.Plan.Add(at, new LoseMachineFault(node)); break;
            case 6: draw.Plan.Add((at, new WipeFault(node)), (at + length, new RestartFault(node))); break;
            case 7: draw.Plan.Add(at, new WeightFault(node, 4)).Add(at + length, new WeightFault(draw.AnyNode(), 8)); break;
            case 8 or 9 when draw.Nodes > 2: GrowOneSide(draw); break;
            case 8 or 10: ShrinkOneSide(draw); break;
            case 11 or 12 when draw.Nodes > 2: Fork(draw); break;
        }
    }

    /// <summary>It needs a spare machine for each pod, and two more.</summary>
    public static void OfPods(FaultDraw draw)
    {
        var (at, length) = draw.Window(10, 10);
        var areDeleted = draw.Nodes > 1 && draw.Prng.Chance(300);
        draw.Plan.Add(at, areDeleted ? new DeletePodsFault(length / 2) : new RolloutFault(1));
        if (areDeleted || draw.Prng.Chance(500)) return;
        draw.Plan.Add(draw.Window(1, 1).At, draw.Nodes > 2 && draw.Prng.Chance(500) ? new LosePodFault(length / 2) : new AddPodFault());
    }

    /// <summary>After the heal, an operator removes the members that have left and are listed as dead, since their farewell was lost.</summary>
    public static void RemoveUnheardLeavers(Simulator cluster)
    {
        var caller = new Caller(cluster, "operator");
        caller.Repeat(5 * Second, () =>
        {
            foreach (var left in cluster.Nodes.Where(node => cluster.IsHealed && node is { HasLeft: true, HasVanished: false }))
            {
                if (cluster.UpNodes.Any(node => node.Members!.Members.GetValueOrDefault(left.Id)?.State == MemberState.Dead))
                    caller.Ask(new RemoveMemberCommand(left.Id, Force: true));
            }

            return true;
        });
    }

    // Two owners decide without the third. Then one is down, and the other decides again with the third, from an old copy of its disk.
    private static void Fork(FaultDraw draw)
    {
        var nodes = draw.Shuffled();
        var at = draw.From + draw.Prng.Between(Second, 8 * Second);
        var turn = at + draw.Prng.Between(8 * Second, 15 * Second);
        draw.Plan.Add(
            (at, new CrashFault(nodes[0], LosesPower: false)),
            (at, new BackupFault(nodes[1])),
            (turn, new CrashFault(nodes[2], LosesPower: false)),
            (turn, new RestoreFault(nodes[1])),
            (turn + Second, new RestartFault(nodes[0])),
            (turn + (3 * Second), new RestartFault(nodes[1])));
    }

    // The first machine founds the cluster.
    private static void Grow(FaultDraw draw)
    {
        draw.Plan.Add([.. Enumerable.Range(0, draw.Nodes).Select(static node => (TimeSpan.Zero, (Fault)new SeedsFault(node, 0)))]);
        var first = draw.Prng.Chance(500) ? 1 : 1 + draw.Prng.Next(draw.Nodes - 1);
        foreach (var (node, at) in Enumerable.Range(first, draw.Nodes - first).Zip(Times(draw)))
            draw.Plan.Add((TimeSpan.Zero, new AbsentFault(node)), (at, new JoinFault(node)));
    }

    // By the new members, a side that has no quorum on the old ring gets one on the new.
    private static void GrowOneSide(FaultDraw draw)
    {
        var (at, length) = draw.Window(25, 35);
        var members = Math.Min(3, draw.Nodes - 1);
        int[] added = [.. Enumerable.Range(members, draw.Nodes - members)];
        draw.Plan.Split(at, length, [0, .. added], [.. Enumerable.Range(1, members - 1)]);
        foreach (var node in added)
            draw.Plan.Add((TimeSpan.Zero, new AbsentFault(node)), (at + draw.Prng.Between(-Second / 2, 5 * Second), new JoinFault(node)));
    }

    // The members of one side begin to leave just as they are cut off, so the other side may not know of it.
    private static void ShrinkOneSide(FaultDraw draw)
    {
        var (at, length) = draw.Window(20, 30);
        var (one, other) = draw.Sides();
        draw.Plan.Split(at, length, one, other);
        foreach (var node in one.Where(_ => draw.Prng.Chance(700)))
            draw.Plan.Add(at + draw.Prng.Between(-Second / 2, Second / 2), new LeaveFault(node) { StayMin = 1 });
    }

    private static void Shrink(FaultDraw draw, int[] nodes)
    {
        foreach (var (node, at) in nodes.Take(1 + draw.Prng.Next(draw.Nodes - 1)).Zip(Times(draw)))
            draw.Plan.Add(at, new LeaveFault(node) { StayMin = 1 });
    }

    // The changes come at once or spread out, and often within a partition.
    private static List<TimeSpan> Times(FaultDraw draw)
    {
        var (at, length) = draw.Window(15, 30);
        var (one, other) = draw.Sides();
        if (draw.Prng.Chance(400)) draw.Plan.Split(at + draw.Prng.Between(-Second, Second), length, one, other);
        var spread = draw.Prng.Chance(400) ? Second / 4 : length;
        return [.. Enumerable.Range(0, draw.Nodes).Select(_ => at + draw.Prng.Between(TimeSpan.Zero, spread))];
    }
}
