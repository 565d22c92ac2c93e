using Grpc.Core;
using Swim.Core.Contract;
using Swim.Node.Grpc;
using Xunit;

namespace Swim.Node.Tests.Schedules;

public sealed class CronDialectTests
{
    // 14 November 2023.
    private const long NowMs = 1_700_000_000_000;

    [TzdataTheory]
    [InlineData("hangfire"), InlineData("quartz")]
    [Trait("Needs", "Linux")]
    [Trait("Speed", "Long")]
    public void Generated_expressions_have_the_same_occurrences_as_in_the_original_library(string dialect)
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var difference = DialectComparison.FindDifference(dialect, new Random(seed));
            Assert.True(difference is null, $"Seed {seed}: {difference}");
        }
    }

    [Theory]
    [InlineData("hangfire: 0 3 1-7 * MON", "2023-12-04T03:00", "at 03:00 on days 1 to 7 of the month, but only on Monday")]
    [InlineData("hangfire: 0 0 9 ? * 2-6", "2023-11-15T09:00", "at 09:00 on Tuesday to Saturday")]
    [InlineData("hangfire: 0 0 31 2 *", null, "only when it is triggered")]
    [InlineData("quartz: 0 0 9 ? * 2-6", "2023-11-15T09:00", "at 09:00 on Monday to Friday")]
    [InlineData("quartz: 0/30 * * ? * * *", "2023-11-14T22:13", "every 30 seconds")]
    [InlineData("quartz: 0 0 9 ? * 6L", "2023-11-24T09:00", "at 09:00 on the last Friday of the month")]
    [InlineData("quartz: 0 0 9 ? * L", "2023-11-18T09:00", "at 09:00 on Saturday")]
    [InlineData("quartz: 0 0 9 ? * 1#2", "2023-12-10T09:00", "at 09:00 on the second Sunday of the month")]
    [InlineData("quartz: 0 0 9 1 * 1", "2023-11-19T09:00", "at 09:00 on day 1 of the month, and also on Sunday")]
    [InlineData("quartz: 0 0 9 1,L * ?", "2023-11-30T09:00", "at 09:00 on day 1 of the month, and also on the last day of the month")]
    [InlineData("quartz: 0 0 9 1 5 ? 2030-2032", "2030-05-01T09:00", "at 09:00 on day 1 of the month, in May, in the years 2030 to 2032")]
    [InlineData("quartz: 0 5/0 9 ? january MON,", "2024-01-01T09:05", "at 09:05 on Monday, in January")]
    [InlineData("quartz: 0 0 9 LW-1 * ?", "2023-11-29T09:00",
        "at 09:00 on the day before the last working day (Monday to Friday) of the month")]
    public void An_expression_is_read_and_described_in_its_dialect(string cron, string? next, string words)
    {
        var saved = Save(cron);

        Assert.Equal((cron, next, words), (saved.Cron, saved.NextTicks.FirstOrDefault()?[..16], saved.Description));
        Assert.Empty(saved.Warnings);
    }

    [Theory]
    [InlineData(" Quartz:0\t0  9 ? * mon\r\n", "quartz: 0 0 9 ? * mon")]
    [InlineData("HANGFIRE :\u00a0@daily", "hangfire: @daily")]
    [InlineData("quartz: @never", "@never")]
    [InlineData("hangfire: @every 90s", "@every 90s")]
    public void An_expression_is_stored_in_a_normal_form(string given, string stored) => Assert.Equal(stored, Save(given).Cron);

    [Theory]
    [InlineData("hangfire: 0 0 30 2 *", "no future occurrence")]
    [InlineData("quartz: 0 0 9 * * ? 2020", "no future occurrence")]
    public void An_expression_that_never_occurs_gets_a_warning(string cron, string words) =>
        Assert.Contains(words, Assert.Single(Save(cron).Warnings), StringComparison.Ordinal);

    [Theory]
    [InlineData("0 0 7 ? * 2-6", "0 0 7 ? * MON-FRI", "0 0 7 * * 2-6")]
    [InlineData("0 30 16 ? * 6L", "0 30 16 ? * FRIL", "0 30 16 * * 6L")]
    [InlineData("0 9 ? * 2#3", "0 9 ? * MON#3", "0 9 * * 2#3")]
    [InlineData("0 0 7 ? * 1,2/2", "0 0 7 ? * SUN,MON-SAT/2", "0 0 7 * * 1,2/2")]
    [InlineData("0 6 * * ? *", "0 6 * * ?", "0 6 * * * *")]
    [InlineData("0 9 ? * 2-6 *", "0 9 ? * MON-FRI", "0 9 * * 2-6 *")]
    [InlineData("0 3 1-7 * 1", "hangfire: 0 3 1-7 * 1", "quartz: 0 0 3 1-7 * MON")]
    [InlineData("0 0 */2 * MON", "hangfire: 0 0 */2 * MON", "quartz: 0 0 0 1-31/2 * MON")]
    [InlineData("0 0 13 * */3", "hangfire: 0 0 13 * */3")]
    [InlineData("quartz: 0 0 9 ? * MON/2")]
    [InlineData("quartz: 0 0 9 1 JAN/3 ?")]
    public void An_ambiguous_expression_is_rejected_with_its_spellings_unless_it_is_already_stored(string cron, params string[] spellings)
    {
        var error = Assert.Throws<RpcException>(() => Save(cron)).Status.Detail;

        Assert.Contains("is ambiguous", error, StringComparison.Ordinal);
        Assert.Equal(spellings, error.Split('"').Where(static (_, index) => index % 2 == 1));
        Assert.All(spellings, static spelling => Assert.Empty(Save(spelling).Warnings));
        var stored = Save(cron, storedCron: cron);
        Assert.NotEmpty(stored.NextTicks);
        Assert.Contains("is ambiguous", Assert.Single(stored.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0 0 7 ? * MON-FRI"), InlineData("0 0 7 ? * FRIL"), InlineData("0 0 7 ? * MON#2"), InlineData("0 0 7 ? * 1-7")]
    [InlineData("0 0 7 ? * 0-4"), InlineData("0 0 7 * * ?"), InlineData("0 0 7 * * 1-5"), InlineData("0 7 * * 1-5")]
    [InlineData("0 7 */2 * *"), InlineData("? 9 * * *"), InlineData("@daily"), InlineData("@every 1d 2h 3m 4s"), InlineData("@never")]
    public void An_expression_with_one_meaning_is_accepted(string cron) => Assert.Empty(Save(cron).Warnings);

    [Theory]
    [InlineData("quartz: 0 9 * * *", "Write second, minute")]
    [InlineData("quartz: 0 0 9 ? * 0", "write 1 to 7, or SUN to SAT")]
    [InlineData("quartz: 0 H 9 * * ?", "'H' is not a valid minute")]
    [InlineData("quartz: 0 , 9 * * ?", "not a valid minute")]
    [InlineData("quartz: 0 0 9 * * ? 2031-2030", "reversed")]
    [InlineData("quartz: hangfire: 0 9 * * *", "one dialect")]
    [InlineData("quarz: 0 0 9 * * ?", "hangfire or quartz")]
    [InlineData("0/30 * * ? * * *", "CronDialect.Quartz")]
    public void An_invalid_expression_is_rejected_with_advice(string cron, string words) =>
        Assert.Contains(words, Assert.Throws<RpcException>(() => Save(cron)).Status.Detail, StringComparison.Ordinal);

    [Fact]
    public void A_mistyped_expression_is_either_saved_or_rejected_as_invalid()
    {
        var random = new Random(1);
        var generator = new CronGenerator(random);
        for (var round = 0; round < 1_000; round++)
        {
            var cron = round % 4 == 0 ? $"hangfire: {generator.ForHangfire()}" : $"quartz: {generator.ForQuartz()}";
            var at = random.Next(7, cron.Length);
            cron = cron.Remove(at, random.Next(2)).Insert(at, random.GetString("09*?,-/#LW@: <", random.Next(3)));

            var failure = Record.Exception(() => Save(cron));

            Assert.True(failure is null or RpcException { StatusCode: StatusCode.InvalidArgument }, $"'{cron}': {failure}");
        }
    }

    private static V1.Schedule Save(string cron, string? storedCron = null)
    {
        var timing = ScheduleMapping.TimingOf(new() { Cron = cron }, TimeSpan.FromDays(1), NowMs, storedCron);
        return ScheduleMapping.ToProto(new ScheduleView("s", "", timing, false, default, default, "", ""), NowMs);
    }
}
