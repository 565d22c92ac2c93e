using System.Collections.Frozen;
using System.Collections.Immutable;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>A set or dictionary arrives with an equivalent comparer, or is rejected.</summary>
public sealed class ComparerTests : IDisposable
{
    private readonly SwimClient _client = new();

    [Fact]
    public void A_comparer_that_would_be_lost_is_rejected()
    {
        AssertRejected(AnyCase());
        AssertRejected<IReadOnlyDictionary<string, int>>(AnyCase());
        AssertRejected(AnyCase().AsReadOnly());
        AssertRejected(AnyCase().ToFrozenDictionary(StringComparer.OrdinalIgnoreCase));
        AssertRejected(ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase));
        AssertRejected(new SortedSet<int>(new Direction(-1)) { 1, 2 });
        AssertRejected(new SortedSet<string>(StringComparer.Ordinal));
        Assert.StartsWith("At 'Counts', ", AssertRejected(new Settable { Counts = AnyCase() }), StringComparison.Ordinal);
    }

    [Fact]
    public void A_get_only_collection_is_rejected_if_the_copy_gets_another_comparer() =>
        Assert.StartsWith("At 'Ranks', ", AssertRejected(new Ranking(-1)), StringComparison.Ordinal);

    [Fact]
    public void A_comparer_that_the_type_restores_is_accepted()
    {
        var copy = RoundTrip(new Restoring { Fixed = { ["Zeta"] = 1 }, Assigned = AnyCase(), Descending = { 1, 2 } });

        Assert.Equal((1, 1, 2), (copy.Fixed["zeta"], copy.Assigned["zeta"], copy.Descending.Min));
        Assert.Equal(1, RoundTrip(new Constructed(AnyCase())).Counts["zeta"]);
        Assert.Equal(1, RoundTrip(new AnyCaseCounts { ["Zeta"] = 1 })["zeta"]);
    }

    [Fact]
    public void A_comparer_that_makes_no_difference_is_accepted()
    {
        var sorted = new SortedDictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1 };

        Assert.Equal(1, RoundTrip(new Dictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1 })["a"]);
        Assert.Equal(1, RoundTrip<IReadOnlyDictionary<string, int>>(sorted)["a"]);
        Assert.Equal([2, 1], RoundTrip<IReadOnlyCollection<int>>(new SortedSet<int>(new Direction(-1)) { 1, 2 }));
    }

    public void Dispose() => _client.Dispose();

    private static Dictionary<string, int> AnyCase() => new(StringComparer.OrdinalIgnoreCase) { ["Zeta"] = 1 };

    private T RoundTrip<T>(T value) => _client.ReadJson<T>(_client.WriteJson(value))!;

    private string AssertRejected<T>(T value)
    {
        var message = Assert.Throws<ArgumentException>(() => _client.WriteJson(value)).Message;
        Assert.Matches("would lose its comparer.*get-only property.*plain collection", message);
        return message;
    }

    private sealed class Direction(int sign) : IComparer<int>
    {
        public int Compare(int x, int y) => sign * x.CompareTo(y);
    }

    private sealed class AnyCaseCounts() : Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);

    private sealed class Settable
    {
        public Dictionary<string, int> Counts { get; set; } = new(StringComparer.OrdinalIgnoreCase);
    }

    private sealed class Ranking(int sign)
    {
        public Ranking()
            : this(1)
        {
        }

        public SortedSet<int> Ranks { get; } = new(new Direction(sign));
    }

    private sealed class Restoring
    {
        public Dictionary<string, int> Fixed { get; } = new(StringComparer.OrdinalIgnoreCase);

        public SortedSet<int> Descending { get; } = new(new Direction(-1));

        public Dictionary<string, int> Assigned { get; set => field = new(value, StringComparer.OrdinalIgnoreCase); } = [];
    }

    private sealed class Constructed(Dictionary<string, int> counts)
    {
        public Dictionary<string, int> Counts { get; } = new(counts, StringComparer.OrdinalIgnoreCase);
    }
}
