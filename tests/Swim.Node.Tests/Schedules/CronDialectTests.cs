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
    [Trait("Speed", "Slow")]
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
    [InlineData("0 3 1-7 * MON", "CronDialect.Hangfire")]
    [InlineData("0 0 9 ? * 2-6", "CronDialect.Quartz")]
    [InlineData("hangfire: 0 0 30 2 *", "no future occurrence")]
    [InlineData("quartz: 0 0 9 * * ? 2020", "no future occurrence")]
    [InlineData("quartz: 0 0 9 ? * MON/2", "Quartz.NET 3")]
    [InlineData("quartz: 0 0 9 1 JAN/3 ?", "'JAN/3' is ignored")]
    public void A_surprising_expression_gets_a_warning(string cron, string words) =>
        Assert.Contains(words, Assert.Single(Save(cron).Warnings), StringComparison.Ordinal);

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

    private static V1.Schedule Save(string cron)
    {
        var timing = ScheduleMapping.TimingOf(new() { Cron = cron }, TimeSpan.FromDays(1), NowMs);
        return ScheduleMapping.ToProto(new ScheduleView("s", "", timing, false, default, default, "", ""), NowMs);
    }
}
