using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>Normalization Form C without the operating system's Unicode data.</summary>
public sealed class UnicodeComposerTests
{
    [Theory]
    [InlineData("Mu\u0308ller", "M\u00FCller")]
    [InlineData("e\u0302\u0323", "\u1EC7")]
    [InlineData("\u00EA\u0323", "\u1EC7")]
    [InlineData("a\u0305\u0301", "a\u0305\u0301")]
    [InlineData("q\u0307\u0323", "q\u0323\u0307")]
    [InlineData("\u0301a\u0301", "\u0301\u00E1")]
    [InlineData("\u212B", "\u00C5")]
    [InlineData("\u0958", "\u0915\u093C")]
    [InlineData("\u0BC6\u0BBE", "\u0BCA")]
    [InlineData("\u304B\u3099", "\u304C")]
    [InlineData("\u1112\u1161\u11AB\uAE00", "\uD55C\uAE00")]
    [InlineData("\U0001F389o\u0308", "\U0001F389\u00F6")]
    public void Equivalent_text_gets_one_form(string text, string composed) =>
        Assert.Equal(composed.ToCharArray(), UnicodeComposer.Compose(text).ToCharArray());

    // An insertion sort would need many minutes.
    [Fact]
    public void A_million_marks_are_sorted_and_those_of_one_class_keep_their_order()
    {
        var (above, below) = (string.Concat(Enumerable.Repeat("\u0307\u0305", 250_000)), new string('\u0323', 500_000));

        Assert.Equal($"q{below}{above}", UnicodeComposer.Compose($"q{above}{below}"));
    }

    [Theory, InlineData("order 7"), InlineData("Müller…"), InlineData("東京都"), InlineData("Οδυσσεύς")]
    public void Ordinary_text_is_not_copied(string text) => Assert.Same(text, UnicodeComposer.Compose(text));
}
