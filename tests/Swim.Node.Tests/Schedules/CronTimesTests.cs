using Grpc.Core;
using Swim.Node.Grpc;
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
    [InlineData("30 1 * * *", "Europe/Dublin", "2025-03-29", "29T01:30+00:00 30T02:00+01:00 31T01:30+01:00")]
    [InlineData("0 12 * * *", "Pacific/Apia", "2011-12-29", "29T12:00-10:00 31T00:00+14:00 31T12:00+14:00")]
    [InlineData("*/30 2 27 10 *", "Europe/Berlin", "2024-10-27T02:10", "27T02:30+02:00 27T02:00+01:00 27T02:30+01:00")]
    [InlineData("30 2 * 3 0L", "Europe/Berlin", "2021-06-01", "27T03:00+02:00 26T03:00+02:00 31T03:00+02:00")]
    [InlineData("0 12 * 2 MON#5", "Europe/Berlin", "1990-01-01", "29T12:00+01:00 29T12:00+01:00 29T12:00+01:00")]
    [InlineData("0 0 30 2 MON", "Etc/UTC", "2024-02-20", "26T00:00+00:00 03T00:00+00:00 10T00:00+00:00")]
    public void Ticks_follow_real_time_zones(string cron, string name, string after, string ticks)
    {
        var zone = TimeZones.Find(name)!;
        var next = CronTimes.Of(cron, zone.Name)!.After(CronTimes.ParseTime(after, zone)!.Value).Take(3);
        Assert.Equal(ticks, string.Join(' ', next.Select(tick => CronTimes.Format(tick, zone).Remove(16, 3)[8..])));
    }

    [Theory]
    [InlineData("2024-10-27T02:30", "2024-10-27T02:30:00+02:00")]
    [InlineData("2024-10-27T02:30+01:00", "2024-10-27T02:30:00+01:00")]
    [InlineData("2024-03-31T02:30", "2024-03-31T03:00:00+02:00")]
    public void A_time_of_a_backfill_is_the_moment_of_its_tick(string given, string moment)
    {
        var zone = TimeZones.Find("Europe/Berlin")!;
        Assert.Equal(moment, CronTimes.Format(CronTimes.ParseTime(given, zone)!.Value, zone));
    }

    [Theory]
    [InlineData("Romance Standard Time", "Europe/Paris")]
    [InlineData("w. europe standard time", "Europe/Berlin")]
    [InlineData("India Standard Time", "Asia/Kolkata")]
    [InlineData("us/eastern", "US/Eastern")]
    [InlineData("EUROPE/OSLO", "Europe/Oslo")]
    [InlineData("etc/utc", "Etc/UTC")]
    [InlineData("posix/Europe/Berlin", "Europe/Berlin")]
    [InlineData("", "UTC")]
    public void A_zone_is_stored_under_its_IANA_name_and_read_under_any(string given, string stored)
    {
        var request = new CreateScheduleRequest { Cron = "@daily", TimeZone = given };
        Assert.Equal(stored, ScheduleMapping.TimingOf(request, TimeSpan.FromDays(1), 1_700_000_000_000).Zone);
        Assert.Equal(stored, CronTimes.Of("@daily", given)!.Zone);
    }

    [Theory]
    [InlineData("cron", "0 25 * * *", "Hours")]
    [InlineData("cron", "'0 2 * * *'", "starts with a quotation mark")]
    [InlineData("cron", "\uFEFF0 2 * * *", "contains U+FEFF")]
    [InlineData("cron", "every day", "minute, hour")]
    [InlineData("cron", "H 2 * * *", "minute, hour")]
    [InlineData("cron", "0 0 30 2 *", "never occurs")]
    [InlineData("cron", "@every 10", "whole seconds")]
    [InlineData("cron", "@every 900000d", "too long: the longest is 3650d")]
    [InlineData("cron", "@every 99999999999d", "from 1s to 3650d")]
    [InlineData("cron", "CRON_TZ=Europe/Berlin 0 6 * * *", "ScheduleOptions.Zone")]
    [InlineData("cron", "0 9 * * 1, 4", "space after the comma")]
    [InlineData("cron", "TZ=UTC @daily", "ScheduleOptions.Zone")]
    [InlineData("cron", "0 0 6 * * ? 2030", "no field for the year")]
    [InlineData("cron", "0 9 ? * MON-FRI *", "write \"0 9 ? * MON-FRI\"")]
    [InlineData("cron", "* *", "minute, hour")]
    [InlineData("cron", "@sometimes", "minute, hour")]
    [InlineData("time_zone", "localtime", "is not a time zone")]
    [InlineData("time_zone", "Berlin", "Did you mean 'Europe/Berlin'?")]
    [InlineData("time_zone", "../../etc/hostname", "is not a time zone")]
    [InlineData("overlap", "quue", "Did you mean 'queue'?")]
    [InlineData("catch_up", "true", "latest, all, none")]
    [InlineData("catch_up_window", "91d", "up to 90d")]
    [InlineData("jitter", "5", "such as 30s")]
    public void A_wrong_setting_is_named(string field, string value, string words)
    {
        var request = new CreateScheduleRequest { Cron = " 0\t2 * *  * " };
        CreateScheduleRequest.Descriptor.FindFieldByName(field).Accessor.SetValue(request, value);
        var refusal = Assert.Throws<RpcException>(() => ScheduleMapping.TimingOf(request, TimeSpan.FromDays(1), 1_700_000_000_000));
        Assert.Contains(words, refusal.Status.Detail, StringComparison.Ordinal);
    }
}
