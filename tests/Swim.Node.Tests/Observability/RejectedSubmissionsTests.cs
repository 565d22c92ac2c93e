using System.Diagnostics.Metrics;
using Swim.Client;
using Swim.Core.Contract;
using Swim.Node.Observability;
using Xunit;

namespace Swim.Node.Tests.Observability;

public sealed class RejectedSubmissionsTests : IDisposable
{
    private readonly Meter _meter = new("test");
    private readonly SecondsClock _clock = new();
    private readonly RejectedSubmissions _rejections;

    public RejectedSubmissionsTests() => _rejections = new RejectedSubmissions(_meter, _clock);

    public void Dispose() => _meter.Dispose();

    [Theory]
    [InlineData("QUEUE_FULL")]
    [InlineData("TOO_MANY_WRITERS")]
    [InlineData("NAMESPACE_LIMIT")]
    public void A_limit_is_reported_at_once_and_for_30_seconds(string code)
    {
        _rejections.OnReply(new Refused(RefusalReason.ResourceExhausted, code, "It is full."));

        _clock.Seconds = 29;
        Assert.Equal($"New work was rejected with {code} in the last 30 seconds. It is full.", _rejections.Problem);
        _clock.Seconds = 30;
        Assert.Null(_rejections.Problem);
    }

    [Theory]
    [InlineData(RefusalReason.ResourceExhausted, "BUSY")]
    [InlineData(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE")]
    internal void A_transient_cause_is_reported_only_if_it_lasts(RefusalReason reason, string code)
    {
        Assert.All([0, 1, 4, 20, 40, 42], second => Assert.Null(RejectAt(second)));
        Assert.Contains(code, RejectAt(45), StringComparison.Ordinal);

        string? RejectAt(int second)
        {
            _clock.Seconds = second;
            _rejections.OnReply(new Refused(reason, code, "Try again."));
            return _rejections.Problem;
        }
    }

    [Theory]
    [InlineData(RefusalReason.AlreadyExists, "KEY_TAKEN")]
    [InlineData(RefusalReason.ResourceExhausted, "CALL_AHEAD")]
    internal void A_mistake_of_the_caller_is_not_reported(RefusalReason reason, string code)
    {
        for (; _clock.Seconds < 10; _clock.Seconds++) _rejections.OnReply(new Refused(reason, code, "No."));

        Assert.Null(_rejections.Problem);
    }

    [Fact]
    [Trait("Counter", "swim_submissions_rejected_total")]
    public async Task A_node_reports_the_submissions_that_it_rejects()
    {
        const string Job = "tasks: [{ id: a, tool: 'mail:send' }]";
        await using var node = await MeteredNode.StartAsync();
        await node.Client.SetNamespaceAsync(new() { Name = "default", Rate = "1/1h" });
        await node.Client.StartAsync(Job);
        Assert.Contains("\nswim_rejecting_work 0\n", await node.ScrapeAsync(), StringComparison.Ordinal);

        await Assert.ThrowsAsync<SwimException>(() => node.Client.StartAsync(Job));

        await node.ExpectAsync(1, "swim_rejecting_work");
        await node.ExpectAsync(1, "swim_submissions_rejected_total", "NAMESPACE_LIMIT");
    }

    private sealed class SecondsClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
