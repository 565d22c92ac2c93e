namespace Swim.Application.Tests.Jobs;

public sealed class InputTests
{
    [Fact]
    public async Task The_input_of_a_run_and_the_arguments_of_its_tasks_can_be_read()
    {
        await using var cluster = Clusters.Mailing(out _, options: new() { Nodes = 3 });
        var flow = Flow.Step((Mailer m, Receipt order) => m.Send(order.Order, "de"))
            .Select(sent => new Letter("ada", sent.Locale)).Then(Flow.Step((Mailer m, Letter letter) => m.Write(letter)));

        var run = (await cluster.Client.StartAsync(flow, new Receipt(7, "en"))).Workflow;
        await run.ResultAsync();

        for (var node = 0; node < 3; node++)
        {
            var there = cluster.ClientOf(node).Workflow(run.Id);
            Assert.Equal(new Receipt(7, "en"), await there.InputAsync<Receipt>());
            Assert.Equal(new Letter("ada", "de"), await there.ArgumentsAsync<Letter>("write-1"));
        }
    }

    [Fact]
    public async Task Each_attempt_has_its_own_arguments_and_secrets_stay_names()
    {
        await using var cluster = Clusters.Mailing(out _);
        var run = await cluster.Client.StartAsync("""
            tasks:
              - id: each
                foreach: [x, y]
                tool: mail:bounce
                retry: { max_attempts: 2 }
                arguments: { item: $ITEM, try: "${{ $RUN.attempt }}", token: "Bearer $SECRET[api]" }
              - { id: later, tool: "mail:any", run_if: all_done, depends_on: [wait], arguments: { value: "$OUTPUT[wait]" } }
              - { id: wait, wait_for: { event: never } }
            """);
        await cluster.SettleAsync();

        Assert.Equal((2, """{"item":"y","token":"Bearer $SECRET[api]","try":2}"""), await ArgumentsAsync("each.1", 0));
        Assert.Equal((1, """{"item":"x","token":"Bearer $SECRET[api]","try":1}"""), await ArgumentsAsync("each.0", 1));
        Assert.Contains("no attempt 3", (await Assert.ThrowsAsync<SwimException>(() => ArgumentsAsync("each.0", 3))).Message);
        Assert.Equal("ARGUMENTS_NOT_KNOWN", (await Assert.ThrowsAsync<SwimException>(() => ArgumentsAsync("later", 0))).Code);
        Assert.Equal("TASK_NOT_FOUND", (await Assert.ThrowsAsync<SwimException>(() => ArgumentsAsync("latter", 0))).Code);
        Assert.Null(await run.InputAsync<Receipt>());

        async Task<(int, string)> ArgumentsAsync(string task, int attempt)
        {
            var given = await cluster.Client.GetInputAsync(new() { WorkflowId = run.Id, TaskId = task, Attempt = attempt });
            return (given.Attempt, given.ArgumentsJson);
        }
    }
}
