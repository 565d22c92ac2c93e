using System.Text.RegularExpressions;
using Xunit;

namespace Swim.Core.Tests.Tidy;

/// <summary>The source uses the standard terms of CONTRIBUTING.md. Released names are exempt, because they can't change.</summary>
[Trait("Speed", "Slow")]
public sealed partial class VocabularyTests
{
    [Fact]
    public void Unreleased_names_use_standard_terms()
    {
        var released = Repository.Files("src", "PublicAPI.Shipped.txt").SelectMany(static file => NamesIn(Repository.Read(file))).ToHashSet();

        Assert.Equal([],
            from file in Repository.Files("src", ".cs", ".razor")
            from name in NamesIn(CommentOrString().Replace(Repository.Read(file), " ")).Distinct()
            where PrivateWord().IsMatch(name) && !released.Contains(name)
            select $"{file}: {name}");
    }

    [Fact]
    public void Comments_use_standard_terms() => Assert.Equal([],
        from file in Repository.Files("src", ".cs")
        from found in CommentOrString().Matches(Repository.Read(file))
        where found.Value.StartsWith("//", StringComparison.Ordinal) && PrivatePhrase().IsMatch(found.Value)
        select $"{file}: {found.Value}");

    [Theory]
    [InlineData("Tend", true)]
    [InlineData("_patience", true)]
    [InlineData("WhyNotTake", true)]
    [InlineData("IsFirm", true)]
    [InlineData("IsConfirmed", false)]
    [InlineData("ExtendLease", false)]
    [InlineData("Firmware", false)]
    public void Only_whole_words_of_a_name_count(string name, bool isRejected) => Assert.Equal(isRejected, PrivateWord().IsMatch(name));

    private static IEnumerable<string> NamesIn(string text) => Name().Matches(text).Select(static found => found.Value);

    [GeneratedRegex(@"\w+")]
    private static partial Regex Name();

    [GeneratedRegex(@"//.*|""(\\.|[^""\\\n])*""")]
    private static partial Regex CommentOrString();

    // A word starts a name, or starts with a capital letter. It ends where no lowercase letter follows.
    [GeneratedRegex("(^_?|(?=[A-Z]))(?i:tend|patience|hasten|whynot|mend|mender|befall|asker|firm|bury|thaw|commons|duties|agenda|tenure"
        + "|kinship|outlook|surroundings|chore|deed|sight|judge)s?(?![a-z])")]
    private static partial Regex PrivateWord();

    [GeneratedRegex(@"\b(true where|for good|by hand|stands still|orderly stop|is no error|processor time|lasting disk|mends?|anew)\b",
        RegexOptions.IgnoreCase)]
    private static partial Regex PrivatePhrase();
}
