using Microsoft.Extensions.Time.Testing;
using Swim.Node.Api.Pages;
using Xunit;

namespace Swim.Node.Tests.Observability;

public sealed class RecentSnapshotTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void The_gauges_of_one_collection_share_a_snapshot_and_the_next_gets_a_new_one()
    {
        var asked = 0;
        var snapshot = new RecentSnapshot<string>(() => Task.FromResult($"{++asked}"), _time);

        Assert.Equal(("1", "1"), (snapshot.Read(), snapshot.Read()));
        _time.Advance(TimeSpan.FromMilliseconds(500));
        Assert.Equal("2", snapshot.Read());
    }

    [Fact]
    public async Task A_loop_that_stands_still_gives_no_old_value_and_is_not_asked_by_each_gauge()
    {
        var answers = new Queue<Task<string>>([Task.FromResult("old"), new TaskCompletionSource<string>().Task]);
        var snapshot = new RecentSnapshot<string>(answers.Dequeue, _time);
        Assert.Equal("old", snapshot.Read());

        var refreshed = snapshot.RefreshAsync();
        _time.Advance(TimeSpan.FromSeconds(2));
        await refreshed;

        Assert.Null(snapshot.Read());
    }
}
