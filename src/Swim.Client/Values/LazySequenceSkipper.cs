using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Writes iterators and queries as empty lists, when a value is serialized only to inspect it. Enumerating them could run a query
/// twice, or use up a sequence that is still to be written.
/// </summary>
internal sealed class LazySequenceSkipper : JsonConverterFactory
{
    /// <summary>
    /// Returns options that never enumerate a lazy sequence. A converter would interrupt the tracking of references, so with those, a lazy
    /// sequence makes the write fail instead.
    /// </summary>
    public static JsonSerializerOptions CreateOptions(JsonSerializerOptions plain, Action<JsonTypeInfo> modifier)
    {
        var resolver = plain.TypeInfoResolver!.WithAddedModifier(RejectLazy).WithAddedModifier(modifier);
        var options = new JsonSerializerOptions(plain) { TypeInfoResolver = resolver };
        if (plain.ReferenceHandler is null) options.Converters.Add(new LazySequenceSkipper());
        options.MakeReadOnly();
        return options;
    }

    // Iterators have private nested classes. The serializer asks for such a class if a member is declared as `object`.
    public override bool CanConvert(Type typeToConvert) => IsEnumerable(typeToConvert)
        || (typeToConvert.IsNestedPrivate && CollectionLosses.IsLazy(typeToConvert)
            && Array.Exists(typeToConvert.GetInterfaces(), IsEnumerable)
            && !typeToConvert.IsDefined(typeof(JsonConverterAttribute), inherit: false));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var element = typeToConvert.GetInterfaces().Prepend(typeToConvert).First(IsEnumerable).GenericTypeArguments[0];
        return (JsonConverter)Activator.CreateInstance(typeof(Writer<,>).MakeGenericType(typeToConvert, element))!;
    }

    private static void RejectLazy(JsonTypeInfo contract)
    {
        if (contract.Kind != JsonTypeInfoKind.Enumerable || Nullable.GetUnderlyingType(contract.Type) is not null) return;
        contract.OnSerializing += static value =>
        {
            if (CollectionLosses.IsLazy(value.GetType())) throw new NotSupportedException("A lazy sequence can't be copied.");
        };
    }

    private static bool IsEnumerable(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>);

    private sealed class Writer<TSequence, T> : JsonConverter<TSequence>
        where TSequence : IEnumerable<T>
    {
        public override TSequence Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("The copy is read with other options.");

        public override void Write(Utf8JsonWriter writer, TSequence value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize<List<T>>(writer, CollectionLosses.IsLazy(value.GetType()) ? [] : [.. value], options);
    }
}
