using System.Threading.Channels;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Swim.Client.Tests.Fakes;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests;

/// <summary>Sending a request again must not harm a call to a server that is merely slow. Time passes only when a test says so.</summary>
public sealed class HedgingTests : IDisposable
{
    private readonly GrpcChannel _unusedChannel = GrpcChannel.ForAddress(FakeNode.NobodyAt().Uri);
    private readonly Probes _probes = new();
    private readonly ManualClock _clock = new();
    private readonly Channel<PendingCall> _sent = Channel.CreateUnbounded<PendingCall>();

    public void Dispose() => _unusedChannel.Dispose();

    [Theory]
    [InlineData(0, 0, 5)]
    [InlineData(20, 0, 25)]
    [InlineData(0, 1 << 20, 13)]
    public async Task The_delay_allows_for_the_requested_wait_and_for_the_upload(int waitSeconds, int bytes, int expectedSeconds)
    {
        _ = Start(waitSeconds, bytes);

        Assert.Equal(expectedSeconds, (await _clock.NextTimerAsync()).Delay.TotalSeconds, precision: 2);
    }

    [Fact]
    public async Task The_response_to_the_original_wins_if_it_follows_closely()
    {
        var (result, original) = await StartOverdueAsync();
        (await AwaitCopyAsync()).Respond("already done");
        await _clock.NextTimerAsync();

        original.Respond("done");

        Assert.Equal("done", await result);
    }

    [Fact]
    public async Task The_response_to_a_copy_counts_if_the_original_then_times_out()
    {
        var (result, original) = await StartOverdueAsync();
        (await AwaitCopyAsync()).Respond("already done");
        await _clock.NextTimerAsync();

        original.Headers.SetException(new RpcException(new Status(StatusCode.DeadlineExceeded, "")));

        Assert.Equal("already done", await result);
    }

    [Fact]
    public async Task Rejected_copies_leave_the_original_open_and_are_limited()
    {
        var (result, original) = await StartOverdueAsync(rounds: 3);
        for (var round = 1; round < 3; round++)
        {
            var copy = await AwaitCopyAsync();
            copy.Body.SetException(round == 1
                ? FakeNode.Refusal(StatusCode.ResourceExhausted, "BUSY", "Later.", retryable: true)
                : new RpcException(new Status(StatusCode.Unknown, "A proxy has failed.")));
            copy.Headers.SetResult([]);
            await _clock.FireAsync();
            await copy.Disposed.Task;
        }

        original.Respond("done");

        Assert.Equal("done", await result);
        Assert.Equal((0, 0), (_sent.Reader.Count, _clock.Pending));
    }

    [Fact]
    public async Task A_frozen_server_gets_no_copy()
    {
        _probes.IsFrozen = true;
        var (result, original) = await StartOverdueAsync();
        for (var round = 1; round < 4; round++) await _clock.FireAsync();

        original.Respond("done");

        Assert.Equal("done", await result);
        Assert.Equal(0, _sent.Reader.Count);
    }

    [Fact]
    public async Task A_response_that_has_begun_is_not_requested_again()
    {
        var result = Start();
        var original = await NextCallAsync();
        original.Headers.SetResult([]);
        await _clock.FireAsync();

        original.Body.SetResult("done");

        Assert.Equal("done", await result);
        Assert.Equal(0, _sent.Reader.Count);
    }

    private async Task<(Task<string> Result, PendingCall Original)> StartOverdueAsync(int rounds = 4)
    {
        var result = Start(rounds: rounds);
        await _clock.FireAsync();
        return (result, await NextCallAsync());
    }

    // Ends the grace period after the probe, and leaves the timer of the copy unfired.
    private async Task<PendingCall> AwaitCopyAsync()
    {
        await _clock.FireAsync();
        await _clock.NextTimerAsync();
        return await NextCallAsync();
    }

    private Task<string> Start(int waitSeconds = 0, int bytes = 0, int rounds = 4)
    {
        var options = new SwimClientOptions { Clock = _clock, RoundsMax = rounds };
        var method = new Method<SubmitWorkflowRequest, string>(
            MethodType.Unary, "service", "method", new(static _ => [], SubmitWorkflowRequest.Parser.ParseFrom), Marshallers.StringMarshaller);
        var context = new ClientInterceptorContext<SubmitWorkflowRequest, string>(method, null, default);
        return new HedgingInterceptor(_unusedChannel.Intercept(_probes), options, TimeSpan.FromSeconds(waitSeconds), static _ => { })
            .AsyncUnaryCall(new SubmitWorkflowRequest { Document = new string('x', bytes) }, context, (_, _) => Send()).ResponseAsync;
    }

    private AsyncUnaryCall<string> Send()
    {
        var call = new PendingCall();
        _sent.Writer.TryWrite(call);
        return new(call.Body.Task, call.Headers.Task, static () => default, static () => [], call.Disposed.SetResult);
    }

    private Task<PendingCall> NextCallAsync() => _sent.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));

    private sealed class Probes : Interceptor
    {
        public bool IsFrozen { get; set; }

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            TRequest request,
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
        {
            var response = new TaskCompletionSource<TResponse>();
            if (!IsFrozen) response.SetException(FakeNode.Refusal(StatusCode.NotFound, "KEY_NOT_FOUND", "No such key."));
            return new(response.Task, Task.FromResult(Metadata.Empty), static () => default, static () => [], static () => { });
        }
    }

    private sealed class PendingCall
    {
        public TaskCompletionSource<Metadata> Headers { get; } = new();

        public TaskCompletionSource<string> Body { get; } = new();

        public TaskCompletionSource Disposed { get; } = new();

        public void Respond(string body)
        {
            Headers.SetResult([]);
            Body.SetResult(body);
        }
    }

    /// <summary>Hands each timer to the test, which can thus wait until the code has set it.</summary>
    private sealed class ManualClock : TimeProvider
    {
        private readonly Channel<(TimeSpan, Action)> _timers = Channel.CreateUnbounded<(TimeSpan, Action)>();

        public int Pending => _timers.Reader.Count;

        public Task<(TimeSpan Delay, Action Fire)> NextTimerAsync() => _timers.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));

        public async Task FireAsync() => (await NextTimerAsync()).Fire();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _timers.Writer.TryWrite((dueTime, () => callback(state)));
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
