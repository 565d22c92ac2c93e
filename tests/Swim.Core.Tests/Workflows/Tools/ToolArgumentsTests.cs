using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows.Tools;

/// <summary>Arguments in the type that a tool wants: as literals of a document, and once references are replaced.</summary>
public sealed class ToolArgumentsTests
{
    [Theory]
    [InlineData("shell:exec", """{"argv":["seq",5,1.5,true],"env":{"N":-7,"ON":false},"stdin":3}""", """{"argv":["seq","5","1.5","true"],"env":{"N":"-7","ON":"false"},"stdin":"3"}""")]
    [InlineData("http:get", """{"url":"http://x","headers":{"x-count":12}}""", """{"headers":{"x-count":"12"},"url":"http://x"}""")]
    [InlineData("builtin:concat", """{"values":[1,true],"separator":0}""", """{"separator":"0","values":[1,true]}""")]
    public void Numbers_and_booleans_are_stored_as_text_where_the_tool_wants_text(string tool, string arguments, string stored)
    {
        var definition = Read(tool, arguments).Definition;
        Assert.Equal(stored, CanonicalJson.ToText(definition?.Tasks[0].Arguments));
        Assert.NotNull(WorkflowReader.FromCanonical(CanonicalWorkflow.Write(definition!)).Definition);
    }

    [Theory]
    [InlineData("shell:exec", """{"argv":["seq",null]}""", "'argv[1]' must be a string, and this is null", "$.tasks[0].arguments.argv[1]")]
    [InlineData("shell:exec", """{"argv":["seq",[1]]}""", "'argv[1]' must be a string, and this is a list", "$.tasks[0].arguments.argv[1]")]
    [InlineData("shell:exec", """{"argv":[]}""", "'argv' must be a list of strings with at least one, and this is an empty list", "$.tasks[0].arguments.argv")]
    [InlineData("shell:exec", """{"argv":["x"],"env":{"A":{}}}""", "'env.A' must be a string, and this is an object", "$.tasks[0].arguments.env.A")]
    [InlineData("builtin:sum", """{"values":[1,"1,5"]}""", "'values[1]' must be a number, and this is a string, \"1,5\"", "$.tasks[0].arguments.values[1]")]
    [InlineData("http:get", """{"url":"127.0.0.1:26001/readyz"}""", "write http://127.0.0.1:26001/readyz", "$.tasks[0].arguments.url")]
    [InlineData("http:post", """{"url":"api.$INPUT.host/x"}""", "must begin with http:// or https://", "$.tasks[0].arguments.url")]
    [InlineData("http:get", """{"url":"ftp://x/y"}""", "of another kind", "$.tasks[0].arguments.url")]
    public void What_cannot_fit_is_named_with_its_place_and_kind(string tool, string arguments, string says, string path)
    {
        var error = Assert.Single(Read(tool, arguments).Errors);
        Assert.Contains(says, error.Message, StringComparison.Ordinal);
        Assert.Equal(path, error.Path);
    }

    [Theory]
    [InlineData("https://x")]
    [InlineData(" HTTP://x")]
    [InlineData("$INPUT.base/x")]
    [InlineData("http$INPUT.s://x")]
    public void An_address_that_may_be_right_is_accepted(string url) => Assert.Empty(Read("http:get", $$"""{"url":"{{url}}"}""").Errors);

    [Theory]
    [InlineData("shell:exec", """{"argv":["seq","$OUTPUT[n]"],"env":{"ON":"$OUTPUT[yes]"},"stdin":"$OUTPUT[n]"}""", """{"argv":["seq","3"],"env":{"ON":"true"},"stdin":"3"}""")]
    [InlineData("shell:exec", """{"argv":"$OUTPUT[list]"}""", """{"argv":["head","-n","2"]}""")]
    [InlineData("builtin:sum", """{"values":["$OUTPUT[printed]",2]}""", """{"values":[5,2]}""")]
    [InlineData("builtin:delay", """{"ms":"$OUTPUT[printed]"}""", """{"ms":5}""")]
    [InlineData("builtin:echo", """{"value":"$OUTPUT[n]"}""", """{"value":3}""")]
    public void Values_of_references_arrive_in_the_type_that_the_tool_wants(string tool, string arguments, string expected)
    {
        Assert.True(ArgumentResolver.TryResolve(TaskOf(tool, arguments), Lookup, out var resolved, out var failure), failure?.Message);
        Assert.Equal(expected, CanonicalJson.ToText(resolved));
    }

    [Theory]
    [InlineData("shell:exec", """{"argv":["seq","$OUTPUT[none]"]}""", "'argv[1]' must be a string, and $OUTPUT[none] gives null")]
    [InlineData("shell:exec", """{"argv":["x"],"env":{"A B":"$OUTPUT[list]"}}""", "'env[\"A B\"]' must be a string, and $OUTPUT[list] gives a list")]
    [InlineData("shell:exec", """{"argv":["x"],"stdin":"$OUTPUT[object]"}""", "'stdin' must be a string, and $OUTPUT[object] gives an object")]
    [InlineData("builtin:sum", """{"values":"$OUTPUT[list]"}""", "'values[0]' must be a number, and $OUTPUT[list] gives a string, \"head\"")]
    public void A_value_of_another_kind_fails_the_task_and_names_place_reference_and_kind(string tool, string arguments, string says)
    {
        Assert.False(ArgumentResolver.TryResolve(TaskOf(tool, arguments), Lookup, out _, out var failure));
        Assert.Equal((ToolFailureCode.InvalidArgument, false), (failure.Code, failure.Retryable));
        Assert.Contains(says, failure.Message, StringComparison.Ordinal);
    }

    private static WorkflowReading Read(string tool, string arguments) =>
        ReadingSupport.Read($$"""{"tasks":[{"id":"a","tool":"{{tool}}","arguments":{{arguments}}}]}""", allowShell: true);

    private static TaskDefinition TaskOf(string tool, string arguments) =>
        new(0, "a", new(tool), JsonNode.Parse(arguments)!.AsObject(), [], new RetryPolicy(1, default, default), TimeSpan.FromSeconds(1), false);

    private static bool Lookup(ValueReference reference, out JsonNode? output) => CanonicalJson.TryRead(
        Encoding.UTF8.GetBytes(reference.Task switch
        {
            "n" => "3",
            "yes" => "true",
            "none" => "null",
            "printed" => "\"5\\n\"",
            "list" => """["head","-n",2]""",
            _ => "{}",
        }),
        out output);
}
