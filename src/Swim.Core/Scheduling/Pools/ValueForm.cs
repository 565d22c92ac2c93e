using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// A worker's description of how a handler reads a JSON value. It maps the values that the handler can't tell apart to one of them, which
/// then completes a limit's key. Whatever it doesn't describe stays as it is. The format is in docs/reference/worker-protocol.md.
/// </summary>
internal sealed class ValueForm
{
    private const string NullMarker = "swim-null";
    private const string UnsetMarker = "swim-unset";

    private readonly string _type;
    private readonly string[] _names;
    private readonly string[] _wrappers;
    private readonly bool _isCaseSensitive;
    private readonly JsonNode? _default;
    private readonly ValueForm[]? _members;
    private readonly ValueForm? _others;
    private readonly ValueForm? _items;
    private readonly EnumSpellings? _spellings;

    // What a scalar's value must be, or null if this isn't the form of a scalar.
    private readonly string? _expected;
    private readonly string _name;
    private readonly Action<string>? _reject;

    private ValueForm(JsonObject form, string outerName, Action<string>? reject)
    {
        _type = TextOf(form["type"]) ?? "";
        _names = TextsOf(form["names"]);
        _name = _names is [var name, ..] ? $"'{name}'" : outerName;
        _wrappers = TextsOf(form["wrappers"]);
        _isCaseSensitive = form["case_sensitive"]?.GetValueKind() == JsonValueKind.True;
        _members = (form["members"] as JsonArray)?.Select(Inner).OfType<ValueForm>().Where(static one => one._names.Length > 0).ToArray();
        _others = Inner(form["others"]);
        _items = Inner(form["items"]);
        _spellings = form["spellings"] is JsonObject spellings ? new(spellings) : null;
        _expected = _spellings is null ? ScalarSpellings.ExpectedFor(_type) : "a member of its enum";
        _default = form["default"];
        _reject = reject;

        ValueForm? Inner(JsonNode? inner) => inner is JsonObject fields ? new(fields, _name, reject) : null;
    }

    /// <summary>Returns null if the text isn't a JSON object. Unknown fields are ignored, because a newer worker may send them.</summary>
    /// <param name="json">The form.</param>
    /// <param name="reject">Receives a message whenever <see cref="Select"/> finds a value in a spelling that it doesn't know.</param>
    public static ValueForm? Parse(string json, Action<string>? reject = null) =>
        json.Length > 0 && CanonicalJson.TryRead(Encoding.UTF8.GetBytes(json), out var form) && form is JsonObject fields
            ? new(fields, "the argument", reject)
            : null;

    /// <summary>Returns the argument that has one of the names, or all arguments together, as the handler reads them.</summary>
    /// <param name="by">A setting such as <see cref="HandlerLimits.RateBy"/>.</param>
    /// <param name="arguments">The task's arguments, which may contain references.</param>
    /// <param name="resolve">Replaces the references in one argument. It is called only for those that the result depends on.</param>
    public JsonNode? Select(string by, JsonObject arguments, Func<JsonNode?, JsonNode?> resolve)
    {
        var resolveReferences = resolve;
        resolve = argument => WithoutUnsetMarkers(resolveReferences(argument));
        JsonNode? value = arguments;
        if (arguments.Count == 1 && Find(arguments, _wrappers) is { } wrapper)
            (value, resolve) = (resolve(arguments[wrapper]), static resolved => resolved);
        else if (arguments.Count == 0 && _default is not null)
            (value, resolve) = (_default, static resolved => resolved);
        else if (resolve(arguments[NullMarker])?.GetValueKind() == JsonValueKind.True)
            return null;

        if (by == HandlerLimits.AllArguments)
            return value is JsonObject all && _expected is null ? NormalizeMembers(all, resolve) : Normalize(value);
        var name = by.Split(HandlerLimits.NameSeparator)[0];
        if (value is not JsonObject members) return null;
        return _members?.FirstOrDefault(member => member._names[0] == name) is { } form
            ? form.NormalizeIn(members, resolve)
            : NormalizeOther(resolve(members[name]));
    }

    private static string? TextOf(JsonNode? value) => value?.GetValueKind() == JsonValueKind.String ? value.GetValue<string>() : null;

    private static string[] TextsOf(JsonNode? list) => [.. (list as JsonArray ?? []).Select(TextOf).OfType<string>()];

    // The result never has a parent, so that it can become part of another value.
    private JsonNode? Normalize(JsonNode? value) => value switch
    {
        null => null,
        _ when _expected is not null => NormalizeScalar(value),
        JsonObject members => NormalizeMembers(members, static resolved => resolved),
        JsonArray items => NormalizeItems(items),
        _ => value.DeepClone(),
    };

    // A default may be a placeholder of another type, such as an empty string.
    private JsonNode NormalizeScalar(JsonNode value)
    {
        if ((_spellings is null ? ScalarSpellings.Normalize(_type, value) : _spellings.Normalize(value)) is { } known) return known;
        if (!JsonNode.DeepEquals(value, _default)) _reject?.Invoke($"{_name} must be {_expected}");
        return value.DeepClone();
    }

    private JsonNode? NormalizeOther(JsonNode? value) => _others is null ? value?.DeepClone() : _others.Normalize(value);

    private JsonArray NormalizeItems(JsonArray items)
    {
        var normalized = items.Select(item => _items is null ? item?.DeepClone() : _items.Normalize(item));
        if (_type == "set") normalized = normalized.DistinctBy(CanonicalJson.ToText).OrderBy(CanonicalJson.ToText, StringComparer.Ordinal);
        return [.. normalized];
    }

    private JsonObject NormalizeMembers(JsonObject members, Func<JsonNode?, JsonNode?> resolve)
    {
        var normalized = new JsonObject();
        foreach (var member in _members ?? []) normalized[member._names[0]] = member.NormalizeIn(members, resolve);
        if (_members is not null && _others is null) return normalized;
        var matched = (_members ?? []).Select(member => member.Find(members, member._names)).ToHashSet();
        foreach (var (name, value) in members)
        {
            if (name is not (NullMarker or UnsetMarker) && !matched.Contains(name)) normalized.TryAdd(name, NormalizeOther(resolve(value)));
        }

        return normalized;
    }

    private JsonNode? NormalizeIn(JsonObject members, Func<JsonNode?, JsonNode?> resolve)
    {
        if (Find(members, _names) is not { } name) return Normalize(_default);
        if (_reject is not null && !_isCaseSensitive) RejectOtherCases(members, name, _reject);
        return Normalize(resolve(members[name]));
    }

    // Which of two such members a handler reads depends on their order and on its serializer.
    private void RejectOtherCases(JsonObject members, string name, Action<string> reject)
    {
        foreach (var (other, value) in members)
        {
            if (other != name && other.Equals(name, StringComparison.OrdinalIgnoreCase) && !JsonNode.DeepEquals(value, members[name]))
                reject($"{_name} must not be given as both '{name}' and '{other}'");
        }
    }

    // Python lists the fields that a model has got from their defaults. That list isn't a part of the value.
    private static JsonNode? WithoutUnsetMarkers(JsonNode? value) => value switch
    {
        JsonObject members => new JsonObject(members.Where(static member => member.Key != UnsetMarker)
            .Select(static member => KeyValuePair.Create(member.Key, WithoutUnsetMarkers(member.Value)))),
        JsonArray items => new JsonArray(items.Select(WithoutUnsetMarkers).ToArray()),
        _ => value?.DeepClone(),
    };

    // Workers search in the same order.
    private string? Find(JsonObject members, string[] names)
    {
        foreach (var name in names)
        {
            if (members.ContainsKey(name)) return name;
            if (_isCaseSensitive) continue;
            foreach (var (other, _) in members)
            {
                if (other.Equals(name, StringComparison.OrdinalIgnoreCase)) return other;
            }
        }

        return null;
    }
}
