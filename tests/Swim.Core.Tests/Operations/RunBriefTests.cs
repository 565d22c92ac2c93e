using System.Text;
using MessagePack;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

public sealed class RunBriefTests
{
    [Theory]
    [InlineData("""{"locale":"de","orderId":7}""", "locale: \"de\", orderId: 7")]
    [InlineData("""{"a":{"b":[1,{}]},"swim-due":"5ms","z":null}""", """a: {"b":[1,{}]}""")]
    [InlineData("""{"a":null,"b":{"c":null,"d":[null],"e":null,"f":null},"g":":null"}""", "b: {\"d\":[null]}, g: \":null\"")]
    [InlineData("""{"a":null,"swim-null":true,"swim-extra":[1]}""", "")]
    [InlineData("""{"a":null,"b":1,"c":null,"d":"cut off""", "b: 1, d: \"cut off, …")]
    [InlineData("""{"swim-value":[1,2]}""", "[1,2]")]
    [InlineData("""{"a":1,"b":"cut off""", "a: 1, b: \"cut off, …")]
    [InlineData("""{"swim-call":"7, \"a\"\u001b","swim-due":"5ms"}""", "7, \"a\" ")]
    [InlineData("""{"swim-call":"\ud800"}""", "")]
    [InlineData("""{"a":1,"swim-call":2}""", "a: 1")]
    [InlineData("7", "7")]
    [InlineData("{}", "")]
    [InlineData("null", "")]
    [InlineData("", "")]
    [InlineData("{]", "")]
    public void An_input_reads_as_the_arguments_of_a_call(string json, string expected) =>
        Assert.Equal(expected, InputSummary.Of(Encoding.UTF8.GetBytes(json)));

    [Fact]
    public void A_long_value_leaves_room_for_the_next_and_no_input_exceeds_the_limit()
    {
        var faces = string.Concat(Enumerable.Repeat("😀", 100));
        Assert.Equal($"a: \"{faces[..46]}…, b: 2", InputSummary.Of(Encoding.UTF8.GetBytes($$"""{"a":"{{faces}}","b":2}""")));
        string[] large =
        [
            $"{{{string.Join(',', Enumerable.Range(0, 10_000).Select(static at => $"\"m{at}\":1"))}}}",
            $"{{\"deep\":{new string('[', 10_000)}",
            $"\"{new string('x', 100_000)}\"",
        ];
        Assert.All(large, static json => Assert.InRange(InputSummary.Of(Encoding.UTF8.GetBytes(json)).Length, 50, InputSummary.LengthMax));
    }

    [Theory]
    [InlineData("0123456789abcdef0123456789abcdef", true)]
    [InlineData("outbox-0123456789abcdef0123456789abcdef", true)]
    [InlineData("page-0123456789abcdef0123456789abcdef-7f", true)]
    [InlineData("order-0123456789abcdef0123456789abcdef", false)]
    [InlineData("01234567-89ab-cdef-0123-456789abcdef", false)]
    public void Drawn_keys_are_known_by_their_form(string key, bool isDrawn) => Assert.Equal(isDrawn, GeneratedKeyFormat.Matches(key));

    [Theory]
    [InlineData("pay-1 then-1 value-2.7 echo-1", "1 2")]
    [InlineData("first value-1", "")]
    [InlineData("value-1", "")]
    public void Tasks_count_as_added_only_among_those_of_a_flow(string ids, string expected) =>
        Assert.Equal(expected, string.Join(' ', AddedTasks.FindIndexes(ids.Split(' '), static id => (id, "builtin:echo"))));

    [Fact]
    public void A_row_of_release_0_4_is_read_keeps_its_bytes_and_is_found_by_its_key()
    {
        // These are the eight fields [2, 2, 0, false, nil, nil, [], nil].
        byte[] old = [0x98, 0x02, 0x02, 0x00, 0xC2, 0xC0, 0xC0, 0x90, 0xC0];
        var reader = new MessagePackReader(old);
        var details = RowDetails.Read(ref reader);
        var list = new ListCommand("default", ListPlace.Start, 9, 0, "", "", BucketSet.All()) { Key = "order-7" };

        Assert.Equal((2, null), (details.Tasks, details.Brief));
        Assert.Equal(old, CellPayloads.Write(details.Write));
        Assert.True(list.MatchesKey(WorkflowId.FromKey("default", "order-7", [], []), ""));
        Assert.False(list.MatchesKey(WorkflowId.FromKey("default", "order-8", [], []), ""));
    }
}
