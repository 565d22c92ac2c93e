using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Values;

/// <summary>Writes values as the application's options say, and reads them so that they arrive as they left.</summary>
internal sealed class ValueJson
{
    [ThreadStatic]
    private static bool _hasLostData;

    private readonly ConcurrentDictionary<string, bool> _told = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, Type?> _unreadable = new();
    private readonly JsonSerializerOptions _plain;
    private readonly JsonSerializerOptions _writing;
    private readonly JsonSerializerOptions _reading;
    private readonly ILogger _log;

    /// <summary>The options must be read-only.</summary>
    public ValueJson(JsonSerializerOptions given, ILogger log)
    {
        (Options, _log) = (given, log);
        Unread = new UnreadMemberLog(log);
        _plain = given = WithConverters(given);
        _writing = new(given)
        {
            TypeInfoResolver = given.TypeInfoResolver!.WithAddedModifier(new WriteRules(Warn).Apply)
                .WithAddedModifier(contract => LostData.Watch(contract, _plain, OnLostData)),
        };
        _reading = new(given)
        {
            TypeInfoResolver = given.TypeInfoResolver!.WithAddedModifier(new ReadRules(given, Warn).Apply),
            // Nodes sort names, so the mark of a derived type may stand anywhere.
            AllowOutOfOrderMetadataProperties = true,
            Converters = { new CollectionReaders() },
        };
        _reading.Converters.Insert(0, new EnumReaders(given));
        _writing.MakeReadOnly();
        _reading.MakeReadOnly();
    }

    /// <summary>As they were given.</summary>
    public JsonSerializerOptions Options { get; }

    /// <summary>Gets a value indicating whether <see cref="Write"/> throws for <see cref="LostData"/>, in addition to warning.</summary>
    public bool RejectsLostData { get; init; }

    public UnreadMemberLog Unread { get; }

    private bool KeepsReferences => Options.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles;

    private JsonSerializerOptions Rejecting => field ??= LostData.Rejecting(_plain);

    /// <summary>A read-only copy of the options of handlers, with what they need besides.</summary>
    public static JsonSerializerOptions Complete(JsonSerializerOptions given)
    {
        var reflection = JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : null;
        var resolver = JsonTypeInfoResolver.Combine(given.TypeInfoResolver, reflection).WithAddedModifier(LetParametersBeMissing);
        var json = WithConverters(new JsonSerializerOptions(given) { TypeInfoResolver = resolver });
        json.MakeReadOnly();
        return json;
    }

    public string Write(object? value, Type type) => Encoding.UTF8.GetString(WriteUtf8(value, type));

    public byte[] WriteUtf8(object? value, Type type)
    {
        _hasLostData = false;
        var written = JsonSerializer.SerializeToUtf8Bytes(value, _writing.GetTypeInfo(type));
        // The second pass skips the members that the handler may never read.
        if (_hasLostData && RejectsLostData) JsonSerializer.Serialize(Stream.Null, value, type, Rejecting);
        return ForNode(written, Options);
    }

    /// <summary>Tells whether a value is short as JSON, and is written without code of the application that might fail.</summary>
    public bool IsSmallScalar(object value, Type type) =>
        value is bool or int or long or Guid or string { Length: <= 1_024 } && value.GetType() == type
        && _writing.TryGetTypeInfo(type, out var contract) && contract.Converter.GetType().Assembly == typeof(JsonSerializer).Assembly;

    /// <summary>Also writes sequences that are asynchronous. Their token is <paramref name="cancel"/>.</summary>
    public Task WriteAsync(Stream target, object? value, Type type, CancellationToken cancel) =>
        JsonSerializer.SerializeAsync(target, value, _writing.GetTypeInfo(type), cancel);

    /// <summary>What was written, as a node can take it.</summary>
    public string TextOf(byte[] written) => TextOf(written, Options);

    /// <inheritdoc cref="TextOf(byte[])"/>
    public static string TextOf(byte[] written, JsonSerializerOptions json) => Encoding.UTF8.GetString(ForNode(written, json));

    public T? Read<T>(string json) => (T?)Read(json, typeof(T));

    public object? Read(string json, Type type) =>
        JsonSerializer.Deserialize(KeepsReferences ? ReferenceOrder.Mend(json, Options.MaxDepth) : json, _reading.GetTypeInfo(type));

    public object? Read(JsonElement json, Type type) =>
        KeepsReferences ? Read(json.GetRawText(), type) : json.Deserialize(_reading.GetTypeInfo(type));

    /// <summary>Describes the members or elements that reading a value of this type fills.</summary>
    public JsonTypeInfo ReadingContractOf(Type type)
    {
        var contract = (CollectionReaders.Has(type) ? _plain : _reading).GetTypeInfo(type);
        return contract.Kind != JsonTypeInfoKind.None && Nullable.GetUnderlyingType(type) is { } inner
            ? ReadingContractOf(inner)
            : contract;
    }

    /// <summary>Says why what was written cannot be read back, or gives null. Only a value of a doubtful type is tried.</summary>
    public string? WhyUnreadable(byte[] json, Type type)
    {
        var part = _unreadable.GetOrAdd(type, static (type, options) => UnreadableTypes.FindIn(type, options), Options);
        try
        {
            if (part is not null) Read(Encoding.UTF8.GetString(json), type);
            return null;
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // What the application's own code throws here, it may not throw in an attempt.
            return fault.TargetSite?.Module == typeof(JsonSerializer).Module ? UnreadableTypes.Advice(part!) : null;
        }
    }

    /// <summary>Logs what does not arrive, unless that was done before.</summary>
    public void Warn(string loss)
    {
        if (!_told.ContainsKey(loss) && _told.TryAdd(loss, true)) ClientLog.ValueChanged(_log, loss);
    }

    /// <summary>Logs what is doubtful in a flow, unless that was done before.</summary>
    public void WarnOfFlow(string doubt)
    {
        if (!_told.ContainsKey(doubt) && _told.TryAdd(doubt, true)) ClientLog.DoubtfulFlow(_log, doubt);
    }

    private void OnLostData(string loss)
    {
        Warn(loss);
        _hasLostData = true;
    }

    // A converter can write raw bytes that aren't UTF-8. Decoding replaces them.
    private static byte[] ForNode(byte[] written, JsonSerializerOptions json)
    {
        if (!Utf8.IsValid(written)) written = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(written));
        return json.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString) ? NumberRange.QuoteExtremes(written) : written;
    }

    // These come last, so that the application's converters take precedence.
    private static JsonSerializerOptions WithConverters(JsonSerializerOptions given)
    {
        if (given.Converters.OfType<NewtonsoftTokens>().Any()) return given;
        var json = new JsonSerializerOptions(given)
        {
            Converters = { new BigIntegerConverter(), new StringBuilderConverter(), new NewtonsoftTokens() },
        };
        json.MakeReadOnly();
        return json;
    }

    private static void LetParametersBeMissing(JsonTypeInfo contract)
    {
        foreach (var property in contract.Properties)
        {
            if (property.AssociatedParameter is not { IsMemberInitializer: false } parameter) continue;
            if (parameter.IsNullable || MayBeLeftOut(property)) property.IsRequired = false;
        }
    }

    // What the options do not write must not be required, or a count of 0 could never arrive.
    private static bool MayBeLeftOut(JsonPropertyInfo property)
    {
        var marks = property.AttributeProvider?.GetCustomAttributes(inherit: false) ?? [];
        var condition = marks.OfType<JsonIgnoreAttribute>().FirstOrDefault()?.Condition ?? property.Options.DefaultIgnoreCondition;
        return !marks.OfType<JsonRequiredAttribute>().Any() && (condition is JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenWriting
            || (condition == JsonIgnoreCondition.WhenWritingDefault && property.PropertyType.IsValueType));
    }
}
