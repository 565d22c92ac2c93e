using System.Collections;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Workflows.Expressions.Evaluating;

namespace Swim.Core.Tests.Workflows.Expressions;

public sealed class ExpressionLimitsTests
{
    [Fact]
    public void Length_is_counted_in_bytes()
    {
        Assert.NotNull(Expression.Parse($"'{Repeat("é", 2047)}'", out _));
        Assert.Null(Expression.Parse($"'{Repeat("é", 2047)}' ", out _));
    }

    [Theory]
    [InlineData("(", ")")]
    [InlineData("$INPUT.exists(k, v, ", ")")]
    public void There_are_32_levels(string open, string close)
    {
        Assert.Equal("true", Outcome(Repeat(open, 32) + "true" + Repeat(close, 32)));
        Assert.Null(Expression.Parse(Repeat(open, 33) + "true" + Repeat(close, 33), out var fault));
        Assert.Contains("32 levels", fault);
    }

    [Theory]
    [InlineData("0", "+1", "", "2000")]
    [InlineData("", "!", "true", "true")]
    [InlineData("", "1>2?0:", "7", "7")]
    [InlineData("$INPUT", ".a", ".default(5)", "5")]
    [InlineData("[1]", ".map(x,[[[x]]])", "", "deeper than 64")]
    [InlineData("[1]", ".map(x,[[[x]]])", ".all(x, x == x)", "deeper than 64")]
    public void A_long_chain_needs_little_stack(string first, string link, string last, string expected)
    {
        var (text, outcome) = (first + Repeat(link, 4000 / link.Length) + last, "");
        var thread = new Thread(() => Record.Exception(() => outcome = Outcome(text)), 192 * 1024);
        thread.Start();
        thread.Join();
        Assert.Contains(expected, outcome);
    }

    [Fact]
    public void The_depth_of_a_variable_counts_in_the_result() =>
        Assert.Contains("deeper than 64", Outcome("[$INPUT]", Read(Repeat("[", 64) + Repeat("]", 64))));

    [Theory]
    [InlineData("size(range(9223372036854775807)) > 0 || true", "")]
    [InlineData("range(1000).all(x, range(1000).all(y, $INPUT == $INPUT))", "")]
    [InlineData("$INPUT.replace('a', $INPUT).size()", "")]
    [InlineData("[$INPUT]", ".map(x, x + x)")]
    [InlineData("[$INPUT]", ".map(x, [x, x])")]
    public void Too_much_work_ends_the_evaluation(string first, string link) =>
        Assert.Contains("steps", Outcome(first + Repeat(link, 50), DocumentNode.Text(Repeat("a", 100_000), 1, 1)));

    [Theory]
    [InlineData("size($RESULTS)", "100000", 0)]
    [InlineData("$RESULTS[3].name", "'Ada'", 1)]
    [InlineData("$RESULTS.map(x, x.name).filter(x, x != '').size()", "100000", 100_000)]
    public void A_long_list_is_read_only_where_needed(string text, string expected, int reads)
    {
        var items = new CountingList();
        Assert.Equal(expected, Outcome(text, DocumentNode.List(items, 1, 1)));
        Assert.Equal(reads, items.Reads);
    }

    [Fact]
    public void A_large_map_serves_as_a_table()
    {
        var table = string.Join(',', Enumerable.Range(0, 10_000).Select(index => $"\"{index}\":1"));
        Assert.Equal("10000", Outcome("range(10000).map(i, $INPUT[0].t[text(i)]).sum()", Read("[{\"t\":{" + table + "}}]")));
    }

    private sealed class CountingList : IReadOnlyList<DocumentNode>
    {
        public int Reads { get; private set; }

        public int Count => 100_000;

        public DocumentNode this[int index]
        {
            get
            {
                Reads++;
                return Input;
            }
        }

        public IEnumerator<DocumentNode> GetEnumerator() => throw new NotSupportedException();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
