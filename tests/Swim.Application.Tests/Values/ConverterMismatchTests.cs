using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Application.Tests.Values;

/// <summary>A call fails if the converters of the client and of the handlers give its JSON different meanings.</summary>
public sealed class ConverterMismatchTests
{
    private const string Document = "tasks: [{ id: t, tool: 'shop:double', arguments: { price: '${{ $INPUT.price }}' } }]";

    private static readonly FlowStep<Line, Line> Twice = Flow.Step<Line, Line>("shop:double");
    private static readonly SwimEvent<Line> Changed = new("changed");
    private static readonly Line Ten = new(10);

    [Fact]
    public async Task A_value_that_the_handlers_would_misread_is_not_sent()
    {
        await using var cluster = ClusterWith(new Cents());
        var client = cluster.Client;
        var run = await client.StartAsync(Flow.Identity<int>().WaitFor(Changed), 0);
        var constant = Flow.Identity<int>().Select(_ => Ten).Then(Twice);
        Func<Task>[] calls =
        [
            () => client.StartAsync(Twice, Ten), () => client.StartAsync(Document, new { Price = 10m }),
            () => client.StartAsync(constant, 0), () => run.Workflow.SignalAsync(Changed, Ten),
            () => client.StartAsync(Twice, Ten, new FlowOptions { Json = JsonSerializerOptions.Web }),
        ];

        foreach (var call in calls) AssertNames("price", await Assert.ThrowsAsync<ArgumentException>(call));
    }

    [Fact]
    public async Task The_error_names_the_member_wherever_it_is()
    {
        await using var cluster = ClusterWith(new Cents());
        (object Value, string Member)[] values =
        [
            (new { Lines = new[] { new Line(0), Ten } }, "lines[1].price"), (new { Tip = (decimal?)10 }, "tip"),
            (new { Extra = new Dictionary<string, object> { ["a"] = 10m } }, "Extra"), (new { Any = (object)Ten }, "Any.Price"),
            (new { Lines = Enumerable.Range(1, 2).Select(static price => new Line(price)) }, "lines[0].price"),
            (new { Names = new Dictionary<decimal, string> { [10] = "a" } }, "names"),
        ];

        foreach (var (value, member) in values)
            AssertNames(member, Assert.Throws<ArgumentException>(() => cluster.Client.WriteJson(value)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_result_that_the_client_would_misread_is_not_returned(bool canRead)
    {
        await using var cluster = ClusterWith(new Cents { CanRead = canRead });
        var run = await cluster.Client.StartAsync(Flow.Step<Item, Line>("shop:price"), new Item(10));
        var contract = (JsonTypeInfo<Line>)JsonSerializerOptions.Web.GetTypeInfo(typeof(Line));
        Func<Task>[] calls = [() => run.ResultAsync(), () => run.Workflow.ResultAsync<Line>(), () => run.Workflow.ResultAsync(contract)];

        foreach (var call in calls) AssertNames("price", await Assert.ThrowsAsync<JsonException>(call));
        Assert.Equal(Ten, await run.Workflow.ResultAsync<Line>(OptionsWith(new Cents())));
    }

    [Fact]
    public async Task A_converter_that_only_the_client_has_is_compared_too()
    {
        await using var cluster = ClusterWith(new Trimmed());
        var options = new FlowOptions { Json = OptionsWith(new Cents()) };

        AssertNames("price", await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.StartAsync(Twice, Ten, options)));
    }

    [Fact]
    public async Task A_client_without_local_handlers_may_have_any_converter()
    {
        await using var cluster = new SwimTestCluster(
            static swim => swim.Services.Configure<SwimClientOptions>(static client => client.Json = OptionsWith(new Cents())));

        Assert.Equal("""{"price":1000}""", cluster.Client.WriteJson(Ten));
    }

    [Fact]
    public async Task Converters_that_agree_keep_working()
    {
        await using var shared = ClusterWith(new Cents(), static swim => swim.ShareJsonWithClient());
        await using var separate = ClusterWith(new Cents());
        await using var tolerant = ClusterWith(new NumberOrText(), static swim => swim.Configure(static options =>
        {
            options.Json.Converters.Add(new Trimmed());
            options.Json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
        }));
        var enumerations = 0;
        var notes = Enumerable.Range(0, 1).Select(_ => $" {++enumerations} ");

        Assert.Equal(new Line(20), await shared.Client.RunAsync(Twice, Ten));
        Assert.Equal(new Line(20), await separate.Client.RunAsync(Twice, Ten, new FlowOptions { Json = OptionsWith(new Cents()) }));
        Assert.Equal(new Line(20), await tolerant.Client.RunAsync(Twice, Ten));
        Assert.Equal(
            """{"unitPrice":1.50,"notes":[" 1 "],"byName":{"a":1}}""",
            tolerant.Client.WriteJson(new { UnitPrice = 1.50m, Notes = notes, ByName = new Dictionary<string, int> { ["a"] = 1 } }));
        Assert.Equal(1, enumerations);
    }

    private static void AssertNames(string member, Exception error)
    {
        Assert.Contains($"At '{member}", error.Message, StringComparison.Ordinal);
        Assert.Contains("ShareJsonWithClient", error.Message, StringComparison.Ordinal);
    }

    private static JsonSerializerOptions OptionsWith(JsonConverter converter) =>
        new(JsonSerializerDefaults.Web) { Converters = { converter } };

    private static SwimTestCluster ClusterWith(JsonConverter converter, Action<SwimBuilder>? add = null) => new(swim =>
    {
        swim.AddTask("shop:double", static (Line line) => new Line(2 * line.Price))
            .AddTask("shop:price", static (Item item) => new Line(item.Count))
            .Configure(options => options.Json.Converters.Add(converter));
        add?.Invoke(swim);
    });

    private sealed record Item(int Count);

    private sealed record Line(decimal Price);

    private sealed class Cents : JsonConverter<decimal>
    {
        public bool CanRead { get; init; } = true;

        public override decimal Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            CanRead ? reader.GetDecimal() / 100 : throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value * 100);

        public override decimal ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            decimal.Parse(reader.GetString()!, CultureInfo.InvariantCulture) / 100;

        public override void WriteAsPropertyName(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) =>
            writer.WritePropertyName((value * 100).ToString(CultureInfo.InvariantCulture));
    }

    private sealed class NumberOrText : JsonConverter<decimal>
    {
        public override decimal Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            decimal.Parse(JsonElement.ParseValue(ref reader).ToString(), CultureInfo.InvariantCulture);

        public override void Write(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));
    }

    private sealed class Trimmed : JsonConverter<string>
    {
        public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString()!.Trim();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
    }
}
