using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Limits;

[Trait("Speed", "Slow")]
public sealed class LargeValueTests
{
    [Theory]
    [InlineData("")]
    [InlineData("when:`true`,")]
    public void An_output_past_the_limit_says_so(string flow)
    {
        var output = string.Join(',', Enumerable.Repeat("$INPUT", 22));
        var end = new FlowCluster()
            .Submit($"{{tasks:[{{id:a, {flow} echo(1)}}], output:[{output}]}}", $"`{new string('x', 100_000)}`").End();

        Assert.Equal((WorkflowState.Succeeded, 0), (end.State, end.Output.Length));
        Assert.StartsWith("ARGUMENTS_TOO_LARGE: The workflow's 'output' exceeds 2097152 bytes",
            end.Facts!.OutputError, StringComparison.Ordinal);
    }

    [Fact]
    public void An_output_that_points_nowhere_says_so_without_control_flow_too()
    {
        var end = new FlowCluster { Ask = static _ => "{x:1}" }.Submit("{tasks:[{id:a, echo($INPUT)}], output:$OUTPUT[a].y}", "ask").End();

        Assert.StartsWith("OUTPUT_PATH_NOT_FOUND: There is nothing at $OUTPUT[a].y", end.Facts!.OutputError, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_matrix_without_its_diagonal_runs()
    {
        var regions = Enumerable.Range(0, 72).Select(static n => $"eu-central-{n}").ToList();
        var (list, exclude) = (string.Join(',', regions), string.Join(',', regions.Select(static one => $"{{from:{one}, to:{one}}}")));
        var cluster = new FlowCluster().Submit(
            $"{{tasks:[{{id:m, matrix:{{from:[{list}], to:[{list}], exclude:[{exclude}]}}, "
            + $"when:`$INDEX == 72`, echo(`$ITEM.from $ITEM.to`)}}]}}");

        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
        Assert.Equal(72 * 71, cluster.Child("m").Tasks.Count);
        Assert.Equal(["eu-central-1 eu-central-2"], cluster.Values);
    }

    [Fact]
    public void A_matrix_leaves_out_exactly_what_some_entry_matches() => Assert.All(Enumerable.Range(1, 200), static seed =>
    {
        var prng = new Prng((ulong)seed);
        string[] values = ["1", "\"1\"", "2", "\"x\"", "null", "[1]", "{\"a\":1}"];
        DocumentNode Json(string text) => JsonDocumentReader.Read(Encoding.UTF8.GetBytes(text)).Root!;
        string Any() => values[prng.Next(values.Length)];
        var axes = Enumerable.Range(0, 1 + prng.Next(4))
            .Select(axis => (Name: $"a{axis}", Items: Enumerable.Range(0, 1 + prng.Next(4)).Select(_ => Json(Any())).ToList())).ToList();
        var entries = Enumerable.Range(0, prng.Next(6)).Select(_ =>
            $"{{{string.Join(',', axes.Where((_, at) => at == seed % axes.Count || prng.Chance(500))
                .Select(axis => $"\"{axis.Name}\":{Any()}"))}}}");
        var exclude = Json($"[{string.Join(',', entries)}]");
        static string Text(DocumentNode value) => Encoding.UTF8.GetString(CanonicalJson.Write(value));

        IEnumerable<List<DocumentMember>> all = [[]];
        foreach (var (name, items) in axes) all = all.SelectMany(row => items.Select(item => row.Append(new(name, 0, 0, item)).ToList()));
        var expected = all.Select(static row => DocumentNode.Map(row, 0, 0)).Where(row => !exclude.Items.Any(
            entry => entry.Members.All(member => Text(row.Find(member.Name)!).Trim('"') == Text(member.Value).Trim('"'))));

        Assert.Equal(expected.Select(Text), new Core.Scheduling.Matrix(axes, exclude).Rows().Select(Text));
    });

    [Fact]
    public void A_failure_in_the_clean_up_of_a_child_is_named_in_its_parent()
    {
        var end = new FlowCluster().Submit("{tasks:[{id:r, run:{tasks:[{id:a, echo(1)}], finally:[{id:f, echo(bad)}]}}]}").End();

        Assert.Equal("1 of 2 succeeded, 1 failed. f: BAD: no", end.Tasks[0].Failure!.Message);
    }

    [Fact]
    public void A_concatenation_is_measured_before_it_is_made()
    {
        var values = new JsonArray([.. Enumerable.Range(0, 100_000).Select(static _ => (JsonNode)"a")]);

        var outcome = BuiltinTools.Run("builtin:concat",
            new JsonObject { ["values"] = values, ["separator"] = new string('-', 1_000_000) });

        Assert.Equal(ToolFailureCode.ResultTooLarge, outcome.Failure!.Code);
        Assert.Contains("at least 99999100000 bytes", outcome.Failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("7", 1)]
    [InlineData("[1,2,3]", 4)]
    [InlineData("""{"a":"x,[y]:{\"z\\","b":[]}""", 6)]
    [InlineData("\"open, never closed\\", 1)]
    public void The_size_of_json_counts_its_values_and_names_and_not_what_is_in_its_texts(string json, int values) =>
        Assert.Equal((2 * json.Length) + (values * JsonSize.OfValue), JsonSize.InMemory(Encoding.UTF8.GetBytes(json)));
}
