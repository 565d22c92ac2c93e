using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class WaitWarningTests
{
    private const string First = "{id:a, wait_for:{event:go}}";
    private const string Wait = "wait_for:{event:go}";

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
        Assert.Matches("^Task 'b': the event 'go.*' that meets an earlier wait", Assert.Single(WarningsOf(document)));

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
    public void Waits_that_each_ask_or_are_side_by_side_get_no_warning(string document) => Assert.Empty(WarningsOf(document));

    [Fact]
    public void A_loop_whose_elements_take_turns_needs_an_event_for_each() => Assert.Contains(
        "only the first element waits", Assert.Single(WarningsOf($"tasks:[{{id:l, foreach:[1,2], max_concurrency:1, {Wait}}}]")));

    [Fact]
    public void Each_follower_of_a_long_chain_with_many_events_is_found()
    {
        var chain = Enumerable.Range(1, 5_000).Select(static at => $"{{id:t{at}, depends_on:[t{at - 1}], wait_for:{{event:e{at % 200}}}}}");
        Assert.Equal(5_000 - 200, WarningsOf($"tasks:[{{id:t0, echo(1)}}, {string.Join(',', chain)}]").Distinct().Count());
    }

    [Theory]
    [InlineData("{due:`2027-01-01T08:00:00`}", 1)]
    [InlineData("{due:`2027-01-01T08:00:00+01:00`}", 0)]
    [InlineData("", 0)]
    public void A_time_of_the_input_that_lacks_its_offset_is_named_at_once(string input, int count)
    {
        var warnings = WarningsOf("tasks:[{id:g, tasks:[{id:w, wait_for:{time:$INPUT.due}}]}]", input);
        Assert.Equal(count, warnings.Count);
        Assert.All(warnings, static warning => Assert.Matches("^Task 'w' will fail.*2027-01-01T08:00:00.*offset", warning));
    }

    private static List<string> WarningsOf(string document, string input = "")
    {
        var reading = Loose.Read($"{{{document}}}");
        Assert.Empty(reading.Errors);
        return [.. WorkflowWarnings.Of(reading.Definition!, Loose.Bytes(input))];
    }
}
