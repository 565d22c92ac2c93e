using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Handlers;

/// <summary>Each type of a table arrives in each kind of signature, through the real engine.</summary>
public sealed class ParameterTests
{
    private static readonly Dictionary<string, Func<Task>> Types = new()
    {
        ["int"] = Of(0, int.MinValue),
        ["nullable"] = Of<long?>(null, long.MaxValue),
        ["double"] = Of(1.5, double.NaN, double.MaxValue),
        ["decimal"] = Of(decimal.MaxValue),
        ["Int128"] = Of(Int128.MaxValue),
        ["BigInteger"] = Of(BigInteger.Pow(7, 100)),
        ["bool"] = Of(false),
        ["char"] = Of('$'),
        ["string"] = Of("", "$INPUT ${{ 1 }}", null),
        ["enum"] = Of(DayOfWeek.Monday, (DayOfWeek)9),
        ["Guid"] = Of(Guid.AllBitsSet),
        ["dates"] = Of((DateOnly.MaxValue, TimeOnly.MaxValue, TimeSpan.MinValue, DateTime.UnixEpoch, DateTimeOffset.MaxValue)),
        ["Uri"] = Of(new Uri("https://example.org/a?b=c"), new Uri("a/b", UriKind.Relative), null),
        ["Version"] = Of(new Version(1, 2, 3)),
        ["bytes"] = Of<byte[]?>([], [1, 255], null),
        ["memory"] = Of(new ReadOnlyMemory<byte>([1, 2])),
        ["array"] = Of<int[][]>([], [[1], []]),
        ["list"] = Of<IReadOnlyList<Receipt?>>([new(1, "de"), null], []),
        ["immutable"] = Of<ImmutableArray<int>>([1, 2], []),
        ["set"] = Of<IReadOnlySet<int>>(new HashSet<int> { 1 }),
        ["pair"] = Of(KeyValuePair.Create("a", 1)),
        ["record"] = Of(new Receipt(1, "de"), null),
        ["optional members"] = Of(new Filter(null), null),
        ["empty record"] = Of(new Nothing(), null),
        ["struct"] = Of<Point?>(new Point(1, 2), null),
        ["omitted default"] = Of(new Sparse(0), new Sparse(1)),
        ["converter"] = Of(new OrderId(7)),
        ["polymorphic"] = Of<Pet?>(new Cat(9), null),
        ["extension data"] = Of(new Open { Rest = new() { ["x"] = 1 } }),
        ["object"] = Of<object?>(1, "a", new List<int> { 1 }, new Receipt(1, "de"), null),
        ["JsonElement"] = Of(JsonElement.Parse("1"), JsonElement.Parse("null"), JsonElement.Parse("""{"a":[1]}""")),
        ["JsonNode"] = Of(JsonNode.Parse("[1]"), JsonNode.Parse("""{"a":null}"""), null),
        ["dictionary"] = Of(Map(), Map("a", "A", "", "a.b", "$INPUT", "${{ $RUN }}", "'\"\\\n]", "ü😀"), null),
        ["reserved keys"] = Of(Map("swim-value"), Map("swim-null", "a"), Map("swim-due")),
        ["long keys"] = Of(Map(new string('-', 5_000)), Map(new string('a', 5_000))),
        ["number keys"] = Of(new Dictionary<int, string> { [-1] = "a", [2] = "b" }),
        ["read-only dictionary"] = Of(Map("a").AsReadOnly()),
        ["frozen dictionary"] = Of(Map("a").ToFrozenDictionary()),
    };

    private interface IFee;

    public static TheoryData<string> Names => [.. Types.Keys];

    [Theory, MemberData(nameof(Names))]
    [Trait("Speed", "Long")]
    public Task A_value_arrives_in_every_signature(string type) => Types[type]();

    [Fact, Trait("Speed", "Slow")]
    [Trait("Speed", "Long")]
    public async Task Large_values_arrive_in_every_signature()
    {
        await Of<byte[]>([new byte[1 << 20]])();
        await Of(Map([.. Enumerable.Range(0, 40_000).Select(static number => $"item-{number}")]))();
        await Of(Enumerable.Range(0, 20_000).Select(static number => new Receipt(number, "de")).ToList())();
    }

    [Fact, Trait("Speed", "Slow")]
    [Trait("Speed", "Long")]
    public async Task A_dictionary_goes_whole_only_where_a_node_could_not_resolve_its_members()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Carrier<Dictionary<string, bool>>>());
        var most = Enumerable.Range(11_500, 50)
            .Last(static count => RecordMembers.FindNames(Encoding.UTF8.GetBytes(Json(MapOf(count))), null) is not null);
        var (largest, beyond) = (MapOf(most), MapOf(most + 1));
        var arguments = beyond.Keys.ToDictionary(static key => key, JobArguments.ReferenceTo);
        var document = new { tasks = new[] { new { id = "t", tool = "c:alone", arguments } }, output = "$OUTPUT[t]" };

        var job = await cluster.Client.EnqueueAsync((Carrier<Dictionary<string, bool>> c) => c.Alone(largest));
        var direct = await cluster.Client.StartAsync(Json(document), beyond);
        // An argument that isn't a member of the input makes the node resolve every reference, as a 0.5.0 node always does.
        arguments["literal"] = "text";
        var byHand = await cluster.Client.StartAsync(Json(document), beyond);

        Assert.Equal(Digest(largest), await job.ResultAsync());
        Assert.Equal(Digest(beyond), await direct.ResultAsync<string>());
        Assert.Equal("EXPRESSION_FAILED", (await Assert.ThrowsAsync<WorkflowFailedException>(() => byHand.ResultAsync())).Error?.Code);

        static Dictionary<string, bool> MapOf(int count) => Map([.. Enumerable.Range(10_000, count).Select(static at => $"item-{at}")]);
    }

    [Fact]
    public async Task What_cannot_be_read_is_refused_at_the_call()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Carrier<List<IFee>>>());
        List<IFee> fees = [new Nothing()], none = [];

        var ofJob = await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.EnqueueAsync<Carrier<List<IFee>>>(c => c.Alone(fees)));
        var empty = await cluster.Client.EnqueueAsync((Carrier<List<IFee>> c) => c.Alone(none));

        Assert.Contains("IFee cannot be created from JSON. Use a concrete type", ofJob.Message);
        Assert.Equal("[]", await empty.ResultAsync());
    }

    [Fact]
    public async Task An_argument_that_nothing_takes_is_warned_of_once_and_not_without_end()
    {
        using var log = new KeptLines();
        await using var cluster = Clusters.Mailing(out var journal, swim => swim.Services.AddSingleton<ILoggerProvider>(log));
        var many = string.Join(", ", Enumerable.Range(0, 100).Select(static number => $"x{number}: 1"));

        await cluster.Client.StartAsync($$"""
            tasks:
              - { id: a, tool: 'mail:send', arguments: { ORDERID: 1, locale: en, language: de } }
              - { id: b, tool: 'mail:send', arguments: { orderId: 2, locale: en, language: de } }
              - { id: c, tool: 'mail:write', arguments: { to: a, text: b, {{many}} } }
            """);
        await cluster.SettleAsync();

        var told = log.All.Where(static line => line.Event == 2019).ToLookup(static line => line["Tool"], static line => line["Argument"]);
        Assert.Equal(["language"], told["mail:send"]);
        Assert.Equal((16, 3), (told["mail:write"].Count(), journal.Lines.Count));
    }

    [Fact]
    public async Task A_flow_with_a_key_keeps_its_document_unless_it_asks_for_null_records()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Carrier<Receipt>>());
        var step = Flow.Step((Carrier<Receipt> c, Receipt? receipt) => c.Alone(receipt));

        var keyed = await cluster.Client.StartAsync(step, new Receipt(1, "de"), new() { IdempotencyKey = "a" });

        Assert.DoesNotContain("swim-null", (await cluster.Client.GetInputAsync(new() { WorkflowId = keyed.Workflow.Id })).DocumentJson);
        Assert.Equal("null", await cluster.Client.RunAsync(step, null, new() { IdempotencyKey = "b", PassNullRecords = true }));
    }

    [Fact]
    public async Task A_step_passes_a_derived_value_with_its_discriminator()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Carrier<Pet>>());
        var cat = new Cat(9);

        Assert.Equal(Digest<Pet>(cat), await cluster.Client.RunAsync(Flow.Step((Carrier<Pet> c, Cat input) => c.Alone(input)), cat));
        Assert.Equal(Digest<Pet>(cat), await cluster.Client.RunAsync(Flow.Step((Carrier<Pet> c, int one) => c.Beside(one, cat)), 1));
    }

    [Fact]
    public async Task A_flow_in_a_batch_names_its_arguments_as_the_shared_options_do()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim =>
            swim.Configure(static options => options.Json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower).ShareJsonWithClient());
        var batch = cluster.Client.NewBatch();

        batch.Enqueue(Flow.Step((Mailer m, int order) => m.Send(order)), 7);
        await batch.SubmitAsync();
        await cluster.SettleAsync();

        Assert.Equal(["send 7 en"], journal.Lines);
    }

    private static Dictionary<string, bool> Map(params string[] keys) => keys.ToDictionary(static key => key, static _ => true);

    private static string Json<T>(T value) => JsonSerializer.Serialize(value, new FlowOptions().Json);

    // Nodes sort the names of an object.
    private static string Digest<T>(T value) => JsonNode.Parse(Json(value)) is JsonObject members
        ? $"{{{string.Join(',', members.Select(static one => $"{one.Key}:{one.Value?.ToJsonString()}").Order(StringComparer.Ordinal))}}}"
        : Json(value);

    private static Func<Task> Of<T>(params T[] values) => async () =>
    {
        using var log = new KeptLines();
        await using var cluster = new SwimTestCluster(swim => swim.AddTasks<Carrier<T>>().Services.AddSingleton<ILoggerProvider>(log));
        var (swim, once) = (cluster.Client, new JobOptions { Attempts = 1 });
        foreach (var value in values)
        {
            FlowHandle<string>[] runs =
            [
                await swim.EnqueueAsync((Carrier<T> c) => c.Alone(value), once),
                await swim.EnqueueAsync((Carrier<T> c) => c.Optional(default!, value), once with { Delay = TimeSpan.FromSeconds(1) }),
                await swim.EnqueueAsync((Carrier<T> c) => c.Beside(1, value), once),
                await swim.EnqueueAsync((Carrier<T> c) => c.Inside(new Box<T>(value)), once),
                await swim.StartAsync(Flow.Step((Carrier<T> c, T input) => c.Alone(input)), value),
                await swim.StartAsync(Flow.Step((Carrier<T> c, Box<T> box) => c.Alone(box.Value)), new Box<T>(value)),
                await swim.StartAsync(Flow.Step((Carrier<T> c, T input) => c.Beside(1, input)), value),
                await swim.StartAsync(Flow.Step((Carrier<T> c, int _) => c.Alone(value)), 0),
            ];
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(2));
            await Assert.AllAsync(runs, async run => Assert.Equal(Digest(value), await run.ResultAsync()));
        }

        Assert.DoesNotContain(log.All, static line => line.Event is 2019);
    };

    private readonly record struct Point(int X, int Y);

    [JsonConverter(typeof(OrderIdConverter))]
    private readonly record struct OrderId(int Value);

    private sealed record Box<T>(T Value);

    private sealed record Filter(string? Folder);

    private sealed record Nothing : IFee;

    private sealed record Sparse([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Count);

    [JsonDerivedType(typeof(Cat), "cat")]
    private abstract record Pet;

    private sealed record Cat(int Lives) : Pet;

    private sealed class Open
    {
        [JsonExtensionData]
        public Dictionary<string, object>? Rest { get; set; }
    }

    private sealed class OrderIdConverter : JsonConverter<OrderId>
    {
        public override OrderId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetInt32());

        public override void Write(Utf8JsonWriter writer, OrderId value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Value);
    }

    [SuppressMessage("Performance", "CA1822", Justification = "Handlers are usually methods of an object.")]
    private sealed class Carrier<T>
    {
        [SwimTask("c:alone")]
        public string Alone(T? value) => Digest(value);

        [SwimTask("c:optional")]
        public string Optional(TaskContext task, T? value = default, CancellationToken cancel = default) =>
            task.CancellationToken == cancel ? Digest(value) : "another token";

        [SwimTask("c:beside")]
        public string Beside(int one, T? value) => one == 1 ? Digest(value) : "another number";

        [SwimTask("c:inside")]
        public string Inside(Box<T> box) => Digest(box.Value);
    }
}
