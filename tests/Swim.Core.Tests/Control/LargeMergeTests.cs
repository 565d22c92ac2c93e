using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Operations;
using Xunit;

namespace Swim.Core.Tests.Control;

/// <summary>Merges that move more bytes than a result or a record holds. Node 1 is alone on its side, and its results win.</summary>
public sealed class LargeMergeTests
{
    [Theory]
    [InlineData("accept", "[2,2,2]")]
    [InlineData("rerun", "[1,1,1]")]
    [Trait("Speed", "Long")]
    public void A_change_of_results_that_stay_in_the_child_reaches_those_who_used_them(string policy, string used)
    {
        var cluster = new FlowCluster { Ask = static node => $"{{n:{Math.Min(node, 2)}, text:`{new string('x', 750_000)}`}}" };
        cluster.SubmitToBothSides($$"""
            {on_winner_change:{{policy}}, output:$OUTPUT[a][2].n, tasks:[{id:a, foreach:[1,2,3], echo(ask)}, {id:w, wait_for:{event:e} },
             {id:b, depends_on:[w], foreach:$OUTPUT[a], echo($ITEM.n)}]}
            """).Signal("e", "1");
        Loose.Equal("2", cluster.End().Output);
        var end = cluster.Heal().End();
        Loose.Equal("1", end.Output);
        Loose.Equal(used, end.Tasks[2].Output);
        Assert.InRange(end.Tasks[0].OutputBytes, 1, 100);
        Assert.Equal(policy == "accept" ? ["a"] : [], end.Tasks[2].StaleInputs);
    }

    [Fact]
    public void Many_answers_to_replaced_results_are_spread_over_records()
    {
        var users = string.Join(',', Enumerable.Range(0, 10).Select(static at => $"{{id:u{at}, echo($OUTPUT[a])}}"));
        var cluster = new FlowCluster { Ask = static _ => "1" }.Submit($"{{on_winner_change:fail, tasks:[{{id:a, echo(ask)}}, {users}]}}");
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
        foreach (var replica in cluster.Nodes.Replicas.Values)
        {
            // As if each answer filled a quarter of a call.
            var budget = replica.Find(cluster.Id)!.OwningBucket!.Budget;
            replica.WatchWrites((cell, _) => budget.Spend(AnswersIn(cell.Payload) * TurnBudget.BytesMax / 4));
        }

        cluster.Ask = static _ => "2";
        cluster.Retry("a");
        Assert.All(cluster.Pass(1_000).End().Tasks.Skip(1), static task => Assert.Equal("WINNER_CHANGED", task.Failure!.Code));

        // Another owner may get these small cells in one batch, so only the planner's log shows the budget.
        var planner = cluster.Nodes.Replicas.Values.First().Placement!.ActingOwners(Buckets.BucketOf(cluster.Id.Place))[0];
        Assert.Equal(4, cluster.Nodes.LogOf((int)planner.Value).Max(static record => AnswersIn(record)));
    }

    private static int AnswersIn(ReadOnlyMemory<byte> bytes) => bytes.Span.Count("WINNER_CHANGED"u8);
}
