using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication;

public sealed class StalledRepairTests
{
    [Fact]
    public void An_exchange_whose_answers_were_lost_begins_anew_although_the_peer_keeps_nudging()
    {
        var cluster = new KernelCluster(2);
        cluster.RunFor(1_000);
        cluster.Cut(2);
        var job = Loose.Json("{tasks:[{id:a, echo(1)}]}");
        var submissions = Enumerable.Range(0, 2 * Repairer.Window).Select(key => KernelCluster.Submission(job, $"{key}", AckLevel.Local));
        var ids = submissions.Select(submission => Assert.IsType<Submitted>(cluster.Ask(1, submission)).Id).ToList();
        cluster.RunFor(1_000);
        cluster.IsLost = static (_, to, message) => to.Value == 2 && message is RepairCells;
        cluster.Heal();
        cluster.RunFor(300);

        cluster.IsLost = static (_, _, message) => message is RepairCells { Request: 0 };
        for (var nudge = 0; nudge < 50; nudge++)
        {
            cluster.Give(1, 2, new RepairNudge(Bucket: 0, Whole: false));
            cluster.RunFor(300);
        }

        Assert.All(ids, id => Assert.NotNull(cluster.Replicas[new NodeId(2)].Find(id)));
    }
}
