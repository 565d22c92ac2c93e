using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Values;

/// <summary>
/// Reads an enum that has its own <c>[JsonConverter]</c> in either of two forms. A converter in the handlers' options overrides the enum's
/// converter and writes names, whereas a client writes what the enum's converter produces.
/// </summary>
/// <param name="appOptions">The application's options, whose form is tried first.</param>
internal sealed class EnumReaders(JsonSerializerOptions appOptions) : JsonConverterFactory
{
    public static bool HasOwnConverter(Type type) => type.IsDefined(typeof(JsonConverterAttribute), inherit: false);

    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum && HasOwnConverter(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var primary = appOptions.GetConverter(typeToConvert);
        var withoutConverters = appOptions.Converters.Any(converter => converter.CanConvert(typeToConvert))
            ? new JsonSerializerOptions(appOptions) { TypeInfoResolver = appOptions.TypeInfoResolver }
            : null;
        withoutConverters?.Converters.Clear();
        withoutConverters?.MakeReadOnly();
        var fallback = withoutConverters?.GetConverter(typeToConvert)
            ?? new JsonStringEnumConverter().CreateConverter(typeToConvert, appOptions);
        return (JsonConverter)Activator.CreateInstance(typeof(Reader<>).MakeGenericType(typeToConvert), primary, fallback)!;
    }

    private sealed class Reader<T>(JsonConverter<T> primary, JsonConverter<T> fallback) : JsonConverter<T>
        where T : struct, Enum
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var start = reader;
            try
            {
                return primary.Read(ref reader, typeToConvert, options);
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                reader = start;
                return fallback.Read(ref reader, typeToConvert, options);
            }
        }

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return primary.ReadAsPropertyName(ref reader, typeToConvert, options);
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                return fallback.ReadAsPropertyName(ref reader, typeToConvert, options);
            }
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => primary.Write(writer, value, options);
    }
}
