using Swim.Cli.Schedules;
using Swim.V1;
using Xunit;

namespace Swim.Client.Tests.Cli;

public sealed class ScheduleTextTests
{
    private static readonly Schedule Nightly = new()
    {
        Name = "n",
        WorkflowName = "report",
        Cron = "0 0 0 ? * 2",
        TimeZone = "Asia/Tokyo",
        Overlap = "skip",
        CatchUp = "latest",
        Description = "at 00:00 on Tuesday",
        Warnings = { "Sunday is 0 or 7 here." },
        NextTicks = { "2027-01-05T00:00:00+09:00" },
    };

    [Fact]
    public void A_schedule_is_said_in_words_and_a_tick_has_the_weekday_of_its_zone()
    {
        using var text = new StringWriter();
        ScheduleText.Write(text, Nightly);
        Assert.Equal(
            [
                "schedule n: report at '0 0 0 ? * 2' in Asia/Tokyo", "runs at 00:00 on Tuesday", "overlap skip, catch-up latest",
                "next 2027-01-05T00:00:00+09:00 Tuesday", "",
            ],
            text.ToString().Split(Environment.NewLine));
    }

    [Fact]
    public void Each_warning_has_a_line()
    {
        using var error = new StringWriter();
        ScheduleText.WriteWarnings(error, Nightly);
        Assert.Equal($"swim: warning: Sunday is 0 or 7 here.{Environment.NewLine}", error.ToString());
    }
}
