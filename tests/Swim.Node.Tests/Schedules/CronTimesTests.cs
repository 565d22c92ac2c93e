using Grpc.Core;
using Swim.Core.Workflows;
using Swim.Node.Schedules;
using Swim.V1;
using Xunit;

namespace Swim.Node.Tests.Schedules;

public sealed class CronTimesTests
{
    [Theory]
    [InlineData("30 2 * * *", "Europe/Berlin", "2024-03-30", "30T02:30+01:00 31T03:00+02:00 01T02:30+02:00")]
    [InlineData("30 2 * * *", "Europe/Berlin", "2024-10-26", "26T02:30+02:00 27T02:30+02:00 28T02:30+01:00")]
    [InlineData("0 * * * *", "Europe/Berlin", "2024-10-27T01:30", "27T02:00+02:00 27T02:00+01:00 27T03:00+01:00")]
    [InlineData("30 1 * * *", "america/new york", "2024-11-02", "02T01:30-04:00 03T01:30-04:00 04T01:30-05:00")]
    [InlineData("15 2 * * *", "Australia/Lord_Howe", "2024-10-05", "05T02:15+10:30 06T02:30+11:00 07T02:15+11:00")]
    [InlineData("@daily", "America/Santiago", "2024-09-06 12:00", "07T00:00-04:00 08T01:00-03:00 09T00:00-03:00")]
    [InlineData("0 0 13 * fri", "", "2024-08-08", "09T00:00+00:00 13T00:00+00:00 16T00:00+00:00")]
    [InlineData("0 0 0 L * ?", "utc", "2024-01-05T00:00Z", "31T00:00+00:00 29T00:00+00:00 31T00:00+00:00")]
    [InlineData("@every 90m", "Asia/Kathmandu", "2024-01-01T00:00Z", "01T07:15+05:45 01T08:45+05:45 01T10:15+05:45")]
    public void Ticks_follow_real_time_zones(string cron, string name, string after, string ticks)
    {
        var zone = CronTimes.ZoneOf(name, out _)!;
        var next = CronTimes.Of(cron, zone.Id)!.After(CronTimes.TimeOf(after, zone)!.Value).Take(3);
        Assert.Equal(ticks, string.Join(' ', next.Select(tick => CronTimes.TextOf(tick, zone).Remove(16, 3)[8..])));
    }

    [Theory]
    [InlineData("cron", "0 25 * * *", "Hours")]
    [InlineData("cron", "every day", "minute, hour")]
    [InlineData("cron", "H 2 * * *", "minute, hour")]
    [InlineData("cron", "0 0 30 2 *", "never occurs")]
    [InlineData("cron", "@every 10", "whole seconds")]
    [InlineData("time_zone", "Berlin", "Did you mean 'Europe/Berlin'?")]
    [InlineData("time_zone", "../../etc/hostname", "is not a time zone")]
    [InlineData("overlap", "quue", "Did you mean 'queue'?")]
    [InlineData("catch_up", "true", "latest, all, none")]
    [InlineData("catch_up_window", "2d", "up to 1d")]
    [InlineData("jitter", "5", "such as 30s")]
    public void A_wrong_setting_is_named(string field, string value, string words)
    {
        var request = new CreateScheduleRequest { Cron = " 0\t2 * *  * " };
        CreateScheduleRequest.Descriptor.FindFieldByName(field).Accessor.SetValue(request, value);
        var refusal = Assert.Throws<RpcException>(() => ScheduleMapping.TimingOf(request, TimeSpan.FromDays(1), 1_700_000_000_000));
        Assert.Contains(words, refusal.Status.Detail, StringComparison.Ordinal);
    }
}
