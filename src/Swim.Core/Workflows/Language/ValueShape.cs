using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>A value as far as it is known before the run: what it is, and what a step from it leads to.</summary>
public sealed class ValueShape
{
    /// <summary>Only the run can tell; every step may lead somewhere.</summary>
    public static readonly ValueShape Unknown = new("", [], static _ => Unknown!);

    /// <summary>The headers of an HTTP response: any, by names in ASCII.</summary>
    public static readonly ValueShape Headers = new("", [], static step => step.All(char.IsAscii) ? Unknown : null);

    /// <summary>Some string.</summary>
    public static readonly ValueShape Text = Scalar("a string");

    /// <summary>Some number.</summary>
    public static readonly ValueShape Number = Scalar("a number");

    private readonly Func<string, ValueShape?> _step;

    private ValueShape(string kind, IEnumerable<string> names, Func<string, ValueShape?> step) => (Kind, Names, _step) = (kind, names, step);

    /// <summary>What it is, in words; empty where it is not known.</summary>
    public string Kind { get; }

    /// <summary>The names of an object's members; empty for all else.</summary>
    public IEnumerable<string> Names { get; }

    /// <summary>An object with these members and no others.</summary>
    public static ValueShape WithMembers(params (string Name, ValueShape Shape)[] members) =>
        new("an object", members.Select(static member => member.Name), step => Array.Find(members, member => member.Name == step).Shape);

    /// <summary>A value that is known; <paramref name="ofText"/> says what a string in it stands for.</summary>
    public static ValueShape Of(JsonNode? value, Func<string, ValueShape> ofText) => value switch
    {
        JsonObject members => new("an object", members.Select(static member => member.Key), step => members.TryGetPropertyValue(step, out var member) ? Of(member, ofText) : null),
        JsonArray items => new("a list", [], step => ValueReference.TryIndex(step, items.Count, out var index) ? Of(items[index], ofText) : null),
        not null when value.GetValueKind() == JsonValueKind.String => ofText(value.GetValue<string>()),
        _ => Scalar(KindOf(value)),
    };

    /// <summary>What a value is, in words: "a list", "null", "true".</summary>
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

    /// <summary>What is there; null when nothing can be.</summary>
    public ValueShape? Step(string step) => _step(step);

    private static ValueShape Scalar(string kind) => new(kind, [], static _ => null);
}
