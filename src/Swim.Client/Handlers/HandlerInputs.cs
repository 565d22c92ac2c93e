using System.Numerics;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Swim.Client.Values;

namespace Swim.Client.Handlers;

/// <summary>
/// The parameters of a handler that take the arguments of its task. A single record takes them all, as its properties. Any other
/// parameter takes the argument of its name.
/// </summary>
internal sealed class HandlerInputs(IEnumerable<ParameterInfo> parameters)
{
    /// <summary>The argument that is true where the single record is null, which its properties cannot say.</summary>
    public const string NullMark = "swim-null";

    /// <summary>The only argument where the single record comes whole, because its members cannot be the arguments.</summary>
    public const string WholeValue = "swim-value";

    private ArgumentNames? _names;

    /// <summary>Other declarations of the method, whose names for the parameters a caller may have used.</summary>
    public IReadOnlyList<MethodInfo> Contracts { get; init; } = [];

    public IReadOnlyList<ParameterInfo> All { get; } = [.. parameters.Where(static parameter => IsInput(parameter.ParameterType))];

    /// <summary>True where members of these names, as arguments, would be taken for a null or a whole value.</summary>
    public static bool AreReserved(IReadOnlyCollection<string> names) => names.Contains(NullMark) || names.SequenceEqual([WholeValue]);

    /// <summary>False for what the runtime fills.</summary>
    public static bool IsInput(Type type) => type != typeof(TaskContext) && type != typeof(CancellationToken);

    /// <summary>True where the parameter is declared with a question mark.</summary>
    public static bool IsNullable(ParameterInfo parameter) =>
        new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.Nullable;

    /// <summary>The name of a parameter's argument.</summary>
    public static string NameOf(ParameterInfo parameter, JsonSerializerOptions json) =>
        json.PropertyNamingPolicy?.ConvertName(parameter.Name ?? "") ?? parameter.Name ?? "";

    /// <summary>The type of the single record; null where the arguments go by name.</summary>
    public Type? RecordFor(JsonSerializerOptions json) => All is [{ ParameterType: var type }] && !IsValue(type, json) ? type : null;

    /// <summary>Returns the names of all arguments. Those for the latest options are kept.</summary>
    public ArgumentNames NamesIn(JsonSerializerOptions json)
    {
        if (_names is { } known && known.Json == json) return known;
        var names = new string[All.Count];
        for (var at = 0; at < names.Length; at++) names[at] = NameOf(All[at], json);
        return _names = new ArgumentNames(json, names);
    }

    public bool HasNamesOf(HandlerInputs other) =>
        All.Select(static one => one.Name).SequenceEqual(other.All.Select(static one => one.Name), StringComparer.OrdinalIgnoreCase);

    /// <summary>Gives the name of a parameter's argument, and then those that it has only in the contracts.</summary>
    public IEnumerable<string> NamesOf(ParameterInfo parameter, JsonSerializerOptions json) => Contracts
        .Select(contract => contract.GetParameters()[parameter.Position]).Where(other => All.All(own => own.Name != other.Name))
        .Prepend(parameter).Select(one => NameOf(one, json));

    // These are written as a text or a number, unless the application has a converter of its own for them.
    private static bool IsScalar(Type type, JsonSerializerOptions json) =>
        (type == typeof(byte[]) || type == typeof(Uri) || type == typeof(Version) || type == typeof(BigInteger))
        && json.GetConverter(type) is var converter
        && (converter is BigIntegerConverter || converter.GetType().Assembly == typeof(JsonSerializer).Assembly);

    private static bool IsValue(Type type, JsonSerializerOptions json)
    {
        var plain = Nullable.GetUnderlyingType(type) ?? type;
        return Type.GetTypeCode(plain) != TypeCode.Object || (plain.IsValueType && plain.Namespace == nameof(System))
            || json.GetTypeInfo(type).Kind == JsonTypeInfoKind.Enumerable || IsScalar(plain, json);
    }
}
