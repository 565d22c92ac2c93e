using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Application.Tests.Handlers;

/// <summary>Calls share a limit if they give the handler the same value, in whichever form they were sent.</summary>
public sealed class LimitValueTests
{
    public enum Tier { Basic, Gold }

    [Flags]
    public enum Rights { None = 0, Read = 1, Write = 2 }

    // Each row has the arguments that give the handler one value, and then arguments that give it another.
    [Theory]
    [InlineData("number", "{'id':7}|{'id':7.0}|{'id':'7'}|{'ID':'07'}|{}", "{'id':70}")]
    [InlineData("amount", "{'amount':7.5}|{'amount':'7.50'}", "{'amount':75}")]
    [InlineData("text", "{'region':'eu'}|{}", "{'region':null}")]
    [InlineData("text", "{'region':'7'}|{'Region':'7'}", "{'region':'07'}")]
    [InlineData("tier", "{'tier':'Gold'}|{'tier':'gold'}|{'tier':1}|{}", "{'tier':0}")]
    [InlineData("rights", "{'rights':3}|{'rights':'Read, Write'}|{'rights':'write,read'}", "{'rights':'Read'}")]
    [InlineData("time", "{'at':'2027-01-01T00:00:00.000Z'}|{'at':'2027-01-01T01:00:00+01:00'}", "{'at':'2027-01-01T00:00:00.001Z'}")]
    [InlineData("member", "{'account':7}|{'swim-value':{'Account':'7'}}|{'account':7,'region':'us'}", "{'account':8}")]
    [InlineData("initialized", "{'account':1}|{'account':2,'region':'eu'}", "{'account':1,'region':'us'}")]
    [InlineData("record", "{'account':7,'tags':[1,2]}|{'Account':'7','region':'eu','tier':1,'tags':[2,'1']}", "{'account':7,'tags':[1]}")]
    [InlineData("time", "{'at':'1960-01-01T00:00:00Z'}|{'at':'1960-01-01T01:00:00+01:00'}", "{'at':'1961-01-01T00:00:00Z'}")]
    [InlineData("ratio", "{'ratio':0.1}|{'ratio':0.100000001}", "{'ratio':0.2}")]
    [InlineData("amount", "{'amount':0.1}|{'amount':0.1000000000000000000000000000000001}", "{'amount':0.2}")]
    [InlineData("id", "{'swim-value':7}|{'swim-value':'07'}", "{'swim-value':8}")]
    [InlineData("order", "{'id':7,'lines':[{'value':1}]}|{'id':'7','lines':[{'value':'1'}],'count':1}", "{'id':7,'lines':[{'value':2}]}")]
    [InlineData("shape", "{'$type':'a','owner':7}|{'$type':'b','owner':'07'}", "{'$type':'a','owner':8}")]
    public async Task The_key_is_the_value_that_the_handler_gets(string handler, string same, string different)
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Accounts>().Services.AddSingleton<Overlaps>());
        string[] calls = [.. same.Split('|'), different];

        foreach (var json in calls)
            await cluster.Client.EnqueueByNameAsync(new() { Handler = $"by:{handler}", ArgumentsJson = json.Replace('\'', '"') }, default);

        Assert.Equal((calls.Length, 2), await Overlaps.OfAsync(cluster));
    }

    [Theory]
    [InlineData("'shape', because its Shape is polymorphic")]
    [InlineData("'names', because its Dictionary<Int32, String> has keys that aren't plain strings")]
    [InlineData("'email', because its Email has a custom JSON converter")]
    [InlineData("'tree.Children', because its Tree contains itself")]
    [InlineData("'order.Count', because its Int32 is computed by a getter")]
    [InlineData("'label.Text', because its String is assigned by a custom setter")]
    [InlineData("'address', because its Uri can be written in several ways")]
    public void A_type_whose_equal_values_could_get_separate_keys_stops_the_start(string fault)
    {
        var faults = Assert.Throws<InvalidOperationException>(() => new SwimTestCluster(static swim => swim.AddTasks<Inexact>())).Message;

        Assert.Contains(fault, faults);
        Assert.Contains("to a string, number, GUID or enum argument", faults);
    }

    [JsonConverter(typeof(OrderIdConverter))]
    public readonly record struct OrderId(long Value);

    [JsonConverter(typeof(EmailConverter))]
    public sealed record Email(string Value);

    public readonly record struct LineId(int Value);

    public sealed record Order(OrderId Id, List<LineId> Lines)
    {
        public int Count => Lines.Count;
    }

    [JsonDerivedType(typeof(Circle), "a"), JsonDerivedType(typeof(Square), "b")]
    public abstract record Shape(int Owner);

    public sealed record Circle(int Owner) : Shape(Owner);

    public sealed record Square(int Owner) : Shape(Owner);

    public sealed record Tree(Tree[] Children);

    public sealed class Label
    {
        public string Text { get; set => field = value.Trim(); } = "";
    }

    public sealed class OrderIdConverter : JsonConverter<OrderId>
    {
        public override OrderId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonSerializer.Deserialize<long>(ref reader, options));

        public override void Write(Utf8JsonWriter writer, OrderId value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Value);
    }

    public sealed class EmailConverter : JsonConverter<Email>
    {
        public override Email Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetString()!.ToUpperInvariant());

        public override void Write(Utf8JsonWriter writer, Email value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Value);
    }

    public sealed class Inexact(Overlaps overlaps)
    {
        [SwimTask("by:shape", Concurrency = 1, ConcurrencyBy = nameof(shape))]
        public Task ByShape(Shape shape) => overlaps.HoldAsync();

        [SwimTask("by:names", Rate = "1/s", RateBy = nameof(names))]
        public Task ByNames(int page, Dictionary<int, string> names) => overlaps.HoldAsync();

        [SwimTask("by:email", FairnessBy = nameof(email))]
        public Task ByEmail(Email email) => overlaps.HoldAsync();

        [SwimTask("by:tree", Concurrency = 1, ConcurrencyBy = nameof(tree))]
        public Task ByTree(Tree tree) => overlaps.HoldAsync();

        [SwimTask("by:count", Concurrency = 1, ConcurrencyBy = nameof(Order.Count))]
        public Task ByCount(Order order) => overlaps.HoldAsync();

        [SwimTask("by:label", Concurrency = 1, ConcurrencyBy = nameof(label))]
        public Task ByLabel(Label label) => overlaps.HoldAsync();

        [SwimTask("by:address", Concurrency = 1, ConcurrencyBy = nameof(address))]
        public Task ByAddress(Uri address) => overlaps.HoldAsync();
    }

    public sealed record Payout(int Account, Tier Tier = Tier.Gold, HashSet<int>? Tags = null)
    {
        public string Region { get; init; } = "eu";
    }

    public sealed class Accounts(Overlaps overlaps)
    {
        [SwimTask("by:number", Concurrency = 1, ConcurrencyBy = nameof(id))]
        public Task ByNumber(int id = 7) => overlaps.HoldAsync();

        [SwimTask("by:amount", Concurrency = 1, ConcurrencyBy = nameof(amount))]
        public Task ByAmount(decimal amount) => overlaps.HoldAsync();

        [SwimTask("by:ratio", Concurrency = 1, ConcurrencyBy = nameof(ratio))]
        public Task ByRatio(float ratio) => overlaps.HoldAsync();

        [SwimTask("by:id", Concurrency = 1, ConcurrencyBy = nameof(id))]
        public Task ById(OrderId id) => overlaps.HoldAsync();

        [SwimTask("by:order", Concurrency = 1, ConcurrencyBy = nameof(order))]
        public Task ByOrder(Order order) => overlaps.HoldAsync();

        [SwimTask("by:shape", Concurrency = 1, ConcurrencyBy = nameof(Shape.Owner))]
        public Task ByOwner(Shape shape) => overlaps.HoldAsync();

        [SwimTask("by:text", Concurrency = 1, ConcurrencyBy = nameof(region))]
        public Task ByText(string? region = "eu") => overlaps.HoldAsync();

        [SwimTask("by:tier", Concurrency = 1, ConcurrencyBy = nameof(tier))]
        public Task ByTier(Tier? tier = Tier.Gold) => overlaps.HoldAsync();

        [SwimTask("by:rights", Concurrency = 1, ConcurrencyBy = nameof(rights))]
        public Task ByRights(Rights rights) => overlaps.HoldAsync();

        [SwimTask("by:time", Concurrency = 1, ConcurrencyBy = nameof(at))]
        public Task ByTime(DateTimeOffset at) => overlaps.HoldAsync();

        [SwimTask("by:member", Concurrency = 1, ConcurrencyBy = nameof(Payout.Account))]
        public Task ByMember(Payout payout) => overlaps.HoldAsync();

        [SwimTask("by:initialized", Concurrency = 1, ConcurrencyBy = nameof(Payout.Region))]
        public Task ByInitializedMember(Payout payout) => overlaps.HoldAsync();

        [SwimTask("by:record", Concurrency = 1, ConcurrencyBy = nameof(payout))]
        public Task ByRecord(Payout payout) => overlaps.HoldAsync();
    }
}
