using Swim.Node.Drawing;
using Swim.Node.Web.Graphs;
using Swim.Node.Web.Screens;
using Xunit;

namespace Swim.Node.Tests.Web;

public sealed class TaskGroupsTests
{
    [Fact]
    public void The_elements_of_a_loop_fold_and_keep_their_arrows()
    {
        var tasks = Enumerable.Range(0, 500).SelectMany(static at => new[] { Of($"read.{at}"), Of($"write.{at}", $"read.{at}") });
        Assert.Equal(["500 × read after ", "500 × write after read.0"], TaskGroups.Of([.. tasks]).Select(Words));
    }

    [Fact]
    public void Many_tasks_of_one_tool_fold_by_their_step()
    {
        var wide = Enumerable.Range(0, 10_000).Select(static at => Of($"t{at}")).ToList();
        var groups = TaskGroups.Of([.. wide, Of("sum", [.. wide.Select(static task => task.Id)])]);
        Assert.Equal(["10,000 × a:b after ", "sum after t0"], groups.Select(Words));
    }

    [Fact]
    public void A_long_chain_becomes_a_short_one_that_has_every_task()
    {
        var groups = TaskGroups.Of([Of("t0"), .. Enumerable.Range(1, 9_999).Select(static at => Of($"t{at}", $"t{at - 1}"))]);
        Assert.Equal((8, 10_000), (groups.Count, groups.Sum(static group => group.Tasks.Count)));
        Assert.Equal(groups.SkipLast(1).Select(static group => group.Id), groups.SelectMany(static group => group.After));
    }

    [Fact]
    public void The_steps_of_a_flow_keep_their_order_without_the_tasks_between_them()
    {
        V1.Task[] tasks =
        [
            Of("charge-1"), Echo("then-1", "charge-1"), Of("ask-1", "then-1"), Of("check-1", "then-1", "ask-1"),
            Echo("value-1", "check-1"), Echo("else-1", "charge-1"), Echo("value-2", "else-1"), Echo("chosen-1", "value-1", "value-2"),
            Of("ship-1", "chosen-1"),
        ];
        Assert.Equal(
            ["charge-1 after ", "ask-1 after charge-1", "check-1 after ask-1", "ship-1 after check-1 charge-1"],
            TaskGroups.Of(AuthoredTasks.Of(tasks)).Select(Words));

        tasks[1].State = V1.TaskState.Failed;
        Assert.Contains(AuthoredTasks.Of(tasks), static task => task.Id == "then-1");

        static V1.Task Echo(string id, params string[] after) => new(Of(id, after)) { Tool = "builtin:echo" };
    }

    [Theory, InlineData(7, false), InlineData(8, true), InlineData(30, true)]
    public void A_chain_goes_downward_where_it_would_not_fit(int steps, bool isDownward)
    {
        var groups = TaskGroups.Of([Of("t0"), .. Enumerable.Range(1, steps - 1).Select(static at => Of($"t{at}", $"t{at - 1}"))]);
        var graph = new Graph(groups, [.. groups.Select(static group => new GraphBox(group.Id, "", Look.Pending, null))]);
        Assert.Equal((true, isDownward), (graph.Fits, graph.Boxes[^1].Position.Y > graph.Boxes[0].Position.Y));
    }

    private static V1.Task Of(string id, params string[] after) => new() { Id = id, Tool = "a:b", DependsOn = { after } };

    private static string Words(TaskGroup group) => $"{Graph.TitleOf(group)} after {string.Join(' ', group.After)}";
}
