using System.Net;
using System.Text;
using System.Text.Json;
using System.Web;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Node.Tests.Masking;

public sealed class SensitiveMaskTests
{
    [Fact]
    public void Possible_copies_do_not_displace_marked_values()
    {
        string[] cards = [.. Enumerable.Range(1_000, 200).Select(static number => $"card-{number}")];
        var marked = SensitiveMask.Of("cards", JsonSerializer.SerializeToUtf8Bytes(new { cards }))!;

        var mask = marked.WithPossibleCopies(Orders(100));

        Assert.All(cards, card => Assert.Equal("***", mask.HideInText(card)));
        Assert.Equal("***", mask.HideInText("order-1050"));
        Assert.Equal(SensitiveRemnants.Withheld, marked.WithPossibleCopies(Orders(300)).HideInText("order-1299"));

        static byte[] Orders(int count) =>
            JsonSerializer.SerializeToUtf8Bytes(Enumerable.Range(1_000, count).Select(static number => $"order-{number}"));
    }

    [Theory]
    [InlineData("pin", """{"a":1,"pin":12,"spin":3}""", """{"a":1,"pin":"***","spin":3}""")]
    [InlineData("PIN", """[{"x":[{"pin":true}]},{"pin":null}]""", """[{"x":[{"pin":"***"}]},{"pin":null}]""")]
    [InlineData("card.no", """{"card":[{"no":"1"}],"order":{"no":"2"}}""", """{"card":[{"no":"***"}],"order":{"no":"2"}}""")]
    [InlineData("card", """{"card":{"a":[1,{"b":2}]},"z":[]}""", """{"card":"***","z":[]}""")]
    [InlineData("a.b", """{"a,b":1,"c":2}""", """{"a,b":"***","c":2}""")]
    [InlineData("pä", """{"p\u00e4":1}""", """{"p\u00e4":"***"}""")]
    [InlineData("key", """{"a":"?k=s\"cret","key":"s\"cret"}""", """{"a":"?k=***","key":"***"}""")]
    [InlineData("pin", """{"copy":1234,"pin":1234}""", """{"copy":"***","pin":"***"}""")]
    [InlineData("key", """{"a":"abc","b":"abcd","key":"abc"}""", """{"a":"***","b":"abcd","key":"***"}""")]
    [InlineData("x", """{"swim-state":{"_key":"a"}}""", """{"swim-state":"***"}""")]
    [InlineData("*", """{"a":{"b":1},"swim-due":"1h"}""", """{"a":"***","swim-due":"1h"}""")]
    [InlineData("*", "17", "\"***\"")]
    [InlineData("b", """{"a":"Happy birthday, Ada 😊!","b":"Happy birthday, Ada 😀"}""", """{"a":"***!","b":"***"}""")]
    [InlineData("p", """{"p":"YQXkey","m":{"YQXkey":1}}""", """{"p":"***","m":{"***":1}}""")]
    [InlineData("p", """{"m":{"key1" :1,"key2":2},"p":["key1","key2"]}""", """{"m":{"***":1,"*** (2)":2},"p":"***"}""")]
    [InlineData("swim", """{"swim":"swim","swim-value":1}""", """{"swim":"***","swim-value":1}""")]
    [InlineData("a[0];b", """{"a[0];b":1,"c":2}""", """{"a[0];b":"***","c":2}""")]
    [InlineData("reset_token", """{"resetToken":1,"reset-token":2,"token":3}""", """{"resetToken":"***","reset-token":"***","token":3}""")]
    [InlineData("p", """{"a":"cvv=737;","b":"7370","p":737}""", """{"a":"***","b":"7370","p":"***"}""")]
    [InlineData("p", """{"a":"Basic YWRhOmh1bnRlcjI=","p":"hunter2"}""", """{"a":"***","p":"***"}""")]
    [InlineData("body", """{"body":"[1]","json":[1],"status":200}""", """{"body":"***","json":"***","status":200}""")]
    [InlineData("stdout", """{"exit_code":0,"stdout_base64":"/w=="}""", """{"exit_code":0,"stdout_base64":"***"}""")]
    [InlineData("x", "17", "17")]
    [InlineData("x", "", "")]
    public void Marked_members_and_copies_of_their_values_are_replaced(string paths, string json, string expected) =>
        Assert.Equal(expected, Hide(paths, json));

    [Theory]
    [InlineData("a;n")]
    [InlineData("a\r\nn")]
    [InlineData("""["a", "c.n"]""")]
    [InlineData("\"a\",'n'")]
    [InlineData("$.a, $..n")]
    [InlineData("$['a'], c[].n")]
    [InlineData("a.*, c[0].n")]
    [InlineData("a[*], $.c[*].n")]
    [InlineData("a, c.*.n, [], $, ;")]
    public void A_list_is_accepted_as_people_write_it(string paths)
    {
        const string Json = """{"a":{"b":1},"c":[{"n":2,"o":3}]}""", Expected = """{"a":"***","c":[{"n":"***","o":3}]}""";

        Assert.Equal(Expected, Hide(paths, Json));
        Assert.Equal(Expected, Hide(SensitivePaths.Union("other", paths), Json));
    }

    [Theory]
    [InlineData("pä ss/w+rd!*'()~&=\"<😀>")]
    [InlineData("a-long-start-without-escapes é\n100% %41 %zz end")]
    public void A_copy_is_masked_whichever_characters_an_encoder_escapes(string value)
    {
        var mask = SensitiveMask.Of("p", JsonSerializer.SerializeToUtf8Bytes(new { p = value }))!;
        string[] copies =
        [
            value, Uri.EscapeDataString(value), WebUtility.UrlEncode(value), HttpUtility.UrlEncode(value),
            new Uri($"http://localhost/?{value}").AbsoluteUri.Split('?')[1], JsonSerializer.Serialize(value)[1..^1],
            string.Concat(value.Select(static unit => unit is < ' ' or > '~' ? $"\\u{(int)unit:x4}" : unit == '/' ? @"\/" : $"{unit}")),
            JsonSerializer.Serialize(WebUtility.UrlEncode(value))[1..^1],
        ];

        Assert.All(copies, copy => Assert.Equal(@"5% \n%20k=***&x=%c3\u0", mask.HideInText($@"5% \n%20k={copy}&x=%c3\u0")));
    }

    [Fact]
    public void Any_mix_of_broken_escapes_leaves_valid_text_without_the_value()
    {
        string[] parts = ["%", "%f0%9f", "%98%80", "%2", "5", "\\", "\\u", "d83d", "\\ude00", "😀", "+", "\0", "\"", "ab%\\😀"];
        var (mask, random) = (SensitiveMask.Of("p", """{"p":["ab%\\😀","😀😀"]}"""u8)!, new Random(1));

        for (var round = 0; round < 5_000; round++)
        {
            var hidden = mask.HideCopies(string.Concat(random.GetItems(parts, 8)));
            Assert.DoesNotContain(parts[^1], hidden, StringComparison.Ordinal);
            Assert.DoesNotContain(Rune.ReplacementChar, hidden.EnumerateRunes());
        }
    }

    [Theory]
    [InlineData(5_000, "c: \"k=***\", d: 7, f: \"xxx")]
    [InlineData(50_000, "c: \"***\", d: \"***\", f: \"***\"")]
    public void A_summary_masks_the_copy_of_a_later_value(int length, string expected)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(new { c = "k=8f3k-2m9x", d = 7, f = new string('x', length), p = "8f3k-2m9x" });

        Assert.StartsWith(expected, InputSummary.Of(SensitiveMask.Of("p", [])!.HideInStart(json)));
    }

    [Theory, InlineData("""{"c":"QQQQ","f":"xx"""), InlineData("""{"c":"QQQQ","""), InlineData("""{"c":"QQQQ",?,"p":"QQQQ"}""")]
    public void JSON_that_cannot_be_read_to_its_end_may_have_any_value(string json)
    {
        Assert.DoesNotContain("Q", Hide("p", json));
        Assert.Equal(SensitiveRemnants.Withheld, SensitiveMask.Of("p", Encoding.UTF8.GetBytes(json))!.HideInText("Failed."));
    }

    [Fact]
    public void Full_headers_can_still_be_marked()
    {
        var full = StepHeaders.Encode([.. Enumerable.Range(0, 64).Select(static number => KeyValuePair.Create($"h{number}", "1"))]);

        Assert.Equal(SensitivePaths.All, RunMasks.PathsIn(StepHeaders.WithSensitive(full, "pin")));
    }

    [Fact]
    public void Truncated_JSON_never_reveals_a_part_of_a_value()
    {
        const string Json = """{"a":"open","card":{"n":["QQQQ"]},"pin":7777,"z":"QQQQ"}""";

        Assert.All(Enumerable.Range(0, Json.Length), length => Assert.DoesNotMatch("Q|7", Hide("card,pin", Json[..length])));
    }

    [Fact]
    public void A_long_value_is_masked_in_truncated_text()
    {
        var mask = SensitiveMask.Of("key", """{"key":["same-header-of-tokens.first-and-longer","same-header-of-tokens.second"]}"""u8)!;

        Assert.Equal("Bad ***, ***…", mask.HideInText("Bad same-header-of-tokens.second, same-header-of-tokens.sec…"));
    }

    [Theory]
    [InlineData("8f3k-2m9x", "8F3K-2M9X is wrong.", "*** is wrong.")]
    [InlineData("737", "The card has expired.", "The card has expired.")]
    [InlineData("737", "Bad code 737", null)]
    [InlineData("a'b\"c d", @"KeyError: 'a\'b""c\xa0d'", null)]
    [InlineData("k3y+v4l", "k3y&#x2B;v4l", null)]
    [InlineData("пароль", @"\xd0\xbf", null)]
    [InlineData("q7w8e9r0t1y2u3i4", "Got 'q7w...t1y2u3i4'", null)]
    [InlineData("q7w8e9r0", "Got q7w8e", null)]
    [InlineData("q7w8e9r0", "Correct 'q7w8e9r...'.", null)]
    [InlineData("q7w8e9r0", "Exit code 1: ...7w8e9r0 is wrong", null)]
    [InlineData("q7w8e9r0", "e9r0 is wrong", null)]
    public void Text_is_withheld_if_a_value_may_remain_in_it(string value, string text, string? expected) => Assert.Equal(
        expected ?? SensitiveRemnants.Withheld,
        SensitiveMask.Of("p", JsonSerializer.SerializeToUtf8Bytes(new { p = value }))!.HideInText(text));

    [Theory, InlineData(""), InlineData("a"), InlineData("a:"), InlineData("ada:")]
    public void Text_with_an_encoded_value_is_withheld(string prefix)
    {
        var mask = SensitiveMask.Of("p", """{"p":"s?>~é??>>"}"""u8)!;
        var bytes = Encoding.UTF8.GetBytes($"{prefix}s?>~é??>>!");
        var base64 = Convert.ToBase64String(bytes);
        string[] forms =
        [
            base64, Uri.EscapeDataString(base64), JsonSerializer.Serialize(base64), System.Buffers.Text.Base64Url.EncodeToString(bytes),
            Convert.ToHexStringLower(bytes), BitConverter.ToString(bytes),
        ];

        Assert.All(forms, form => Assert.Equal(SensitiveRemnants.Withheld, mask.HideInText($"Got {form}.")));
        Assert.Equal("Got b3RoZXI=.", mask.HideInText("Got b3RoZXI=."));
    }

    [Fact]
    public void A_copy_of_a_value_that_is_not_remembered_is_masked()
    {
        var json = JsonSerializer.Serialize(new { copy = "card-1150", p = Enumerable.Range(1_000, 300).Select(one => $"card-{one}") });

        Assert.Equal("""{"copy":"***","p":"***"}""", Hide("p", json));
    }

    [Theory, InlineData(257, 5), InlineData(1, 8_193)]
    public void All_text_is_withheld_if_the_values_are_too_many_or_too_large(int count, int length)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(new { p = Enumerable.Range(0, count).Select(one => $"{one}".PadLeft(length, 'x')) });

        Assert.Equal(SensitiveRemnants.Withheld, SensitiveMask.Of("p", json)!.HideInText("Failed."));
    }

    [Theory]
    [InlineData("token", """{"token":"Bearer $INPUT.user.code"}""", "USER.CODE,token")]
    [InlineData("token", """{"token":{"a":["${{ $OUTPUT[login].keys[0].value }}"]}}""", "KEYS.VALUE,token")]
    [InlineData("token", """{"token":"$OUTPUT[login]"}""", "*,token")]
    [InlineData("token", """{"token":"$INPUT.token","other":"$INPUT.other"}""", "token")]
    [InlineData("card.number", """{"card":"$ITEM.payment"}""", "PAYMENT.NUMBER,card.number")]
    public void A_value_that_a_document_passes_to_a_marked_argument_is_marked(string declared, string arguments, string expected)
    {
        var document = Encoding.UTF8.GetBytes($$"""{"tasks":[{"arguments":{{arguments}},"id":"t","tool":"a:b"}]}""");

        Assert.Equal(expected, DocumentMarks.PathsOf(document, tool => tool == "a:b" ? declared : ""));
    }

    [Fact]
    public void A_document_is_masked_only_in_its_arguments()
    {
        var document = """{"name":"n","tasks":[{"arguments":{"name":"a","x":1},"id":"t"}]}"""u8;

        var masked = Encoding.UTF8.GetString(SensitiveMask.Of("name,id", """{"id":["tasks","arguments"]}"""u8)!.HideInDocument(document));

        Assert.Equal("""{"name":"n","tasks":[{"arguments":{"name":"***","x":1},"id":"t"}]}""", masked);
    }

    [Fact]
    public void A_list_that_is_too_long_masks_everything() =>
        Assert.Equal("*", SensitivePaths.Join(Enumerable.Range(0, 1_000).Select(static number => $"member{number}")));

    private static string Hide(string paths, string json) =>
        Encoding.UTF8.GetString(SensitiveMask.Of(paths, [])!.HideInJson(Encoding.UTF8.GetBytes(json)));
}
