using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Values;

/// <summary>
/// Chooses the JSON options with which a <c>SwimClient</c> writes workflow inputs and reads outputs, and caches a <c>ValueJson</c> for each
/// set of options.
/// </summary>
/// <param name="chosen">The options that the application has configured, or null for the defaults.</param>
/// <param name="log">The log for warnings about data that serialization loses.</param>
internal sealed class ClientJson(JsonSerializerOptions? chosen, ILogger log)
{
    private readonly ConditionalWeakTable<JsonSerializerOptions, ValueJson> _byOptions = [];

    /// <summary>Gets the options that the application has configured, or null.</summary>
    public JsonSerializerOptions? Chosen { get; } = chosen is null ? null : ValueJson.Complete(chosen);

    /// <summary>Gets the options of the handlers in the same application, or null if it has none.</summary>
    public JsonSerializerOptions? OfOwnHandlers { get; init; }

    /// <summary>Gets the serializer for values that go to handlers or come from them.</summary>
    public ValueJson ForHandlers => field ??= With(OfOwnHandlers ?? Chosen ?? Flows.FlowOptions.Default.Json);

    public ValueJson With(JsonSerializerOptions options) => _byOptions.GetValue(options, given =>
    {
        if (!given.IsReadOnly) given.MakeReadOnly(populateMissingResolver: true);
        return new ValueJson(given, log) { RejectsLostData = true };
    });

    public string Write(object? value, Type type) => Chosen is { } options
        ? With(options).Write(value, type)
        : WithOrWithoutFields(Usual.Writing, Usual.WritingNoFields, type, json => json.Write(value, type));

    public T? Read<T>(string text, JsonSerializerOptions? options) => (options ?? Chosen) is { } given
        ? With(given).Read<T>(text)
        : WithOrWithoutFields(Usual.Reading, Usual.ReadingNoFields, typeof(T), json => json.Read<T>(text));

    // Retries without public fields if the serializer rejects the type. A field may clash with a property's name, form a cycle, or have an
    // unsupported type.
    private T WithOrWithoutFields<T>(JsonSerializerOptions all, JsonSerializerOptions noFields, Type type, Func<ValueJson, T> use)
    {
        try
        {
            return use(With(all));
        }
        catch (Exception fault) when (fault is InvalidOperationException or NotSupportedException or JsonException { LineNumber: null }
            && fault.TargetSite?.Module == typeof(JsonSerializer).Module)
        {
            var result = use(With(noFields));
            With(noFields).Warn($"The public fields in a {type.Name} are left out: {fault.Message}");
            return result;
        }
    }

    // This is a separate class, so that an application that uses only source-generated metadata never creates these options.
    private static class Usual
    {
        // Enums are written as numbers, as in the web defaults, because the ID of a workflow with a key depends on its serialized input.
        public static readonly JsonSerializerOptions Writing = Of(hasFields: true);
        public static readonly JsonSerializerOptions WritingNoFields = Of(hasFields: false);
        public static readonly JsonSerializerOptions Reading = Of(hasFields: true, new EnumNames());
        public static readonly JsonSerializerOptions ReadingNoFields = Of(hasFields: false, new EnumNames());

        private static JsonSerializerOptions Of(bool hasFields, JsonConverter? converter = null)
        {
            var json = new JsonSerializerOptions(JsonSerializerDefaults.Web) { IncludeFields = hasFields };
            json.NumberHandling |= JsonNumberHandling.AllowNamedFloatingPointLiterals;
            if (converter is not null) json.Converters.Add(converter);
            return ValueJson.Complete(json);
        }
    }

    // Reads enums by name too, because handlers write them that way. An enum's own converter takes precedence.
    private sealed class EnumNames : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum && !EnumReaders.HasOwnConverter(typeToConvert);

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            new JsonStringEnumConverter().CreateConverter(typeToConvert, options);
    }
}
