using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class SharedEventTests
{
    private const string First = "{id:a, wait_for:{event:go}}";
    private const string Wait = "wait_for:{event:go}";
    private const string Ask = "wait_for:{event:approval}";

    [Theory]
    [InlineData($"tasks:[{First}, {{id:x, depends_on:[a], echo(1)}}, {{id:b, depends_on:[x], {Wait}}}]")]
    [InlineData($"tasks:[{{id:b, depends_on:[x], {Wait}}}, {{id:x, echo($OUTPUT[a])}}, {First}]")]
    [InlineData($"stages:[{{id:one, tasks:[{First}]}}, {{id:two, depends_on:[one], tasks:[{{id:b, {Wait}}}]}}]")]
    [InlineData($"stages:[{{id:one, parallelism:sequential, tasks:[{First}, {{id:b, {Wait}}}]}}]")]
    [InlineData($"tasks:[{{id:g, tasks:[{First}]}}, {{id:h, depends_on:[g], foreach:[1,2], tasks:[{{id:b, {Wait}}}]}}]")]
    [InlineData($"tasks:[{First}], finally:[{{id:b, wait_for:{{event:go, timeout:1s}}}}]")]
    [InlineData($"tasks:[{{id:a, {Wait}, until:`$OUTPUT[a] == 1`}}, {{id:b, depends_on:[a], {Wait}}}]")]
    [InlineData("tasks:[{id:l, foreach:[1], tasks:[{id:a, wait_for:{event:`go-$ITEM`}},"
        + "{id:b, depends_on:[a], wait_for:{event:`go-$ITEM`}}]}]")]
    public void The_second_of_two_waits_for_one_event_is_named(string document) =>
        Assert.Matches("^Task 'b': one signal 'go.*' would complete both this wait and 'a'", Assert.Single(ErrorsOf(document)));

    [Theory]
    [InlineData($"tasks:[{First}, {{id:b, {Wait}}}]")]
    [InlineData($"tasks:[{First}, {{id:b, depends_on:[a], wait_for:{{event:other}}}}]")]
    [InlineData($"tasks:[{First}, {{id:x, depends_on:[a], run_if:any_failed, echo(1)}}, {{id:b, depends_on:[x], {Wait}}}]")]
    [InlineData($"tasks:[{First}, {{id:b, depends_on:[a], {Wait}, until:`$OUTPUT[b] == 2`}}]")]
    [InlineData($"tasks:[{{id:g, until:`$OUTPUT[g] == 2`, tasks:[{First}], output:$OUTPUT[a]}}]")]
    [InlineData($"tasks:[{{id:l, foreach:[1,2], {Wait}}}]")]
    [InlineData("tasks:[{id:l, foreach:[1,2], max_concurrency:1, wait_for:{event:`go-$INDEX`}}]")]
    [InlineData("tasks:[{id:l, foreach:[1], wait_for:{event:`go-$ITEM`}},"
        + "{id:m, depends_on:[l], foreach:[2], wait_for:{event:`go-$ITEM`}}]")]
    public void Waits_that_each_ask_or_are_side_by_side_are_accepted(string document) => Assert.Empty(ErrorsOf(document));

    [Fact]
    public void A_loop_whose_elements_take_turns_needs_an_event_for_each() => Assert.Contains(
        "such as 'go-$INDEX'", Assert.Single(ErrorsOf($"tasks:[{{id:l, foreach:[1,2], max_concurrency:1, {Wait}}}]")));

    [Theory]
    [InlineData($"{{id:l, foreach:[1,2], {Ask}}}")]
    [InlineData($"{{id:l, foreach:$INPUT, tasks:[{{id:g, tasks:[{{id:w, {Ask}}}]}}]}}")]
    [InlineData($"{{id:l, matrix:{{x:[1,2]}}, {Ask}}}")]
    [InlineData($"{{id:l, foreach:[1,2], tasks:[{{id:w, {Ask}, until:`$OUTPUT[w].approved`}}]}}")]
    [InlineData("{id:l, foreach:[1,2], wait_for:{event:go, approval:true}}")]
    [InlineData("{id:l, foreach:[1,2,1], wait_for:{event:`approval-$ITEM`}}")]
    [InlineData("{id:l, foreach:[1,2], wait_for:{event:`approval-$INPUT.id`}}")]
    [InlineData("{id:l, foreach:[1,2], wait_for:{event:`approval-${{ $RUN.id }}`}}")]
    [InlineData("{id:x, echo(1)}, {id:l, foreach:[1,2], wait_for:{event:`approval-$OUTPUT[x]`}}")]
    [InlineData("{id:l, foreach:[1,2], tasks:[{id:m, foreach:$ITEM, wait_for:{event:`approval-$INDEX`}}]}")]
    [InlineData("{id:l, foreach:[1,2], tasks:[{id:m, foreach:[3,4], wait_for:{event:`approval-$ITEM`}}]}")]
    [InlineData("{id:l, foreach:[1,2], input:7, run:{tasks:[{id:w, wait_for:{event:`approval-$INPUT`}}]}}")]
    public void An_approval_that_the_elements_of_a_loop_share_is_rejected(string tasks) =>
        Assert.Contains("in every element of the loop. Give each element its own event", Assert.Single(ErrorsOf($"tasks:[{tasks}]")));

    [Theory]
    [InlineData($"{{id:a, {Ask}}}, {{id:b, {Ask}}}")]
    [InlineData($"{{id:a, {Ask}, when:`$INPUT > 1`}}, {{id:b, {Ask}, when:`$INPUT > 2`}}")]
    [InlineData($"{{id:a, {Ask}, when:`$INPUT.x || $INPUT.y`}}, {{id:b, {Ask}, when:`!$INPUT.x`}}")]
    [InlineData($"{{id:a, {Ask}, until:`$OUTPUT[a].ok`}}, {{id:b, depends_on:[a], {Ask}, until:`$OUTPUT[b].ok`}}")]
    [InlineData($"{{id:g, tasks:[{{id:a, {Ask}}}]}}, {{id:r, run:{{tasks:[{{id:b, {Ask}}}]}}}}")]
    public void Two_approvals_with_one_name_are_rejected(string tasks) =>
        Assert.Contains("Give each wait its own event, such as 'approval-2'", Assert.Single(ErrorsOf($"tasks:[{tasks}]")));

    [Theory]
    [InlineData($"{{id:l, foreach:[1], {Ask}}}")]
    [InlineData("{id:l, foreach:[1,2], wait_for:{event:approval, approval:false}}")]
    [InlineData("{id:l, foreach:[1,2], wait_for:{event:`approval-$INDEX`}}")]
    [InlineData("{id:l, foreach:[1,2], tasks:[{id:x, echo($ITEM)}, {id:w, wait_for:{event:`approval-$OUTPUT[x]`}}]}")]
    [InlineData("{id:l, foreach:[1,2], tasks:[{id:m, foreach:$ITEM, wait_for:{event:`approval-$ITEM`}}]}")]
    [InlineData("{id:l, foreach:[1,2], input:$ITEM, run:{tasks:[{id:w, wait_for:{event:`approval-$INPUT`}}]}}")]
    [InlineData($"{{id:l, foreach:[1,2], tasks:[{{id:w, {Ask}, until:`$OUTPUT[w].id == $ITEM`}}]}}")]
    [InlineData($"{{id:a, {Ask}}}, {{id:b, depends_on:[a], run_if:any_failed, {Ask}}}")]
    [InlineData($"{{id:a, {Ask}}}, {{id:b, when:`$STATE[a] == 'FAILED'`, {Ask}}}")]
    [InlineData($"{{id:a, {Ask}, when:`$INPUT > 1`}}, {{id:b, {Ask}, when:`$INPUT <= 1`}}")]
    [InlineData($"{{id:a, {Ask}, when:`$INPUT.x && $INPUT.to == 'eu'`}}, {{id:b, {Ask}, when:`($INPUT.to == 'us')`}}")]
    [InlineData($"{{id:x, echo(1), when:`$INPUT.x`}}, {{id:a, depends_on:[x], {Ask}}},"
        + $"{{id:g, when:`!$INPUT.x`, tasks:[{{id:b, {Ask}}}]}}")]
    [InlineData($"{{id:a, {Ask}, until:`$OUTPUT[a].by == 'ada'`}}, {{id:b, {Ask}, until:`$OUTPUT[b].by == 'bob'`}}")]
    public void Approvals_that_no_signal_answers_together_are_accepted(string tasks) => Assert.Empty(ErrorsOf($"tasks:[{tasks}]"));

    [Fact]
    public void A_stored_document_with_a_shared_approval_keeps_its_meaning()
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{{id:l, foreach:[1,2], {Ask}}}], output:$OUTPUT[l]}}");
        cluster.Signal("approval", "true");
        Loose.Equal("[true,true]", cluster.End().Output);
    }

    [Fact]
    public void A_long_chain_with_many_events_reports_its_first_mistakes()
    {
        var chain = Enumerable.Range(1, 5_000).Select(static at => $"{{id:t{at}, depends_on:[t{at - 1}], wait_for:{{event:e{at % 200}}}}}");
        Assert.Equal(20, ErrorsOf($"tasks:[{{id:t0, echo(1)}}, {string.Join(',', chain)}]").Count);
    }

    [Theory]
    [InlineData("{due:`2027-01-01T08:00:00`}", 1)]
    [InlineData("{due:`2027-01-01T08:00:00+01:00`}", 0)]
    [InlineData("", 0)]
    public void A_time_of_the_input_that_lacks_its_offset_is_named_at_once(string input, int count)
    {
        var warnings = WorkflowWarnings.Of(Read("tasks:[{id:g, tasks:[{id:w, wait_for:{time:$INPUT.due}}]}]"), Loose.Bytes(input)).ToList();
        Assert.Equal(count, warnings.Count);
        Assert.All(warnings, static warning => Assert.Matches("^Task 'w' will fail.*2027-01-01T08:00:00.*offset", warning));
    }

    private static List<string> ErrorsOf(string document) => [.. WorkflowMistakes.Of(Read(document)).Select(static error => error.Message)];

    private static WorkflowDefinition Read(string document)
    {
        var reading = Loose.Read($"{{{document}}}");
        Assert.Empty(reading.Errors);
        return reading.Definition!;
    }
}
