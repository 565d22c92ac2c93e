using System.Text;
using System.Text.Json;

namespace Swim.Client.Values;

/// <summary>Lists the members of one stored value that seem to have been renamed in the code.</summary>
/// <param name="json">The stored value.</param>
/// <param name="places">Each occurrence of such a member, with the position of its name in <paramref name="json"/>.</param>
internal sealed class Renames(byte[] json, List<(UnreadMember Member, Range Name)> places)
{
    /// <summary>Gets the members, with the most likely rename first.</summary>
    public IEnumerable<UnreadMember> Members =>
        places.Select(static place => place.Member).Distinct().OrderByDescending(static member => member.Evidence);

    public JsonException ToException() => new(Members.First().Explanation);

    /// <summary>Returns the value as if this member had been stored under its apparent new name.</summary>
    public string WithNewName(UnreadMember member)
    {
        var (text, copied) = (new StringBuilder(), 0);
        foreach (var (_, name) in places.Where(place => place.Member == member).OrderBy(static place => place.Name.Start.Value))
        {
            text.Append(Encoding.UTF8.GetString(json.AsSpan(copied..name.Start))).Append(JsonEncodedText.Encode(member.Unfilled!).Value);
            copied = name.End.Value;
        }

        return text.Append(Encoding.UTF8.GetString(json.AsSpan(copied))).ToString();
    }
}
