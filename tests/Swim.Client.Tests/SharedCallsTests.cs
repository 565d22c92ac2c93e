using System.Diagnostics;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Swim.Client.Tests.Fakes;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests;

/// <summary>Concurrent jobs share calls, but each has the outcome of a call of its own. Time passes only when a test says so.</summary>
public sealed class SharedCallsTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _clock = new();
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _unstick = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private FakeNode _node = null!;
    private SwimClient _client = null!;

    private List<(EnqueueJobRequest[] Jobs, string? Trace)> Calls => [.. _node.Answers.Enqueued.Where(call => call.Jobs[0].Key != "held")];

    public async Task InitializeAsync()
    {
        _node = await FakeNode.StartAsync();
        _node.Answers.Enqueue = (job, _) => AnswerAsync(job);
        _client = new SwimClient(_node.Options() with { Clock = _clock, RoundsMax = 1 });
    }

    public async Task DisposeAsync()
    {
        _release.TrySetResult();
        _unstick.TrySetResult();
        await _node.DisposeAsync();
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task A_lone_job_leaves_at_once()
    {
        foreach (var key in new[] { "a", "b", "c" }) Assert.Equal(key, (await EnqueueAsync(key)).WorkflowId);

        Assert.Equal([1, 1, 1], Calls.Select(call => call.Jobs.Length));
    }

    [Fact]
    public async Task Concurrent_jobs_share_calls_and_get_their_own_responses()
    {
        HoldTwoCalls();
        var keys = Enumerable.Range(0, 150).Select(n => $"job-{n}").ToList();
        var jobs = keys.ConvertAll(key => EnqueueAsync(key));
        _release.SetResult();

        Assert.Equal(keys.Select(key => ResponseOf(key)), await Task.WhenAll(jobs));
        Assert.Equal([50, 100], Calls.Select(call => call.Jobs.Length).Order());
    }

    [Fact]
    public async Task Some_jobs_never_wait_for_others()
    {
        HoldTwoCalls();
        _ = EnqueueAsync("waiting");

        await EnqueueAsync("keyed", job => job.KeyIsGenerated = false);
        await EnqueueAsync("large", job => job.ArgumentsJson = new string(' ', 20_000));
        await EnqueueAsync("continuation", job => job.After = FakeNode.WorkflowId);
        await EnqueueAsync("awaited", job => job.WaitMs = 1);
        await EnqueueAsync("majority", job => job.Consistency = "majority");

        Assert.Equal(["keyed", "large", "continuation", "awaited", "majority"], Calls.Select(call => call.Jobs.Single().Key));
    }

    [Fact]
    public async Task A_job_does_not_wait_long_for_slow_calls()
    {
        HoldTwoCalls();

        Assert.Equal("a", (await AdvanceUntilAsync(EnqueueAsync("a"))).WorkflowId);
    }

    [Theory, InlineData("invalid"), InlineData("busy")]
    public async Task A_rejected_job_gets_the_error_of_a_call_of_its_own(string key)
    {
        var alone = await Assert.ThrowsAsync<SwimException>(() => EnqueueAsync(key));
        HoldTwoCalls();
        var (rejected, neighbor) = (EnqueueAsync(key), EnqueueAsync("a"));
        _release.SetResult();

        var shared = await Assert.ThrowsAsync<SwimException>(() => rejected);

        Assert.Equal((alone.Code, alone.Message, alone.Retryable), (shared.Code, shared.Message, shared.Retryable));
        Assert.Equal(alone.RetryAfter, shared.RetryAfter);
        Assert.Equal("a", (await neighbor).WorkflowId);
        Assert.Equal([1, 2], Calls.Select(call => call.Jobs.Length));
    }

    [Fact]
    public async Task Only_the_job_that_a_busy_node_rejects_fails_over()
    {
        await using var other = await FakeNode.StartAsync();
        other.Answers.Enqueue = (job, _) => Task.FromResult(ResponseOf(job.Key));
        _client.Dispose();
        _client = new SwimClient(other.Options(_node.Address) with { Clock = _clock, ServerTimeout = Patience });
        HoldTwoCalls();
        var jobs = new[] { EnqueueAsync("busy"), EnqueueAsync("a") };
        _release.SetResult();

        Assert.Equal(["busy", "a"], (await Task.WhenAll(jobs)).Select(response => response.WorkflowId));
        Assert.Equal("busy", other.Answers.Enqueued.Single().Jobs.Single().Key);
    }

    [Fact]
    public async Task Each_job_is_sent_alone_if_the_shared_call_is_rejected()
    {
        _node.Answers.Before = _ => throw FakeNode.Refusal(StatusCode.PermissionDenied, "PERMISSION_DENIED", "No batches.");
        HoldTwoCalls();
        var jobs = new[] { EnqueueAsync("a"), EnqueueAsync("b") };
        _release.SetResult();

        Assert.Equal([ResponseOf("a"), ResponseOf("b")], await Task.WhenAll(jobs));
        Assert.Equal([2, 1, 1], Calls.Select(call => call.Jobs.Length));
    }

    [Fact]
    public async Task Cancellation_ends_only_its_own_job()
    {
        using CancellationTokenSource early = new(), late = new();
        _node.Answers.Gate = _unstick.Task;
        HoldTwoCalls();
        var (unsent, sent, kept) = (EnqueueAsync("a", cancel: early.Token), EnqueueAsync("b", cancel: late.Token), EnqueueAsync("c"));

        await early.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => unsent);
        _release.SetResult();
        await _node.Answers.Called.Task.WaitAsync(Patience);
        await late.CancelAsync();
        Assert.Equal(late.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sent)).CancellationToken);
        _unstick.SetResult();

        Assert.Equal("c", (await kept).WorkflowId);
        Assert.Equal(["b", "c"], Calls.Single().Jobs.Select(job => job.Key));
    }

    [Fact]
    public async Task A_stuck_job_does_not_hold_up_the_others()
    {
        HoldTwoCalls();
        var (stuck, neighbor) = (EnqueueAsync("stuck"), EnqueueAsync("a"));
        _release.SetResult();

        Assert.Equal("a", (await AdvanceUntilAsync(neighbor)).WorkflowId);
        Assert.False(stuck.IsCompleted);
        _unstick.SetResult();
        Assert.Equal("stuck", (await stuck).WorkflowId);
    }

    [Fact]
    public async Task A_slow_shared_call_still_delivers_the_warnings_of_the_jobs_that_it_has_stored()
    {
        var resent = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        _node.Answers.Enqueue = (job, isShared) => isShared || job.Key == "held" ? AnswerAsync(job) : AnswerAgainAsync(job);
        HoldTwoCalls();
        var jobs = new[] { EnqueueAsync("stuck"), EnqueueAsync("a") };
        _release.SetResult();

        await AdvanceUntilAsync(resent.Task);
        _unstick.SetResult();

        Assert.Equal([ResponseOf("stuck"), ResponseOf("a")], await Task.WhenAll(jobs));

        async Task<SubmitWorkflowResponse> AnswerAgainAsync(EnqueueJobRequest job)
        {
            resent.TrySetResult(true);
            await _unstick.Task;
            return new SubmitWorkflowResponse { WorkflowId = job.Key, Existing = true };
        }
    }

    [Fact]
    public async Task Each_job_has_its_own_trace_and_the_call_has_none()
    {
        HoldTwoCalls();
        var activity = new Activity("first").Start();
        var traced = EnqueueAsync("a");
        activity.Dispose();
        using var second = new Activity("second").Start();
        var other = EnqueueAsync("b");
        _release.SetResult();
        await Task.WhenAll(traced, other);

        var (jobs, trace) = Calls.Single();
        Assert.Null(trace);
        Assert.Equal([$"{activity.TraceId}", $"{second.TraceId}"], jobs.Select(job => job.Traceparent.Split('-')[1]));
    }

    [Fact]
    public async Task A_caller_that_blocks_does_not_hold_up_the_others()
    {
        using var bothResumed = new Barrier(2);
        HoldTwoCalls();
        var jobs = new[] { MeetAsync("a"), MeetAsync("b") };
        _release.SetResult();

        Assert.All(await Task.WhenAll(jobs), Assert.True);

        Task<bool> MeetAsync(string key) => EnqueueAsync(key).ContinueWith(
            _ => bothResumed.SignalAndWait(Patience), default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    [Fact]
    public async Task Disposing_of_the_client_ends_the_waiting_jobs()
    {
        HoldTwoCalls();
        var jobs = new[] { EnqueueAsync("stuck"), EnqueueAsync("stuck") };

        _client.Dispose();

        foreach (var job in jobs) await Assert.ThrowsAsync<ObjectDisposedException>(() => job);
    }

    private static SubmitWorkflowResponse ResponseOf(string key) =>
        new() { WorkflowId = key, SuggestedKey = $"after {key}", Warnings = { $"About {key}." } };

    private async Task<SubmitWorkflowResponse> AnswerAsync(EnqueueJobRequest job)
    {
        await (job.Key switch { "held" => _release.Task, "stuck" => _unstick.Task, _ => Task.CompletedTask });
        return job.Key switch
        {
            "invalid" => throw FakeNode.Refusal(StatusCode.InvalidArgument, "INVALID_ARGUMENT", "No such argument."),
            "busy" => throw FakeNode.Refusal(StatusCode.ResourceExhausted, "BUSY", "Later.", retryable: true, retryAfterMs: 700),
            _ => ResponseOf(job.Key),
        };
    }

    // Later jobs wait for each other until these calls are released.
    private void HoldTwoCalls() => _ = Task.WhenAll(EnqueueAsync("held"), EnqueueAsync("held"));

    private async Task<SubmitWorkflowResponse> EnqueueAsync(
        string key, Action<EnqueueJobRequest>? change = null, CancellationToken cancel = default)
    {
        var job = new EnqueueJobRequest { Handler = "shop:one", Key = key, KeyIsGenerated = true };
        change?.Invoke(job);
        using var span = new SubmissionSpan(job.Handler, default);
        return await _client.Caller.SubmitAsync(job, span, cancel).WaitAsync(Patience, CancellationToken.None).ConfigureAwait(false);
    }

    // The client starts its timers on other threads, so one large step could come too early.
    private async Task<T> AdvanceUntilAsync<T>(Task<T> task)
    {
        for (var step = 0; step < 200 && !task.IsCompleted; step++)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(20));
            await Task.WhenAny(task, Task.Delay(10));
        }

        return await task.WaitAsync(Patience);
    }
}
