using Swim.Node.Web.Graphs;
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

    private static V1.Task Of(string id, params string[] after) => new() { Id = id, Tool = "a:b", DependsOn = { after } };

    private static string Words(TaskGroup group) => $"{Graph.TitleOf(group)} after {string.Join(' ', group.After)}";
}
