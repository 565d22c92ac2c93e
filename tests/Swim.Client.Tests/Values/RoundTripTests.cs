using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Swim.Client.Flows;
using Swim.Client.Tests.Flows;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>Each value goes from a client through two handlers and their checkpoints back to the client, and through a flow.</summary>
[Trait("Speed", "Slow")]
public sealed class RoundTripTests
{
    private static readonly int[] Three = [1, 2, 3];
    private static readonly Dictionary<string, int> Pairs = new() { ["a"] = 1, ["B"] = 2 };

    // It shows a value without the code that is tested.
    private static readonly JsonSerializerOptions Witness = new()
    {
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    private readonly VirtualRun _flows = new();

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Numbers()
    {
        await AssertArrivesAsync((byte.MaxValue, sbyte.MinValue, short.MinValue, uint.MaxValue, long.MinValue, ulong.MaxValue, 'é', true));
        await AssertArrivesAsync((Int128.MinValue, UInt128.MaxValue, decimal.MaxValue, 0.0000000000000000000000000001m, (int?)null));
        await AssertArrivesAsync<double[]>([0.1, 1e21, 1e-7, 1.2345678901234567e-300, double.MaxValue, double.MinValue, double.Epsilon]);
        await AssertArrivesAsync((double.NaN, double.NegativeInfinity, float.PositiveInfinity));
        await AssertArrivesAsync((float.MaxValue, float.Epsilon, Half.MaxValue));
        await AssertArrivesAsync((new Complex(1, 2), new Vector3(1, 2, 3)));
        BigInteger[] large = [BigInteger.Pow(7, 90), -BigInteger.Pow(7, 900), BigInteger.Pow(10, 30)];
        Assert.Equal(large, await AssertArrivesAsync(large));
    }

    [Fact]
    public async Task Texts_times_and_enums()
    {
        await AssertArrivesAsync(("$INPUT \0 \"é😀\" 1E+308", Guid.NewGuid(), new Uri("https://a.example/?c=%20"), new Version(1, 2)));
        await AssertArrivesAsync((new byte[] { 0, 255 }, new ReadOnlyMemory<byte>([1]), new Memory<int>([1, 2])));
        await AssertArrivesAsync((DateTime.UtcNow, DateTime.MaxValue, DateOnly.MinValue, TimeOnly.MaxValue, TimeSpan.MinValue));
        await AssertArrivesAsync(new DateTimeOffset(2027, 1, 1, 8, 0, 0, TimeSpan.FromHours(5.5)));
        await AssertArrivesAsync((Level.Gold, (Level)9, (Level?)Level.Gold, Days.Monday | Days.Friday, Renamed.OnHold, Size.Large));
    }

    [Fact]
    public async Task Lists_keep_their_order()
    {
        await AssertArrivesAsync((Three, new[] { Three, [] }, Three.ToList(), new LinkedList<int>(Three), new Queue<int>(Three)));
        await AssertArrivesAsync((new Stack<int>(Three), new ConcurrentStack<int>(Three), new Stack(Three)));
        await AssertArrivesAsync((new Stack<Stack<int>>([new(Three), new()]), ImmutableQueue.Create(Three), new ArrayList(Three)));
        await AssertArrivesAsync((ImmutableStack.Create(Three), (IImmutableStack<int>)ImmutableStack.Create(Three)));
        await AssertArrivesAsync((Three.ToImmutableArray(), Three.ToImmutableList()));
        await AssertArrivesAsync((Three.ToImmutableHashSet(), Three.ToImmutableSortedSet()));
        await AssertArrivesAsync((Three.ToHashSet(), new SortedSet<int>(Three), (IReadOnlySet<int>)Three.ToHashSet(), Three.ToFrozenSet()));
        await AssertArrivesAsync((Three.AsReadOnly(), new ObservableCollection<int>(Three), new ConcurrentBag<int>(Three)));
        await AssertArrivesAsync((Three.Select(static one => one * 2), (IReadOnlyList<int>)Three, new ConcurrentQueue<int>(Three)));
    }

    [Fact]
    public async Task Dictionaries_keep_their_keys()
    {
        await AssertArrivesAsync((Pairs, Pairs.AsReadOnly(), Pairs.ToImmutableDictionary(), Pairs.ToFrozenDictionary()));
        await AssertArrivesAsync(new Hashtable(Pairs));
        await AssertArrivesAsync((new SortedList<string, int>(Pairs), new ConcurrentDictionary<string, int>(Pairs), Pairs.ToList()));
        await AssertArrivesAsync((Of(10), Of(1.5), Of(Level.Gold), Of(Guid.NewGuid()), Of(DateOnly.MaxValue), Of(true), Of("$type")));

        static Dictionary<T, int> Of<T>(T key)
            where T : notnull => new() { [key] = 1 };
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Objects_keep_all_their_members()
    {
        await AssertArrivesAsync((new Person { Name = "Kim", Age = 7 }, Tuple.Create(1, "a"), new { Name = "x", Pair = (1, 2) }));
        await AssertArrivesAsync((new Money(2.5m, "EUR"), (Money?)new Money(1, "USD"), new Invoice("n-1").Keyed<Invoice>(9)));
        await AssertArrivesAsync(new Fields { Count = 2, Seen = { 5 } });
        await AssertArrivesAsync(Marked.Sample());
        await AssertArrivesAsync(((object)Pairs, JsonElement.Parse("""{"b":[null],"a":1}""")));
        await AssertArrivesAsync((JsonNode.Parse("[{}]"), new JsonObject { ["a"] = 1 }));
        Assert.Equal((new Cat(1, 9), new Circle(2)), await AssertArrivesAsync<(Pet, IShape)>((new Cat(1, 9), new Circle(2))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Members_without_a_setter_arrive_in_the_collections_that_the_constructor_made(bool isGenerated)
    {
        var sent = new Basket().With("tea", 4).With("jam", 2);

        var basket = await AssertArrivesAsync(sent, swim => _ = isGenerated ? swim.AddJsonContext(GeneratedShapes.Default) : swim);

        Assert.Equal(["bag", "tea", "jam"], basket.View);
        Assert.Equal((1, 6, sent.Id, null), (basket.Counts["TEA"], basket.Total, basket.Id, basket.Coupon));
        Assert.Equal([2, 4], basket.Undo);
        Assert.NotSame(Basket.Defaults, basket.Tags);
    }

    [Fact]
    public async Task Preserved_references_arrive_although_names_are_sorted()
    {
        var shared = new Link();
        var sent = new Link { Zed = shared, Able = shared };
        shared.Zed = new Link { More = sent.More };
        sent.More.Add(sent);
        using var rig = new ValueRig(static swim => swim.AddTask("a:same", static (Link link) => link).ShareJsonWithClient()
            .Configure(static options => options.Json.ReferenceHandler = ReferenceHandler.Preserve));

        var link = rig.Client.ReadJson<Link>(await rig.OutputAsync("a:same", rig.Client.WriteJson(sent)))!;

        Assert.Same(link.Zed, link.Able);
        Assert.Same(link.More, link.Able!.Zed!.More);
        Assert.Same(link, Assert.Single(link.More));
    }

    private static JsonElement Show<T>(T value) => JsonSerializer.SerializeToElement(value, Witness);

    private async Task<T> AssertArrivesAsync<T>(T value, Action<SwimBuilder>? more = null)
    {
        var seen = new List<T>();
        using var rig = new ValueRig(swim =>
        {
            more?.Invoke(swim);
            swim.AddTask("a:same", (Box<T> box, TaskContext task) =>
            {
                task.Checkpoint(box);
                seen.Add(box.Value);
                return task.LastCheckpoint<Box<T>>();
            });
        });
        var first = await rig.OutputAsync("a:same", rig.Client.WriteJson(new Box<T>(value)));
        seen.Add(rig.Client.ReadJson<Box<T>>(await rig.OutputAsync("a:same", first))!.Value);
        seen.Add(_flows.Run(Flow.Step<Box<T>, T>("builtin:echo"), new Box<T>(value)));

        Assert.Equal(4, seen.Count);
        Assert.All(seen, one => Assert.True(JsonElement.DeepEquals(Show(value), Show(one)), $"{Show(value)} became {Show(one)}"));
        return seen[2];
    }
}
