using System.Text;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>A node that is no owner passes a large submission on, over a link that takes six seconds for it.</summary>
public sealed class ThinLinkTests
{
    private const int TransferMs = 6_000;
    private const string Job = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";

    [Fact]
    public void The_answer_to_a_large_submission_is_awaited_and_only_one_more_owner_is_asked()
    {
        var (reply, copies) = Submit();
        Assert.IsType<Submitted>(reply);
        Assert.Equal(2, copies);
    }

    private static (Reply? Reply, int Copies) Submit()
    {
        var cluster = new KernelCluster(4);
        cluster.RunFor(2_000);
        var placement = cluster.Replicas.Values.First().Placement!;
        var input = Encoding.UTF8.GetBytes($"\"{new string('x', 64_000)}\"");
        var small = KernelCluster.Submission(Job);
        var large = Enumerable.Range(0, 100).Select(static key => $"large-{key}")
            .Select(key => small with { Id = WorkflowId.FromKey("default", key, small.Definition.Span, input), Key = key, Input = input })
            .First(job => !placement.ActingOwners(Buckets.BucketOf(job.Id.Place)).Contains(new NodeId(1)));
        var underWay = new List<(NodeId To, PeerMessage Message)>();
        cluster.IsLost = (_, to, message) =>
        {
            if (message is not Forward { Command: SubmitCommand }) return false;
            underWay.Add((to, message));
            return true;
        };
        var command = cluster.Begin(1, large);
        cluster.RunFor(TransferMs);
        cluster.Give(1, (int)underWay[0].To.Value, underWay[0].Message);
        cluster.RunFor(500);
        return (cluster.AnswerTo(command), underWay.Count);
    }
}
