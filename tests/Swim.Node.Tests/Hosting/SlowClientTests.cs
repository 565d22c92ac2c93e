using System.Buffers;
using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Swim.Client.Buffers;
using Swim.Core.State;
using Swim.Node.Calls;
using Xunit;

namespace Swim.Node.Tests.Hosting;

public sealed class SlowClientTests
{
    private const int Mib = 1 << 20;

    private readonly FakeTimeProvider _clock = new();
    private readonly LargeRequestLimiter _all;

    public SlowClientTests() => _all = new(new MemoryShares(256 * Mib), 256 * Mib) { Clock = _clock };

    [Theory]
    [InlineData(0, false, 120)]
    [InlineData(0, true, 5)]
    [InlineData(100, false, null)]
    [InlineData(100, true, 6)]
    [InlineData(70_000, true, null)]
    public void An_upload_is_aborted_if_it_stalls_or_is_slow_while_others_are_rejected(int bytesPerSecond, bool isNeeded, int? abortedAt)
    {
        using var upload = Begin();
        upload.OnArrived(3 * Mib);

        Assert.Equal(abortedAt, SecondsUntilAborted(upload, bytesPerSecond, () =>
        {
            using var other = Begin();
            if (isNeeded) Assert.Throws<RpcException>(() => other.OnArrived(100_000));
        }));
    }

    [Theory]
    [InlineData(0, 0, 120)]
    [InlineData(100, 0, null)]
    [InlineData(0, 8, 5)]
    [InlineData(0, 16, 1)]
    [InlineData(70_000, 16, null)]
    public void A_reader_is_aborted_sooner_as_unread_responses_accumulate(int bytesPerSecond, int mibOfOthers, int? abortedAt)
    {
        using TransferMonitor reader = Begin(), other = Begin();
        using IDisposable? response = reader.BeginResponse(20 * Mib), others = other.BeginResponse(mibOfOthers * Mib);

        Assert.Equal(abortedAt, SecondsUntilAborted(reader, bytesPerSecond, static () => { }));
    }

    [Fact]
    public void A_call_that_waits_for_the_node_is_never_aborted()
    {
        using var upload = Begin();
        upload.OnArrived(3 * Mib);
        upload.BeginWait();
        upload.EndWait(0);

        _clock.Advance(TimeSpan.FromMinutes(5));

        Assert.False(upload.IsAborted);
    }

    [Theory]
    [InlineData("application/json")]
    [InlineData("application/grpc")]
    public async Task A_response_counts_until_it_has_been_read_and_arrives_intact(string contentType)
    {
        var (network, sent, received) = (new Pipe(), new byte[Mib], new byte[Mib]);
        new Random(1).NextBytes(sent);
        var call = new DefaultHttpContext { Request = { ContentType = contentType }, Response = { Body = network.Writer.AsStream() } };

        var serving = _all.InvokeAsync(call, new("Read", Audience.Users), async http =>
        {
            if (contentType == "application/grpc") http.Response.BodyWriter.Write(sent);
            else await TransferMonitor.WriteAsync(http.Response, sent, default);
        });
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(2 * Mib, _all.UnreadResponses.Used);
        await network.Reader.AsStream().ReadExactlyAsync(received);
        await serving;

        Assert.True(sent.AsSpan().SequenceEqual(received));
        Assert.Equal(0, _all.UnreadResponses.Used);
    }

    [Fact]
    public async Task A_quota_serves_in_order_and_leaks_nothing_to_calls_that_have_gone()
    {
        var (quota, lease) = (new BufferQuota(100), new BufferLease());
        using var cancel = new CancellationTokenSource();
        var first = quota.Reserve(60);
        var cancelled = quota.ReserveAsync(60, cancel.Token).AsTask();
        var small = quota.ReserveAsync(10, default).AsTask();
        var oversized = quota.ReserveAsync(500, default).AsTask();
        Assert.Equal(60, quota.Used);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        (await small).Dispose();
        first.Dispose();
        lease.Close();
        lease.Replace(await oversized);

        Assert.Equal(0, quota.Used);
    }

    private TransferMonitor Begin() => new(_all, new DefaultHttpContext());

    private int? SecondsUntilAborted(TransferMonitor transfer, int bytesPerSecond, Action meanwhile)
    {
        for (var tick = 1; tick <= 400; tick++)
        {
            transfer.BeginWait();
            meanwhile();
            _clock.Advance(ClientPace.Tick);
            if (transfer.IsAborted) return (tick + 1) / 2;
            if (bytesPerSecond > 0) transfer.EndWait(bytesPerSecond / 2);
        }

        return null;
    }
}
