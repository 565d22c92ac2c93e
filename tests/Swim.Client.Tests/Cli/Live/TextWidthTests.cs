using Swim.Cli.Live;
using Xunit;

namespace Swim.Client.Tests.Cli.Live;

public sealed class TextWidthTests
{
    [Theory]
    [InlineData("", 0)]
    [InlineData("plain", 5)]
    [InlineData("größe", 5)]
    [InlineData("e\u0301", 1)]
    [InlineData("数据", 4)]
    [InlineData("한국", 4)]
    [InlineData("ｆｕｌｌ", 8)]
    [InlineData("🚀", 2)]
    [InlineData("ｶﾀｶﾅ", 4)]
    [InlineData("\u1112\u1161\u11AB", 2)]
    [InlineData("\U00020BB7", 2)]
    [InlineData("a\u0323\u0308\u200Bb", 2)]
    [InlineData("\u0301", 0)]
    [InlineData("⏰⚡", 4)]
    [InlineData("\u2764", 1)]
    [InlineData("\u2764\uFE0F", 2)]
    [InlineData("👍\U0001F3FD", 2)]
    [InlineData("👩\u200D💻", 2)]
    [InlineData("\U0001F1E9\U0001F1EA", 2)]
    [InlineData("a\tb\u001B\u0085\0", 6)]
    [InlineData("├─ ✓ ⠋ █", 8)]
    public void A_text_has_the_columns_a_terminal_gives_it(string text, int columns) => Assert.Equal(columns, TextWidth.Of(text));

    [Theory]
    [InlineData("plain", 5, "plain")]
    [InlineData("plain", 4, "pla~")]
    [InlineData("plain", 1, "~")]
    [InlineData("plain", 0, "")]
    [InlineData("数据库", 6, "数据库")]
    [InlineData("数据库", 5, "数据~")]
    [InlineData("数据库", 4, "数~")]
    [InlineData("ae\u0301b", 2, "a~")]
    [InlineData("ae\u0301bc", 3, "ae\u0301~")]
    [InlineData("👩\u200D💻👩\u200D💻", 4, "👩\u200D💻👩\u200D💻")]
    [InlineData("👩\u200D💻👩\u200D💻", 3, "👩\u200D💻~")]
    [InlineData("a\U0001F1E9\U0001F1EAb", 3, "a~")]
    [InlineData("a\u001Bbc", 3, "a\u001B~")]
    [InlineData("🚀🚀", 3, "🚀~")]
    public void A_cut_text_is_never_wider_and_never_half_a_character(string text, int columns, string cut) => Assert.Equal(cut, TextWidth.Truncate(text, columns, "~"));
}
