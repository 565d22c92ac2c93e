using System.Text;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows;

public sealed class WorkerTaskTests
{
    [Theory]
    [InlineData("", 0, 0)]
    [InlineData("""retry":{"max_attempts":1}""", 1, 0)]
    [InlineData("""retry":{"backoff_ms":5}""", 0, 0)]
    [InlineData("""timeout_ms":30000""", 0, 30)]
    public void The_stored_form_tells_what_was_said_from_what_is_left_to_the_handler(string field, int attempts, int seconds)
    {
        var tasks = $$"""[{"id":"t",{{(field.Length == 0 ? "" : $"\"{field},")}}"tool":"a:b"}]""";

        var stored = CanonicalWorkflow.Write(ReadingSupport.ReadWell($$"""{"tasks":{{tasks}}}"""));

        Assert.Equal($$"""{"$level":1,"tasks":{{tasks}}}""", Encoding.UTF8.GetString(stored));
        var task = WorkflowReader.FromCanonical(stored).Definition!.Tasks[0];
        Assert.Equal((attempts, TimeSpan.FromSeconds(seconds)), (task.Retry.MaxAttempts, task.Timeout));
    }

    [Theory]
    [InlineData("""["x","gpu","x"]""", "gpu x")]
    [InlineData("\"gpu\"", "gpu")]
    [InlineData("[]", "")]
    public void Capabilities_are_a_set(string written, string read)
    {
        var stored =
            CanonicalWorkflow.Write(ReadingSupport.ReadWell($$"""{"tasks":[{"id":"t","tool":"a:b","capabilities":{{written}}}]}"""));

        Assert.Equal(new TaskNeed("a:b", read), WorkflowReader.FromCanonical(stored).Definition!.Tasks[0].Need);
    }

    [Theory]
    [InlineData("HTTP:get", "[]", "Did you mean 'http:get'?")]
    [InlineData("https:get", "[]", "Did you mean 'http:get'?")]
    [InlineData("a:b:c", "[]", "There is no tool")]
    [InlineData("a:b", """["two words"]""", "'capabilities' must be a list")]
    public void What_no_worker_could_serve_is_refused(string tool, string capabilities, string says) => Assert.Contains(
        ReadingSupport.Read($$"""{"tasks":[{"id":"t","tool":"{{tool}}","capabilities":{{capabilities}}}]}""").Errors,
        error => error.Message.Contains(says, StringComparison.Ordinal));

    [Fact]
    public void Too_many_different_tools_are_refused()
    {
        var tasks = Enumerable.Range(0, WorkflowLimits.NeedsMax + 1).Select(static at => $$"""{"id":"t{{at}}","tool":"a:b{{at}}"}""");

        Assert.Contains("1000 different tools", ReadingSupport.OnlyError($$"""{"tasks":[{{string.Join(',', tasks)}}]}""").Message);
    }
}
