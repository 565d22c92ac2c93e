using Swim.Core.Contract;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <content>An occurrence cancels runs that take a while to finish.</content>
public sealed partial class ScheduleTests
{
    [Fact]
    public void An_occurrence_cancels_all_open_runs_before_it_waits_for_any_of_them()
    {
        var slowCleanup = Loose.Canonical("{tasks: [{id: work, after(60000, work)}], finally: [{id: cleanup, after(5000, cleanup)}]}");
        var create = Saving(EveryTen with { Overlap = OverlapPolicy.CancelRunning }, takesMs: 0) with { Definition = slowCleanup };
        Assert.IsType<ScheduleShown>(_cluster.Ask(_door, create));
        Trigger("a");
        Trigger("b");
        Trigger("c");
        Until(9);
        Assert.Empty(_cluster.StopsMs);

        Until(11);

        Assert.Equal(3, _cluster.StopsMs.Count);
    }
}
