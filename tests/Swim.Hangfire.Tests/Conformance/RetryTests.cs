using Hangfire.Server;

namespace Swim.Hangfire.Tests.Conformance;

public abstract class RetryTests(Engine engine) : Suite(engine)
{
    [Fact]
    public async Task A_job_fails_after_its_attempts_and_sees_each_retry_count()
    {
        var id = await RunAsync(() => FailAlways(Tag, null!), Failed);
        Assert.Equal(["0", "1", "2"], Events);
        Assert.Equal("2", ParameterOf(id, "RetryCount"));
    }

    [Fact]
    public async Task A_requeued_job_keeps_its_retry_count()
    {
        var id = await RunAsync(() => FailAlways(Tag, null!), Failed);
        Jobs.Requeue(id);
        await SeeAsync("2", 2);
        await ReachAsync(id, Failed);
        Assert.Equal(["0", "1", "2", "2"], Events);
    }

    [Fact]
    public async Task A_job_is_retried_ten_times_by_default()
    {
        var id = Jobs.Enqueue(() => FailByDefault(Tag));
        await WaitForReasonAsync(id, Scheduled, " of 10");
        Jobs.Delete(id);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_retry_runs_after_its_delay()
    {
        await RunAsync(() => RetrySoon(Tag));
        Assert.Equal(["ran", "ran"], Events);
    }

    [Fact]
    public async Task A_waiting_retry_is_listed_with_its_due_time()
    {
        var earliest = DateTime.UtcNow + Tomorrow;
        var id = await RunAsync(() => RetryTomorrow(Tag), Scheduled);
        Assert.InRange(DueTimeOf(id), earliest.AddSeconds(-1), DateTime.UtcNow.AddSeconds(1) + Tomorrow);
        Assert.Contains(id, Read(static connection => connection.GetAllItemsFromSet("retries")));
    }

    [Fact]
    public async Task A_waiting_retry_can_be_rescheduled_and_requeued()
    {
        var (id, later) = (await RunAsync(() => RetryTomorrow(Tag), Scheduled), DateTimeOffset.UtcNow.AddDays(9));
        Assert.True(Jobs.Reschedule(id, later));
        AssertNear(later.UtcDateTime, DueTimeOf(id));
        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);
    }

    [Fact]
    public async Task A_waiting_retry_can_be_deleted_and_requeued()
    {
        var id = await RunAsync(() => RetryTomorrow(Tag), Scheduled);
        Assert.True(Jobs.Delete(id));
        Assert.Equal(Deleted, Host.StateOf(id));
        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);
    }

    [Fact]
    public async Task OnlyOn_retries_only_the_listed_exceptions()
    {
        await RunAsync(() => TimeOutThenFail(Tag), Failed);
        Assert.Equal(["ran", "ran"], Events);
    }

    [Fact]
    public async Task A_job_can_be_deleted_after_its_attempts_and_then_requeued()
    {
        var id = Jobs.Schedule(() => DeleteOnFailure(Tag), Tomorrow);
        var child = Jobs.ContinueJobWith(id, () => Work.Nothing(), JobContinuationOptions.OnlyOnDeletedState);
        Jobs.Requeue(id);
        await ReachAsync(child, Succeeded);
        Assert.Equal(Deleted, Host.StateOf(id));
        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);
    }

    [Theory]
    [InlineData("Größe ${{ x }} $OUTPUT[job]")]
    [InlineData("")]
    public async Task A_failed_job_records_its_exception(string message)
    {
        var data = StateOf(await RunAsync(() => Work.Throw(message), Failed)).Data;
        Assert.Equal(("System.InvalidOperationException", message), (data["ExceptionType"], data["ExceptionMessage"]));
        Assert.Contains("Work.Throw", data["ExceptionDetails"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancellation_that_nobody_requested_is_a_failure()
    {
        var id = await RunAsync(() => Cancel(), Failed);
        Assert.Equal("System.OperationCanceledException", StateOf(id).Data["ExceptionType"]);
    }

    [Fact]
    public async Task A_generic_exception_with_a_huge_message_is_retried()
    {
        await RunAsync(() => FailOddly(Tag), Failed);
        Assert.Equal(["ran", "ran"], Events);
    }

    [AutomaticRetry(Attempts = 2, DelaysInSeconds = [0])]
    public static void FailAlways(string tag, PerformContext context)
    {
        Work.Record(tag, $"{context.GetJobParameter<int>("RetryCount")}");
        throw new InvalidOperationException();
    }

    public static void FailByDefault(string tag) => throw new InvalidOperationException(tag);

    [AutomaticRetry(DelaysInSeconds = [1])]
    public static void RetrySoon(string tag) => Work.FailFirst(tag);

    [AutomaticRetry(DelaysInSeconds = [86_400])]
    public static void RetryTomorrow(string tag) => Work.FailFirst(tag);

    [AutomaticRetry(DelaysInSeconds = [0], OnlyOn = [typeof(TimeoutException)])]
    public static void TimeOutThenFail(string tag) =>
        throw (Probe.Of(tag).Add("ran") == 1 ? new TimeoutException() : new InvalidOperationException());

    [AutomaticRetry(Attempts = 0, OnAttemptsExceeded = AttemptsExceededAction.Delete)]
    public static void DeleteOnFailure(string tag) => Work.FailFirst(tag);

    [AutomaticRetry(Attempts = 0)]
    public static void Cancel() => throw new OperationCanceledException();

    [AutomaticRetry(Attempts = 1, DelaysInSeconds = [0])]
    public static void FailOddly(string tag)
    {
        Work.Record(tag, "ran");
        throw new ÜberException<int>(string.Concat(Enumerable.Repeat("a🏊", 40_000)));
    }

    private sealed class ÜberException<T>(string message) : Exception(message);

    public sealed class OnHangfire(HangfireEngine engine) : RetryTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimEngine engine) : RetryTests(engine), IClassFixture<SwimEngine>;
}
