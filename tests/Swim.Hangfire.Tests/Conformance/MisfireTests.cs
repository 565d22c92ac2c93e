using Swim.Hangfire.Jobs;
using Swim.Hangfire.Recurring;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>A misfire takes over a minute, so these cases check the adapter's decision without an engine.</summary>
public sealed class MisfireTests
{
    private static readonly RecurringPayload Payload =
        new("id", new MethodCall("Type", "Method", null, null, null), "UTC", null, default) { SavedCron = "* * * * * *" };

    [Theory]
    [InlineData(MisfireHandlingMode.Relaxed, 600, new[] { 2 })]
    [InlineData(MisfireHandlingMode.Strict, 600, new[] { 0, 1, 2 })]
    [InlineData(MisfireHandlingMode.Ignorable, 600, new int[0])]
    [InlineData(MisfireHandlingMode.Relaxed, 30, new[] { 2 })]
    [InlineData(MisfireHandlingMode.Ignorable, 30, new[] { 2 })]
    [InlineData(MisfireHandlingMode.Relaxed, 4, new[] { 0, 1, 2 })]
    [InlineData(MisfireHandlingMode.Ignorable, 4, new[] { 0, 1, 2 })]
    public void The_mode_decides_which_occurrences_run_after_waiting_for_a_worker(MisfireHandlingMode mode, int now, int[] running)
    {
        var payload = Payload with { Misfire = mode };
        Assert.Equal(running, Enumerable.Range(0, 3).Where(second => !At(second).IsSkipped(payload, EntryOf(payload), At(now).Time)));
    }

    [Fact]
    public void A_waiting_occurrence_is_skipped_if_the_times_have_changed_but_not_if_only_the_method_has()
    {
        Assert.True(IsSkipped(Payload with { SavedCron = Cron.Yearly() }));
        Assert.True(IsSkipped(Payload with { TimeZoneId = "Asia/Tokyo" }));
        Assert.False(IsSkipped(Payload with { Call = Payload.Call with { Method = "Renamed" } }));

        static bool IsSkipped(RecurringPayload current) => At(2).IsSkipped(Payload, EntryOf(current), At(3).Time);
    }

    private static Occurrence At(int second) => Occurrence.At("id", DateTime.UnixEpoch.AddSeconds(second));

    private static RecurringEntry EntryOf(RecurringPayload payload) =>
        new(payload, payload.SavedCron!) { LastExecution = At(2).Time.AddSeconds(0.1), LastJobId = At(2).JobId };
}
