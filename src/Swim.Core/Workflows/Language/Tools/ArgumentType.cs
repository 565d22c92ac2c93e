using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>The type that an argument of a built-in tool must have.</summary>
internal enum ArgumentType
{
    /// <summary>Any JSON value.</summary>
    Any,

    /// <summary>A string.</summary>
    Text,

    /// <summary>A Boolean.</summary>
    Boolean,

    /// <summary>A whole number of milliseconds, from 0 to <see cref="WorkflowLimits.TimeoutMax"/>.</summary>
    Milliseconds,

    /// <summary>A list of any values.</summary>
    List,

    /// <summary>A list of numbers.</summary>
    NumberList,

    /// <summary>A non-empty list of strings.</summary>
    TextList,

    /// <summary>An object whose members are strings.</summary>
    TextMap,

    /// <summary>A number.</summary>
    Number,

    /// <summary>A string that is an HTTP or HTTPS URL.</summary>
    Address,
}

/// <summary>
/// Checks a built-in tool's arguments against their <see cref="ArgumentType"/>, and performs the lenient conversions between strings,
/// numbers and Booleans.
/// </summary>
internal static class ArgumentTypeChecker
{
    private static readonly long MillisecondsMax = (long)WorkflowLimits.TimeoutMax.TotalMilliseconds;

    public static string Describe(ArgumentType type) => type switch
    {
        ArgumentType.Text => "a string",
        ArgumentType.Boolean => "true or false",
        ArgumentType.Milliseconds => $"a whole number of milliseconds from 0 to {MillisecondsMax}",
        ArgumentType.List => "a list",
        ArgumentType.NumberList => "a list of numbers",
        ArgumentType.TextList => "a list of strings with at least one",
        ArgumentType.TextMap => "an object whose members are strings",
        ArgumentType.Number => "a number",
        ArgumentType.Address => "an http or https address",
        _ => "any value",
    };

    /// <summary>
    /// Returns the first type mismatch in an argument, or null if there is none. <paramref name="written"/> is the argument before its
    /// references were resolved, if known, and is used in the message.
    /// </summary>
    public static ArgumentFault? Check(ToolParameter parameter, JsonNode? value, bool allowReferences, JsonNode? written = null)
    {
        if (allowReferences && IsReference(value)) return null;
        JsonNode? ForDisplay(JsonNode? found) =>
            allowReferences && IsText(found) ? ValueTemplate.ToShown(found!.GetValue<string>()) : found;
        if (!Fits(parameter.Type, value))
            return new ArgumentFault(parameter.Name, null, Message(parameter.Name, parameter.Type, ForDisplay(value), written));
        if (ElementTypeOf(parameter.Type) is not { } type) return null;
        foreach (var (name, element) in ElementsOf(value))
        {
            if (Fits(type, element) || (allowReferences && IsReference(element))) continue;
            var path = value is JsonArray ? $"{parameter.Name}[{name}]" : parameter.Name + DocumentPath.Member(name);
            var source = ElementsOf(written).FirstOrDefault(other => other.Name == name).Value ?? written;
            return new ArgumentFault(parameter.Name, name, Message(path, type, ForDisplay(element), source));
        }
        return null;
    }

    /// <summary>
    /// Checks the scheme of a URL whose start is literal text in the document. Returns an error message, or null if the scheme is valid or
    /// is known only at run time.
    /// </summary>
    public static string? ValidateAddress(JsonNode? value)
    {
        if (!IsText(value) || ValueTemplate.Parse(value!.GetValue<string>(), out _) is not { Parts: [var (text, reference), ..] parts }
            || reference is not null)
            return null;
        text = text.TrimStart();
        if (StartsWith(text, "http:") || StartsWith(text, "https:")
            || (parts.Count > 1 && (StartsWith("http:", text) || StartsWith("https:", text))))
            return null;
        return text.Contains("://", StringComparison.Ordinal)
            ? "must be an http or https address, and this is of another kind: correct it."
            : $"must begin with http:// or https://: write http://{DocumentPath.Shorten(text)}.";
    }

    /// <summary>
    /// Converts numbers and Booleans to strings in place, wherever the parameter expects a string. <paramref name="textOf"/> formats them.
    /// </summary>
    public static void ToText(JsonObject arguments, ToolParameter parameter, Func<JsonNode, string> textOf) => Replace(arguments, parameter,
        (type, value) =>
        type is ArgumentType.Text or ArgumentType.Address
            && value?.GetValueKind() is JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False ? textOf(value) : null);

    /// <summary>
    /// Converts numeric strings to numbers in place, wherever the parameter expects a number. Surrounding white space, as in a program's
    /// output, is ignored.
    /// </summary>
    public static void ToNumbers(JsonObject arguments, ToolParameter parameter) => Replace(arguments, parameter, static (type, value) =>
        type is ArgumentType.Number or ArgumentType.Milliseconds && IsText(value) && value!.GetValue<string>().Trim() is var text
            && JsonNumber.TryParse(text, out _) ? JsonNode.Parse(text) : null);

    /// <summary>Converts "true" and "false" to Booleans in place, wherever the parameter expects a Boolean.</summary>
    public static void ToBooleans(JsonObject arguments, ToolParameter parameter) => Replace(arguments, parameter, static (type, value) =>
        type is ArgumentType.Boolean && IsText(value) && bool.TryParse(value!.GetValue<string>(), out var boolean) ? boolean : null);

    public static bool TryMilliseconds(JsonNode? value, out long milliseconds)
    {
        milliseconds = 0;
        return TryNumber(value, out var number) && number.TryGetInt64(out milliseconds) && milliseconds >= 0
            && milliseconds <= MillisecondsMax;
    }

    public static bool TryNumber(JsonNode? value, out JsonNumber number)
    {
        number = default;
        return value?.GetValueKind() == JsonValueKind.Number && JsonNumber.TryParse(value.ToJsonString(), out number);
    }

    // For a list or object, this checks only the container. The elements are checked separately.
    private static bool Fits(ArgumentType type, JsonNode? value) => type switch
    {
        ArgumentType.Text or ArgumentType.Address => IsText(value),
        ArgumentType.Boolean => value?.GetValueKind() is JsonValueKind.True or JsonValueKind.False,
        ArgumentType.Milliseconds => TryMilliseconds(value, out _),
        ArgumentType.Number => TryNumber(value, out _),
        ArgumentType.List or ArgumentType.NumberList => value is JsonArray,
        ArgumentType.TextList => value is JsonArray { Count: > 0 },
        ArgumentType.TextMap => value is JsonObject,
        _ => true,
    };

    private static ArgumentType? ElementTypeOf(ArgumentType type) => type switch
    {
        ArgumentType.NumberList => ArgumentType.Number,
        ArgumentType.TextList or ArgumentType.TextMap => ArgumentType.Text,
        _ => null,
    };

    private static IEnumerable<(string Name, JsonNode? Value)> ElementsOf(JsonNode? value) => value switch
    {
        JsonArray items => items.Select(static (item, index) => (index.ToString(CultureInfo.InvariantCulture), item)),
        JsonObject members => members.Select(static member => (member.Key, member.Value)),
        _ => [],
    };

    // Replaces the argument, or each of its elements, with the result of the function. A null result leaves the value unchanged.
    private static void Replace(JsonObject arguments, ToolParameter parameter, Func<ArgumentType, JsonNode?, JsonNode?> convert)
    {
        if (!arguments.TryGetPropertyValue(parameter.Name, out var value)) return;
        if (ElementTypeOf(parameter.Type) is not { } type)
        {
            if (convert(parameter.Type, value) is { } replaced) arguments[parameter.Name] = replaced;
            return;
        }
        foreach (var (name, element) in ElementsOf(value).ToList())
        {
            if (convert(type, element) is not { } replaced) continue;
            if (value is JsonArray items) items[int.Parse(name, CultureInfo.InvariantCulture)] = replaced;
            else value![name] = replaced;
        }
    }

    private static string Message(string path, ArgumentType type, JsonNode? value, JsonNode? written)
    {
        var found = ValueShape.KindOf(value);
        if (value is JsonArray { Count: 0 }) found = "an empty list";
        // Don't quote a value with a secret, because it still has only an internal marker in the secret's place.
        var hasSecret = ValueTemplate.ReferencesIn(written).Any(static reference => reference.Task is [Variables.SecretPrefix, ..]);
        if (!hasSecret && value is JsonValue && found is "a string" or "a number")
            found += $", {DocumentPath.Shorten(value.ToJsonString())}";
        var verb = written is not null && IsText(written) && ValueTemplate.IsIn(written.GetValue<string>())
            ? $"{DocumentPath.Shorten(ValueTemplate.ToShown(written.GetValue<string>()))} gives"
            : "this is";
        return $"'{path}' must be {Describe(type)}, and {verb} {found}: correct it.";
    }

    // Text around a reference always produces a string, so only a whole reference can stand for another type.
    private static bool IsReference(JsonNode? value) =>
        IsText(value) && ValueTemplate.IsIn(value!.GetValue<string>())
            && ValueTemplate.Parse(value.GetValue<string>(), out _) is null or { Whole: not null };

    private static bool IsText(JsonNode? value) => value?.GetValueKind() == JsonValueKind.String;

    private static bool StartsWith(string text, string with) => text.StartsWith(with, StringComparison.OrdinalIgnoreCase);
}
