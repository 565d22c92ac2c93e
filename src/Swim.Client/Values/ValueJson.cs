using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Values;

/// <summary>
/// Serializes and deserializes the application's values, such as arguments, results and signal payloads. It uses the application's JSON
/// options, and adds rules that make more types round-trip. It rejects a value that would still lose data, and stored JSON whose members
/// seem to have been renamed.
/// </summary>
internal sealed class ValueJson
{
    private readonly ConcurrentDictionary<string, bool> _loggedWarnings = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, Type?> _unreadable = new();
    private readonly JsonSerializerOptions _plain;
    private readonly JsonSerializerOptions _writing;
    private readonly JsonSerializerOptions _reading;
    private readonly ReusableJsonWriter _writer;
    private readonly ConverterComparer? _converters;
    private readonly ILogger _log;

    /// <summary>Creates a serializer. The options must be read-only.</summary>
    /// <param name="appOptions">The options to write and read with.</param>
    /// <param name="log">The log for warnings.</param>
    /// <param name="handlers">For a client, the options of its application's handlers if those have other converters.</param>
    public ValueJson(JsonSerializerOptions appOptions, ILogger log, JsonSerializerOptions? handlers = null)
    {
        (Options, _log) = (appOptions, log);
        _plain = appOptions = WithAdditions(appOptions);
        _reading = new(appOptions)
        {
            TypeInfoResolver = appOptions.TypeInfoResolver!.WithAddedModifier(new ReadRules(appOptions).Apply)
                .WithAddedModifier(LongStringConverter.ClearNumberHandling),
            // A node may have sorted the members by name, so the type discriminator may not be the first member.
            AllowOutOfOrderMetadataProperties = true,
            Converters = { new CollectionReaders(), new LongStringConverter() },
        };
        _reading.Converters.Insert(0, new EnumReaders(appOptions));
        _reading.MakeReadOnly();
        _writing = CreateWritingOptions(new LostDataDetector(_plain, _reading));
        _writer = new ReusableJsonWriter(_writing);
        if (handlers is not null) _converters = new ConverterComparer(_plain, _reading, handlers);
    }

    private ValueJson(ValueJson checking)
    {
        (Options, _log, _plain, _reading, Unchecked) = (checking.Options, checking._log, checking._plain, checking._reading, this);
        _writing = CreateWritingOptions(detector: null);
        _writer = new ReusableJsonWriter(_writing);
    }

    /// <summary>Gets the options that were passed to the constructor, without Swim's additions.</summary>
    public JsonSerializerOptions Options { get; }

    /// <summary>
    /// Gets a serializer that writes the same JSON, but accepts lost data. It is for a replay, whose steps are already recorded, and for a
    /// caller that carries the lost data itself.
    /// </summary>
    public ValueJson Unchecked { get => field ??= new ValueJson(this); private init; }

    public ThrowingGetterFinder ThrowingGetters => field ??= new(_plain);

    private bool KeepsReferences => Options.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles;

    /// <summary>
    /// Returns a read-only copy of the options, with a reflection-based resolver, Swim's converters, and relaxed rules for required
    /// constructor parameters.
    /// </summary>
    public static JsonSerializerOptions Complete(JsonSerializerOptions appOptions)
    {
        var reflection = JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : null;
        var resolver = JsonTypeInfoResolver.Combine(appOptions.TypeInfoResolver, reflection).WithAddedModifier(RelaxRequiredParameters);
        var json = WithAdditions(new JsonSerializerOptions(appOptions) { TypeInfoResolver = resolver });
        json.MakeReadOnly();
        return json;
    }

    /// <inheritdoc cref="WriteUtf8"/>
    public string Write(object? value, Type type) => Encoding.UTF8.GetString(WriteUtf8(value, type));

    /// <summary>Serializes a value.</summary>
    /// <exception cref="ArgumentException">The value would lose data. The message names the member.</exception>
    public byte[] WriteUtf8(object? value, Type type)
    {
        using var scope = WriteScope.BeginOnThread();
        try
        {
            var written = AsValidUtf8(_writer.Write(value, _writing.GetTypeInfo(type)));
            return _converters?.FindInSent(value, type, written) is { } change ? throw new ArgumentException(change) : written;
        }
        catch (LostDataException lost)
        {
            throw new ArgumentException(lost.Message, lost);
        }
    }

    /// <summary>Returns true if the value's JSON is short, and is written without any application code that might fail.</summary>
    public bool IsSmallScalar(object value, Type type) =>
        value is bool or int or long or Guid or string { Length: <= 1_024 } && value.GetType() == type
        && SurrogateCheck.IsValid(value as string) && _writing.TryGetTypeInfo(type, out var contract)
        && (contract.Converter is LongStringConverter || contract.Converter.GetType().Assembly == typeof(JsonSerializer).Assembly);

    /// <summary>
    /// Serializes a value to a buffer. This also supports asynchronous sequences, which receive <paramref name="cancel"/>.
    /// </summary>
    /// <exception cref="LostDataException">The value would lose data.</exception>
    public async Task WriteAsync(JsonBuffer target, object? value, Type type, CancellationToken cancel)
    {
        WriteScope.BeginInFlow();
        await JsonSerializer.SerializeAsync(target, value, _writing.GetTypeInfo(type), cancel).ConfigureAwait(false);
    }

    /// <summary>Deserializes a stored value, such as a result or a checkpoint.</summary>
    /// <exception cref="JsonException">The JSON doesn't fit the type, or one of its members seems to have been renamed.</exception>
    public T? Read<T>(string json)
    {
        var utf8 = Encoding.UTF8.GetBytes(json);
        var value = (T?)(KeepsReferences ? Read(json, typeof(T)) : LongJson.Deserialize(utf8, _reading.GetTypeInfo(typeof(T))));
        CompareConverters(json, typeof(T));
        return new UnreadMemberFinder(this).FindRenames(utf8, typeof(T), RenameEvidence.Possible) is { } renames
            ? throw renames.ToException()
            : value;
    }

    /// <summary>Throws <see cref="JsonException"/> if these options would read another value than a handler has written.</summary>
    public void CompareConverters(string json, Type type)
    {
        if (_converters?.FindInReceived(KeepsReferences ? ReferenceOrder.Repair(json, Options.MaxDepth) : json, type) is { } change)
            throw new JsonException(change);
    }

    /// <summary>Deserializes a value. The caller must check for renamed members.</summary>
    public object? Read(string json, Type type) =>
        LongJson.Deserialize(KeepsReferences ? ReferenceOrder.Repair(json, Options.MaxDepth) : json, _reading.GetTypeInfo(type));

    /// <inheritdoc cref="Read(string, Type)"/>
    public object? Read(JsonElement json, Type type)
    {
        if (KeepsReferences) return Read(json.GetRawText(), type);
        var contract = _reading.GetTypeInfo(type);
        try
        {
            return json.Deserialize(contract);
        }
        catch (JsonException) when (WholeNumbers.Find(JsonMarshal.GetRawUtf8Value(json).ToArray(), contract) is { } numbers)
        {
            return numbers.Deserialize();
        }
    }

    /// <summary>Returns the contract that describes which members or elements deserialization fills for a type.</summary>
    public JsonTypeInfo ReadingContractOf(Type type)
    {
        var contract = (CollectionReaders.Has(type) ? _plain : _reading).GetTypeInfo(type);
        return contract.Kind != JsonTypeInfoKind.None && Nullable.GetUnderlyingType(type) is { } inner
            ? ReadingContractOf(inner)
            : contract;
    }

    /// <summary>
    /// Returns the reason why the JSON can't be deserialized again, or null. Deserialization is tried only if the type may contain an
    /// unreadable type.
    /// </summary>
    public string? FindUnreadableReason(byte[] json, Type type)
    {
        var unreadable = _unreadable.GetOrAdd(type, static (type, options) => UnreadableTypes.FindIn(type, options), Options);
        try
        {
            if (unreadable is not null) Read(Encoding.UTF8.GetString(json), type);
            return null;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Only the serializer's exceptions count. Application code that throws here may still succeed in an attempt.
            return exception.TargetSite?.Module == typeof(JsonSerializer).Module ? UnreadableTypes.Advice(unreadable!) : null;
        }
    }

    // A converter can write raw bytes that aren't UTF-8, which a node would reject. Decoding replaces them.
    private static byte[] AsValidUtf8(byte[] written) =>
        Utf8.IsValid(written) ? written : Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(written));

    // Swim's converters come last, so that the application's converters take precedence.
    private static JsonSerializerOptions WithAdditions(JsonSerializerOptions appOptions)
    {
        if (appOptions.Converters.OfType<NewtonsoftTokenConverter>().Any()) return appOptions;
        var json = new JsonSerializerOptions(appOptions)
        {
            TypeInfoResolver = appOptions.TypeInfoResolver!.WithAddedModifier(NewtonsoftIgnore.Apply),
            Converters = { new BigIntegerConverter(), new StringBuilderConverter(), new NewtonsoftTokenConverter() },
        };
        json.MakeReadOnly();
        return json;
    }

    private static void RelaxRequiredParameters(JsonTypeInfo contract)
    {
        foreach (var property in contract.Properties)
        {
            if (property.AssociatedParameter is not { IsMemberInitializer: false } parameter) continue;
            if (parameter.IsNullable || MayBeLeftOut(property)) property.IsRequired = false;
        }
    }

    // A member that the options may omit must not be required. Otherwise, a value such as a count of 0 could never be deserialized.
    private static bool MayBeLeftOut(JsonPropertyInfo property)
    {
        var attributes = property.AttributeProvider?.GetCustomAttributes(inherit: false) ?? [];
        var condition = attributes.OfType<JsonIgnoreAttribute>().FirstOrDefault()?.Condition ?? property.Options.DefaultIgnoreCondition;
        return !attributes.OfType<JsonRequiredAttribute>().Any()
            && (condition is JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenWriting
            || (condition == JsonIgnoreCondition.WhenWritingDefault && property.PropertyType.IsValueType));
    }

    private JsonSerializerOptions CreateWritingOptions(LostDataDetector? detector)
    {
        var resolver = _plain.TypeInfoResolver!.WithAddedModifier(WriteRules.Apply)
            .WithAddedModifier(LongStringConverter.ClearNumberHandling);
        var json = new JsonSerializerOptions(_plain)
        {
            TypeInfoResolver = detector is null ? resolver : resolver.WithAddedModifier(detector.Watch),
            Converters = { new LongStringConverter { ChecksSurrogates = detector is not null } },
        };
        if (detector is not null)
        {
            json.Converters.Add(new SurrogateCheck());
            json.Converters.Add(new JsonNodeCheck());
        }

        json.MakeReadOnly();
        return json;
    }
}
