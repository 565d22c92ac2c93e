using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>What followers are shown, made from what changed, beside what a look at everything gives.</summary>
public sealed class FollowedViewTests
{
    private const string Document = """
        {"name":"f","tasks":[
          {"id":"a","tool":"builtin:delay","arguments":{"ms":50}},
          {"id":"b","tool":"builtin:concat","arguments":{"values":["$OUTPUT[a]","x"]}},
          {"id":"c","tool":"builtin:fail","arguments":{"message":"no"},"retry":{"max_attempts":3,"backoff_ms":40},"depends_on":["a"]},
          {"id":"d","tool":"builtin:echo","arguments":{"value":1},"depends_on":["c"]},
          {"id":"e","tool":"builtin:echo","arguments":{"value":1},"depends_on":["d"]}]}
        """;

    [Fact]
    public void Only_tasks_that_changed_are_shown_anew_and_the_view_is_that_of_all()
    {
        var cluster = new KernelCluster(3);
        var submit = KernelCluster.Submission(Document);
        cluster.Begin(1, submit);
        var (hashers, before, shared, steps) = (new ViewHasher(), new Dictionary<NodeId, WorkflowView>(), 0, 0);
        for (var ms = 0; ms < 600; ms++, cluster.RunFor(1))
        {
            foreach (var (node, replica) in cluster.Replicas)
            {
                if (replica.Find(submit.Id) is not { Run: { } run } cells) continue;
                var (followed, whole) = (WorkflowViews.OfWatched(cells, run, AckLevel.K), WorkflowViews.Of(cells, run, AckLevel.K));
                Assert.Equal(whole.Fingerprint(), hashers.Of(followed));
                Assert.Equal(
                    whole.Tasks.Select(static task => task.Attempts.Count), followed.Tasks.Select(static task => task.Attempts.Count));
                if (before.TryGetValue(node, out var last))
                    shared += followed.Tasks.Zip(last.Tasks).Count(static pair => ReferenceEquals(pair.First, pair.Second));
                (before[node], steps) = (followed, steps + 1);
            }
        }

        Assert.Equal(WorkflowState.Partial, before[new NodeId(1)].State);
        Assert.InRange(shared, 4 * steps, 5 * steps);
    }
}
