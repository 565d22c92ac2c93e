using Microsoft.Extensions.Time.Testing;
using Swim.Client.Buffers;
using Swim.Client.Handlers;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>The quota in these tests holds one result, and each attempt has two minutes left.</summary>
public sealed class LargeResultLimiterTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly V1.Assignment Report = new() { Tool = "a:report" };

    private readonly FakeTimeProvider _time = new();
    private readonly List<BufferLease> _leases = [];

    private LargeResultLimiter Limiter => field ??= new(256 << 20, _time);

    public void Dispose() => _leases.ForEach(static lease => lease.Close());

    [Fact]
    public async Task A_result_waits_until_a_slow_node_has_stored_the_previous_one()
    {
        await SerializeAsync();
        var next = ReserveAsync();

        _time.Advance(TimeSpan.FromSeconds(59));
        Assert.True(_leases[0].Current!.Quota.HasWaiters);
        _leases[0].Close();

        using var turn = await next.WaitAsync(Patience);
        Assert.Equal(0, _leases[1].Current!.BytesOfOthers);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Results_that_can_wait_no_longer_are_serialized_one_at_a_time(bool isStopped)
    {
        using var stop = new CancellationTokenSource();
        await SerializeAsync();
        var waiting = Enumerable.Range(0, 15).Select(_ => ReserveAsync(stop.Token)).ToList();

        if (isStopped) await stop.CancelAsync();
        else _time.Advance(TimeSpan.FromSeconds(60));

        while (waiting.Count > 0)
        {
            var next = await Task.WhenAny(waiting).WaitAsync(Patience);
            using var turn = await next;
            waiting.Remove(next);
            Assert.Equal(2L * 8 * LargeResultLimiter.BytesMax, _leases[0].Current!.Quota.Used);
            Assert.DoesNotContain(waiting, static other => other.IsCompleted);
        }
    }

    [Fact]
    public async Task A_result_that_is_slow_to_serialize_lets_the_next_one_proceed()
    {
        using var slow = await ReserveAsync();
        var next = ReserveAsync();
        Assert.False(next.IsCompleted);

        _time.Advance(TimeSpan.FromSeconds(3));

        using var turn = await next.WaitAsync(Patience);
    }

    private async Task SerializeAsync()
    {
        using var turn = await ReserveAsync();
        Limiter.OnSerialized(Report, LargeResultLimiter.BytesMax, _leases[^1]);
    }

    private Task<IDisposable?> ReserveAsync(CancellationToken stop = default)
    {
        _leases.Add(new BufferLease());
        return Limiter.ReserveAsync(Report, new object(), _leases[^1], TimeSpan.FromMinutes(2), stop).AsTask();
    }
}
