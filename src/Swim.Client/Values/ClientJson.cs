using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Values;

/// <summary>How a client writes inputs and reads outputs.</summary>
/// <param name="chosen">The application's options; null for the usual ones.</param>
/// <param name="log">Is told what cannot arrive.</param>
internal sealed class ClientJson(JsonSerializerOptions? chosen, ILogger log)
{
    private readonly ConditionalWeakTable<JsonSerializerOptions, ValueJson> _byOptions = [];

    /// <summary>Null unless the application has chosen options.</summary>
    public JsonSerializerOptions? Chosen { get; } = chosen is null ? null : ValueJson.Complete(chosen);

    /// <summary>The options of the handlers in the same program; null if it has none.</summary>
    public JsonSerializerOptions? OfOwnHandlers { get; init; }

    /// <summary>For values that go to handlers, or come from them.</summary>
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

    // A public field may have the name of a property, close a cycle or be of a type without JSON. Such a value passes without its fields.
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

    // A class of its own, so that a program which passes only generated contracts never makes them.
    private static class Usual
    {
        // The input decides the ID of a workflow with a key, so enums stay numbers, as the options of the web write them.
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

    // Handlers write enums by name. The converter of an enum itself stays the first choice.
    private sealed class EnumNames : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum && !EnumReaders.HasOwnConverter(typeToConvert);

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            new JsonStringEnumConverter().CreateConverter(typeToConvert, options);
    }
}
