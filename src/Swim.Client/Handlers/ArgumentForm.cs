using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Handlers;

/// <summary>
/// Describes to a node how <see cref="ArgumentReader"/> reads the arguments that a handler's limits depend on, so that calls which give the
/// handler the same value get the same key. The format is in docs/reference/worker-protocol.md.
/// </summary>
internal sealed class ArgumentForm(JsonSerializerOptions json)
{
    private const int DepthMax = 6;

    // The types that are being described, from the outermost. A type that contains itself is described only once.
    private readonly List<Type> _path = [];

    /// <summary>Returns the description as JSON, or an empty string if no key depends on an argument.</summary>
    public string Describe(HandlerInputs inputs, IEnumerable<HandlerKey?> keys)
    {
        var used = keys.OfType<HandlerKey>().Where(static key => key.Input is not null).ToList();
        if (used.Count == 0) return "";
        if (inputs.RecordFor(json) is not { } record)
        {
            var members = used.Select(static key => key.Input!.Value).Distinct().Select(index => FormOf(inputs.All[index], inputs));
            return new JsonObject { ["members"] = new JsonArray([.. members]) }.ToJsonString();
        }

        var form = FormOf(record, name => used.Exists(key => key.Member is null || key.Member == name));
        form["wrappers"] = new JsonArray(HandlerInputs.WholeValue);
        return form.ToJsonString();
    }

    private static string? ScalarTypeOf(Type type) => Type.GetTypeCode(type) switch
    {
        TypeCode.Single or TypeCode.Double => "double",
        >= TypeCode.SByte and <= TypeCode.Decimal => "number",
        _ when type == typeof(BigInteger) || type == typeof(Int128) || type == typeof(UInt128) => "number",
        _ when type == typeof(Guid) => "uuid",
        _ when type == typeof(DateTime) || type == typeof(DateTimeOffset) => "instant",
        _ when type == typeof(TimeSpan) || type == typeof(TimeOnly) => "duration",
        _ => null,
    };

    private static bool IsSet(Type type) => type.GetInterfaces().Append(type).Any(static contract => contract.IsGenericType
        && contract.GetGenericTypeDefinition() is var open && (open == typeof(ISet<>) || open == typeof(IReadOnlySet<>)));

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
        return Member(type, inputs.NamesOf(parameter, json), value);
    }

    private JsonObject FormOf(JsonPropertyInfo property, JsonTypeInfo record)
    {
        var type = property.PropertyType;
        var value = property.AssociatedParameter is { IsMemberInitializer: false } parameter
            ? Write(() => parameter.DefaultValue ?? ZeroOf(type), type)
            : InitialValueOf(property, record);
        return Member(type, [property.Name], value);
    }

    private JsonObject FormOf(Type type, Predicate<string>? isUsed = null)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsEnum) return new() { ["spellings"] = SpellingsOf(type) };
        if (ScalarTypeOf(type) is { } scalar) return new() { ["type"] = scalar };
        if (_path.Count == DepthMax || _path.Contains(type)) return [];
        _path.Add(type);
        var form = FormOfContainer(json.GetTypeInfo(type), isUsed);
        _path.RemoveAt(_path.Count - 1);
        return form;
    }

    private JsonObject FormOfContainer(JsonTypeInfo contract, Predicate<string>? isUsed)
    {
        switch (contract.Kind)
        {
            case JsonTypeInfoKind.Enumerable:
                return new() { ["type"] = IsSet(contract.Type) ? "set" : "list", ["items"] = FormOf(contract.ElementType!) };
            case JsonTypeInfoKind.Dictionary:
                return new() { ["others"] = FormOf(contract.ElementType!) };
            case JsonTypeInfoKind.Object:
                // A computed property isn't read, but callers write it, and a limit can name it.
                var members = contract.Properties.Where(property => !property.IsExtensionData && isUsed?.Invoke(property.Name) != false)
                    .Select(property => FormOf(property, contract));
                var form = new JsonObject { ["members"] = new JsonArray([.. members]) };
                if (contract.PolymorphismOptions is not null || contract.Properties.Any(static property => property.IsExtensionData))
                    form["others"] = new JsonObject();
                return form;
            default:
                return [];
        }
    }

    private JsonObject Member(Type type, IEnumerable<string> names, JsonNode? defaultValue)
    {
        var form = FormOf(type);
        form["names"] = new JsonArray([.. names.Distinct().Select(static name => JsonValue.Create(name))]);
        if (!json.PropertyNameCaseInsensitive) form["case_sensitive"] = true;
        if (defaultValue is not null) form["default"] = defaultValue;
        return form;
    }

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
