using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows.Documents;

public sealed class UserJsonTests
{
    private static readonly string[] Numbers =
    [
        "0", "-0", "-0.00", "0e5", "7", "100", "10.50", "-100.0", "1E2", "1.50e-7", "1e+21", "9e99", "1e-99", "0.00000010", "1e307",
        "1e308", "1.7976931348623157e308", "5e-324", "1e309", "1e-400", "1e0000000001", "12345678901234567890123.10",
        "1" + new string('0', 307), "1" + new string('0', 309), "0." + new string('0', 330) + "1", "1." + new string('0', 398),
        "1." + new string('0', 399),
    ];

    private static readonly string[] Characters =
    [
        "a", "b", "A", " ", "1", "!", "é", "\uE000", "😀", "\u007f", @"\u0061", @"\u00E9", @"\ud83d\uDE00", @"\n", @"\u000A", @"\u001F",
        @"\b", @"\f", @"\r", @"\t", @"\u0000", @"\/", @"\\", @"\""", @"\u0022", @"\u005c", "{", "]", ",",
    ];

    private static readonly string[] Insertions =
        [",", "\"", "\\", "{", "]", "0", ".", "e", "-", "\n", "/**/", @"\ud800", @"\udc00", "\uFEFF"];

    [Theory]
    [InlineData("\uFEFF { \"b\" : 10.50, \"a\": [1E2, -0.0] }\n", """{"b":10.50,"a":[1E2,-0.0]}""")]
    [InlineData("""{"\u007a":"\u00e9\/\u000A\u001F\u0022"}""", """{"z":"é/\n\u001f\""}""")]
    public void Order_and_numbers_are_kept_and_text_has_one_spelling(string sent, string stored)
    {
        Assert.True(UserJson.TryRead(sent, out var json, out _));
        Assert.Equal(stored, Encoding.UTF8.GetString(json.Bytes));
    }

    [Fact]
    public void Random_and_mutated_json_has_the_verdict_and_the_id_that_its_tree_has()
    {
        var random = new Random(7);
        var accepted = 0;
        for (var round = 0; round < 3_000; round++)
        {
            var json = Encoding.UTF8.GetBytes(ValueOf(random, depth: 3));
            accepted += Compare(json) ? 1 : 0;
            Compare(Mutate(random, json));
        }

        Assert.InRange(accepted, 1_500, 2_950);
    }

    [Theory, InlineData("n0", false), InlineData(@"n\u0039", false), InlineData("other", true)]
    public void A_duplicate_is_found_among_many_names(string last, bool isValid)
    {
        var members = string.Concat(Enumerable.Range(0, 100).Select(static number => $"\"n{number}\":0,"));

        Assert.Equal(isValid, Compare(Encoding.UTF8.GetBytes($"{{{members}\"{last}\":0}}")));
    }

    [Fact]
    public void The_limits_are_those_of_the_tree()
    {
        Assert.True(Compare(Nested(DocumentLimits.DepthMax)));
        Assert.False(Compare(Nested(DocumentLimits.DepthMax + 1)));
        Assert.True(UserJson.TryRead(Zeros(DocumentLimits.JsonNodesMax - 1), out _, out _));
        Assert.Null(JsonRewriter.Compact(Zeros(DocumentLimits.JsonNodesMax)));
        Assert.False(Compare(Encoding.UTF8.GetBytes("1".PadRight(DocumentLimits.JsonBytesMax + 1))));
        Assert.False(Compare([]));
        Assert.False(Compare([.. " "u8]));

        static byte[] Nested(int depth) => Encoding.UTF8.GetBytes(new string('[', depth) + new string(']', depth));

        static byte[] Zeros(int count) => Encoding.UTF8.GetBytes($"[{string.Join(',', Enumerable.Repeat('0', count))}]");
    }

    [Fact]
    public void Reading_allocates_little_more_than_the_bytes()
    {
        var records = Enumerable.Range(0, 5_000).Select(static id => $$"""{"sku":"sku-{{id}}","id":{{id}},"price":{{id}}.50}""");
        var sent = Encoding.UTF8.GetBytes($"[{string.Join(',', records)}]");
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.True(UserJson.TryRead(sent, out var json, out _));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 3 * sent.Length);
        Assert.Equal(sent, json.Bytes);
    }

    [Fact]
    public void Validating_and_hashing_allocate_one_copy_each()
    {
        var sent = $$"""{"n":1.50,"text":"{{new string('a', 500_000)}}"}""";
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.True(UserJson.TryRead(sent, out var json, out var hashed, out _));
        var id = WorkflowId.FromHashed(0, "{}"u8, hashed.Span);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2.5 * sent.Length);
        Assert.Equal(WorkflowId.FromRandom(0, "{}"u8, json.Bytes), id);
    }

    // Returns true if the JSON is valid.
    private static bool Compare(byte[] sent)
    {
        var reading = JsonDocumentReader.Read(sent);
        var isValid = UserJson.TryRead(sent, out var json, out var error);
        Assert.Equal(reading.Error?.ToString(), error?.ToString());
        if (reading.Root is not { } tree) return isValid;
        var canonical = CanonicalJson.Write(tree);
        Assert.Equal(canonical, JsonRewriter.Canonical(json.Bytes).ToArray());
        Assert.Equal(tree.ToJsonNode()?.ToJsonString(), JsonDocumentReader.Read(json.Bytes).Root!.ToJsonNode()?.ToJsonString());
        var hash = Convert.ToHexString(SHA256.HashData([.. "2:{}"u8, .. HashedJson.Of(canonical)]), 0, 8);
        Assert.Equal(hash, WorkflowId.FromRandom(0, "{}"u8, json.Bytes).Content.ToString("X16", CultureInfo.InvariantCulture));
        Assert.True(UserJson.TryRead(Encoding.UTF8.GetString(sent), out var inOnePass, out var hashed, out _));
        Assert.Equal(json.Bytes, inOnePass.Bytes);
        Assert.Equal(sent.AsSpan().StartsWith("\uFEFF"u8) ? [] : HashedJson.Of(canonical).ToArray(), hashed.ToArray());
        JsonRewriter.Hashed(json.Bytes, out var isCompact);
        Assert.True(isCompact);
        Assert.InRange(JsonSize.InMemory(sent), 0, JsonSize.UpperBoundOf(Encoding.UTF8.GetString(sent)));
        if (tree.Kind == DocumentKind.Map) CompareMembers(tree, json.Bytes);
        for (var depth = 0; depth < 4; depth++) Assert.Equal(ShapeOf(tree, depth), ShapeOf(json.Outline(depth)!, depth));
        return isValid;
    }

    private static void CompareMembers(DocumentNode tree, byte[] json)
    {
        var (names, members) = (new List<string>(), new List<string>());
        var scanner = new JsonMemberScanner(json);
        while (scanner.MoveNext())
        {
            names.Add(scanner.GetName());
            members.Add(Encoding.UTF8.GetString(scanner.Member));
        }

        Assert.Equal(tree.Members.Select(static member => member.Name), names);
        Assert.Equal(Encoding.UTF8.GetString(json), $"{{{string.Join(',', members)}}}");
    }

    private static string ShapeOf(DocumentNode value, int depth) => value.Describe() + (depth == 0 ? "" : "("
        + string.Concat(value.Members.Select(member => member.Name + ShapeOf(member.Value, depth - 1)))
        + string.Concat(value.Items.Select(item => ShapeOf(item, depth - 1))) + ")");

    private static string ValueOf(Random random, int depth) => random.Next(depth == 0 ? 4 : 8) switch
    {
        0 => Pick(random, ["null", "true", "false"]),
        1 => Pick(random, Numbers),
        2 => (random.Next(-2_000, 2_000) * 0.0050m).ToString(CultureInfo.InvariantCulture),
        3 => TextOf(random),
        4 => $"[{Repeat(random, " ,", () => ValueOf(random, depth - 1))}]",
        _ => $"{{{Repeat(random, ",\n", () => $"{TextOf(random)}: {ValueOf(random, depth - 1)}")}}}",
    };

    private static string TextOf(Random random) => $"\"{Repeat(random, "", () => Pick(random, Characters))}\"";

    private static string Repeat(Random random, string separator, Func<string> next) =>
        string.Join(separator, Enumerable.Range(0, random.Next(5)).Select(_ => next()));

    private static string Pick(Random random, string[] choices) => choices[random.Next(choices.Length)];

    private static byte[] Mutate(Random random, byte[] json)
    {
        var index = random.Next(json.Length);
        return random.Next(3) switch
        {
            0 => [.. json[..index], .. json[(index + 1)..]],
            1 => [.. json[..index], (byte)random.Next(256), .. json[(index + 1)..]],
            _ => [.. json[..index], .. Encoding.UTF8.GetBytes(Pick(random, Insertions)), .. json[index..]],
        };
    }
}
