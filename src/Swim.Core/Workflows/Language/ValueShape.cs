using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Describes what is known about a JSON value before the workflow runs: its type, and the shapes of its members or elements. The reader
/// uses shapes to reject references whose path can never exist.
/// </summary>
internal sealed class ValueShape
{
    /// <summary>The shape of a value that is known only at run time, in which any path may exist.</summary>
    public static readonly ValueShape Unknown = new("", [], static _ => Unknown!);

    /// <summary>The shape of the headers of an HTTP response, which can have any ASCII name.</summary>
    public static readonly ValueShape Headers = new("", [], static step => step.All(char.IsAscii) ? Unknown : null);

    /// <summary>The shape of any string.</summary>
    public static readonly ValueShape Text = Scalar("a string");

    /// <summary>The shape of any number.</summary>
    public static readonly ValueShape Number = Scalar("a number");

    private readonly Func<string, ValueShape?> _step;

    private ValueShape(string kind, IEnumerable<string> names, Func<string, ValueShape?> step) =>
        (Kind, Names, _step) = (kind, names, step);

    /// <summary>The value's type in words, such as "a string". It is empty if the type is unknown.</summary>
    public string Kind { get; }

    /// <summary>The names of an object's members. It is empty for other types.</summary>
    public IEnumerable<string> Names { get; }

    /// <summary>Returns the shape of an object that has exactly these members.</summary>
    public static ValueShape WithMembers(params (string Name, ValueShape Shape)[] members) =>
        new("an object", members.Select(static member => member.Name), step => Array.Find(members, member => member.Name == step).Shape);

    /// <summary>
    /// Returns the shape of a known value. <paramref name="ofText"/> returns the shape of each string in it, because a string may be a
    /// reference.
    /// </summary>
    public static ValueShape Of(JsonNode? value, Func<string, ValueShape> ofText) => value switch
    {
        JsonObject members =>
            new("an object", members.Select(static member => member.Key),
                step => members.TryGetPropertyValue(step, out var member) ? Of(member, ofText) : null),
        JsonArray items =>
            new("a list", [], step => ValueReference.TryIndex(step, items.Count, out var index) ? Of(items[index], ofText) : null),
        not null when value.GetValueKind() == JsonValueKind.String => ofText(value.GetValue<string>()),
        _ => Scalar(KindOf(value)),
    };

    /// <summary>Returns a value's type in words, such as "a list", "null" or "true".</summary>
    public static string KindOf(JsonNode? value) => value?.GetValueKind() switch
    {
        null or JsonValueKind.Null => "null",
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        JsonValueKind.Number => "a number",
        JsonValueKind.String => "a string",
        JsonValueKind.Array => "a list",
        _ => "an object",
    };

    /// <summary>Returns the shape of a member or element, or null if it can't exist.</summary>
    public ValueShape? Step(string step) => _step(step);

    private static ValueShape Scalar(string kind) => new(kind, [], static _ => null);
}
