using System.Text;
using System.Text.Json.Nodes;
using Xunit;

namespace Swim.Node.Tests.Language;

[Collection(nameof(TwoNodes))]
public sealed class IncludedFileTests(TwoNodes nodes)
{
    [Fact]
    public async Task A_path_starts_at_the_file_that_names_it()
    {
        nodes.Save("lib/add one.json", """
            {"tasks": [{"id": "t", "tool": "builtin:sum", "arguments": {"values": ["$INPUT", 1]}}], "output": "$OUTPUT[t]"}
            """, Encoding.Unicode);
        nodes.Save("app/parts/twice.yml", """
            tasks:
              - { id: t, run: ../../lib/add one.json, input: $INPUT }
              - { id: u, run: '..\..\lib\add one.json', input: "$OUTPUT[t]" }
            output: $OUTPUT[u]
            """.ReplaceLineEndings("\r\n"), Encoding.UTF8);
        var main = nodes.Save("app/a.yaml", "tasks: [{ id: t, foreach: [1, 5], run: parts/twice.yml, input: $ITEM }]\noutput: $OUTPUT[t]");
        Assert.Equal("[3,7]", $"{JsonNode.Parse(await nodes.PrintAsync("run", main, "-o", "json"))!["output_json"]}");
        Assert.Contains("builtin:sum", await nodes.PrintAsync("plan", main));
    }

    [Theory]
    [InlineData("tasks: [{ id: t, run: ../main.yaml }]", "cannot run itself")]
    [InlineData("tasks: [{ id: t, run: part.yaml }, { id: u, run: part.yaml }]", "cannot run itself")]
    [InlineData("tasks: [{ id: t, run: gone.yaml }]", "there is no 'sub/gone.yaml'")]
    [InlineData("tasks:\n  - { id: t, tol: 'a:b' }", "In sub/part.yaml, line 2, column 14")]
    [InlineData("tasks: [{ id: t, tool: 'a:b', depends_on: [outer] }]", "'outer', which is not in the document")]
    [InlineData("tasks: [{ id: t, tool: 'a:b', arguments: { a: $INPUT } }]", "Add 'input' to the task that runs")]
    [InlineData("tasks: [{ id: t, timeout: 0s, run: { tasks: [{ id: u, tool: 'a:b' }] } }]", "timeout): 'timeout' must be at least 1ms")]
    [InlineData("tasks: [", "In sub/part.yaml")]
    public async Task A_fault_in_another_file_is_told_briefly_where_that_is_named(string part, string says)
    {
        nodes.Save("faulty/sub/part.yaml", part);
        var main = nodes.Save("faulty/main.yaml", "tasks:\n  - { id: outer, run: sub/part.yaml }");
        var (validated, planned) = (await nodes.SwimAsync("validate", main), await nodes.SwimAsync("plan", main));
        Assert.Equal((2, 2, validated.Out), (validated.Code, planned.Code, planned.Error));
        Assert.StartsWith($"{main}:2:23: ", validated.Out);
        Assert.Contains(says, validated.Out);
        Assert.InRange(validated.Out.Count(static unit => unit == '\n'), 1, 2);
    }
}
