using System.Text.RegularExpressions;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Workflows.Expressions.Evaluating;

namespace Swim.Core.Tests.Workflows.Expressions;

public sealed class PatternTests
{
    private static readonly string[] Singles = ["a", "b", "A", ".", "[^a]", "[a-c1]", "[]a-]", @"\d", @"\W", @"[\s\d]", @"\x61", @"\."];
    private static readonly string[] Counts = ["", "", "", "*", "+", "?", "{2}", "{0,2}", "{2,}"];
    private static readonly string[] Groups = ["(", "(?:", "(?i:", "(?s:", "(?<n>"];
    private static readonly string[] Anchors = ["^", @"\z", @"\b", "(?m:^)", "(?m:$)"];

    [Theory]
    [InlineData("^.$", "😀", "true")]
    [InlineData("a$", "a\n", "false")]
    [InlineData(@"(?i)^A\B.+?{x}$", "ab{X}", "true")]
    [InlineData("^(a*)*$", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaab", "false")]
    [InlineData("^(?:a+|b{0}){2}$", "", "true")]
    [InlineData("(a", "", "not closed")]
    [InlineData("*.txt", "", "a repetition of nothing")]
    [InlineData(@"(a)\1", "", "unknown escape")]
    [InlineData("(?=a)", "", "lookahead")]
    [InlineData("(a{100}){100}", "", "more than 5000 parts")]
    public void A_pattern_is_read_as_RE2_reads_it(string pattern, string text, string expected) =>
        Assert.Contains(expected, Outcome($"$INPUT.matches(r'{pattern}')", DocumentNode.Text(text, 1, 1)));

    [Fact]
    public void Matching_is_paid_in_steps()
    {
        var budget = new StepBudget();
        budget.Spend(ExpressionLimits.StepsMax - 50_000);
        Assert.Throws<ExpressionException>(() => new PatternCache(budget).Match(Repeat("ab", 1000), "(a.{0,20}){20}[^ab]"));
    }

    [Theory]
    [InlineData(1UL)]
    public void Random_patterns_match_as_in_the_framework_and_broken_ones_do_not_throw(ulong seed)
    {
        var random = new Prng(seed);
        for (var i = 0; i < 500; i++)
        {
            var (pattern, patterns) = (Draw(random, 3), new PatternCache(new StepBudget()));
            for (var length = 0; length < 7; length++)
            {
                var text = string.Concat(Enumerable.Range(0, length).Select(_ => "aabAB1.\n"[random.Next(8)]));
                var found = Assert.IsType<BoolValue>(patterns.Match(text, pattern)).IsTrue;
                Assert.True(Regex.IsMatch(text, pattern) == found, $"{pattern} in '{text}' gives {found}");
                patterns.Match(text, pattern.Remove(random.Next(pattern.Length), 1)[..random.Next(pattern.Length)]);
            }
        }
    }

    private static string Draw(Prng random, int depth)
    {
        return random.Next(depth == 0 ? 1 : 6) switch
        {
            0 => Pick(Singles) + Pick(Counts),
            1 => Pick(Groups) + Inner() + ")" + Pick(Counts),
            2 => Inner() + "|" + Inner(),
            3 => Inner() + Pick(Anchors),
            4 => $@"^({Inner()})\z",
            _ => Inner() + Inner(),
        };

        string Inner() => Draw(random, depth - 1);
        string Pick(string[] choices) => choices[random.Next(choices.Length)];
    }
}
