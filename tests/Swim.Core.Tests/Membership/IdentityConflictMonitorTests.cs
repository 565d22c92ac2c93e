using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Membership;

public sealed class IdentityConflictMonitorTests
{
    [Fact]
    public void Only_the_members_whose_warnings_are_still_suppressed_are_stored()
    {
        var (monitor, outbox) = (new IdentityConflictMonitor(new SwimOptions()), new Outbox());

        foreach (var (member, minute) in new[] { (1, 0), (2, 4), (3, 6), (2, 7) })
            monitor.Report(Samples.Id(member), Samples.Meta(1), Samples.Meta(2), new Now(minute * TimeSpan.TicksPerMinute, 0), outbox);

        Assert.Equal((3, 2), (outbox.Items.OfType<IdentityConflict>().Count(), monitor.Count));
    }
}
