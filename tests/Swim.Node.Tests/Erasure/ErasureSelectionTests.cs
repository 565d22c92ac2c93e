using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Node.Tests.Masking;
using Xunit;

namespace Swim.Node.Tests.Erasure;

/// <summary>A label selects all of a customer's work, and nothing that others share.</summary>
[Trait("Speed", "Long"), Trait("Runs", "Always")]
public sealed class ErasureSelectionTests
{
    private static readonly Dictionary<string, string> Customer = new() { ["customer"] = "42" };

    private static readonly SwimEvent<Payment> Paid = new("paid");

    [Fact]
    public async Task An_erasure_leaves_out_an_entity_that_matches_only_through_its_first_caller()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Shop>().AddWorkflows<Till>());
        var first = await node.Client.EnqueueAsync<Shop>(s => s.OpenAsync(), new() { Labels = Customer, Headers = Customer });
        await first.EndAsync().WaitAsync(MaskingNode.Timeout);
        var till = (await node.Client.FindAsync("till"))!;
        await MaskingNode.UntilAsync(async () => (await node.SwimAsync("get", till.Id)).Contains("paid"));

        Assert.Contains($"{till.Id} is left out", await node.SwimAsync("erase", "--header", "customer=42"));
        Assert.Contains("To erase these 1,", await node.SwimAsync("erase", "--key", "till"));
        var erased = await node.SwimAsync("erase", "--label", "customer=42", "--yes");
        Assert.Contains($"{till.Id}  'till' may be an entity", erased);
        Assert.Contains("1 deleted, 1 remaining", erased);
    }

    [Fact]
    public async Task The_dead_letter_of_a_signal_is_masked_and_is_erased_by_the_label_of_its_entity()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddWorkflows<Till>());
        var till = await node.Client.EnqueueAsync<Till>(t => t.RunAsync(), new() { Key = "till", Labels = Customer });
        await till.SignalAsync(Paid, new Payment("hush-4111"));
        await MaskingNode.UntilAsync(async () => (await LettersAsync()).Count == 1);

        Assert.DoesNotContain("hush", await node.ShownAsync((await LettersAsync())[0].WorkflowId, "signal"));
        await node.SwimAsync("cancel", till.Id);
        await till.EndAsync().WaitAsync(MaskingNode.Timeout);
        Assert.Contains("2 deleted, 0 remaining", await node.SwimAsync("erase", "--label", "customer=42", "--yes"));

        async Task<IList<V1.WorkflowSummary>> LettersAsync() => (await node.Client.ListAsync(new() { Error = "SIGNAL_FAILED" })).Workflows;
    }

    [Fact]
    public async Task A_call_that_would_lose_an_inherited_label_is_rejected()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddWorkflows<Till>());
        var first = await EnqueueAsync(new() { Labels = Customer });
        var full = Enumerable.Range(0, 32).ToDictionary(static number => $"label{number}", static _ => "x");

        Assert.Equal("TOO_MANY_LABELS", (await RejectedAsync(new() { After = first, Labels = full })).Code);
        Assert.Equal("TOO_MANY_LABELS", (await RejectedAsync(new() { Headers = Header("swim-labels", "a=1"), Labels = full })).Code);
        Assert.Contains("control characters", (await RejectedAsync(new() { Headers = Header("a", new('\u0001', 4_000)) })).Message);
        await EnqueueAsync(new() { Headers = Header("swim-labels", "label0=y"), Labels = full });

        async Task<string> EnqueueAsync(JobOptions options) => (await node.Client.EnqueueAsync<Till>(t => t.RunAsync(), options)).Id;

        Task<SwimException> RejectedAsync(JobOptions options) => Assert.ThrowsAsync<SwimException>(() => EnqueueAsync(options));

        static Dictionary<string, string> Header(string name, string value) => new() { [name] = value };
    }

    public sealed record Payment([SwimSensitive] string Card);

    public sealed class Shop(SwimClient client)
    {
        [SwimTask("shop:open")]
        public async Task OpenAsync() => await client.EnqueueAsync<Till>(t => t.RunAsync(), new() { Key = "till" });
    }

    public sealed class Till(WorkflowContext wf)
    {
        [SwimWorkflow("till")]
        public async Task RunAsync()
        {
            wf.On(Paid, static payment => Task.FromException(new TaskFailedException("DECLINED", $"Declined {payment.Card}")));
            await wf.WaitUntilAsync(static () => false);
        }
    }
}
