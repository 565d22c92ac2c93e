using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swim.Client.Values;

namespace Swim.Client.Handlers;

/// <summary>
/// Describes to a node how <see cref="ArgumentReader"/> reads the arguments that a handler's limits depend on, so that calls which give the
/// handler the same value get the same key. It rejects a type for which no description guarantees that. The format is in
/// docs/reference/worker-protocol.md.
/// </summary>
internal sealed class ArgumentForm(JsonSerializerOptions json)
{
    private const int DepthMax = 12;

    // The handler gets these exactly as they are stored.
    private static readonly Type[] Verbatim =
    [
        typeof(string), typeof(char), typeof(bool), typeof(DateOnly), typeof(object), typeof(JsonElement), typeof(JsonDocument),
        typeof(JsonNode), typeof(JsonObject), typeof(JsonArray), typeof(JsonValue),
    ];

    private static readonly Type[] Sets = [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>)];

    // The types and the members that are being described, from the outermost.
    private readonly List<Type> _types = [];
    private readonly List<string> _names = [];

    /// <summary>Returns the description as JSON, or an empty string if no key depends on an argument.</summary>
    /// <exception cref="NotSupportedException">Equal values of an argument could get different keys.</exception>
    public string Describe(HandlerInputs inputs, IEnumerable<HandlerKey?> keys)
    {
        var used = keys.OfType<HandlerKey>().Where(static key => key.Input is not null).ToList();
        if (used.Count == 0) return "";
        if (inputs.RecordFor(json) is not { } record)
        {
            var members = used.Select(static key => key.Input!.Value).Distinct().Select(index => FormOf(inputs.All[index], inputs));
            return new JsonObject { ["members"] = new JsonArray([.. members]) }.ToJsonString();
        }

        _names.Add(inputs.All[0].Name!);
        var form = FormOf(record, [.. used.Select(static key => key.Member)]);
        form["wrappers"] = new JsonArray(HandlerInputs.WholeValue);
        return form.ToJsonString();
    }

    private static string? ScalarTypeOf(Type type) => Type.GetTypeCode(type) switch
    {
        TypeCode.Single => "float",
        TypeCode.Double => "double",
        TypeCode.Decimal => "decimal",
        >= TypeCode.SByte and <= TypeCode.UInt64 => "number",
        TypeCode.DateTime => "datetime",
        _ when type == typeof(BigInteger) || type == typeof(Int128) || type == typeof(UInt128) => "number",
        _ when type == typeof(Guid) => "uuid",
        _ when type == typeof(DateTimeOffset) => "instant",
        _ when type == typeof(TimeSpan) => "duration",
        _ when type == typeof(TimeOnly) => "time",
        _ => null,
    };

    private static bool IsSet(Type type) => type.GetInterfaces().Append(type)
        .Any(static contract => contract.IsGenericType && Sets.Contains(contract.GetGenericTypeDefinition()));

    private static bool IsCustom(Type? converter) =>
        converter is not null && converter != typeof(BigIntegerConverter) && converter.Assembly != typeof(JsonSerializer).Assembly;

    private static bool IsHandwritten(MethodInfo? accessor) => accessor?.IsDefined(typeof(CompilerGeneratedAttribute)) == false;

    private static bool IsIgnored(JsonPropertyInfo property) => property is { Get: null, Set: null };

    private static bool IsComputed(JsonPropertyInfo property) =>
        property is { Set: null, AssociatedParameter: null, AttributeProvider: PropertyInfo declared } && IsHandwritten(declared.GetMethod);

    private static object? ZeroOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    // Creates a record as the serializer would from no members at all, except that a required string is empty.
    private static object? CreateEmpty(JsonTypeInfo contract)
    {
        if (contract.CreateObject is { } create) return create();
        if (contract.ConstructorAttributeProvider is not ConstructorInfo constructor) return null;
        return constructor.Invoke([.. constructor.GetParameters().Select(static parameter =>
            parameter.HasDefaultValue ? Type.Missing : parameter.ParameterType == typeof(string) ? "" : null)]);
    }

    private JsonObject FormOf(ParameterInfo parameter, HandlerInputs inputs)
    {
        var type = parameter.ParameterType;
        var value = parameter.HasDefaultValue ? Write(() => parameter.DefaultValue ?? ZeroOf(type), type) : null;
        _names.Add(parameter.Name!);
        return EndMember(type, inputs.NamesOf(parameter, json), value);
    }

    private JsonObject FormOf(JsonPropertyInfo property, JsonTypeInfo record)
    {
        var type = property.PropertyType;
        _names.Add((property.AttributeProvider as MemberInfo)?.Name ?? property.Name);
        if (IsComputed(property)) throw Unsupported(type, "is computed by a getter");
        if (property is { AssociatedParameter: null or { IsMemberInitializer: true }, AttributeProvider: PropertyInfo declared }
            && IsHandwritten(declared.SetMethod))
            throw Unsupported(type, "is assigned by a custom setter");
        if (IsCustom(property.CustomConverter?.GetType())) throw Unsupported(type, "has a custom JSON converter");
        var value = property.AssociatedParameter is { IsMemberInitializer: false } parameter
            ? Write(() => parameter.DefaultValue ?? ZeroOf(type), type)
            : InitialValueOf(property, record);
        return EndMember(type, [property.Name], value);
    }

    private JsonObject FormOf(Type type) => FormOf(type, [null]);

    // `used` has the JSON names of the members that keys depend on, and null if a key depends on the whole value.
    private JsonObject FormOf(Type declared, string?[] used)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (HasCustomConverter(declared) || HasCustomConverter(type))
            return FormOfId(declared, type) ?? throw Unsupported(type, "has a custom JSON converter");
        if (type.IsEnum) return new() { ["spellings"] = SpellingsOf(type) };
        if (ScalarTypeOf(type) is { } scalar) return new() { ["type"] = scalar };
        if (Verbatim.Contains(type)) return [];
        if (_types.Contains(type)) throw Unsupported(type, "contains itself");
        if (_types.Count == DepthMax) throw Unsupported(type, "is nested too deeply");
        _types.Add(type);
        var form = FormOfContainer(json.GetTypeInfo(type), used);
        _types.RemoveAt(_types.Count - 1);
        return form;
    }

    // An enum is also read with its own converter if the options override that.
    private bool HasCustomConverter(Type type) => IsCustom(json.GetTypeInfo(type).Converter.GetType())
        || (type.IsEnum && IsCustom(type.GetCustomAttribute<JsonConverterAttribute>()?.ConverterType));

    // A strongly typed ID counts as the value that it wraps, if its converter passes a sample through unchanged. The sample string reveals
    // trimming and case folding. A node rejects any other form that the converter may accept.
    private JsonObject? FormOfId(Type declared, Type type)
    {
        if (type.GetProperties(BindingFlags.Public | BindingFlags.Instance) is not [{ PropertyType: var inner } property]) return null;
        var scalar = inner == typeof(string) ? "string" : ScalarTypeOf(inner);
        var sample = scalar switch
        {
            "string" => JsonValue.Create(" aZ-7_é "),
            "uuid" => JsonValue.Create("0198c0de-7a1b-7c2d-8e3f-4a5b6c7d8e9f"),
            "number" => JsonValue.Create(107),
            _ => null,
        };
        if (sample is null) return null;
        var read = Write(() => property.GetValue(sample.Deserialize(json.GetTypeInfo(declared))), inner);
        var written = Write(() => sample.Deserialize(json.GetTypeInfo(declared)), declared);
        return $"{read}" == $"{sample}" && $"{written}" == $"{sample}" ? new() { ["type"] = scalar } : null;
    }

    private JsonObject FormOfContainer(JsonTypeInfo contract, string?[] used)
    {
        var type = contract.Type;
        var keepsReferences = json.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles;
        return contract.Kind switch
        {
            JsonTypeInfoKind.None => throw Unsupported(type, "can be written in several ways"),
            _ when keepsReferences && used.Contains(null) => throw Unsupported(type, "can be written as a reference"),
            JsonTypeInfoKind.Object => FormOfRecord(contract, used),
            _ when !type.IsArray && type.Namespace?.Split('.')[0] != nameof(System) => throw Unsupported(type, "is a custom collection"),
            JsonTypeInfoKind.Enumerable => new() { ["type"] = IsSet(type) ? "set" : "list", ["items"] = FormOf(contract.ElementType!) },
            _ when contract.KeyType != typeof(string) || HasCustomConverter(typeof(string)) =>
                throw Unsupported(type, "has keys that aren't plain strings"),
            _ => new() { ["others"] = FormOf(contract.ElementType!) },
        };
    }

    // A limit can name a member of a polymorphic record if all of the record's types read that member in the same way.
    private JsonObject FormOfRecord(JsonTypeInfo contract, string?[] used)
    {
        var type = contract.Type;
        if (contract.PolymorphismOptions is not { } polymorphism) return FormOfMembers(contract, used);
        if (used.Contains(null)) throw Unsupported(type, "is polymorphic");
        var forms = polymorphism.DerivedTypes.Select(static derived => derived.DerivedType).Append(type)
            .Where(static one => !one.IsAbstract).Select(one => FormOfMembers(json.GetTypeInfo(one), used))
            .DistinctBy(static form => form.ToJsonString());
        return forms.ToList() is [var common] ? common : throw Unsupported(type, "has derived types that read the member differently");
    }

    // A computed property follows from the others, and not every caller writes it, so it is no part of a whole value.
    private JsonObject FormOfMembers(JsonTypeInfo contract, string?[] used)
    {
        if (contract.OnDeserialized is not null) throw Unsupported(contract.Type, "can change itself in OnDeserialized");
        var isWhole = used.Contains(null);
        if (isWhole && contract.Properties.Any(static property => property.IsExtensionData))
            throw Unsupported(contract.Type, "has extension data");
        var members = contract.Properties
            .Where(property => used.Contains(property.Name) || (isWhole && !IsIgnored(property) && !IsComputed(property)))
            .Select(property => FormOf(property, contract));
        return new() { ["members"] = new JsonArray([.. members]) };
    }

    private JsonObject EndMember(Type type, IEnumerable<string> names, JsonNode? defaultValue)
    {
        var form = FormOf(type);
        _names.RemoveAt(_names.Count - 1);
        form["names"] = new JsonArray([.. names.Distinct().Select(static name => JsonValue.Create(name))]);
        if (!json.PropertyNameCaseInsensitive) form["case_sensitive"] = true;
        if (defaultValue is not null) form["default"] = defaultValue;
        return form;
    }

    private NotSupportedException Unsupported(Type type, string reason) => new(
        $"A limit can't depend on '{string.Join('.', _names)}', because its {TypeNames.Of(type)} {reason}, so equal values could get "
        + "separate limits. Set ConcurrencyBy, RateBy or FairnessBy to a string, number, GUID or enum argument instead.");

    // An initializer such as Guid.NewGuid() has no fixed value.
    private JsonNode? InitialValueOf(JsonPropertyInfo property, JsonTypeInfo record)
    {
        JsonNode? Sample() => Write(() => CreateEmpty(record) is { } empty ? property.Get?.Invoke(empty) : null, property.PropertyType);
        return Sample() is { } value && JsonNode.DeepEquals(value, Sample()) ? value : null;
    }

    // Flags map to their numbers, so that the node can combine them.
    private JsonObject SpellingsOf(Type type)
    {
        var spellings = new JsonObject();
        foreach (var name in Enum.GetNames(type))
        {
            var member = (Enum)Enum.Parse(type, name);
            var (number, written) = (member.ToString("D"), Write(() => member, type));
            var value = written is null || type.IsDefined(typeof(FlagsAttribute), inherit: false)
                ? JsonValue.Create(decimal.Parse(number, CultureInfo.InvariantCulture))
                : written;
            foreach (var spelling in new[] { written?.ToString() ?? name, name, number }) spellings.TryAdd(spelling, value.DeepClone());
        }

        return spellings;
    }

    private JsonNode? Write(Func<object?> read, Type type)
    {
        try
        {
            var value = read();
            // Reflection returns the default of a nullable enum as a number.
            if (value is not null && Nullable.GetUnderlyingType(type) is { IsEnum: true } enumType) value = Enum.ToObject(enumType, value);
            return JsonSerializer.SerializeToNode(value, json.GetTypeInfo(type));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The application's constructor, property or converter rejects an empty value, so a call can't rely on that default either.
            return null;
        }
    }
}
