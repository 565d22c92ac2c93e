using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Values;

/// <summary>
/// Reads an enum that has its own <c>[JsonConverter]</c> in either of two forms. A converter in the handlers' options overrides the enum's
/// converter and writes names, whereas a client writes what the enum's converter produces.
/// </summary>
/// <param name="given">The application's options, whose form is tried first.</param>
internal sealed class EnumReaders(JsonSerializerOptions given) : JsonConverterFactory
{
    public static bool HasOwnConverter(Type type) => type.IsDefined(typeof(JsonConverterAttribute), inherit: false);

    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum && HasOwnConverter(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var usual = given.GetConverter(typeToConvert);
        var other = given.Converters.Any(converter => converter.CanConvert(typeToConvert))
            ? new JsonSerializerOptions(given) { TypeInfoResolver = given.TypeInfoResolver }
            : null;
        other?.Converters.Clear();
        other?.MakeReadOnly();
        var second = other?.GetConverter(typeToConvert) ?? new JsonStringEnumConverter().CreateConverter(typeToConvert, given);
        return (JsonConverter)Activator.CreateInstance(typeof(Reader<>).MakeGenericType(typeToConvert), usual, second)!;
    }

    private sealed class Reader<T>(JsonConverter<T> usual, JsonConverter<T> second) : JsonConverter<T>
        where T : struct, Enum
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var start = reader;
            try
            {
                return usual.Read(ref reader, typeToConvert, options);
            }
            catch (Exception fault) when (fault is not OutOfMemoryException)
            {
                reader = start;
                return second.Read(ref reader, typeToConvert, options);
            }
        }

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return usual.ReadAsPropertyName(ref reader, typeToConvert, options);
            }
            catch (Exception fault) when (fault is not OutOfMemoryException)
            {
                return second.ReadAsPropertyName(ref reader, typeToConvert, options);
            }
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => usual.Write(writer, value, options);
    }
}
