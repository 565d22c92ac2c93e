using Xunit;
using static Swim.Core.Tests.Workflows.ReadingSupport;

namespace Swim.Core.Tests.Workflows;

/// <summary>Fields as users of other engines write them are answered with ours, and advice never changes what a document means.</summary>
public sealed class ForeignWordsTests
{
    [Theory]
    [InlineData("needs", "Did you mean 'depends_on'?")]
    [InlineData("dependencies", "Did you mean 'depends_on'?")]
    [InlineData("args", "Did you mean 'arguments'?")]
    [InlineData("timeout_seconds", "30s works too. Did you mean 'timeout_ms'?")]
    [InlineData("timeout-minutes", "Did you mean 'timeout_ms'?")]
    [InlineData("retries", "retry: { max_attempts: 4 } for 3 retries")]
    [InlineData("script", "argv: [program, argument]")]
    [InlineData("command", "argv: [program, argument]")]
    [InlineData("env", "Put it into the task's 'arguments'")]
    [InlineData("if", "Did you mean 'when'?")]
    public void A_task(string field, string says) => Assert.Contains(says, Error($"\"{field}\":1"), StringComparison.Ordinal);

    [Theory]
    [InlineData("steps", "Did you mean 'tasks'?")]
    [InlineData("outputs", "Did you mean 'output'?")]
    [InlineData("input", "--input")]
    [InlineData("schedule", "swim schedule create")]
    public void A_workflow(string field, string says) =>
        Assert.Contains(says, OnlyError($$"""{"{{field}}":1,"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":1} }]}""").Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("\"retry\":{\"max_retries\":3}", "one more than the retries")]
    [InlineData("\"retry\":{\"delay\":3}", "Did you mean 'backoff_ms'?")]
    public void A_retry(string field, string says) => Assert.Contains(says, Error(field), StringComparison.Ordinal);

    [Theory]
    [InlineData("\"30s\"", 30_000)]
    [InlineData("\"1m30s\"", 90_000)]
    [InlineData("1500", 1_500)]
    public void Times_are_milliseconds_or_have_a_unit(string written, int milliseconds) =>
        Assert.Equal(milliseconds, ReadWell(Document($"\"timeout_ms\":{written}")).Tasks[0].Timeout.TotalMilliseconds);

    [Theory]
    [InlineData("\"1.5\"")]
    [InlineData("\"8 days\"")]
    [InlineData("\"0s\"")]
    public void Other_times_are_refused_with_an_example(string written) =>
        Assert.Contains("a time such as 30s", Error($"\"timeout_ms\":{written}"), StringComparison.Ordinal);

    private static string Error(string field) => Assert.Single(Read(Document(field)).Errors).Message;

    private static string Document(string field) => $$"""{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":1},{{field}} }]}""";
}
