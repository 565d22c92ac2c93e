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

internal sealed class Guarded<T>
{
    private readonly List<T> _items = [];

    [JsonIgnore]
    public bool IsEmpty => _items.Count == 0;

    public static Guarded<T> Of(List<T> items)
    {
        var created = new Guarded<T>();
        created._items.AddRange(items);
        return created;
    }
}

internal sealed class Padded<T>
{
    public Padded(List<T?> items)
    {
        Items = items;
        items.Add(default);
    }

    public List<T?> Items { get; }
}

internal sealed class Rescaled
{
    private int _cents;

    public Rescaled(int cents)
    {
        _cents = cents;
        Scale();
    }

    public int Cents => _cents;

    private void Scale() => _cents *= 100;
}

internal sealed class Swapped(int a, int b, int c, int d, int e)
{
    public int A { get; } = a;

    public int B { get; } = b;

    public int C { get; } = c;

    public int D { get; } = e;

    public int E { get; } = d;
}

internal sealed class Revised : IJsonOnDeserialized
{
    public int Revision { get; set; }

    public void OnDeserialized() => Revision++;
}

internal sealed class Approvable
{
    private DateTime? _at;

    public bool IsApproved => _at is not null;

    public static Approvable Approved() => new Approvable() is var created && created.Approve() ? created : new();

    public bool Approve()
    {
        _at = DateTime.UnixEpoch;
        return true;
    }
}

internal sealed class SelfNamed
{
    private string? _id;

    public string Id => _id ??= Guid.NewGuid().ToString();
}

internal sealed class Deferred
{
    private Lazy<int> _number = new(0);

    public int Number => _number.Value;

    public static Deferred Of(int number) => new() { _number = new(number) };
}

internal sealed class Converting
{
    public HashSet<int> Cents { get; set => field = [.. value.Select(static euros => euros * 100)]; } = [];

    public Dictionary<string, int> Headers
    {
        get;
        set => field = value.ToDictionary(static entry => $"x-{entry.Key}", static entry => entry.Value);
    } = [];
}

internal sealed class Projected(IEnumerable<int> cents)
{
    public IEnumerable<int> Cents { get; } = cents.Select(static euros => euros * 100);
}

internal sealed class Paged : List<int>
{
    private int _total;

    public int Pages => (_total + 1) / 2;

    public static Paged Of(int total) => new() { _total = total };
}

internal sealed class Summed : System.Collections.ObjectModel.Collection<int>
{
    private int _sum;

    public int Double => _sum * 2;

    protected override void InsertItem(int index, int item)
    {
        base.InsertItem(index, item);
        _sum += item;
    }
}
