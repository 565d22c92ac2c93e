using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Tests.Values;

internal enum Level { Basic, Gold }

[Flags]
internal enum Days { None = 0, Monday = 1, Friday = 2 }

internal enum Renamed { None, [JsonStringEnumMemberName("on hold")] OnHold }

[JsonConverter(typeof(LetterConverter))]
internal enum Size { Small, Large }

internal sealed class LetterConverter : JsonConverter<Size>
{
    public override Size Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString() switch { "S" => Size.Small, "L" => Size.Large, _ => throw new JsonException() };

    public override void Write(Utf8JsonWriter writer, Size value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value == Size.Small ? "S" : "L");
}

internal sealed record Box<T>(T Value);

internal sealed class Basket
{
    private static readonly List<string> SharedTags = ["new"];
    private readonly List<int> _prices = [];
    private readonly HashSet<string> _codes = [];
    private readonly Stack<int> _undo = new();
    private List<string>? _notes;
    private int _visits;

    public Basket() => View = new ReadOnlyCollection<string>(Lines);

    public static IReadOnlyList<string> Defaults => SharedTags;

    public List<string> Lines { get; } = ["bag"];

    public Dictionary<string, int> Counts { get; } = new(StringComparer.OrdinalIgnoreCase);

    public List<string> Tags { get; } = SharedTags;

    [JsonIgnore]
    public IReadOnlyList<string> View { get; }

    public ReadOnlyCollection<int> Prices => _prices.AsReadOnly();

    public IEnumerable<string> Codes => _codes;

    public IEnumerable<int> Undo => _undo;

    public List<string> Notes => _notes ??= [];

    public Person Buyer { get; } = new() { Name = "nobody" };

    public Guid Id { get; } = Guid.NewGuid();

    public decimal Total { get; private set; }

    public string? Coupon { get; private set; } = "welcome";

    public int Visits => _visits;

    public IEnumerable<int> Dear => _prices.Where(static price => price > 3);

    public bool IsEmpty => _prices.Count == 0;

    public Basket With(string line, int price)
    {
        Lines.Add(line);
        Notes.Add($"added {line}");
        _prices.Add(price);
        _codes.Add(line);
        _undo.Push(price);
        (Counts[line], Buyer.Name, Coupon, Total, _visits) = (1, "Kim", null, Total + price, _visits + 1);
        return this;
    }
}

internal sealed class Person
{
    public required string Name { get; set; }

    public int Age { get; init; }
}

internal abstract class Entity
{
    public long Key { get; private set; }

    public T Keyed<T>(long key)
        where T : Entity
    {
        Key = key;
        return (T)this;
    }
}

internal sealed class Invoice(string number) : Entity
{
    public string Number => number;
}

internal readonly struct Money(decimal amount, string currency)
{
    public decimal Amount { get; } = amount;

    public string Currency { get; } = currency;
}

[SuppressMessage("Design", "CA1051", Justification = "Fields are what is tested.")]
internal sealed class Fields
{
    public readonly List<int> Seen = [1];
    public readonly DateTime Made = DateTime.UtcNow;
    public int Count;
}

internal sealed class Marked
{
    [JsonInclude]
    private int _secret;

    [JsonPropertyName("a b")]
    [JsonPropertyOrder(9)]
    public string? Spaced { get; private set; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Absent { get; set; }

    [JsonRequired]
    [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
    public decimal Exact { get; set; }

    [JsonConverter(typeof(LetterConverter))]
    public Size Size { get; private set; }

    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    public List<int> Filled { get; } = [];

    [JsonExtensionData]
    public Dictionary<string, JsonElement> Rest { get; } = [];

    public static Marked Sample() => new()
    {
        _secret = 7,
        Spaced = "x",
        Exact = 10.50m,
        Size = Size.Large,
        Filled = { 3 },
        Rest = { ["more"] = JsonElement.Parse("[1]") },
    };

    public override string ToString() => $"{_secret}";
}

[JsonDerivedType(typeof(Cat), "cat")]
internal abstract record Pet([property: JsonPropertyName("#")] int Number);

internal sealed record Cat(int Number, int Lives) : Pet(Number);

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Circle), 1)]
internal interface IShape;

internal sealed record Circle(double Area) : IShape;

internal sealed class Link
{
    public Link? Zed { get; set; }

    public Link? Able { get; set; }

    public List<Link> More { get; set; } = [];
}

[JsonSerializable(typeof(Box<Basket>))]
internal sealed partial class GeneratedShapes : JsonSerializerContext;
