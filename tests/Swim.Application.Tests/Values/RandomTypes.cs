using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Reflection;
using System.Text;

namespace Swim.Application.Tests.Values;

/// <summary>A type, with a way to create random values of it.</summary>
internal abstract class RandomType
{
    public abstract Type Type { get; }

    /// <summary>Gets whether every value of the type is documented to round-trip, so that none may be rejected.</summary>
    public bool IsSupported { get; set; } = true;

    public abstract object? Next(Random random);
}

/// <inheritdoc/>
internal sealed class RandomType<T>(Func<Random, T> create) : RandomType
{
    public override Type Type => typeof(T);

    public T Create(Random random) => create(random);

    public List<T> Several(Random random) => [.. Enumerable.Range(0, random.Next(4)).Select(_ => create(random))];

    public override object? Next(Random random) => create(random);
}

/// <summary>Composes random types from scalars, by wrapping them in generic objects and collections.</summary>
[SuppressMessage("Performance", "CA1859", Justification = "The wrappers are called by reflection, and all return the base type.")]
internal static class RandomTypes
{
    private static readonly string[] Texts =
        ["", " ", "a", "A", "$INPUT.x", "${{ x }}", "$type", "swim-value", "null", "1E+308", "\0\"\\\n\u2028", "é😀", "\uFFFD"];

    private static readonly RandomType[] SupportedLeaves =
    [
        OneOf(0, -1, int.MinValue, int.MaxValue), OneOf(long.MinValue, long.MaxValue, (1L << 53) + 1), OneOf(0UL, ulong.MaxValue),
        OneOf(0.1, 1e21, 5e-324, double.MaxValue, double.NaN, double.NegativeInfinity, 1.2345678901234567e-300, 123456789012345680d),
        OneOf(0.1f, float.Epsilon, float.MinValue, float.NaN), OneOf(decimal.MinValue, 1e-28m, 10.50m),
        OneOf(Half.MaxValue, Half.Epsilon), OneOf('\0', 'é', '"'),
        OneOf(Int128.MinValue, Int128.One), OneOf(BigInteger.Pow(10, 30), -BigInteger.Pow(7, 400)), OneOf(true, false),
        OneOf(Texts), OneOf<string?>(null, new string('é', 2_047) + "😀"), OneOf(Guid.Empty, Guid.AllBitsSet),
        OneOf<byte[]>([], [0, 255]),
        OneOf(DateTime.MinValue, DateTime.MaxValue, DateTime.UnixEpoch.AddTicks(1)), OneOf(DateOnly.MinValue), OneOf(TimeOnly.MaxValue),
        OneOf(new DateTimeOffset(2001, 2, 3, 4, 5, 6, TimeSpan.FromMinutes(-570))), OneOf(TimeSpan.MinValue, TimeSpan.FromTicks(1)),
        OneOf(Color.Red, Color.Blue, (Color)99), OneOf(Rights.None, Rights.Read | Rights.Write, (Rights)128), OneOf<int?>(null, 0),
        OneOf<Color?>(null, Color.Green), OneOf<Wrapped<int>?>(null, new(1, 2)), OneOf(new Uri("https://a.example/%20?b")),
        OneOf(new Version(1, 2, 3)), OneOf(new StringBuilder("a\n")), OneOf(new Complex(1, -2)), OneOf(new Vector2(1, 2)),
        OneOf(new OrderId(7)), OneOf<Payment>(new(1), new Card(2, "42")), OneOf<Summed>([], [1, 2]),
    ];

    private static readonly RandomType[] DoubtfulLeaves =
    [
        OneOf("a\uD83D", "\uDE00b", "fine"), OneOf('\uD83D', 'a'), OneOf(new StringBuilder("\uD83D")), OneOf<Payment>(new Voucher(1, "x")),
        OneOf(new Scaled(0), new Scaled(2)), OneOf(Wallet.Of(0), Wallet.Of(250)), OneOf(new Retrying { Attempts = 0 }, new Retrying()),
        OneOf(new OpaqueId(0), new OpaqueId(7)), OneOf(1..^2), OneOf(new Rune('a')), OneOf(new int[1, 2]),
        OneOf(System.Drawing.Color.Red), OneOf(new System.Collections.Specialized.NameValueCollection { ["a"] = "b" }),
        OneOf(new Dictionary<string, int> { ["\uD83D"] = 1 }), OneOf(new Rescaled(0), new Rescaled(2)), OneOf(new Swapped(1, 2, 3, 4, 5)),
        OneOf(new Revised()), OneOf(new Approvable(), Approvable.Approved()), OneOf(new SelfNamed()), OneOf(Paged.Of(0), Paged.Of(7)),
        OneOf(new Converting(), new Converting { Cents = [1, 2] }, new Converting { Headers = new() { ["a"] = 1 } }),
        OneOf(new Projected([1])), OneOf(new Lazy<int>(5)),
    ];

    public static RandomType Next(Random random, int depth)
    {
        var isSupported = random.Next(6) > 0;
        if (depth == 0) return isSupported ? Pick(SupportedLeaves, random) : Doubt(Pick(DoubtfulLeaves, random));
        var wrap = Pick((isSupported ? typeof(Supported) : typeof(Doubtful)).GetMethods(BindingFlags.Public | BindingFlags.Static)
            .OrderBy(static method => method.Name, StringComparer.Ordinal).ToArray(), random);
        var parts = Array.ConvertAll(wrap.GetParameters(), _ => Next(random, random.Next(depth)));
        var wrapped = (RandomType)wrap.MakeGenericMethod([.. parts.Select(static part => part.Type)]).Invoke(null, [.. parts])!;
        return isSupported && parts.All(static part => part.IsSupported) ? wrapped : Doubt(wrapped);
    }

    private static RandomType Doubt(RandomType type)
    {
        type.IsSupported = false;
        return type;
    }

    private static T Pick<T>(T[] choices, Random random) => choices[random.Next(choices.Length)];

    private static RandomType<T> OneOf<T>(params T[] values) => new(random => Pick(values, random));

    private static RandomType<TOut> Map<T, TOut>(RandomType<T> part, Func<T, TOut> wrap) => new(random => wrap(part.Create(random)));

    private static RandomType<TOut> Many<T, TOut>(RandomType<T> part, Func<List<T>, TOut> wrap) =>
        new(random => wrap(part.Several(random)));

    private static RandomType<TOut> ByText<T, TOut>(RandomType<T> part, Func<Dictionary<string, T>, TOut> wrap) => new(random =>
        wrap(random.GetItems(Texts, random.Next(4)).Distinct().ToDictionary(static key => key, _ => part.Create(random))));

    private static class Supported
    {
        public static RandomType Record<T1, T2>(RandomType<T1> first, RandomType<T2> second) =>
            new RandomType<Pair<T1, T2>>(random => new(first.Create(random), second.Create(random)));

        public static RandomType ValueTuple<T1, T2>(RandomType<T1> first, RandomType<T2> second) =>
            new RandomType<(T1, T2)>(random => (first.Create(random), second.Create(random)));

        public static RandomType OptionalClass<T>(RandomType<T> part) =>
            new RandomType<Settable<T>?>(random => random.Next(4) == 0 ? null : new() { Content = part.Create(random) });

        public static RandomType Anonymous<T>(RandomType<T> part) => Map(part, static content => new { Content = content });

        public static RandomType OldTuple<T>(RandomType<T> part) => Map(part, static content => Tuple.Create(content, 1));

        public static RandomType Entry<T>(RandomType<T> part) => Map(part, static content => KeyValuePair.Create(1, content));

        public static RandomType Struct<T>(RandomType<T> part) => Map(part, static content => new Wrapped<T>(content, 1));

        public static RandomType Field<T>(RandomType<T> part) => Map(part, static content => new WithField<T> { Content = content });

        public static RandomType PrivateSetter<T>(RandomType<T> part) => Map(part, PrivatelySet<T>.Of);

        public static RandomType GetOnly<T>(RandomType<T> part) => Map(part, static content => new Constructed<T>(content));

        public static RandomType IncludedField<T>(RandomType<T> part) => Map(part, Included<T>.Of);

        public static RandomType ManualSetter<T>(RandomType<T> part) => Map(part, static content => new Notifying<T> { Content = content });

        public static RandomType Object<T>(RandomType<T> part) => Map(part, static content => new Settable<object?> { Content = content });

        public static RandomType View<T>(RandomType<T> part) => Many(part, Encapsulated<T>.Of);

        public static RandomType List<T>(RandomType<T> part) => Many(part, static items => items);

        public static RandomType Array<T>(RandomType<T> part) => Many(part, static items => items.ToArray());

        public static RandomType Interface<T>(RandomType<T> part) => Many(part, static IReadOnlyList<T> (items) => [.. items]);

        public static RandomType Query<T>(RandomType<T> part) => Many(part, static items => items.Where(static _ => true));

        public static RandomType Iterator<T>(RandomType<T> part) => Many(part, Yield);

        public static RandomType Set<T>(RandomType<T> part) => Many(part, static items => items.ToHashSet());

        public static RandomType Frozen<T>(RandomType<T> part) => Many(part, static items => items.ToFrozenSet());

        public static RandomType CopiedSet<T>(RandomType<T> part) =>
            Many(part, static items => new Notifying<ImmutableHashSet<T>> { Content = [.. items] });

        public static RandomType Queue<T>(RandomType<T> part) => Many(part, static items => new Queue<T>(items));

        public static RandomType Stack<T>(RandomType<T> part) => Many(part, static items => new Stack<T>(items));

        public static RandomType Linked<T>(RandomType<T> part) => Many(part, static items => new LinkedList<T>(items));

        public static RandomType Immutable<T>(RandomType<T> part) => Many(part, static items => items.ToImmutableArray());

        public static RandomType ReadOnly<T>(RandomType<T> part) => Many(part, static items => items.AsReadOnly());

        public static RandomType ByNumber<T>(RandomType<T> part) =>
            Many(part, static items => items.Index().ToDictionary(static item => 10 - item.Index, static item => item.Item));

        public static RandomType Dictionary<T>(RandomType<T> part) => ByText(part, static entries => entries);

        public static RandomType AnyDictionary<T>(RandomType<T> part) => ByText(part, static IReadOnlyDictionary<string, T> (all) => all);

        public static RandomType Concurrent<T>(RandomType<T> part) => ByText(part, static all => new ConcurrentDictionary<string, T>(all));

        private static IEnumerable<T> Yield<T>(List<T> items)
        {
            foreach (var item in items) yield return item;
        }
    }

    private static class Doubtful
    {
        public static RandomType Derived<T>(RandomType<T> part) =>
            Map(part, static Settable<T> (content) => new Extended<T> { Content = content, Extra = 1 });

        public static RandomType Interface<T>(RandomType<T> part) =>
            Map(part, static content => new Settable<IHolder<T>> { Content = new Extended<T> { Content = content } });

        public static RandomType PrivateField<T>(RandomType<T> part) => Map(part, Concealed<T>.Of);

        public static RandomType IgnoredHelper<T>(RandomType<T> part) => Many(part, Guarded<T>.Of);

        public static RandomType Appending<T>(RandomType<T> part) => Many(part, static items => new Padded<T>([.. items]));

        public static RandomType InternalProperty<T>(RandomType<T> part) =>
            Map(part, static content => new Internal<T> { Content = content });

        public static RandomType Populate<T>(RandomType<T> part) => Map(part, static content => new Populated<T> { Items = { content } });

        public static RandomType Page<T>(RandomType<T> part) => Map(part, static content => PageOf(content));

        public static RandomType PageAsList<T>(RandomType<T> part) => Map(part, static List<T> (content) => PageOf(content));

        public static RandomType Grouping<T>(RandomType<T> part) =>
            Map(part, static content => new[] { content }.GroupBy(static _ => 7).First());

        public static RandomType Ordered<T>(RandomType<T> part) =>
            ByText(part, static entries => new OrderedDictionary<string, T>(entries));

        public static RandomType Prioritized<T>(RandomType<T> part) =>
            Map(part, static content => new PriorityQueue<T, int>([(content, 1)]));

        private static Page<T> PageOf<T>(T content)
        {
            var page = new Page<T> { Total = 9 };
            page.Add(content);
            return page;
        }
    }
}
