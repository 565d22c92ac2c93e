using System.Text;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows;

public sealed class JobParametersTests
{
    private const string TwoArguments = """{ "to": "$INPUT.to", "line_1": "${{ $INPUT['line_1'] }}" }""";

    [Theory]
    [InlineData("""{"line_1":[1,{"to":2}],"to":"$INPUT"}""", """{"line_1":[1,{"to":2}],"to":"$INPUT"}""")]
    [InlineData("""{"line_1":1.5,"swim-due":"5ms","to":null}""", """{"line_1":1.5,"to":null}""")]
    [InlineData("""{"a":{"to":1},"line_1":"\"é","to":7,"z":[]}""", """{"line_1":"\"é","to":7}""")]
    [InlineData("""{"to":1.50,"swim-due":"5ms","line_1":{"b":1,"a":2}}""", """{"to":1.50,"line_1":{"b":1,"a":2}}""")]
    [InlineData("""{"to":1}""", null)]
    [InlineData("""{"line_1":1,"to":""", null)]
    [InlineData("""{"line_1":1,"to":2}x""", null)]
    [InlineData("""{"\ud800abc":1}""", null)]
    [InlineData("[1]", null)]
    [InlineData("", null)]
    public void The_arguments_are_the_members_that_the_handler_takes(string input, string? expected)
    {
        var parameters = ParametersOf(TwoArguments);

        Assert.True(parameters.AreInputMembers);
        var arguments = parameters.ArgumentsIn(Encoding.UTF8.GetBytes(input));
        Assert.Equal(expected, arguments is { } json ? Encoding.UTF8.GetString(json.Span) : null);
    }

    [Theory]
    [InlineData("""{ "a": "$INPUT.b" }""")]
    [InlineData("""{ "a": "$INPUT.a.b" }""")]
    [InlineData("""{ "a": "x $INPUT.a" }""")]
    [InlineData("""{ "a": "$$INPUT.a" }""")]
    [InlineData("""{ "a": ["$INPUT.a"] }""")]
    [InlineData("""{ "a": "$INPUT.a", "b": 1 }""")]
    [InlineData("""{ "a": "${{ $INPUT['a'] + 1 }}" }""")]
    public void Any_other_arguments_need_resolving(string arguments) => Assert.False(ParametersOf(arguments).AreInputMembers);

    private static JobParameters ParametersOf(string arguments)
    {
        var document = $$"""{ "tasks": [{ "id": "swim-job", "tool": "mail:send", "arguments": {{arguments}} }] }""";
        var submitted = WorkflowReader.Read(JsonDocumentReader.ReadText(document).Root!).Definition!;
        return WorkflowReader.FromCanonical(CanonicalWorkflow.Write(submitted)).Definition!.Parameters;
    }
}
