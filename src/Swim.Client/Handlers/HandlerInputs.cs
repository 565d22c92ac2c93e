using System.Numerics;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Swim.Client.Values;

namespace Swim.Client.Handlers;

/// <summary>
/// Describes a handler's inputs, which are the parameters that receive the task's JSON arguments. If the only input is a record, the
/// arguments are that record's properties. Otherwise, each input receives the argument with its name.
/// </summary>
internal sealed class HandlerInputs(IEnumerable<ParameterInfo> parameters)
{
    /// <summary>The name of an extra argument that is true if the single record is null, which its properties can't express.</summary>
    public const string NullMarker = "swim-null";

    /// <summary>The name of the only argument when the single record is passed whole, because its members can't be the arguments.</summary>
    public const string WholeValue = "swim-value";

    private ArgumentNames? _names;

    /// <summary>Gets the method's declarations in interfaces and base classes. A caller may have used their parameter names.</summary>
    public IReadOnlyList<MethodInfo> Contracts { get; init; } = [];

    public IReadOnlyList<ParameterInfo> All { get; } = [.. parameters.Where(static parameter => IsInput(parameter.ParameterType))];

    /// <summary>Returns true if arguments with these names would be mistaken for the null marker or for a whole value.</summary>
    public static bool AreReserved(IReadOnlyCollection<string> names) => names.Contains(NullMarker) || names.SequenceEqual([WholeValue]);

    /// <summary>Returns false for the parameter types that the worker supplies itself.</summary>
    public static bool IsInput(Type type) => type != typeof(TaskContext) && type != typeof(CancellationToken);

    /// <summary>Returns true if the parameter is declared as nullable.</summary>
    public static bool IsNullable(ParameterInfo parameter) =>
        new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.Nullable;

    /// <summary>Returns the JSON name of a parameter's argument.</summary>
    public static string NameOf(ParameterInfo parameter, JsonSerializerOptions json) =>
        json.PropertyNamingPolicy?.ConvertName(parameter.Name ?? "") ?? parameter.Name ?? "";

    /// <summary>Returns the type of the single record, or null if the arguments are matched to parameters by name.</summary>
    public Type? RecordFor(JsonSerializerOptions json) => All is [{ ParameterType: var type }] && !IsValue(type, json) ? type : null;

    /// <summary>Returns the JSON names of all arguments. The result is cached for the most recent options.</summary>
    public ArgumentNames NamesIn(JsonSerializerOptions json)
    {
        if (_names is { } cached && cached.Json == json) return cached;
        var names = new string[All.Count];
        for (var index = 0; index < names.Length; index++) names[index] = NameOf(All[index], json);
        return _names = new ArgumentNames(json, names);
    }

    public bool HasNamesOf(HandlerInputs other) =>
        All.Select(static input => input.Name).SequenceEqual(
            other.All.Select(static input => input.Name), StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Returns the JSON name of a parameter's argument, followed by the names that the parameter has only in <c>Contracts</c>.
    /// </summary>
    public IEnumerable<string> NamesOf(ParameterInfo parameter, JsonSerializerOptions json) => Contracts
        .Select(contract => contract.GetParameters()[parameter.Position]).Where(other => All.All(input => input.Name != other.Name))
        .Prepend(parameter).Select(input => NameOf(input, json));

    // These types are serialized as a string or a number, unless the application has its own converter for them.
    private static bool IsScalar(Type type, JsonSerializerOptions json) =>
        (type == typeof(byte[]) || type == typeof(Uri) || type == typeof(Version) || type == typeof(BigInteger))
        && json.GetConverter(type) is var converter
        && (converter is BigIntegerConverter || converter.GetType().Assembly == typeof(JsonSerializer).Assembly);

    /// <summary>
    /// Returns true for a scalar or a list, which is passed as one named argument instead of being split into properties.
    /// </summary>
    private static bool IsValue(Type type, JsonSerializerOptions json)
    {
        var underlying = Nullable.GetUnderlyingType(type) ?? type;
        return Type.GetTypeCode(underlying) != TypeCode.Object || (underlying.IsValueType && underlying.Namespace == nameof(System))
            || json.GetTypeInfo(type).Kind == JsonTypeInfoKind.Enumerable || IsScalar(underlying, json);
    }
}
