using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>
/// Tasks start when their own dependencies are done, and run side by side. Those that must overlap wait for an hour and are then cancelled,
/// so the speed of the machine does not matter. Times are measured by <c>bench.sh speedup</c>.
/// </summary>
public sealed class ParallelismTests
{
    private const string Short = "\"tool\":\"builtin:delay\",\"arguments\":{\"ms\":10}";
    private const string Long = "\"tool\":\"builtin:delay\",\"arguments\":{\"ms\":3600000}";

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public async Task Five_independent_tasks_run_at_the_same_time(int nodes)
    {
        string[] ids = ["t1", "t2", "t3", "t4", "t5"];
        var run = await UntilRunningAsync(nodes, string.Join(',', ids.Select(static id => $$"""{"id":"{{id}}",{{Long}}}""")), ids);
        Assert.Equal(1, run.Layers);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Two_tasks_of_the_third_layer_run_beside_one_of_the_first(int nodes)
    {
        const string Tasks = $$"""
            {"id":"t0",{{Long}}},{"id":"t1",{{Short}}},{"id":"t2",{{Short}}},{"id":"t3",{{Short}},"depends_on":["t1","t2"]},
            {"id":"t4",{{Long}},"depends_on":["t3"]},{"id":"t5",{{Long}},"depends_on":["t3"]}
            """;
        var run = await UntilRunningAsync(nodes, Tasks, ["t0", "t4", "t5"]);
        Assert.Equal(3, run.Layers);
        Assert.Equal(["t1", "t2", "t3"], IdsOf(run, TaskState.Succeeded));
    }

    // Gives the workflow as it was when exactly those tasks ran.
    private static async Task<Workflow> UntilRunningAsync(int nodes, string tasks, string[] running)
    {
        await using var cluster = await TestCluster.StartAsync(nodes);
        using var client = cluster.Client(0);
        var submitted = await client.SubmitAsync(new SubmitWorkflowRequest { Document = $$"""{"tasks":[{{tasks}}]}""", Format = "json" });
        var run = new Workflow();
        await TestCluster.UntilAsync($"{string.Join(", ", running)} run", async () =>
        {
            run = await client.GetAsync(submitted.WorkflowId);
            return IdsOf(run, TaskState.Running).SequenceEqual(running);
        });
        await client.CancelAsync(submitted.WorkflowId);
        return run;
    }

    private static IEnumerable<string> IdsOf(Workflow run, TaskState state) =>
        run.Tasks.Where(task => task.State == state).Select(static task => task.Id);
}
