using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>Maps the names and numbers of an enum's members to one spelling each, for a <see cref="ValueForm"/>.</summary>
internal sealed class EnumSpellings
{
    private readonly JsonObject _exact;
    private readonly Dictionary<string, JsonNode?> _folded = new(StringComparer.OrdinalIgnoreCase);

    public EnumSpellings(JsonObject spellings)
    {
        _exact = spellings;
        foreach (var (spelling, value) in spellings) _folded.TryAdd(Fold(spelling), value);
    }

    /// <summary>Returns null if the value is neither a member nor a number.</summary>
    public JsonNode? Normalize(JsonNode value)
    {
        var text = ValueTemplate.TextOf(value);
        if (Find(text) is { } member) return member.DeepClone();
        if (ScalarSpellings.NumberOf(text) is { } number) return Find(ValueTemplate.TextOf(number))?.DeepClone() ?? number;
        return CombineFlags(text.Split(','));
    }

    private static string Fold(string spelling) => spelling.Trim().Replace("_", "", StringComparison.Ordinal);

    private JsonNode? Find(string spelling) => _exact[spelling] ?? _folded.GetValueOrDefault(Fold(spelling));

    private JsonNode? CombineFlags(string[] names)
    {
        Int128 flags = 0;
        foreach (var name in names)
        {
            if (!Int128.TryParse(ValueTemplate.TextOf(Find(name)), CultureInfo.InvariantCulture, out var flag)) return null;
            flags |= flag;
        }

        return ScalarSpellings.NumberOf(flags.ToString(CultureInfo.InvariantCulture));
    }
}
