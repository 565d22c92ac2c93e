using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Rejects JSON that means one value to a client and another to the handlers of the same application, because they have different
/// converters. It serializes the value a second time, with a probe in place of each converter that only one side has. It ignores what
/// already causes an error for the reader, such as other member names, or JSON that a converter rejects.
/// </summary>
internal sealed class ConverterComparer
{
    private readonly JsonSerializerOptions _client;
    private readonly JsonSerializerOptions _handlers;
    private readonly JsonSerializerOptions _sending;
    private readonly JsonSerializerOptions _receiving;

    /// <param name="client">The options that the client writes with.</param>
    /// <param name="reading">The options that the client reads with.</param>
    /// <param name="handlers">The options of the handlers.</param>
    public ConverterComparer(JsonSerializerOptions client, JsonSerializerOptions reading, JsonSerializerOptions handlers)
    {
        (_client, _handlers) = (client, handlers);
        _sending = WithProbes(reading, isReceived: false);
        _receiving = WithProbes(reading, isReceived: true);
    }

    private JsonSerializerOptions Writing =>
        field ??= LazySequenceSkipper.CreateOptions(WithProbes(_client, isReceived: false), static _ => { });

    /// <summary>Returns the converters that the application has added. The built-in ones read each other's JSON, or reject it.</summary>
    public static IEnumerable<JsonConverter> CustomConvertersOf(JsonSerializerOptions options) => options.Converters.Where(
        static converter => converter.GetType().Assembly is var assembly
            && assembly != typeof(JsonSerializer).Assembly && assembly != typeof(ConverterComparer).Assembly);

    /// <summary>Returns an explanation if the handlers would read another value from the JSON that the client has written.</summary>
    public string? FindInSent(object? value, Type type, byte[] written)
    {
        if (value is null) return null;
        if (type == typeof(object)) type = value.GetType();
        // Only reading sees the elements of a lazy sequence, and only writing sees the type of a member that is declared as `object`.
        return Find(() => JsonSerializer.Deserialize(written, _sending.GetTypeInfo(type)))
            ?? Find(() => JsonSerializer.Serialize(Stream.Null, value, Writing.GetTypeInfo(type)));
    }

    /// <summary>Returns an explanation if the client would read another value from the JSON than a handler has written.</summary>
    public string? FindInReceived(string json, Type type) => Find(() => LongJson.Deserialize(json, _receiving.GetTypeInfo(type)));

    private static string? Find(Action probe)
    {
        try
        {
            probe();
            return null;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Any other error says nothing about the converters. For example, a type that is only ever written needn't be readable.
            return (exception as LostDataException)?.Message;
        }
    }

    // Returns null if the converter throws, as one that only reads does.
    private static JsonElement? TryWrite(object? value, JsonTypeInfo contract)
    {
        try
        {
            return JsonSerializer.SerializeToElement(value, contract);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return null;
        }
    }

    private JsonSerializerOptions WithProbes(JsonSerializerOptions options, bool isReceived)
    {
        var probing = new JsonSerializerOptions(options);
        probing.Converters.Insert(0, new ProbeFactory(this, isReceived));
        probing.MakeReadOnly();
        return probing;
    }

    private bool HaveSameMeaning(JsonElement json, object? value, Type type, bool isReceived)
    {
        var (client, handlers) = (_client.GetTypeInfo(type), _handlers.GetTypeInfo(type));
        var rewritten = TryWrite(value, handlers);
        if (rewritten is { } same && JsonElement.DeepEquals(same, json)) return true;
        try
        {
            // A converter may normalize what it reads, for example by trimming it. It then does the same to a job's argument.
            var copy = json.Deserialize(handlers);
            return AreEqual(value, copy) || (rewritten is { } own && AreEqual(own.Deserialize(handlers), copy));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // A converter that only writes is judged by what it writes. Otherwise, the handlers neither write nor accept this JSON.
            return !(isReceived && rewritten is not null && exception is NotSupportedException or NotImplementedException);
        }

        // Each side may see data that the other one doesn't.
        bool AreEqual(object? left, object? right) =>
            Equals(left, right) || (AreWrittenAlike(left, right, client) && AreWrittenAlike(left, right, handlers));

        static bool AreWrittenAlike(object? left, object? right, JsonTypeInfo contract) =>
            (TryWrite(left, contract), TryWrite(right, contract)) is not ({ } first, { } second) || JsonElement.DeepEquals(first, second);
    }

    private sealed class ProbeFactory(ConverterComparer owner, bool isReceived) : JsonConverterFactory
    {
        // A probe for `object` would hide the runtime types from the other probes.
        public override bool CanConvert(Type typeToConvert) => typeToConvert != typeof(object)
            && ConverterOf(typeToConvert, owner._client) != ConverterOf(typeToConvert, owner._handlers);

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            (JsonConverter)Activator.CreateInstance(typeof(Probe<>).MakeGenericType(typeToConvert), owner, isReceived)!;

        private static JsonConverter? ConverterOf(Type type, JsonSerializerOptions options) =>
            CustomConvertersOf(options).FirstOrDefault(converter => converter.CanConvert(type));
    }

    private sealed class Probe<T>(ConverterComparer owner, bool isReceived) : JsonConverter<T>
        where T : notnull
    {
        private JsonConverter<T> ClientConverter => (JsonConverter<T>)owner._client.GetConverter(typeof(T));

        public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var json = JsonElement.ParseValue(ref reader);
            var value = json.Deserialize(owner._client.GetTypeInfo(typeof(T)));
            Compare(json, value, typeof(T));
            return (T?)value;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            CompareWritten(value, typeof(T));
            writer.WriteNullValue();
        }

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var json = JsonElement.Parse($$"""{"{{JsonEncodedText.Encode(reader.GetString()!)}}":null}""");
            var key = ClientConverter.ReadAsPropertyName(ref reader, typeToConvert, owner._client);
            Compare(json, new Dictionary<T, object?> { [key] = null }, typeof(Dictionary<T, object?>));
            return key;
        }

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            CompareWritten(new Dictionary<T, object?> { [value] = null }, typeof(Dictionary<T, object?>));
            writer.WritePropertyName("");
        }

        private void CompareWritten(object value, Type type) =>
            Compare(JsonSerializer.SerializeToElement(value, owner._client.GetTypeInfo(type)), value, type);

        private void Compare(JsonElement json, object? value, Type type)
        {
            if (owner.HaveSameMeaning(json, value, type, isReceived)) return;
            throw new LostDataException(
                $"{TypeNames.Of(typeof(T))} would change its value, because the client and the handlers have different JSON converters "
                + "for it. Call ShareJsonWithClient(), or add the same converter to the options that this call uses.");
        }
    }
}
