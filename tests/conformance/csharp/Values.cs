using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Swim.Conformance;

internal enum Color
{
    Red,
    Green,
}

internal enum Urgency
{
    Low,
    Normal,
    High,
}

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Charge), "charge"), JsonDerivedType(typeof(Refund), "refund")]
internal abstract record Payment;

internal sealed record Charge(int Cents) : Payment;

internal sealed record Refund(int Cents, string Reason) : Payment;

internal sealed record Line(decimal Price, Color Color, string? Note);

internal sealed record Order(int Id, IReadOnlyList<Line> Lines)
{
    public bool Equals(Order? other) => Id == other?.Id && Lines.SequenceEqual(other.Lines);

    public override int GetHashCode() => Id;
}

/// <summary>Has a member for each row of the table of values. <see cref="Name"/> says which one is set.</summary>
internal sealed record Values(string Name)
{
    private static readonly Values Samples = new("")
    {
        Text = "Zoë \"\\\n😀 $INPUT",
        Surrogate = "\ud83d",
        Flag = false,
        Integer = -42,
        Int64 = long.MaxValue,
        Huge = -(BigInteger.Pow(10, 30) + 1),
        Real = 0.1 + 0.2,
        Round = 1e16,
        Large = 1.2345678901234567e19,
        Whole = 3,
        Tiny = 1.5e-200,
        Extreme = double.MaxValue,
        Least = double.Epsilon,
        Infinity = double.NegativeInfinity,
        Nan = double.NaN,
        Price = 19.99m,
        Scaled = 10.50m,
        Prorated = 10.962258064516129032258064516m,
        Binary = [0, 251, 255, 254],
        Instant = new DateTimeOffset(2027, 1, 9, 13, 45, 30, 250, TimeSpan.FromHours(2)),
        Day = new DateOnly(2027, 1, 9),
        Clock = new TimeOnly(13, 45, 30),
        Duration = new TimeSpan(1, 2, 3, 4),
        Uuid = new Guid("0f8fad5b-d9cb-469f-a165-70867728950e"),
        Color = Conformance.Color.Green,
        Urgency = Conformance.Urgency.Normal,
        Payment = new Refund(2500, "damaged"),
        Order = new Order(7, [new Line(1234567890123456.78m, Conformance.Color.Red, null)]),
        Stock = new() { [2] = 5, [10] = 0 },
        Ranking = new() { ["pear"] = 1, ["apple"] = 2, ["plum"] = 3 },
    };

    public string? Text { get; init; }

    public string? Surrogate { get; init; }

    public bool? Flag { get; init; }

    public int? Integer { get; init; }

    public long? Int64 { get; init; }

    public BigInteger? Huge { get; init; }

    public double? Real { get; init; }

    public double? Round { get; init; }

    public double? Large { get; init; }

    public int? Whole { get; init; }

    public double? Tiny { get; init; }

    public double? Extreme { get; init; }

    public double? Least { get; init; }

    public double? Infinity { get; init; }

    public double? Nan { get; init; }

    public decimal? Price { get; init; }

    public decimal? Scaled { get; init; }

    public decimal? Prorated { get; init; }

    public byte[]? Binary { get; init; }

    public DateTimeOffset? Instant { get; init; }

    public DateOnly? Day { get; init; }

    public TimeOnly? Clock { get; init; }

    public TimeSpan? Duration { get; init; }

    public Guid? Uuid { get; init; }

    public Color? Color { get; init; }

    public Urgency? Urgency { get; init; }

    public Payment? Payment { get; init; }

    public Order? Order { get; init; }

    public Dictionary<int, int>? Stock { get; init; }

    public Dictionary<string, int>? Ranking { get; init; }

    public static Values SampleOf(string name)
    {
        var values = new Values(name);
        MemberOf(name).SetValue(values, MemberOf(name).GetValue(Samples));
        return values;
    }

    public string CompareWithSample()
    {
        var (actual, expected) = (MemberOf(Name).GetValue(this), MemberOf(Name).GetValue(Samples));
        var isEqual = (actual, expected) switch
        {
            (byte[] left, byte[] right) => left.SequenceEqual(right),
            (Dictionary<int, int> left, Dictionary<int, int> right) => left.ToHashSet().SetEquals(right),
            (Dictionary<string, int> left, Dictionary<string, int> right) => left.SequenceEqual(right),
            (decimal left, decimal right) => left == right && left.Scale == right.Scale,
            _ => Equals(actual, expected),
        };
        return isEqual ? "equal" : string.Create(CultureInfo.InvariantCulture, $"the value {actual}");
    }

    private static PropertyInfo MemberOf(string name) =>
        typeof(Values).GetProperty(name, BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase)!;
}
