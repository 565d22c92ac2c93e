using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Application.Tests.Values;

// The building blocks of RandomTypes. Each keeps its content in another way.
internal enum Color { Red, Green, Blue = 7 }

[Flags]
internal enum Rights : byte { None = 0, Read = 1, Write = 2 }

internal sealed record Pair<TFirst, TSecond>(TFirst First, TSecond Second);

internal readonly record struct Wrapped<T>(T Content, int Count);

internal interface IHolder<out T>
{
    T Content { get; }
}

internal class Settable<T> : IHolder<T>
{
    public T Content { get; set; } = default!;
}

internal sealed class Extended<T> : Settable<T>
{
    public int Extra { get; set; }
}

[SuppressMessage("Design", "CA1051", Justification = "Fields are what is tested.")]
internal struct WithField<T>
{
    public T Content;
}

internal sealed class PrivatelySet<T>
{
    public T? Content { get; private set; }

    public static PrivatelySet<T> Of(T content) => new() { Content = content };
}

internal sealed class Constructed<T>(T content)
{
    public T Content { get; } = content;

    public string Summary => $"{Content is null}";

    public IHolder<T> View => new Extended<T> { Content = Content };
}

internal sealed class Encapsulated<T>
{
    private readonly List<T> _items = [];

    public IReadOnlyCollection<T> Items => _items.AsReadOnly();

    public static Encapsulated<T> Of(List<T> items)
    {
        var created = new Encapsulated<T>();
        created._items.AddRange(items);
        return created;
    }
}

internal sealed class Included<T>
{
    [JsonInclude]
    private T? _content;

    public static Included<T> Of(T content) => new() { _content = content };

    public override string ToString() => $"{_content}";
}

internal sealed class Notifying<T>
{
    public event EventHandler? Changed;

    public T? Content
    {
        get;
        set
        {
            field = value;
            Changed?.Invoke(this, EventArgs.Empty);
        }
    }
}

internal sealed class Concealed<T>
{
    private T? _content;

    public int Id { get; set; }

    public static Concealed<T> Of(T content) => new() { _content = content };

    public override string ToString() => $"{_content}";
}

internal sealed class Internal<T>
{
    public int Id { get; set; }

    internal T? Content { get; set; }
}

internal sealed class Populated<T>
{
    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    public List<T?> Items { get; } = [default];
}

internal sealed class Page<T> : List<T>
{
    public int Total { get; set; }
}

[JsonDerivedType(typeof(Card), "card"), JsonDerivedType(typeof(Voucher))]
internal record Payment(int Amount);

internal sealed record Card(int Amount, string Number) : Payment(Amount);

internal sealed record Voucher(int Amount, string Code) : Payment(Amount);

internal sealed class Scaled(int cents)
{
    public int Cents { get; } = cents * 100;
}

internal sealed class Wallet
{
    private int _cents;

    public decimal Euros => _cents / 100m;

    public static Wallet Of(int cents) => new() { _cents = cents };
}

internal sealed class Retrying
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Attempts { get; set; } = 3;
}

[JsonConverter(typeof(Converter))]
internal readonly struct OrderId(long number)
{
    private readonly long _number = number;

    private sealed class Converter : JsonConverter<OrderId>
    {
        public override OrderId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetInt64());

        public override void Write(Utf8JsonWriter writer, OrderId value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value._number);
    }
}

internal readonly struct OpaqueId(long number)
{
    public override string ToString() => $"{number}";
}
