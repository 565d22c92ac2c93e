using FsCheck;
using FsCheck.Fluent;
using Swim.Client.Flows;
using static Swim.Client.Tests.Flows.Maths;

namespace Swim.Client.Tests.Flows;

/// <summary>A random flow, and the plain function that it must equal.</summary>
internal sealed record Sample(string Text, Flow<Number, Number> Flow, Func<int, int> Model)
{
    private static readonly Gen<Sample> Leaves = Gen.OneOf(
        Gen.Constant(new Sample("same", Same, static x => x)),
        Gen.Constant(new Sample("inc", Inc, static x => x + 1)),
        Gen.Constant(new Sample("note", Note, static x => x)),
        Gen.Constant(new Sample("delay", Same.Delay(TimeSpan.FromMilliseconds(50)), static x => x)),
        Gen.Constant(new Sample("urgent", Inc.WithPriority(SwimPriority.High), static x => x + 1)),
        Gen.Constant(new Sample("round", Same.Bind(Round), static x => (x + 2) / 3 * 3)),
        Gen.Choose(0, 9).Select(k => new Sample($"{k}", Same.Select(_ => new Number(k)), _ => k)),
        Gen.Choose(0, 9).Select(k => new Sample($"mix{k}", Same.Select(x => new Two(x, new Number(k))).Then(Mix), x => Mixed(x, k))));

    public static Gen<Sample> Of(int depth) =>
        depth == 0 ? Leaves : Of(depth - 1).Two().SelectMany(static two => MadeOf(two.Item1, two.Item2));

    /// <summary>With a fixed seed, so a failure repeats.</summary>
    public static void ForAll<T>(Gen<T> cases, int count, int seed, Action<T> check) => Prop.ForAll(cases.ToArbitrary(), check)
        .Check(Config.QuickThrowOnFailure.WithMaxTest(count).WithQuietOnSuccess(true).WithReplay((ulong)seed, 0x9E3779B97F4A7C15));

    public static Flow<Number, Number> Joined(Flow<Number, (Number, Number)> pair) =>
        pair.Select(p => new Two(p.Item1, p.Item2)).Then(Mix);

    public static Flow<Number, Number> Folded(Flow<Number, IReadOnlyList<Number>> list) => list.Select(all => new Many(all)).Then(Fold);

    public static Func<int, int> ForEach(Func<int, int> each) => x => Enumerable.Range(x, x % 3).Select(each).Aggregate(1, Mixed);

    public Func<int, int> Or(Sample odd) => x => x % 2 == 0 ? Model(x) : odd.Model(x);

    public override string ToString() => Text;

    private static Gen<Sample> MadeOf(Sample f, Sample g) => Gen.Elements(
        f,
        new($"then({f}, {g})", f.Flow.Then(g.Flow), x => g.Model(f.Model(x))),
        new($"zip({f}, {g})", f.Flow.Zip(g.Flow, (a, b) => new Two(a, b)).Then(Mix), x => Mixed(f.Model(x), g.Model(x))),
        new($"if({f}, {g})", Same.If(x => x.IsEven, f.Flow, g.Flow), f.Or(g)),
        new($"choose({f}, {g})", Sort.Then(Client.Flows.Flow.Choose(f.Flow, g.Flow)), f.Or(g)),
        new($"map({f})", Folded(Spread.Map(f.Flow)), ForEach(f.Model)));
}
