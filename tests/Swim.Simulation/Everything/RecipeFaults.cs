using Swim.Core.Primitives;
using Swim.Simulation.Faults;
using Swim.Simulation.Network;

namespace Swim.Simulation.Everything;

/// <summary>Plans the faults of a recipe, and what people do to its machines.</summary>
internal sealed class RecipeFaults(Recipe recipe)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan From = 6 * Second;

    private bool HasPods => recipe.Has(Feature.Ephemeral);

    public FaultPlan Draw()
    {
        var plan = recipe.Has(Feature.FaultMix) ? Mix(recipe.Draw("mix")) : new FaultPlan();
        foreach (var feature in recipe.Features)
        {
            var draw = new FaultDraw(recipe.Draw($"faults of {feature}"), recipe.Nodes, From, recipe.HealAt - Second, plan);
            Add(feature, draw);
        }

        return plan;
    }

    private FaultPlan Mix(Prng prng)
    {
        var length = 30 * Second;
        var from = prng.Between(From, recipe.HealAt - length);
        var mix = FaultMix.Draw(prng, recipe.Nodes + recipe.Spares, from, from + length);
        var plan = new FaultPlan();
        foreach (var entry in mix.Entries.Where(entry => Allows(entry[0].Fault)))
            plan.Add([.. entry]);
        if (recipe.Workers > 0)
            plan.Add(prng.Between(from, from + length),
                new WorkerFault(prng.Next(recipe.Workers), prng.Chance(500), prng.Next(12) * Second));
        return plan.Add(from + length, new WeatherFault(LinkConditions.Calm, StreamManner.Breaks));
    }

    private bool Allows(Fault fault) => fault switch
    {
        LeaveFault or AbsentFault when recipe.Has(Feature.SeparateStart) => false,
        LeaveFault => !HasPods && recipe.MayLeave > (recipe.Has(Feature.Leave) ? 1 : 0),

        // A late node and one that leaves would take the second copy of what a lost disk had, or the last voter.
        AbsentFault => !HasPods && !(recipe.Nodes <= 3 && recipe.Has(Feature.Leave) && (recipe.LosesDisk || recipe.Has(Feature.Majority))),
        _ => true,
    };

    private void Add(Feature feature, FaultDraw draw)
    {
        var (at, length) = draw.Window(2, 25);
        var node = draw.AnyNode();
        _ = feature switch
        {
            Feature.Rollout => HasPods ? draw.Plan.Add(at, new RolloutFault(1)) : Rollouts(draw, at),
            Feature.Leave => draw.Plan.Add(at, new LeaveFault(node) { StayMin = Math.Min(2, draw.Nodes - 1) }),
            Feature.Remove => draw.Plan.Add(at, new LoseMachineFault(node)),
            Feature.Centre => draw.Plan.Add(Switch(at, node, 50 * (1 + draw.Prng.Next(2)))).Add(Switch(at + length, node, 0)),
            Feature.Weights => draw.Plan.Add(at, new WeightFault(node, 2 + draw.Prng.Next(3))),
            Feature.SmallMemory when draw.Prng.Chance(500) =>
                draw.Plan.Add((at, new MemoryFault(recipe.MemoryBytes * 3 / 4)), (at, new DeployFault(node, Second / 2))),
            Feature.LongOutage => LongOutage(draw),
            Feature.DiskLoss => HasPods ? draw.Plan.Add(at, new LosePodFault(length)) : DiskLoss(draw, node),
            Feature.SlowLoop => draw.Plan.Add(
                (at, new SlowLoopFault(node, draw.Prng.Between(Second / 10, 4 * Second))), (at + length, new SlowLoopFault(node, default))),
            Feature.HungDisk when draw.Window(draw.Prng.Chance(500) ? 2 : 26, 45) is var (from, duration) =>
                draw.Plan.Add(from, new HungDiskFault(node, duration)),
            Feature.ClockStep => draw.Plan.Add(at, new ClockStepFault(DrawStep(draw.Prng))),
            Feature.ClockCorrection => WrongClocks(draw, at, length),
            Feature.ShortDisk => draw.Plan.Add((at, new ShortDiskFault(node, true)), (at + length, new ShortDiskFault(node, false))),
            Feature.SeparateStart => SeparateStart(draw),
            Feature.CutLog => draw.Plan.Add(at, new CutLogFault(node, IsMissing: draw.Prng.Chance(500))),
            Feature.UnreadableHistory => draw.Plan.Add(at, new RotFault(node)).Add(at + length, new RotFault(node)),
            Feature.Discovery => Isolate(draw, node, at, length),
            Feature.Isolation when draw.Nodes > 1 && draw.Window(25, 75) is var (from, duration) =>
                ServiceFault.Isolate(draw with { Nodes = recipe.Nodes + recipe.Spares }, from, duration),
            Feature.BrokenLinks when draw.Nodes > 1 => BrokenLinks(draw, node),
            Feature.SlowLinks when draw.Nodes > 1 => new Faults.PartialFailure(node, recipe.Nodes + recipe.Spares, at, length).PlanSlowLinks(draw),
            _ => draw.Plan,
        };
    }

    private static TimeSpan DrawStep(Prng prng) => prng.Chance(500) ? prng.Between(2 * Second, 60 * Second) : TimeSpan.FromHours(1);

    private static (TimeSpan, Fault)[] Switch(TimeSpan at, int node, int share) =>
        [(at, new CentreFault(node, share)), (at, new DeployFault(node, Second / 2))];

    private static FaultPlan Rollouts(FaultDraw draw, TimeSpan at)
    {
        var rounds = 1 + draw.Prng.Next(4);
        var upgrades = draw.Prng.Chance(300);
        for (var turn = 0; turn < rounds * draw.Nodes && at + (2 * Second) < draw.Until; turn++)
        {
            var node = turn % draw.Nodes;
            if (upgrades) draw.Plan.Add(at, new UpgradeFault(node, ClusterVersion.Trial));
            draw.Plan.Add(at, new DeployFault(node, draw.Prng.Between(Second / 2, 2 * Second)));
            at += draw.Prng.Between(3 * Second, 6 * Second);
        }

        return draw.Plan;
    }

    // Two clusters work for a while, until one founder is restarted with the other as its seed.
    private static FaultPlan SeparateStart(FaultDraw draw)
    {
        var (one, other) = draw.Sides();
        var at = draw.Prng.Between(draw.Until / 2, draw.Until - Second);
        var apart = one.Select(node => new SeedsFault(node, one[0])).Concat(other.Select(node => new SeedsFault(node, other[0])));
        return draw.Plan.Add(
        [
            .. apart.Select(static fault => (TimeSpan.Zero, (Fault)fault)),
            (at, new SeedsFault(other[0], one[0])),
            (at, new CrashFault(other[0], LosesPower: false)),
            (at + Second, new RestartFault(other[0])),
        ]);
    }

    // A pod loses its peers. It loses the database at the same time or later, and may get the database back first.
    private FaultPlan Isolate(FaultDraw draw, int node, TimeSpan at, TimeSpan length)
    {
        var from = draw.Prng.Chance(600) ? at : at + (length / 2);
        var until = at + (draw.Prng.Chance(500) ? length : length * 0.8);
        return draw.Plan.Split(at, length, [node], [.. Enumerable.Range(0, recipe.Nodes + recipe.Spares).Where(other => other != node)])
            .Add((from, new DatabaseFault(node, IsCutOff: true)), (until, new DatabaseFault(node, IsCutOff: false)));
    }

    private FaultPlan BrokenLinks(FaultDraw draw, int node)
    {
        var (at, length) = draw.Window(28, 80);
        var failure = new Faults.PartialFailure(node, recipe.Nodes + recipe.Spares, at, length);
        var kinds = Enum.GetValues<PartialFailureKind>();
        return recipe.Has(Feature.ClockCorrection) && draw.Prng.Chance(500)
            ? failure.PlanRejectedClock(draw.Plan, TimeSpan.FromHours(1))
            : failure.Plan(kinds[draw.Prng.Next(kinds.Length)], draw);
    }

    // It may outlast the grace and the retention.
    private FaultPlan LongOutage(FaultDraw draw)
    {
        var (at, length) = draw.Window(25, 75);
        if (draw.Nodes > 1 && draw.Prng.Chance(500))
        {
            var (one, other) = (draw with { Nodes = recipe.Nodes + recipe.Spares }).Sides();
            return draw.Plan.Split(at, length, one, other);
        }

        foreach (var node in draw.Shuffled().Take(1 + draw.AnyNode()))
            draw.Plan.Add((at, new CrashFault(node, draw.Prng.Chance(500))), (at + length, new RestartFault(node)));
        return draw.Plan;
    }

    private FaultPlan DiskLoss(FaultDraw draw, int node)
    {
        var (copied, age) = draw.Window(draw.Prng.Chance(500) ? 4 : draw.Until.TotalSeconds * 0.75, 80);
        var at = copied + age;
        (TimeSpan, Fault) restart = (at + Second, new RestartFault(node));
        return draw.Prng.Next(recipe.Has(Feature.History) ? 4 : 3) switch
        {
            0 => draw.Plan.Add((at, new WipeFault(node)), restart),
            1 => draw.Plan.Add((copied, new BackupFault(node)), (at, new RestoreFault(node)), restart),
            2 => draw.Plan.Add((at, new CrashFault(node, LosesPower: true)), (at, new DecayFault(node)), restart),
            _ => draw.Plan.Add(at, new RotFault(node)),
        };
    }

    private FaultPlan WrongClocks(FaultDraw draw, TimeSpan at, TimeSpan length)
    {
        var ahead = DrawStep(draw.Prng) * (draw.Prng.Chance(750) ? 1 : -1);
        int[] nodes = draw.Prng.Chance(500) ? [draw.AnyNode()] : [.. Enumerable.Range(0, recipe.Nodes + recipe.Spares)];
        if (draw.Prng.Chance(500)) draw.Plan.Add(at, new DeployFault(nodes[0], Second / 2));
        if (draw.Prng.Chance(500)) draw.Plan.Add(at + length, new DeployFault(nodes[0], Second / 2));
        return draw.Plan.Add((at, new WrongClocksFault(nodes, ahead)), (at + length, new WrongClocksFault(nodes, TimeSpan.Zero)));
    }
}
