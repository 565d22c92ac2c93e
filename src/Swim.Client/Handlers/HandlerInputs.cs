using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Handlers;

/// <summary>
/// The parameters of a handler that take the arguments of its task. A single record takes them all, as its properties. Any other
/// parameter takes the argument of its name.
/// </summary>
internal sealed class HandlerInputs(IEnumerable<ParameterInfo> parameters)
{
    /// <summary>The argument that is true where the single record is null, which its properties cannot say.</summary>
    public const string NullMark = "swim-null";

    public IReadOnlyList<ParameterInfo> All { get; } = [.. parameters.Where(static parameter => IsInput(parameter.ParameterType))];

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

    private static bool IsValue(Type type, JsonSerializerOptions json)
    {
        var plain = Nullable.GetUnderlyingType(type) ?? type;
        return Type.GetTypeCode(plain) != TypeCode.Object || (plain.IsValueType && plain.Namespace == nameof(System))
            || json.GetTypeInfo(type).Kind == JsonTypeInfoKind.Enumerable;
    }
}
