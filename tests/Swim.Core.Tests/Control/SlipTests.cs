using System.Text;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class SlipTests
{
    [Theory]
    [InlineData("foreach:[1], echo(1), aggregate:sum", ".aggregate", "${{ sum($RESULTS) }}")]
    [InlineData("foreach:[1], echo(1), aggregate:`sum($RESULTS)`", ".aggregate", "${{ sum($RESULTS) }}")]
    [InlineData("foreach:[1], echo(1), fallback:{n:`$RESULTS.size()`}", ".fallback.n", "${{ $RESULTS.size() }}")]
    [InlineData("echo(1), when:`$STATE[b] == 'failed'`", ".when", "Did you mean 'FAILED'?")]
    [InlineData("echo(1), when:`true && ('OK' != $STATE[b])`", ".when", "never 'OK'")]
    [InlineData("echo(1), when:`$STATE[b] in ['FAILED', 'CANCELED']`", ".when", "Did you mean 'CANCELLED'?")]
    [InlineData("echo(1), when:`'$INPUT.s' == 'false'`", ".when", "outside the quotes")]
    [InlineData("echo(1), until:true, timeout:2s", ".timeout", "'max_rounds', or put the task in a group")]
    [InlineData("foreach:[1], echo(1), complete:any", ".complete", "Did you mean 'first'?")]
    [InlineData("echo(1), depends_on:[b], run_if:always", ".run_if", "Did you mean 'all_done'?")]
    [InlineData("tool:`builtin:sum`, arguments:{values:[`x$SECRET[tok]`]}", ".arguments.values[0]", "\"x$SECRET[tok]\"")]
    public void What_is_certainly_wrong_is_refused_with_the_right_spelling(string task, string path, string says)
    {
        var error = Assert.Single(Loose.Read(With(task)).Errors);
        Assert.Equal("$.tasks[1]" + path, error.Path);
        Assert.Contains(says, error.Message);
    }

    [Theory]
    [InlineData("echo(`${{ secrets.tok }}`)", "write $SECRET[tok].")]
    [InlineData("echo(`Bearer $SECRETS[tok]`)", "write $SECRET[tok].")]
    [InlineData("echo([`$SECRET.tok`])", "write $SECRET[tok].")]
    [InlineData("foreach:[1], echo(`${SECRET[tok]}`)", "write $SECRET[tok].")]
    [InlineData("foreach:[1], echo(`{{item}}`)", "'{{item}}' is text")]
    [InlineData("foreach:[1], tasks:[{id:x, echo(`${ITEM}`)}]", "'${ITEM}' is text")]
    [InlineData("foreach:[1], echo(1), aggregate:total", "gives the text 'total'")]
    [InlineData("echo(1), depends_on:[b], when:`$STATE[b] == 'FAILED'`", "run_if: all_done")]
    [InlineData("echo(1), depends_on:[b], when:`$STATE[b] != 'SUCCEEDED'`", "run_if: all_done")]
    public void What_would_give_a_wrong_result_is_a_mistake(string task, string says) =>
        Assert.Contains(says, Assert.Single(WorkflowMistakes.Of(Read(task))).Message);

    [Theory]
    [InlineData("foreach:[3.9, 3.10], echo($ITEM)", "3.10 in 'foreach' becomes 3.1.")]
    [InlineData("echo(1), when:`$OUTPUT[b] == '$INPUT.s'`", "outside the quotes")]
    public void What_may_be_intended_gets_a_warning(string task, string says)
    {
        Assert.Empty(WorkflowMistakes.Of(Read(task)));
        Assert.Contains(says, Assert.Single(WorkflowWarnings.Of(Read(task))));
    }

    [Theory]
    [InlineData("echo(`$SECRET[tok] $$SECRET[tok] ${SECRET} {{item}} sum($INPUT)`)")]
    [InlineData("foreach:[{price:17.10}], echo([$ITEM, `${ITEM}`]), aggregate:`$GROUP.failed/$GROUP.total`, fallback:sum")]
    [InlineData("echo(1), when:`$STATE[b] == 'FAILED'`")]
    [InlineData("echo(1), when:`$STATE[b] == 'FAIL' + 'ED' || 'x' + $STATE[b] == 'xFAILED'`")]
    [InlineData("echo(1), depends_on:[b], run_if:all_done, when:`$STATE[b] == 'FAILED'`")]
    [InlineData("echo(1), depends_on:[b], run_if:none_failed, when:`$STATE[b] == 'SKIPPED'`")]
    public void What_makes_sense_gets_neither(string task)
    {
        Assert.Empty(WorkflowMistakes.Of(Read(task)));
        Assert.Empty(WorkflowWarnings.Of(Read(task)));
    }

    [Fact]
    public void A_stored_document_is_not_refused()
    {
        var stored = Encoding.UTF8.GetString(Loose.Canonical(With("foreach:[1], echo(1), aggregate:total, when:`$STATE[b] == 'FAILED'`")));
        Assert.Empty(WorkflowReader.FromCanonical(Encoding.UTF8.GetBytes(stored.Replace("total", "sum").Replace("FAILED", "bad"))).Errors);
    }

    [Fact]
    public void A_failure_names_a_secret_as_it_was_written() => Assert.Contains(
        "$SECRET[tok] gives a string: correct it.",
        new FlowCluster().Submit(With("tool:`builtin:sum`, arguments:{values:[$SECRET[tok]]}")).End().Tasks[1].Failure!.Message);

    private static string With(string task) => $"{{tasks:[{{id:b, echo(1)}}, {{id:t, {task}}}]}}";

    private static WorkflowDefinition Read(string task)
    {
        var reading = Loose.Read(With(task));
        Assert.Empty(reading.Errors);
        return reading.Definition!;
    }
}
