using System.Text;
using Swim.Node.Calls;
using Xunit;

namespace Swim.Node.Tests.Grpc;

/// <summary>What a failed call says fits into what clients read.</summary>
public sealed class TrailerLimitTests
{
    [Theory]
    [InlineData("a fault in plain words", 200)]
    [InlineData("ein Fehler für Ülker, 漢字", 200)]
    [InlineData("100 % wrong", 5_000)]
    public void As_many_faults_as_fit_are_told_and_how_many_there_are_besides(string fault, int count)
    {
        var lines = Enumerable.Range(1, count).Select(number => $"line {number}: {fault}").ToList();
        var told = TrailerLimit.Shorten(string.Join('\n', lines)).Split('\n');
        Assert.Equal(lines.Take(told.Length - 1), told[..^1]);
        Assert.StartsWith($"and {count - told.Length + 1} more: ", told[^1], StringComparison.Ordinal);
        Assert.InRange(BytesOf(string.Join('\n', told)), TrailerLimit.BytesMax - 600, TrailerLimit.BytesMax);
    }

    [Theory]
    [InlineData("x")]
    [InlineData("漢")]
    [InlineData("😀")]
    public void One_long_fault_is_cut_between_characters(string letter)
    {
        var told = TrailerLimit.Shorten(string.Concat(Enumerable.Repeat(letter, 9_000)) + "\nanother");
        Assert.Matches($"^({letter})+…\nand 1 more: ", told);
        Assert.InRange(BytesOf(told), TrailerLimit.BytesMax - 600, TrailerLimit.BytesMax);
    }

    [Fact]
    public void What_fits_stays_as_it_is() => Assert.Equal("a\nb", TrailerLimit.Shorten("a\nb"));

    // grpc-message in percent-encoding, and once more in base64.
    private static int BytesOf(string text) =>
        Encoding.UTF8.GetBytes(text).Sum(static value => value is >= 0x20 and <= 0x7e and not (byte)'%' ? 1 : 3) + Convert.ToBase64String(Encoding.UTF8.GetBytes(text)).Length;
}
