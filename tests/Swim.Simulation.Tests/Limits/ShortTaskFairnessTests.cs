using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Workloads;
using Xunit;

namespace Swim.Simulation.Tests.Limits;

/// <summary>Tasks are so short that every slot serves several of them between two regular updates of a planner's bids.</summary>
public sealed class ShortTaskFairnessTests
{
    private const int Nodes = 6;

    [Fact]
    [Trait("Speed", "Slow")]
    public void A_key_keeps_its_share_while_it_runs_out_of_tasks_at_one_planner_after_another()
    {
        var (cluster, starts) = (new SealingCluster(Nodes, adjust: static world => world.Archiving = null), new StartLog());
        cluster.Run(6);
        cluster.Simulator.World.Observers.Add(starts);
        var (places, large) = (cluster.Simulator.Draw("places"), new HashSet<WorkflowId>());
        var (startsOfSmall, total) = (0, 0);
        for (var round = 0; round < 3; round++)
        {
            // The slots are taken until every planner has the tasks of both keys.
            Submit(0, count: cluster.Nodes.Sum(static node => node.Scheduler!.Slots), ms: 1_000, "\"blocker\"");
            cluster.Run(0.5);
            starts.Workflows.Clear();
            foreach (var node in Enumerable.Range(0, Nodes))
            {
                Submit(node, count: 80, ms: 5, "\"small\"");
                large.Add(Submit(node, count: 30 * (node + 1), ms: 5, """{"key": "large", "weight": 3}"""));
            }

            cluster.Run(3);
            var contested = starts.Workflows[..(starts.Workflows.FindLastIndex(large.Contains) + 1)];
            (startsOfSmall, total) = (startsOfSmall + contested.Count(id => !large.Contains(id)), total + contested.Count);
        }

        Assert.InRange((double)startsOfSmall / total, 0.225, 0.275);

        WorkflowId Submit(int node, int count, int ms, string fairness)
        {
            var tasks = Enumerable.Range(0, count)
                .Select(index => $$"""{"id": "t{{index}}", "tool": "builtin:delay", "arguments": {"ms": {{ms + (index % 5)}} } }""");
            var json = $$"""{"fairness": {{fairness}}, "tasks": [{{string.Join(',', tasks)}}]}""";
            var submit = SealingCluster.Submission(LocalKeys.Draw(cluster.Nodes[node], places), json);
            cluster.Nodes[node].Ask(submit, static reply => Assert.IsType<Submitted>(reply));
            return submit.Id;
        }
    }

    private sealed class StartLog : IObserver
    {
        public List<WorkflowId> Workflows { get; } = [];

        public void OnTaskStarted(int node, StartTask task) => Workflows.Add(task.Attempt.Workflow);
    }
}
