using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Values;

/// <summary>A value that is passed on keeps the order of its members and the spelling of its numbers.</summary>
public sealed class SpellingTests
{
    private const string Sent = """{"zebra":10.50,"apple":3.0,"mango":7}""";

    private static readonly SwimRequest<Dictionary<string, decimal>, Dictionary<string, decimal>> Quote = new("quote");

    private static readonly JsonSerializerOptions WithoutNulls =
        new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    [Fact]
    public async Task Jobs_flows_steps_and_requests_keep_order_and_scale()
    {
        await using var cluster = Start();
        var prices = Prices(Sent);
        var echo = Flow.Step((Shop s, Dictionary<string, decimal> p) => s.Echo(p));

        var job = await cluster.Client.EnqueueAsync((Shop s) => s.Echo(prices));
        var method = await cluster.Client.EnqueueAsync((Checkout c) => c.RunAsync(prices));
        var flowResult = await cluster.Client.RunAsync(echo.Then(Flow.Step((Shop s, Dictionary<string, decimal> p) => s.Echo(p))), prices);
        var reply = await cluster.Client.Entity("desk", (Checkout c) => c.ServeAsync()).AskAsync(Quote, prices);

        Assert.All(
            [await job.ResultAsync(), await method.ResultAsync(), flowResult, reply],
            static result => Assert.Equal(Sent, JsonSerializer.Serialize(result)));
    }

    [Fact]
    public async Task Two_spellings_of_a_keyed_job_are_one_job()
    {
        await using var cluster = Start();
        var (first, second) = (Prices(Sent), Prices("""{"apple":3,"mango":7.00,"zebra":10.5}"""));

        var job = await cluster.Client.EnqueueAsync((Shop s) => s.Echo(first), new() { Key = "order-7" });
        var again = await cluster.Client.EnqueueAsync((Shop s) => s.Echo(second), new() { Key = "order-7" });

        Assert.Equal(job.Workflow.Id, again.Workflow.Id);
        Assert.Equal(Sent, JsonSerializer.Serialize(await again.ResultAsync()));
    }

    [Theory, InlineData("3.0", 3), InlineData("1.20E2", 120), InlineData("-0.0", 0)]
    public async Task A_whole_number_in_any_spelling_is_an_integer(string number, int expected)
    {
        await using var cluster = Start();

        var output = await RunAsync(cluster, """{"id":"a","tool":"shop:count","arguments":{"count":"$INPUT"}}""", number);

        Assert.Equal($"{expected}", output);
        Assert.Equal([expected], cluster.Client.ReadJson<int[]>($"[{number}]")!);
        Assert.Throws<JsonException>(() => cluster.Client.ReadJson<int[]>($"[{number},3.5]"));
    }

    [Theory]
    [InlineData("""{"count":3.0,"price":10.00,"any":1e307}""", """{"count":3,"price":10.00,"any":1e307}""")]
    [InlineData("""{"Count":3.0,"prices":[2.0],"days":{"a":1.0}}""", """{"count":3,"prices":[2.0],"days":{"a":1}}""")]
    [InlineData("""{"price":10.00,"next":{"$type":"boxed","boxes":2.0}}""", """{"price":10.00,"next":{"$type":"boxed","boxes":2}}""")]
    [InlineData("""{"price":10.00,"code":7.0}""", """{"price":10.00,"code":7}""")]
    public async Task Only_the_numbers_that_must_be_integers_are_respelled(string sent, string read)
    {
        await using var cluster = Start();

        Assert.Equal(read, JsonSerializer.Serialize(cluster.Client.ReadJson<Item>(sent), WithoutNulls));
    }

    [Fact]
    public async Task Replicas_that_spell_a_result_differently_agree()
    {
        await using var cluster = Start();

        var output = await RunAsync(cluster, """{"id":"a","tool":"shop:vary","replicas":3,"complete":"majority"}""", "{}");

        Assert.Equal("""{"a":1,"b":2}""", output);
    }

    [Fact]
    public async Task Text_has_the_canonical_form_of_a_value()
    {
        await using var cluster = Start();

        var output = await RunAsync(cluster, """{"id":"a","tool":"builtin:echo","arguments":{"value":"is $INPUT"}}""", Sent);

        Assert.Equal("""is {"apple":3,"mango":7,"zebra":10.5}""", JsonSerializer.Deserialize<string>(output));
    }

    private static SwimTestCluster Start() => new(static swim => swim.AddTasks<Shop>().AddWorkflows<Checkout>());

    private static Dictionary<string, decimal> Prices(string json) => JsonSerializer.Deserialize<Dictionary<string, decimal>>(json)!;

    private static async Task<string> RunAsync(SwimTestCluster cluster, string task, string input)
    {
        var document = $$"""{"tasks":[{{task}}],"output":"$OUTPUT[a]"}""";
        var run = await cluster.Client.SubmitAsync(new V1.SubmitWorkflowRequest { Document = document, InputJson = input });
        return (await cluster.Client.WaitAsync(run.WorkflowId, "", CancellationToken.None)).OutputJson;
    }

    [JsonDerivedType(typeof(BoxedItem), "boxed")]
    public class Item
    {
        public int? Count { get; init; }

        public decimal? Price { get; init; }

        public JsonElement? Any { get; init; }

        public ReadOnlyCollection<decimal>? Prices { get; init; }

        public Dictionary<string, DayOfWeek>? Days { get; init; }

        public Item? Next { get; init; }

        public Code? Code { get; init; }
    }

    public sealed class BoxedItem : Item
    {
        public long Boxes { get; init; }
    }

    [JsonConverter(typeof(CodeConverter))]
    public sealed record Code(int Value);

    public sealed class CodeConverter : JsonConverter<Code>
    {
        public override Code Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetInt32());

        public override void Write(Utf8JsonWriter writer, Code value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Value);
    }

    public sealed class Shop
    {
        private static int _calls;

        [SwimTask("shop:echo")]
        public Dictionary<string, decimal> Echo(Dictionary<string, decimal> prices) => prices;

        [SwimTask("shop:count")]
        public int Count(int count) => count;

        [SwimTask("shop:vary")]
        public Dictionary<string, decimal> Vary() => Prices((Interlocked.Increment(ref _calls) % 3) switch
        {
            0 => """{"a":1,"b":2}""",
            1 => """{"b":2,"a":1}""",
            _ => """{"a":1.0,"b":2}""",
        });
    }

    public sealed class Checkout(WorkflowContext wf)
    {
        [SwimWorkflow("checkout")]
        public async Task<Dictionary<string, decimal>> RunAsync(Dictionary<string, decimal> prices) =>
            await wf.CallAsync((Shop s) => s.Echo(prices));

        [SwimWorkflow("desk")]
        public async Task ServeAsync()
        {
            wf.On(Quote, async prices => await wf.CallAsync((Shop s) => s.Echo(prices)));
            await wf.WaitUntilAsync(() => wf.IsLong);
        }
    }
}
