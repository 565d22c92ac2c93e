using FsCheck.Fluent;
using Swim.Client.Flows;
using Xunit;
using static Swim.Client.Tests.Flows.Maths;
using static Swim.Client.Tests.Flows.Sample;

namespace Swim.Client.Tests.Flows;

/// <summary>The laws of docs/internals/flow-laws.md, for random flows f, g, h and k.</summary>
public sealed class FlowLawTests
{
    private static readonly Flow<Number, Either<Number, Number>> Left = Flow.Left<Number, Number>(), Right = Flow.Right<Number, Number>();

    private static readonly Dictionary<string, Law> OfHash = new()
    {
        ["associativity"] = static (f, g, h, _) =>
            new(f.Flow.Then(g.Flow).Then(h.Flow), f.Flow.Then(g.Flow.Then(h.Flow)), x => h.Model(g.Model(f.Model(x)))),
        ["left identity"] = static (f, _, _, _) => new(Same.Then(f.Flow), f.Flow, f.Model),
        ["right identity"] = static (f, _, _, _) => new(f.Flow.Then(Same), f.Flow, f.Model),
        ["interchange"] = static (f, g, h, k) => new(
            Joined(Same.Zip(Inc).Then(f.Flow.Beside(g.Flow).Then(h.Flow.Beside(k.Flow)))),
            Joined(Same.Zip(Inc).Then(f.Flow.Then(h.Flow).Beside(g.Flow.Then(k.Flow)))),
            x => Mixed(h.Model(f.Model(x)), k.Model(g.Model(x + 1)))),
        ["swap"] = static (f, g, _, _) =>
            new(Joined(f.Flow.Zip(g.Flow).Swap()), Joined(g.Flow.Zip(f.Flow)), x => Mixed(g.Model(x), f.Model(x))),
        ["zip associativity"] = static (f, g, h, _) => new(
            f.Flow.Zip(g.Flow).Zip(h.Flow, (ab, c) => new Many(new[] { ab.Item1, ab.Item2, c })).Then(Fold),
            f.Flow.Zip(g.Flow.Zip(h.Flow), (a, bc) => new Many(new[] { a, bc.Item1, bc.Item2 })).Then(Fold),
            x => Mixed(Mixed(Mixed(1, f.Model(x)), g.Model(x)), h.Model(x))),
        ["left case"] = static (f, g, _, _) => new(Left.Then(Flow.Choose(f.Flow, g.Flow)), f.Flow, f.Model),
        ["right case"] = static (f, g, _, _) => new(Right.Then(Flow.Choose(f.Flow, g.Flow)), g.Flow, g.Model),
    };

    private static readonly Dictionary<string, Law> OfResultsOnly = new()
    {
        ["choice fusion"] = static (f, g, h, _) => new(
            Sort.Then(Flow.Choose(f.Flow, g.Flow)).Then(h.Flow),
            Sort.Then(Flow.Choose(f.Flow.Then(h.Flow), g.Flow.Then(h.Flow))),
            x => h.Model(f.Or(g)(x))),
        ["choice identity"] = static (f, g, _, _) =>
            new(Sort.Then(Flow.Choose(Left, Right)).Then(Flow.Choose(f.Flow, g.Flow)), Sort.Then(Flow.Choose(f.Flow, g.Flow)), f.Or(g)),
        ["map fusion"] = static (f, g, _, _) =>
            new(Folded(Spread.Map(f.Flow).Map(g.Flow)), Folded(Spread.Map(f.Flow.Then(g.Flow))), ForEach(x => g.Model(f.Model(x)))),
    };

    private delegate Sides Law(Sample f, Sample g, Sample h, Sample k);

    public enum Fault
    {
        Partition,
        Kill,
        Loss,
    }

    public static TheoryData<string> HashLaws => [.. OfHash.Keys];

    public static TheoryData<string> ResultLaws => [.. OfResultsOnly.Keys];

    [Theory, MemberData(nameof(HashLaws))]
    [Trait("Speed", "Long")]
    public void Both_sides_have_one_hash(string law) => ForAll(Of(depth: 2).ArrayOf(4), count: 25, seed: law.Length, flows =>
    {
        var sides = OfHash[law](flows[0], flows[1], flows[2], flows[3]);
        Assert.Equal(VirtualRun.HashOf(sides.One), VirtualRun.HashOf(sides.Other));
    });

    [Theory, MemberData(nameof(ResultLaws))]
    public void These_laws_do_not_hold_for_the_hash(string law)
    {
        var inc = new Sample("inc", Inc, static x => x + 1);
        var sides = OfResultsOnly[law](inc, inc, inc, inc);
        Assert.NotEqual(VirtualRun.HashOf(sides.One), VirtualRun.HashOf(sides.Other));
    }

    [Theory, InlineData(Fault.Partition), InlineData(Fault.Kill), InlineData(Fault.Loss)]
    [Trait("Speed", "Long")]
    public void Both_sides_have_the_same_result_and_effects_under_faults(Fault fault)
    {
        var (disturbed, next) = (0, 100 * (int)fault);
        foreach (var (name, law) in OfHash.Concat(OfResultsOnly))
        {
            ForAll(Of(depth: 2).ArrayOf(4).Zip(Gen.Choose(0, 9_999)).Zip(Gen.Constant(name)), count: 1, ++next, drawn =>
            {
                var (flows, input) = drawn.Item1;
                var sides = law(flows[0], flows[1], flows[2], flows[3]);
                VirtualRun[] runs = [Disturb(sides.One, input, fault, input), Disturb(sides.Other, input, fault, input + 1)];
                Assert.All(runs, run => Assert.All(run.Nodes.Alive, at => Assert.Equal(sides.Model(input), run.Result<Number>(at).Value)));
                Assert.Equal(runs[0].Worker.Effects, runs[1].Worker.Effects);
                disturbed += runs.Count(static run => run.Nodes.LostMessages > 0 || run.Worker.Attempts.Count > run.Worker.Effects.Count);
            });
        }

        Assert.True(disturbed >= 3, $"the faults cost a message or an attempt in only {disturbed} runs");
    }

    private static VirtualRun Disturb(Flow<Number, Number> flow, int input, Fault fault, int seed)
    {
        var (run, victim) = (new VirtualRun(seed).Start(flow, new Number(input)), 1 + (seed % VirtualNodes.Count));
        run.Nodes.Pass(seed % 100);
        if (fault == Fault.Partition) run.Nodes.CutOff(victim);
        else if (fault == Fault.Kill) run.Nodes.Kill(victim);
        else run.Nodes.LossPercent = 20;
        run.Nodes.Pass(fault == Fault.Partition ? 3 * seed : 2_000);
        run.Nodes.Heal();
        run.Nodes.Pass(3_000);
        return run;
    }

    private sealed record Sides(Flow<Number, Number> One, Flow<Number, Number> Other, Func<int, int> Model);
}
