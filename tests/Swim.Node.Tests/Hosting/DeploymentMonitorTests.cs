using Microsoft.Extensions.Logging.Abstractions;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;
using Swim.Node.Startup;
using Swim.Node.Tests.Disk;
using Xunit;

namespace Swim.Node.Tests.Hosting;

public sealed class DeploymentMonitorTests
{
    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task The_watch_survives_a_failed_allocation_and_still_reports_a_lost_directory()
    {
        using var directory = new TemporaryDirectory();
        using var disk = LinuxDisk.OpenDirectory(directory.Path);
        var watch = new DeploymentMonitor(new NodeOptions { DataDirectory = directory.Path }, disk, new DeploymentLog(NullLogger.Instance));
        var reports = new List<Exception>();
        foreach (var file in Directory.GetFiles(directory.Path)) File.Delete(file);

        // The watch finds the loss at once, before it needs the membership loop.
        await watch.RunAsync(membership: null!, Report, CancellationToken.None).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(2, reports.Count);
        Assert.Contains("was deleted or moved", reports[1].Message, StringComparison.Ordinal);

        void Report(Exception loss)
        {
            reports.Add(loss);
            if (reports.Count == 1) throw new InsufficientMemoryException();
        }
    }
}
