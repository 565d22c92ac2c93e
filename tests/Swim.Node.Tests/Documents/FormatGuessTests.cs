using Swim.Core.Workflows;
using Swim.Node.Documents;
using Xunit;

namespace Swim.Node.Tests.Documents;

/// <summary>Documents that come without a format.</summary>
public sealed class FormatGuessTests
{
    [Theory]
    [InlineData("{ name: report, tasks: [{ id: a, tool: \"builtin:echo\", arguments: { value: 1 } }] }")]
    [InlineData("\uFEFF\n{'name': 'report', 'tasks': [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]}")]
    [InlineData("{ # daily\n  name: report, tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }] }")]
    [InlineData("""{ "name": "report", "tasks": [{ "id": "a", "tool": "builtin:echo", "arguments": { "value": 1 } }] }""")]
    public void A_brace_may_begin_YAML_or_JSON(string document) =>
        Assert.Equal("report", WorkflowDocument.Read(document, "", new ReaderOptions()).Definition?.Name);

    [Theory]
    [InlineData("""{ "tasks": [{ "id": "a", "tool": "builtin:echo", "arguments": { "value": tru } }] }""", "This is not JSON")]
    [InlineData("""{ "tasks": [{ "id": "a", "tool": "builtin:echo", "arguments": { "value": } }] }""", "This is not JSON")]
    [InlineData("{ // daily\n \"tasks\": [] }", "This is not JSON")]
    [InlineData("{ tasks: [{ id: a }", "This is not YAML")]
    public void A_broken_one_is_told_of_the_format_that_it_began_in(string document, string message) =>
        Assert.StartsWith(message, WorkflowDocument.Read(document, "", new ReaderOptions()).Errors[0].Message);

    [Theory]
    [InlineData("# a comment\n")]
    [InlineData("\n  # two\n# comments\n\n")]
    public void A_no_break_space_after_the_first_name_is_found_behind_comments(string between)
    {
        var error = WorkflowDocument.Read($"# title\nname:\u00A0 test\n{between}tasks: []\n", "", new ReaderOptions()).Errors[0];
        Assert.Contains("Line 2 has a no-break space (U+00A0)", error.Message);
    }
}
