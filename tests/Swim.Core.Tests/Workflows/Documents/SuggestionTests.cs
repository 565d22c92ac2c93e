using System.Text;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows.Documents;

/// <summary>An error has what was probably meant as a field, and its message ends by asking for that.</summary>
public sealed class SuggestionTests
{
    private const string Echo = """ "tool": "builtin:echo", "arguments": { "value": 1 } """;

    [Theory]
    [InlineData(""" "tool": "builtin:ecko" """, "builtin:echo")]
    [InlineData(""" "tool": "builtin:echo", "arguments": { "valeu": 1 } """, "value")]
    [InlineData(""" "tool": "builtin:echo", "arguments": { "value": "$OUTPUT[frist]" } """, "first")]
    [InlineData(Echo + """, "needs": ["first"] """, "depends_on")]
    [InlineData(Echo + """, "retrie": {} """, "retry")]
    [InlineData(Echo + """, "run_if": "always" """, "all_done")]
    [InlineData(Echo + """, "timeout": 5 """, "timeout_ms")]
    [InlineData(Echo + """, "when": "len('a') > 0" """, "size")]
    [InlineData(Echo + """, "when": "$INPTU.a" """, "$INPUT")]
    [InlineData(Echo + """, "when": "$STATE[first] == 'FALED'" """, "FAILED")]
    public void The_error_names_it(string fields, string meant)
    {
        var error = FirstError(fields);

        Assert.Equal(meant, error.Suggestion);
        Assert.EndsWith($" Did you mean '{meant}'?", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Where_nothing_is_near_there_is_none() => Assert.Equal("", FirstError(Echo + """, "zzzzzzzz": 1 """).Suggestion);

    private static DocumentError FirstError(string fields)
    {
        var json = $$"""{ "tasks": [{ "id": "first", {{Echo}} }, { "id": "second", {{fields}} }] }""";
        return WorkflowReader.Read(JsonDocumentReader.Read(Encoding.UTF8.GetBytes(json)).Root!).Errors[0];
    }
}
