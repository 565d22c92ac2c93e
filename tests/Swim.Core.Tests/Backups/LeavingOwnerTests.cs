using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Backups;

public sealed class LeavingOwnerTests
{
    [Fact]
    public void A_backup_is_rejected_while_a_leaving_member_with_the_only_copy_is_down()
    {
        var cluster = new KernelCluster(2, replicas: 1);
        var job = KernelCluster.Submission("""{"tasks":[{"id":"a","wait_for":{"delay":"1h"}}]}""");
        var backup = new BackupCommand(job.Bucket, 0);
        cluster.RunFor(2_000);
        Assert.IsType<Submitted>(cluster.Ask(1, job));
        var owner = (int)cluster.Replicas[new NodeId(1)].Placement!.Map.HomeOwners(job.Bucket)[0].Value;
        cluster.IsLost = static (from, to, _) => from != to;
        cluster.SetLeaving(owner, true);
        cluster.Kill(owner);
        cluster.CatchUp();

        Assert.Equal(BackupCompletenessChecker.OwnersMissingCode, Assert.IsType<Refused>(cluster.Ask(3 - owner, backup)).Code);
    }
}
