using System.Text.Json;

namespace Swim.Application.Tests.Flows;

public sealed class WaitTests
{
    private static readonly SwimEvent<Approval> Approved = new("approval");
    private static readonly TimeSpan Days3 = TimeSpan.FromDays(3);
    private static readonly Flow<Order, Order> Same = Flow.Identity<Order>();
    private static readonly Order Seven = new(7, Clusters.Start.AddDays(2).ToOffset(TimeSpan.FromHours(-5)));

    [Fact]
    public async Task Delays_pass_their_input_on()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var send = Flow.Step((Mailer m, Order order) => m.Send(order.Id));

        var run = await cluster.Client.StartAsync(
            Same.Delay(TimeSpan.FromHours(5)).Then(send.Zip(Same.DelayUntil(x => x.Due).Then(send))), Seven);
        await cluster.AdvanceAsync(Days3);

        Assert.Equal((new Receipt(7, "en"), new Receipt(7, "en")), await run.ResultAsync());
        Clusters.AssertSoonAfter(Clusters.Start.AddHours(5), journal.Times[0]);
        Clusters.AssertSoonAfter(Seven.Due, journal.Times[1]);
    }

    [Fact]
    public async Task A_wait_gives_its_payload_or_fails_with_rejected_or_timeout()
    {
        await using var cluster = Clusters.Mailing(out _);
        var flow = Same.WaitFor(Approved, Days3, (order, answer) => new Letter(answer.By, "ok"));
        var (yes, no, never) = (await StartAsync(), await StartAsync(), await StartAsync());

        await yes.Workflow.SignalAsync(Approved, new Approval(true, "$INPUT"));
        await no.Workflow.SignalAsync(Approved, new Approval(false, "ada"));
        await cluster.AdvanceAsync(Days3 - TimeSpan.FromMinutes(1));
        Assert.Equal(WorkflowState.Running, await never.Workflow.StateAsync());
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(new Letter("$INPUT", "ok"), await yes.ResultAsync());
        Assert.Equal("REJECTED", (await Assert.ThrowsAsync<WorkflowFailedException>(() => no.ResultAsync())).Error?.Code);
        Assert.Equal("TIMEOUT", (await Assert.ThrowsAsync<WorkflowFailedException>(() => never.ResultAsync())).Error?.Code);

        Task<FlowHandle<Letter>> StartAsync() => cluster.Client.StartAsync(flow, Seven);
    }

    [Fact]
    public async Task A_verdict_in_another_spelling_is_sent_unchanged()
    {
        await using var cluster = Clusters.Mailing(out _);
        var options = new FlowOptions { Json = new JsonSerializerOptions() };
        var run = await cluster.Client.StartAsync(Same.WaitFor(Approved), Seven, options);

        await run.Workflow.SignalAsync(Approved, new Approval(true, "ada"), options);

        Assert.Equal(new Approval(true, "ada"), await run.ResultAsync());
        Assert.Equal("""{"Approved":true,"By":"ada"}""", (await run.Workflow.StatusAsync()).OutputJson);
    }

    [Fact]
    public async Task Trying_to_wait_gives_any_payload_or_the_input()
    {
        await using var cluster = Clusters.Mailing(out _);
        var send = Flow.Step((Mailer m, Order order) => m.Send(order.Id));
        var flow = send.TryWaitFor(Approved, Days3, (sent, answer) => new Letter(answer.By, sent.Locale));
        var (answered, silent) = (await cluster.Client.StartAsync(flow, Seven), await cluster.Client.StartAsync(flow, Seven));
        var plain = await cluster.Client.StartAsync(Same.TryWaitFor(Approved, Days3), Seven);

        await answered.Workflow.SignalAsync(Approved, new Approval(false, "ada"));
        await plain.Workflow.SignalAsync(Approved, new Approval(false, "bob"));
        await cluster.AdvanceAsync(Days3);

        Assert.Equal(new Letter("ada", "en"), await answered.ResultAsync());
        Assert.Equal(new Receipt(7, "en"), await silent.ResultAsync());
        Assert.Equal(new Approval(false, "bob"), await plain.ResultAsync());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task In_a_loop_each_element_waits_for_its_own_event()
    {
        await using var cluster = Clusters.Mailing(out _);
        var (id, text) = (Guid.NewGuid(), "${{ $RUN }} ä");
        var byNumber = Flow.Identity<Order[]>().Map(Same.TryWaitFor(Approved, Days3, by: order => order.Id));
        var byGuid = Flow.Identity<Guid[]>().Map(Flow.Identity<Guid>().WaitFor(Approved, by: one => one));
        var byText = Flow.Identity<string[]>().Map(Flow.Identity<string>().WaitFor(Approved, by: one => one));
        var numbers = await cluster.Client.StartAsync(byNumber, [Seven, Seven with { Id = 8 }]);
        var (guids, texts) = (await cluster.Client.StartAsync(byGuid, [id]), await cluster.Client.StartAsync(byText, [text]));

        await numbers.Workflow.SignalAsync(Approved.For(8), new Approval(true, "ada"));
        await guids.Workflow.SignalAsync(Approved.For(id), new Approval(true, "bob"));
        await texts.Workflow.SignalAsync(Approved.For(text), new Approval(true, "eve"));
        await cluster.AdvanceAsync(Days3);

        Assert.Equal([Seven, new Approval(true, "ada")], await numbers.ResultAsync());
        Assert.Equal("bob", Assert.Single(await guids.ResultAsync()).By);
        Assert.Equal("eve", Assert.Single(await texts.ResultAsync()).By);
    }

    [Fact]
    public void Waits_that_one_event_would_end_together_are_refused()
    {
        var wait = Same.WaitFor(Approved, null, (order, _) => order);
        var tried = Same.TryWaitFor(Approved, Days3);

        Assert.Contains("Add 'by: x => x.Id'", WhyNot(Flow.Identity<Order[]>().Map(wait)));
        Assert.Contains("Add 'by: x => x.Id'", WhyNot(Flow.Identity<Order[]>().ForEach(tried)));
        Assert.Contains("two waits in a row", WhyNot(wait.Delay(Days3).Then(wait)));
        Assert.Contains("two waits in a row", WhyNot(wait.Then(tried)));
        Assert.Contains("approval", Same.If(order => order.IsLarge, wait, wait).ToDocument());
        Assert.Contains(
            "string, an integer or a Guid", Assert.Throws<ArgumentException>(() => Same.WaitFor(Approved, by: x => x.Due)).Message);
        Assert.Throws<ArgumentOutOfRangeException>(() => Same.Delay(TimeSpan.FromDays(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => Same.WaitFor(Approved, TimeSpan.Zero));

        static string WhyNot<TIn, TOut>(Flow<TIn, TOut> flow) => Assert.Throws<InvalidOperationException>(() => flow.ToDocument()).Message;
    }

    private sealed record Order(int Id, DateTimeOffset Due, bool IsLarge = false);

    private sealed record Approval(bool Approved, string By);
}
