using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows;

/// <summary>References as people write them: what is stored of them, and what is refused with the right spelling.</summary>
public sealed class SubmittedReferencesTests
{
    private const string Input = """{"n":5,"Preis":5,"Preisübersicht":"alle","größe":1,"価格":{"税":2},"ज़मीन":3,"sum":7,"odd name":8,"host":"h"}""";

    [Theory]
    [InlineData("$INPUT.Preisübersicht", "$INPUT[\"Preisübersicht\"]")]
    [InlineData("<$INPUT.größe>", "<$INPUT[\"größe\"]>")]
    [InlineData("$INPUT.価格.税", "$INPUT[\"価格\"][\"税\"]")]
    [InlineData("So viel: $INPUT.ज़मीन.", "So viel: $INPUT[\"ज़मीन\"].")]
    [InlineData("$INPUT['odd name']", "$INPUT[\"odd name\"]")]
    [InlineData("$OUTPUT[echo].maße[0]/x", "$OUTPUT[echo][\"maße\"][0]/x")]
    // Text that only follows a name, and all that could be stored before, stays byte for byte.
    [InlineData("合計$INPUT.sum円です", "合計$INPUT.sum円です")]
    [InlineData("$OUTPUT[run].stdout件", "$OUTPUT[run].stdout件")]
    [InlineData("$INPUT.Preis für $INPUT[\"größe\"]", "$INPUT.Preis für $INPUT[\"größe\"]")]
    [InlineData("$OUTPUT[echo].list.0 $$OUTPUT[x] $$INPUT ü", "$OUTPUT[echo].list.0 $$OUTPUT[x] $$INPUT ü")]
    public void A_reference_is_stored_in_the_form_that_every_version_reads(string written, string stored) => Assert.Equal(stored, Stored(written));

    [Theory]
    [InlineData("$INPUT.Preisübersicht")]
    [InlineData("${OUTPUT[echo].x} $OUTPUT.echo $Output[echo]")]
    [InlineData("$OUTPUT[run].stdout.tar.gz")]
    [InlineData("${{ $OUTPUT[echo] }}")]
    public void What_is_stored_is_read_back_as_it_stands(string text)
    {
        var definition = WorkflowReader.FromCanonical(Encoding.UTF8.GetBytes(Document(text))).Definition;
        Assert.Equal(text, definition?.Find("use")!.Arguments["value"]!.GetValue<string>());
    }

    [Theory]
    [InlineData("$OUTPUT.echo.x", "write $OUTPUT[echo].x.")]
    [InlineData("${OUTPUT[echo].x}", "write $OUTPUT[echo].x.")]
    [InlineData("at $Output[echo].x/y", "write $OUTPUT[echo].x.")]
    [InlineData("$Output[echo] and", "'$Output[echo]' is not a valid reference: write $OUTPUT[echo].")]
    [InlineData("$OUTPUT[ echo ].x", "write $OUTPUT[echo].x.")]
    [InlineData("$OUTPUTS['run-3.8'].stdout", "write $OUTPUT[run-3.8].stdout.")]
    [InlineData("$OUPTUT.run-3.8.stdout", "write $OUTPUT[run-3.8].stdout.")]
    [InlineData("$OUTPUT[\"echo\"].x", "write $OUTPUT[echo].x.")]
    [InlineData("${{ OUTPUT.echo }}", "write $OUTPUT[echo].")]
    [InlineData("{{tasks.echo.outputs.result}}", "write $OUTPUT[echo].")]
    [InlineData("${{ steps.run.outputs.stdout }}", "write $OUTPUT[run].")]
    [InlineData("{{ outputs.run.stdout }}", "write $OUTPUT[run].stdout.")]
    [InlineData("${echo.output.x}", "write $OUTPUT[echo].")]
    [InlineData("${INPUT.n}", "write $INPUT.n.")]
    [InlineData("$INPUTS.n", "write $INPUT.n.")]
    [InlineData("$Input.größe", "write $INPUT.größe.")]
    [InlineData("{{inputs.parameters.n}}", "write $INPUT.n.")]
    [InlineData("${workflow.input.n}", "write $INPUT.n.")]
    public void A_misspelt_reference_that_names_something_is_refused_with_the_right_spelling(string text, string says)
    {
        var error = Assert.Single(Read(text).Errors);
        Assert.Equal((DocumentErrorCode.InvalidArgument, "$.tasks[3].arguments.value"), (error.Code, error.Path));
        Assert.Contains(says, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("OUTPUT=/tmp/x; sort > $OUTPUT; mv ${OUTPUT} $OUTPUT.old; echo ${OUTPUT[0]} ${OUTPUT%.x}")]
    [InlineData("$output.txt $Output[other] ${INPUTS.none} ${OUTPUT:-echo} ${echo} $echo.x $run")]
    [InlineData("{{ .State.Health }} {{ item.name }} ${{ secrets.KEY }} {{ tasks.other.outputs.x }} awk '{print $1}' $$ $")]
    [InlineData("echo `${input.host}` $input.host $output[echo] {{params.n}} {{input.n}}; cat > /tmp/$$input.n")]
    public void What_names_nothing_stays_text(string text) => Assert.Equal(text, Stored(text));

    [Theory]
    [InlineData("$$OUTPUT.echo.x", "$OUTPUT.echo.x")]
    [InlineData("$${OUTPUT[echo].x}!", "${OUTPUT[echo].x}!")]
    [InlineData("a $$Output[echo]", "a $Output[echo]")]
    [InlineData("$${{ $OUTPUT[run].stdout }}", "${{ $OUTPUT[run].stdout }}")]
    [InlineData("$$INPUTS.n", "$INPUTS.n")]
    public void Two_dollars_give_the_text(string written, string stored) => Assert.Equal(stored, Stored(written));

    [Fact]
    public void An_expression_needs_the_level_of_control_flow() =>
        Assert.Equal(2, Read("backup-${{ $OUTPUT[text] }}.tar.gz").Definition!.Level);

    [Theory]
    [InlineData("backup-$OUTPUT[text].tar.gz", "is a string. If '.tar.gz' is text, write \"${{ $OUTPUT[text] }}.tar.gz\".")]
    [InlineData("$OUTPUT[run].stdout-1.log", "${{ $OUTPUT[run].stdout }}-1.log")]
    [InlineData("$OUTPUT[run].exit_code.x", "$OUTPUT[run].exit_code is a number")]
    [InlineData("$OUTPUT[run].stdoutt", "$OUTPUT[run] has exit_code, stdout, stderr, stdout_base64, stderr_base64. Did you mean 'stdout'?")]
    [InlineData("$OUTPUT[echo].y", "$OUTPUT[echo] has x, list, maße, host.")]
    [InlineData("$OUTPUT[echo].list[1]", "$OUTPUT[echo].list is a list. Correct the path.")]
    [InlineData("$OUTPUT[echo].host.example.com", "${{ $OUTPUT[echo].host }}.example.com")]
    [InlineData("$INPUT.host.example.com", "${{ $INPUT.host }}.example.com")]
    [InlineData("$OUTPUT[echo].maße.x", "$OUTPUT[echo].maße is a list")]
    [InlineData("$OUTPUT[run.stdout]", "Did you mean '$OUTPUT[run].stdout'?")]
    [InlineData("$INPUT.hots", "Did you mean 'host'?")]
    [InlineData("$INPUT.Preisliste", "The input has no value at $INPUT.Preisliste")]
    public void A_path_that_can_never_be_there_is_refused(string text, string says)
    {
        var error = Assert.Single(Read(text).Errors);
        Assert.Equal("$.tasks[3].arguments.value", error.Path);
        Assert.Contains(says, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("It says $OUTPUT[run].stdout.")]
    [InlineData("It says $OUTPUT[run].stdout. Next")]
    [InlineData("$OUTPUT[run].stdout/hello.txt")]
    [InlineData("$OUTPUT[web].headers.content-type")]
    [InlineData("$OUTPUT[web].headers.set-cookie[0]")]
    [InlineData("$OUTPUT[echo].x.n")]
    [InlineData("$OUTPUT[echo].list.0")]
    public void A_path_that_may_be_there_is_accepted(string text) => Assert.Equal(text, Stored(text));

    [Fact]
    public void Without_its_input_a_document_is_judged_by_its_tasks_alone()
    {
        Assert.Empty(Read("$INPUT.any.thing ${INPUT.n}", null).Errors);
        Assert.NotEmpty(Read("$OUTPUT[text].any", null).Errors);
    }

    [Fact]
    public void The_output_of_the_workflow_is_read_by_the_same_rules()
    {
        const string Task = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":{"größe":1}}}],"output":["TEXT"]}""";
        var definition = ReadingSupport.ReadWell(Task.Replace("TEXT", "$OUTPUT[a].größe", StringComparison.Ordinal));
        Assert.Equal("$OUTPUT[a][\"größe\"]", definition.Output![0]!.GetValue<string>());
        Assert.Equal("$.output[0]", ReadingSupport.OnlyError(Task.Replace("TEXT", "$OUTPUT.a", StringComparison.Ordinal)).Path);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Outputs_handed_on_from_task_to_task_are_followed_in_linear_time()
    {
        const int Tasks = 20_000;
        var chain = Enumerable.Range(1, Tasks).Select(i => $$$"""{"id":"t{{{i}}}","tool":"builtin:echo","arguments":{"value":"$OUTPUT[t{{{i - 1}}}].a"}}""");
        var json = $$$"""{"tasks":[{"id":"t0","tool":"builtin:sum","arguments":{"values":[1]}},{{{string.Join(',', chain)}}}]}""";
        Assert.Contains("$OUTPUT[t0] is a number", ReadingSupport.Read(json).Errors[0].Message, StringComparison.Ordinal);
    }

    private static string Stored(string text)
    {
        var reading = Read(text);
        Assert.True(reading.Definition is not null, string.Join('\n', reading.Errors));
        return reading.Definition.Find("use")!.Arguments["value"]!.GetValue<string>();
    }

    private static WorkflowReading Read(string text, string? input = Input)
    {
        Assert.True(JsonDocumentReader.Read(Encoding.UTF8.GetBytes(Document(text))).TryGet(out var root, out _));
        return WorkflowReader.Read(root, new ReaderOptions { AllowShell = true, Input = input is null ? null : new RunInput(true, JsonNode.Parse(input)) });
    }

    private static string Document(string text) => $$$"""
        {"tasks":[{"id":"run","tool":"shell:exec","arguments":{"argv":["x"]}},
        {"id":"echo","tool":"builtin:echo","arguments":{"value":{"x":"$INPUT","list":[1],"maße":[2],"host":"h"}} },
        {"id":"text","tool":"builtin:concat","arguments":{"values":["2026"]}},
        {"id":"use","tool":"builtin:echo","arguments":{"value":{{{JsonValue.Create(text).ToJsonString()}}} } },
        {"id":"web","tool":"http:get","arguments":{"url":"http://x"}},
        {"id":"run-3.8","tool":"shell:exec","arguments":{"argv":["x"]}}]}
        """;
}
