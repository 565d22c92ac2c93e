using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Values;

/// <summary>
/// Deserializes the read-only, frozen and stack-like collections that System.Text.Json can write, but reads in reverse order or not at all.
/// Each is read as a list, set or dictionary, and then converted.
/// </summary>
internal sealed class CollectionReaders : JsonConverterFactory
{
    private static readonly Dictionary<Type, MethodInfo> FactoriesByCollection = typeof(Factories)
        .GetMethods(BindingFlags.Public | BindingFlags.Static)
        .ToDictionary(static factory => factory.ReturnType.GetGenericTypeDefinition());

    public static bool Has(Type type) => type.IsGenericType && FactoriesByCollection.ContainsKey(type.GetGenericTypeDefinition());

    public override bool CanConvert(Type typeToConvert) => Has(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var factory = FactoriesByCollection[typeToConvert.GetGenericTypeDefinition()].MakeGenericMethod(typeToConvert.GenericTypeArguments);
        var reader = typeof(Reader<,>).MakeGenericType(factory.GetParameters()[0].ParameterType, typeToConvert);
        return (JsonConverter)Activator.CreateInstance(reader, factory)!;
    }

    // Each method builds one collection type from a collection that can be deserialized. The methods are found by their return types.
    [SuppressMessage("Performance", "CA1859", Justification = "The type that a method returns says what it reads.")]
    private static class Factories
    {
        public static ReadOnlyCollection<T> List<T>(List<T> items) => new(items);

        public static ReadOnlyObservableCollection<T> Observable<T>(ObservableCollection<T> items) => new(items);

        public static ReadOnlySet<T> Set<T>(HashSet<T> items) => new(items);

        public static IReadOnlySet<T> AnySet<T>(HashSet<T> items) => new ReadOnlySet<T>(items);

        public static FrozenSet<T> Frozen<T>(HashSet<T> items) => items.ToFrozenSet();

        public static ConcurrentBag<T> Bag<T>(List<T> items) => [.. Enumerable.Reverse(items)];

        public static ImmutableStack<T> Stack<T>(List<T> items) => ImmutableStack.CreateRange(Enumerable.Reverse(items));

        public static IImmutableStack<T> AnyStack<T>(List<T> items) => Stack(items);

        public static ReadOnlyDictionary<TKey, T> Map<TKey, T>(Dictionary<TKey, T> items)
            where TKey : notnull => new(items);

        public static FrozenDictionary<TKey, T> FrozenMap<TKey, T>(Dictionary<TKey, T> items)
            where TKey : notnull => items.ToFrozenDictionary();
    }

    private sealed class Reader<TRead, T>(MethodInfo factory) : JsonConverter<T>
    {
        private readonly Func<TRead, T> _factory = factory.CreateDelegate<Func<TRead, T>>();

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            _factory(JsonSerializer.Deserialize<TRead>(ref reader, options)!);

        // An application's converter may serialize with the options that it was given for reading, so writing must work too.
        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, WithoutReaders(options));

        private static JsonSerializerOptions WithoutReaders(JsonSerializerOptions options)
        {
            var plain = new JsonSerializerOptions(options);
            plain.Converters.Remove(options.Converters.OfType<CollectionReaders>().First());
            return plain;
        }
    }
}
