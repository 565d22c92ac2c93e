using System.Globalization;
using System.Text.Json.Serialization;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows;

/// <summary>Numbers keep all their digits on every path, including the trailing zeros of a decimal.</summary>
public sealed class ExactNumberTests
{
    private static readonly SwimEvent<Amounts> Deposit = new("deposit");
    private static readonly SwimRequest<Amounts, Amounts> Quote = new("quote");

    [Theory]
    [InlineData("1.50", 9_007_199_254_740_993)]
    [InlineData("79228162514264337593543950335", long.MaxValue)]
    [InlineData("-7.9228162514264337593543950335", long.MinValue)]
    [InlineData("0.0000000000000000000000000001", -9_007_199_254_740_993)]
    [InlineData("10000000000000000000000000000", 1_000_000_000_000_000_000)]
    public async Task Jobs_flows_steps_signals_and_requests_keep_every_digit(string written, long count)
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Till>().AddWorkflows<Ledger>());
        var amount = decimal.Parse(written, CultureInfo.InvariantCulture);
        var sent = new Amounts(amount, amount, count);
        var flow = Flow.Step((Till t, Amounts a) => t.Echo(a)).Then(Flow.Step((Till t, Amounts a) => t.Join(a.Plain, a.Scaled, a.Count)));

        var job = await cluster.Client.EnqueueAsync((Till t) => t.Echo(sent));
        var flowResult = await cluster.Client.RunAsync(flow, sent);
        var ledger = cluster.Client.Entity("ledger", (Ledger l) => l.RunAsync());
        var reply = await ledger.AskAsync(Quote, sent);
        await ledger.SignalAsync(Deposit, sent);
        var deposited = await ledger.AskAsync(Quote, new Amounts(0, 0, 0));

        Assert.All(
            [await job.ResultAsync(), flowResult, reply, deposited],
            result => Assert.Equal((written, written, count), (TextOf(result.Plain), TextOf(result.Scaled), result.Count)));
    }

    private static string TextOf(decimal amount) => amount.ToString(CultureInfo.InvariantCulture);

    public sealed record Amounts(
        decimal Plain,
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)] decimal Scaled,
        long Count);

    public sealed class Till
    {
        [SwimTask("till:echo")]
        public Amounts Echo(Amounts amounts) => amounts;

        [SwimTask("till:join")]
        public Amounts Join(decimal plain, decimal scaled, long count) => new(plain, scaled, count);
    }

    public sealed class Ledger(WorkflowContext wf)
    {
        [SwimWorkflow("ledger")]
        public async Task RunAsync()
        {
            Amounts? deposited = null;
            wf.On(Deposit, amounts => deposited = amounts);
            wf.On(Quote, async amounts => deposited ?? await wf.CallAsync((Till t) => t.Echo(amounts)));
            await wf.WaitUntilAsync(() => wf.IsLong);
        }
    }
}
