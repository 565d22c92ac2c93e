using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Api;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>Which text a search finds in a workflow's input and headers.</summary>
public sealed class TextMatcherTests
{
    private static readonly string Filler = new('x', 5_000);

    [Theory]
    [InlineData("ada@example.com", "ADA@Example.com")]
    [InlineData("Jürgen Müller", "MÜLLER")]
    [InlineData("Οδυσσεύς", "ΟΔΥΣΣΕΎΣ")]
    [InlineData("東京都港区", "港区")]
    [InlineData("paid 🎉", "🎉")]
    [InlineData("nul\0x", "l\0x")]
    [InlineData("say \"hi\"", "say \"hi\"")]
    [InlineData("say \"hi\"", "say \\\"hi\\\"")]
    [InlineData(@"C:\temp\new", @"c:\temp\new")]
    [InlineData(@"C:\temp\new", @"C:\\temp\\new")]
    [InlineData("a+b@café.fr", @"a\u002Bb@caf\u00E9.fr")]
    [InlineData("Mu\u0308nchen", "M\u00DCNCHEN")]
    [InlineData("M\u00FCnchen", "mu\u0308nchen")]
    [InlineData("Zoe\u0308", "ZO\u00CB")]
    [InlineData("Vie\u0302\u0323t", "vi\u1EC7t")]
    [InlineData("\u1112\u1161\u11AB\u1100\u1173\u11AF", "\uD55C")]
    [InlineData("caf\u00E9", @"cafe\u0301")]
    public void A_value_is_found_as_it_is_typed_or_displayed(string value, string text)
    {
        JsonNode[] inputs =
        [
            new JsonObject { ["to"] = value },
            new JsonObject { ["body"] = Filler, ["to"] = new JsonArray(new JsonObject { ["address"] = value }) },
            new JsonObject { [JobConventions.ValueMember] = value },
            JsonValue.Create(value),
        ];

        Assert.All(inputs, input => Assert.True(Finds(text, input)));
        Assert.True(Finds(text, null, new JsonObject { ["tenant"] = value }));
        Assert.False(Finds($"{text}?", inputs[0]));
    }

    [Theory, InlineData("caf\u00E9"), InlineData("cafe\u0301")]
    public void An_accent_counts_however_it_is_composed(string value) => Assert.False(Finds("cafe", JsonValue.Create(value)));

    [Theory]
    [InlineData("4711", true)]
    [InlineData("orderId: 4711", true)]
    [InlineData("tenant: acme", true)]
    [InlineData("4712", false)]
    [InlineData("2031", false)]
    [InlineData("de-CH", false)]
    public void The_displayed_text_is_searched_but_internal_members_are_not(string text, bool isFound) => Assert.Equal(isFound, Finds(
        text, new JsonObject { ["orderId"] = 4711, [JobConventions.DueMember] = "2031-01-01" },
        new JsonObject { ["swim-culture"] = "de-CH", ["tenant"] = "acme" }));

    [Theory]
    [InlineData("\0")]
    [InlineData(@"\u0000")]
    [InlineData("first\0second")]
    public void The_separator_between_values_is_never_found(string text) =>
        Assert.False(Finds(text, new JsonObject { ["body"] = Filler, ["to"] = new JsonArray("first", "second") }));

    [Fact]
    public void The_stored_text_is_limited_and_omits_what_the_summary_shows()
    {
        var many = CanonicalJson.Write(new JsonArray([.. Enumerable.Range(0, 9_000).Select(static number => (JsonNode)$"item-{number}")]));
        var small = """{"orderId":4711,"to":"ada@example.com"}"""u8;

        Assert.InRange(SearchableValues.Of(many, default, "").Length, SearchableValues.LengthMax, SearchableValues.LengthMax + 20);
        Assert.Equal("", SearchableValues.Of(small, default, InputSummary.Of(small)));
    }

    [Theory]
    [InlineData("""{"a":"first","b":"cut of""")]
    [InlineData("""{"a":"first",]""")]
    [InlineData("""{"a":"first","b":"\ud800"}""")]
    public void A_truncated_or_malformed_input_keeps_its_first_values(string json) =>
        Assert.Equal("first\0", SearchableValues.Of(Encoding.UTF8.GetBytes(json), default, ""));

    // The quick test on serialized data must never rule out a match.
    private static bool Finds(string text, JsonNode? input, JsonNode? headers = null)
    {
        var (json, matcher) = (CanonicalJson.Write(input), new TextMatcher(text));
        var summary = InputSummary.Of(json);
        var values = SearchableValues.Of(json, headers is null ? default : CanonicalJson.Write(headers), summary);
        var isFound = matcher.Matches("job", "", [], summary, values);
        Assert.True(!isFound || matcher.MayBeIn([0xE2, .. Encoding.UTF8.GetBytes(summary), 0xD9, 0xC3, .. Encoding.UTF8.GetBytes(values)]));
        return isFound;
    }
}
