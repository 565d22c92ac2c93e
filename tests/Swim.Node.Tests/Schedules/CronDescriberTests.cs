using Swim.Node.Schedules;
using Xunit;

namespace Swim.Node.Tests.Schedules;

public sealed class CronDescriberTests
{
    [Theory]
    [InlineData("30 8 * * MON-FRI", "at 08:30 on Monday to Friday")]
    [InlineData("0 0 7 ? * 2-6", "at 07:00 on Tuesday to Saturday")]
    [InlineData("0 9,17 * * 6,7", "at 09:00 and 17:00 on Saturday and Sunday")]
    [InlineData("15 0 2 * * *", "at 02:00:15 every day")]
    [InlineData("@weekly", "at 00:00 on Sunday")]
    [InlineData("@yearly", "at 00:00 on day 1 of the month, in January")]
    [InlineData("@hourly", "at minute 0 of every hour")]
    [InlineData("@every_second", "every second")]
    [InlineData("@every 1m30s", "every 90s, counted from the start of 1970 in UTC")]
    [InlineData("* * * * *", "every minute")]
    [InlineData("*/10 * * * * *", "every 10 seconds")]
    [InlineData("*/10 * 4 * * *", "every 10 seconds of hour 4")]
    [InlineData("* 5 * * * *", "every second of minute 5 of every hour")]
    [InlineData("30 * * * * *", "at second 30 of every minute")]
    [InlineData("0 6 * * ? *", "at minute 6 of every hour")]
    [InlineData("*/15 9-17 * DEC-FEB 1-5", "every 15 minutes of hours 9 to 17 on Monday to Friday, in January, February and December")]
    [InlineData("*/7 * * * *", "at minutes 0 to 56 in steps of 7 of every hour")]
    [InlineData("*/45 * * * *", "at minutes 0 and 45 of every hour")]
    [InlineData("0 0 13 * FRI", "at 00:00 on day 13 of the month, and also on Friday")]
    [InlineData("0 0 13 * 0-6", "at 00:00 every day")]
    [InlineData("0 0 30 2 MON", "at 00:00 on Monday, in February")]
    [InlineData("0 0 */2 * MON", "at 00:00 on days 1 to 31 in steps of 2 of the month, but only on Monday")]
    [InlineData("0 0 L * *", "at 00:00 on the last day of the month")]
    [InlineData("0 0 L-3 * *", "at 00:00 on the day that is 3 days before the last day of the month")]
    [InlineData("0 0 LW * *", "at 00:00 on the last working day (Monday to Friday) of the month")]
    [InlineData("0 0 15W * *", "at 00:00 on the working day (Monday to Friday) nearest to day 15 of the month")]
    [InlineData("0 9 * * mon#1", "at 09:00 on the first Monday of the month")]
    [InlineData("0 9 * * 7L", "at 09:00 on the last Sunday of the month")]
    [InlineData("0 0 30 2 *", "")]
    public void An_expression_is_said_in_words(string cron, string words) => Assert.Equal(words, CronDescriber.Describe(cron));
}
