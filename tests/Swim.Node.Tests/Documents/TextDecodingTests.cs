using System.Text;
using Swim.Node.Documents;
using Xunit;

namespace Swim.Node.Tests.Documents;

public sealed class TextDecodingTests
{
    private const string Text = "name: Größe\r\n# 数 🎉\n";

    [Theory]
    [InlineData("utf-8"), InlineData("utf-16"), InlineData("utf-16BE"), InlineData("utf-32"), InlineData("utf-32BE")]
    public void A_byte_order_mark_selects_the_encoding(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        foreach (var text in (string[])[Text, "7", ""])
            Assert.Equal((text, ""), Decode([.. encoding.Preamble, .. encoding.GetBytes(text)]));
    }

    [Theory]
    [InlineData(Text), InlineData("7"), InlineData(""), InlineData("\uFFFD")]
    public void UTF8_needs_no_mark(string text) => Assert.Equal((text, ""), Decode(Encoding.UTF8.GetBytes(text)));

    [Theory]
    [InlineData("utf-16", 2), InlineData("utf-16BE", 1), InlineData("utf-32", 2), InlineData("utf-32BE", 1)]
    public void Other_encodings_are_rejected_without_their_mark(string name, int column)
    {
        var error = $"has a zero byte at line 1, column {column}, as UTF-16 without a byte order mark does: save it as UTF-8";
        foreach (var text in (string[])[Text, "password"]) Assert.Equal((null, error), Decode(Encoding.GetEncoding(name).GetBytes(text)));
    }

    [Theory]
    [InlineData("613A0D0A4772F6DF65", "is not UTF-8 at line 2, column 3")]
    [InlineData("EFBBBFC3B6F661", "is not UTF-8 at line 1, column 2")]
    [InlineData("61E282", "is not UTF-8 at line 1, column 2")]
    [InlineData("EFBB", "is not UTF-8 at line 1, column 1")]
    [InlineData("FFFE610000D8", "is not valid utf-16")]
    [InlineData("FFFE610062", "is not valid utf-16")]
    [InlineData("FFFE000000001100", "is not valid utf-32")]
    public void Invalid_bytes_are_never_replaced(string hex, string error) =>
        Assert.Equal((null, $"{error}: save it as UTF-8"), Decode(Convert.FromHexString(hex)));

    private static (string?, string) Decode(byte[] bytes) => (TextDecoding.Decode(bytes, bytes.Length, out var error), error);
}
