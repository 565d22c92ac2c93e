using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Workflows.Expressions.Evaluating;

namespace Swim.Core.Tests.Workflows.Expressions;

public sealed class ExpressionSyntaxTests
{
    [Theory]
    [InlineData("", "Expected a value, but found the end (character 1).")]
    [InlineData("true and false", "Expected an operator after 'true', but found 'and' (character 6). Did you mean '&&'?")]
    [InlineData("(true or false)", "Did you mean '||'?")]
    [InlineData("not true", "Did you mean '!'?")]
    [InlineData("$INDEX = 1", "Did you mean '=='?")]
    [InlineData("$output[a]", "Did you mean '$OUTPUT'?")]
    [InlineData("matrix.os", "Did you mean '$ITEM.os'?")]
    [InlineData("$INPUT.dry-run", "['dry-run']")]
    [InlineData("$INPUT.list.0", "list[0]")]
    [InlineData("$OUTPUT['a']", "without quotes")]
    [InlineData("[1].fitler(x, x)", "Did you mean 'filter'?")]
    [InlineData("[1].map(x, x) + x", "The name 'x' is unknown (character 17).")]
    [InlineData("[1].map(2)", "as in list.map(x, x * 2)")]
    [InlineData("split('a')", "split() takes 2 or 3 arguments here, not 1")]
    [InlineData("has($INPUT)", "takes one field")]
    [InlineData("'\\d'", "unknown escape")]
    [InlineData("'open", "not closed")]
    [InlineData("5s", "not a number")]
    public void A_mistake_is_refused_with_a_hint(string text, string expected)
    {
        Assert.Null(Expression.Parse(text, out var fault));
        Assert.Contains(expected, fault);
    }

    [Fact]
    public void Variables_are_listed_once_and_not_from_strings() => Assert.Equal(
        [new("OUTPUT", "my-task"), new("ITEM", null), new("INDEX", null), new ExpressionVariable("STATE", "a.b")],
        Parsed("[$OUTPUT[my-task][0], $ITEM[$INDEX], '$RUN', $STATE[a.b], $OUTPUT[my-task]]").Variables);

    [Theory]
    [InlineData("{'a':{'b':1}}")]
    [InlineData(@" '\'}}' + r'\' + '''it's }}''' ")]
    [InlineData(" 1 // it's one ")]
    public void An_embedded_expression_ends_at_its_own_braces(string inner)
    {
        Assert.Equal(3 + inner.Length, Expression.EndOfEmbedded("${{" + inner + "}}} ' }}", 3));
        Assert.Equal(-1, Expression.EndOfEmbedded("${{" + inner + "}", 3));
    }
}
