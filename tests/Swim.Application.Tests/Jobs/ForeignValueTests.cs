using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Text;
using System.Xml;
using Microsoft.Extensions.Logging;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Swim.Client.Workflows.Replay;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Jobs;

/// <summary>Values that System.Text.Json would write without their data arrive intact, or are rejected.</summary>
public sealed class ForeignValueTests : IDisposable
{
    private readonly KeptLines _log = new();
    private readonly SwimTestCluster _cluster;

    public ForeignValueTests() => _cluster = new(swim => swim.AddTasks<Echo>().Services.AddSingleton<ILoggerProvider>(_log));

    private SwimClient Client => _cluster.Client;

    public void Dispose()
    {
        _cluster.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task Tokens_round_trip_as_arguments_and_results()
    {
        var order = JObject.Parse("""{"Id":4711,"id":"$INPUT","items":[[],{},null,true,0.1,123456789012345678901234567890]}""");
        order["price"] = 1234567890.123456789012m;
        order["when"] = "2027-01-31T10:00:00+09:00";
        var parcel = new Parcel(order, (JArray)order["items"]!, new JValue("x"), new JRaw("[1]"), new StringBuilder("note"));

        foreach (var token in order.PropertyValues().Append(order))
        {
            var typed = await Client.EnqueueAsync((Echo _) => Echo.Token(token));
            var untyped = await Client.EnqueueAsync<Echo>(_ => Echo.Any(new[] { token }));
            var step = await Client.RunAsync(Flow.Step((Echo _, JToken value) => Echo.Token(value)), token);
            JToken?[] results = [await typed.ResultAsync(), (await untyped.ResultAsync<JArray>())![0], step];
            Assert.All(results, result => Assert.Equal(JsonConvert.SerializeObject(token), JsonConvert.SerializeObject(result)));
        }

        var nested = await Client.EnqueueAsync((Echo _) => Echo.Nested(parcel));
        Assert.Equal(parcel.ToString(), (await nested.ResultAsync()).ToString());
        Assert.DoesNotContain(_log.All, static line => line.Event == 2019);
    }

    [Fact]
    public async Task A_value_that_would_lose_its_data_is_rejected()
    {
        object[] values =
        [
            new JProperty("a", 1), JValue.CreateUndefined(), new NameValueCollection { ["a"] = "b" }, new XmlDocument().CreateElement("a"),
            new OpaqueId(7), new { Ids = new OpaqueId?[] { new OpaqueId(7) } }, new Ship(new OpaqueId(7)),
            new Customer(new OpaqueId(7), "Ada"), new Account { Balance = 5 }, new Line(1) { Count = 2 }, new Traced(),
        ];

        foreach (var value in values) await Assert.ThrowsAsync<ArgumentException>(() => Client.EnqueueAsync<Echo>(_ => Echo.Any(value)));
        await Assert.ThrowsAsync<ArgumentException>(() => Client.StartAsync(Flow.Identity<OpaqueId>(), new OpaqueId(7)));
    }

    [Fact]
    public void Checking_an_object_does_not_use_up_its_sequences()
    {
        using var entries = new BlockingCollection<int> { 1, 2 };
        entries.CompleteAdding();

        Assert.Contains("[1,2]", Client.WriteJson(new Account { Entries = entries.GetConsumingEnumerable() }));
    }

    [Fact]
    public async Task Constants_in_a_flow_are_checked_like_its_input()
    {
        await Assert.ThrowsAsync<ArgumentException>(() => Client.StartAsync(Passing(new NameValueCollection { ["a"] = "b" }), 1));
        Assert.Throws<ArgumentException>(() => Client.NewBatch().Enqueue(Passing(new NameValueCollection { ["a"] = "b" }), 1));

        static Flow<int, object> Passing(object value) => Flow.Step((Echo _, int input) => Echo.Any(value));
    }

    [Fact]
    public void A_replay_accepts_arguments_that_were_stored_without_their_data()
    {
        var order = JObject.Parse("""{"id":7,"note":null,"address":{"city":"Oslo"},"lines":[1,{"count":2}]}""");
        var arguments = new { order, token = (JToken)order, text = new StringBuilder("note") };
        var made = JsonMatcher.Parse(Client.WriteJson(arguments));

        Assert.Null(JsonMatcher.FindDifference(made, System.Text.Json.JsonSerializer.SerializeToElement(arguments)));
        Assert.Equal(".order.id", JsonMatcher.FindDifference(made, JsonMatcher.Parse("""{"order":{"id":[7]}}""")));
        Assert.Equal(".order.lines", JsonMatcher.FindDifference(made, JsonMatcher.Parse("""{"order":{"lines":[]}}""")));
        Assert.Equal(".token", JsonMatcher.FindDifference(made, JsonMatcher.Parse("""{"token":[]}""")));
        Assert.Equal(".text", JsonMatcher.FindDifference(made, JsonMatcher.Parse("""{"text":{"capacity":8,"room":1}}""")));
    }

    [Fact]
    public async Task Values_that_lose_nothing_still_work()
    {
        object[] values = [new object(), new Marker(), default(OpaqueId), new NameValueCollection(), new Account { Number = 7 }];

        foreach (var value in values) await (await Client.EnqueueAsync((Echo _) => Echo.Any(value))).ResultAsync();
    }

    public readonly struct OpaqueId(int value)
    {
        public override string ToString() => $"{value}";
    }

    public sealed record Line(int Product)
    {
        internal int Count { get; init; }
    }

    public sealed record Marker;

    public sealed class Traced
    {
        private readonly Guid _traceId = Guid.NewGuid();

        public override string ToString() => $"{_traceId}";
    }

    public sealed record Ship(OpaqueId Id);

    public sealed record Customer(OpaqueId Id, string Name);

    public sealed record Parcel(JObject Order, JArray Items, JValue Value, JRaw Raw, StringBuilder Note);

    public sealed class Account
    {
        [JsonIgnore]
        public int Number { get; set; }

        public IEnumerable<int> Entries { get; set; } = [];

        public OpaqueId Id => new(Number);

        [JsonProperty]
        internal int Balance { get; set; }
    }

    public sealed class Echo
    {
        [SwimTask("echo:token")]
        public static JToken Token(JToken value) => value;

        [SwimTask("echo:any")]
        public static object Any(object value) => value;

        [SwimTask("echo:nested")]
        public static Parcel Nested(Parcel parcel) => parcel;
    }
}
