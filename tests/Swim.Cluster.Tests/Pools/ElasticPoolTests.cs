using Swim.Cluster.Tests.OwnCode;
using Xunit;

namespace Swim.Cluster.Tests.Pools;

public sealed class ElasticPoolTests
{
    private static readonly string Worker = PoolCluster.Command("worker");

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_pool_grows_to_its_maximum_while_tasks_wait_and_shrinks_to_its_minimum()
    {
        await using var cluster = await PoolCluster.WithPoolAsync($"{Worker}, max: 3, idle_timeout: 1s, env: {{ COLOUR: red }}");
        var runs = await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => cluster.BeginAsync("p:hold")));
        await cluster.UntilLoggedAsync(1304, "holding red", times: 3);
        Assert.Contains("swim_pool_processes{pool=\"p\"} 3", await cluster.MetricsAsync());

        cluster.Write("go");
        var tasks = await Task.WhenAll(runs.Select(TestApp.EndOfAsync));
        await cluster.UntilLoggedAsync(1301, times: 2);

        Assert.All(tasks, static task => Assert.Equal(V1.TaskState.Succeeded, task.State));
        Assert.Contains((await cluster.RunAsync("p:id")).OutputJson, tasks.Select(static task => task.OutputJson));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_task_that_crashes_its_process_is_poisoned_and_costs_no_other_process_an_attempt()
    {
        await using var cluster = await PoolCluster.WithPoolAsync($"{Worker}, min: 2");
        var other = await cluster.BeginAsync("p:hold");
        await cluster.UntilLoggedAsync(1304, "holding");
        var grandchild = (await cluster.RunAsync("p:spawn")).OutputJson;

        Assert.Equal("POISONED", (await cluster.RunAsync("p:crash")).Error.Code);

        cluster.Write("go");
        Assert.Null((await TestApp.EndOfAsync(other)).Error);
        Assert.Equal((1, 3), (cluster.Logged(1304, "holding"), cluster.Logged(1302, "exit code 137")));
        await PoolCluster.UntilGoneAsync(grandchild);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_task_that_shares_its_process_with_one_that_crashes_it_is_not_poisoned()
    {
        await using var cluster = await PoolCluster.WithPoolAsync($"{PoolCluster.Command("shared")}, max: 1");
        var bystander = await cluster.BeginAsync("p:hold");
        await cluster.UntilLoggedAsync(1304, "holding");

        var killer = await cluster.BeginAsync("p:crash");
        await cluster.UntilLoggedAsync(1302, "exit code 137", times: 2);
        await cluster.UntilLoggedAsync(1302, "exit code 137", times: 3);
        Assert.Equal("POISONED", (await TestApp.EndOfAsync(killer)).Error.Code);

        cluster.Write("go");
        var task = await TestApp.EndOfAsync(bystander);
        Assert.Equal(V1.TaskState.Succeeded, task.State);
        Assert.InRange(task.Attempt, 2, 4);
    }

    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Counter", "swim_pool_exits_total")]
    public async Task A_process_whose_handler_hangs_is_replaced_and_the_next_ends_with_its_node()
    {
        await using var cluster = await PoolCluster.WithPoolAsync(Worker);
        var first = (await cluster.RunAsync("p:id")).OutputJson;

        Assert.Equal("TIMEOUT", (await cluster.RunAsync("p:hang")).Error.Code);
        var second = (await cluster.RunAsync("p:id")).OutputJson;

        Assert.NotEqual(first, second);
        Assert.Contains("swim_pool_exits_total{pool=\"p\",reason=\"Hung\"} 1", await cluster.MetricsAsync());
        Assert.True(Directory.Exists($"/proc/{second}/cwd/"));
        await cluster.Nodes.StopNodeAsync(0);
        await Task.WhenAll(PoolCluster.UntilGoneAsync(first), PoolCluster.UntilGoneAsync(second));
    }

    [Theory]
    [InlineData("command: no-such-program", 1302, "there is no program 'no-such-program'")]
    [InlineData("command: [sh, -c, 'echo no licence >&2; exit 3']", 1302, "exit code 3, last output: no licence")]
    [InlineData("command: [sleep, 300], start_timeout: 1s", 1303, "did not connect")]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_program_that_is_no_worker_is_explained_and_tried_again(string fields, int number, string text)
    {
        await using var cluster = await PoolCluster.WithPoolAsync(fields);

        await cluster.UntilLoggedAsync(number, text, times: 2);

        Assert.Equal("1", (await cluster.RunAsync("builtin:echo", "arguments: { value: 1 }")).OutputJson);
    }
}
