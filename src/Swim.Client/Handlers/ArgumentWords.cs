using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Handlers;

/// <summary>Says why the arguments of a task do not fit its handler's input, to the author of the workflow.</summary>
internal static class ArgumentWords
{
    public static string Of(string argumentsJson, JsonTypeInfo input, Exception fault)
    {
        var type = input.Type.Name;
        var what = fault is JsonException { Path: { Length: > 1 } path } ? $"the argument '{path.TrimStart('$', '.')}' does not fit {type}"
            : Missing(argumentsJson, input) is { } name ? $"the argument '{name}' is missing"
            : $"the arguments do not fit {type}";
        var takes = input.Properties.Select(static property => $"{property.Name} ({NameOf(property.PropertyType)})");
        return input.Properties.Count == 0 ? $"{what}." : $"{what}. It takes {string.Join(", ", takes)}.";
    }

    private static string NameOf(Type type) => (Nullable.GetUnderlyingType(type) ?? type).Name.Split('`')[0];

    private static string? Missing(string argumentsJson, JsonTypeInfo input)
    {
        using var arguments = JsonDocument.Parse(argumentsJson);
        var given = arguments.RootElement.EnumerateObject().Select(static member => member.Name)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return input.Properties.FirstOrDefault(property => property.IsRequired && !given.Contains(property.Name))?.Name;
    }
}
