using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Values;

/// <summary>
/// Chooses the JSON options with which a <c>SwimClient</c> writes workflow inputs and reads outputs, and caches a <c>ValueJson</c> for each
/// set of options.
/// </summary>
/// <param name="configured">The options that the application has configured, or null for the defaults.</param>
/// <param name="log">The log for warnings about typed flows.</param>
internal sealed class ClientJson(JsonSerializerOptions? configured, ILogger log)
{
    private readonly ConditionalWeakTable<JsonSerializerOptions, ValueJson> _byOptions = [];

    /// <summary>Gets the options that the application has configured, or null.</summary>
    public JsonSerializerOptions? Configured { get; } = configured is null ? null : ValueJson.Complete(configured);

    /// <summary>Gets the options of the handlers in the same application, or null if it has none.</summary>
    public JsonSerializerOptions? LocalHandlerOptions { get; init; }

    /// <summary>Gets whether the application runs any handlers. One that only hosts a node has their options, too.</summary>
    public bool ServesHandlers { get; init; }

    /// <summary>Gets the serializer for values that go to handlers or come from them.</summary>
    public ValueJson ForHandlers => field ??= With(LocalHandlerOptions ?? Configured ?? Flows.FlowOptions.Default.Json);

    public ValueJson With(JsonSerializerOptions options) => _byOptions.GetValue(options, key =>
    {
        if (!key.IsReadOnly) key.MakeReadOnly(populateMissingResolver: true);
        return new ValueJson(key, log, HasOtherConverters(key) ? LocalHandlerOptions : null);
    });

    public string Write(object? value, Type type) => Configured is { } options
        ? With(options).Write(value, type)
        : WithOrWithoutFields(Defaults.Writing, Defaults.WritingNoFields, json => json.Write(value, type));

    public T? Read<T>(string text, JsonSerializerOptions? options) => (options ?? Configured) is { } effective
        ? With(effective).Read<T>(text)
        : WithOrWithoutFields(Defaults.Reading, Defaults.ReadingNoFields, json => json.Read<T>(text));

    public T? ReadWith<T>(string text, JsonTypeInfo<T> contract)
    {
        var value = UnreadMemberFinder.Read(text, contract);
        // Handlers need reflection. Testing for it lets the trimmer remove the comparison from a client that has none.
        if (JsonSerializer.IsReflectionEnabledByDefault && HasOtherConverters(contract.Options))
            With(contract.Options).CompareConverters(text, typeof(T));
        return value;
    }

    private bool HasOtherConverters(JsonSerializerOptions options)
    {
        if (LocalHandlerOptions is null) return false;
        var converters = ConverterComparer.CustomConvertersOf(LocalHandlerOptions);
        return (ServesHandlers || converters.Any()) && !converters.SequenceEqual(ConverterComparer.CustomConvertersOf(options));
    }

    // Retries without public fields if the serializer rejects the type. A field may clash with a property's name, form a cycle, or have an
    // unsupported type. A value whose data is only in such fields is still rejected.
    private T WithOrWithoutFields<T>(JsonSerializerOptions withFields, JsonSerializerOptions noFields, Func<ValueJson, T> use)
    {
        try
        {
            return use(With(withFields));
        }
        catch (Exception exception)
            when (exception is InvalidOperationException or NotSupportedException or JsonException { LineNumber: null }
            && exception.TargetSite?.Module == typeof(JsonSerializer).Module)
        {
            return use(With(noFields));
        }
    }

    // This is a separate class, so that an application that uses only source-generated metadata never creates these options.
    private static class Defaults
    {
        // Enums are written as numbers, as in the web defaults, because the ID of a workflow with a key depends on its serialized input.
        public static readonly JsonSerializerOptions Writing = Of(hasFields: true);
        public static readonly JsonSerializerOptions WritingNoFields = Of(hasFields: false);
        public static readonly JsonSerializerOptions Reading = Of(hasFields: true, new EnumNameConverter());
        public static readonly JsonSerializerOptions ReadingNoFields = Of(hasFields: false, new EnumNameConverter());

        private static JsonSerializerOptions Of(bool hasFields, JsonConverter? converter = null)
        {
            var json = new JsonSerializerOptions(JsonSerializerDefaults.Web) { IncludeFields = hasFields };
            json.NumberHandling |= JsonNumberHandling.AllowNamedFloatingPointLiterals;
            if (converter is not null) json.Converters.Add(converter);
            return ValueJson.Complete(json);
        }
    }

    // Reads enums by name too, because handlers write them that way. An enum's own converter takes precedence.
    private sealed class EnumNameConverter : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum && !EnumReaders.HasOwnConverter(typeToConvert);

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            new JsonStringEnumConverter().CreateConverter(typeToConvert, options);
    }
}
