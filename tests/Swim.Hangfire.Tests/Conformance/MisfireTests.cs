using Swim.Hangfire.Jobs;
using Swim.Hangfire.Recurring;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>A misfire takes over a minute, so these cases check the adapter's decision without an engine.</summary>
public sealed class MisfireTests
{
    [Theory]
    [InlineData(MisfireHandlingMode.Relaxed, 600, new[] { 2 })]
    [InlineData(MisfireHandlingMode.Strict, 600, new[] { 0, 1, 2 })]
    [InlineData(MisfireHandlingMode.Ignorable, 600, new int[0])]
    [InlineData(MisfireHandlingMode.Relaxed, 30, new[] { 0, 1, 2 })]
    [InlineData(MisfireHandlingMode.Ignorable, 30, new[] { 0, 1, 2 })]
    public void The_mode_decides_which_occurrences_run_after_waiting_for_a_worker(MisfireHandlingMode mode, int now, int[] running)
    {
        var latest = At(2);
        var payload = new RecurringPayload("id", new MethodCall("Type", "Method", null, null, null), "UTC", null, mode);
        var entry = new RecurringEntry(payload, "* * * * * *") { LastExecution = latest.Time.AddSeconds(0.1), LastJobId = latest.JobId };
        Assert.Equal(running, Enumerable.Range(0, 3).Where(second => !At(second).IsSkipped(entry, At(now).Time)));

        static Occurrence At(int second) => Occurrence.At("id", DateTime.UnixEpoch.AddSeconds(second));
    }
}
