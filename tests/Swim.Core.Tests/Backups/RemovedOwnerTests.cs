using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Backups;

/// <summary>Two of three owners acknowledge a job and then fail. One of them is removed, so the other has the only copy.</summary>
public sealed class RemovedOwnerTests
{
    [Fact]
    public void A_backup_is_rejected_until_the_owner_with_the_only_copy_is_back()
    {
        var cluster = new KernelCluster(3);
        var job = KernelCluster.Submission(Loose.Json("{tasks: [{id: a, echo(1)}]}"));
        var backup = new BackupCommand(job.Bucket, 0);
        cluster.RunFor(2_000);
        cluster.Cut(1);
        Assert.IsType<Submitted>(cluster.Ask(2, job));
        cluster.Kill(2);
        cluster.Kill(3);
        cluster.Heal();
        cluster.Gone(3);
        cluster.RunFor(3_000);

        Assert.Equal(BackupCompletenessChecker.OwnersMissingCode, Assert.IsType<Refused>(cluster.Ask(1, backup)).Code);

        cluster.Revive(2);
        cluster.RunFor(3_000);
        Assert.Contains(Assert.IsType<BackupPage>(cluster.Ask(1, backup)).Frame.Cells, cell => cell.Key.Workflow == job.Id);
    }
}
