using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using static Swim.Application.Tests.Workflows.State.Relay;

namespace Swim.Application.Tests.Workflows.State;

public sealed class CarriedStateTests
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    [Theory]
    [InlineData(true, """{"owner":"Ada","swim-state":{"_content":2100}}""")]
    [InlineData(false, """{"other":1,"state":{"owner":"Ada"},"swim-state":{"state":{"_content":2100}}}""")]
    public async Task A_private_field_is_stored_beside_the_ordinary_arguments(bool isAlone, string stored)
    {
        var relayed = await RunAsync(Hide(2_100m), isAlone: isAlone);

        Assert.Equal((2_100m, stored), (relayed.State.Get(), relayed.Arguments));
    }

    [Fact]
    public async Task State_that_JSON_keeps_is_stored_as_plain_JSON()
    {
        var relayed =
            await RunAsync(new Plain([1, 2], new() { ["a"] = 1, ["b"] = 2 }, new([1, 2]), (1, "x")), isAlone: true);

        Assert.Equal("""{"list":[1,2],"map":{"a":1,"b":2},"pair":{"item1":1,"item2":"x"},"stack":[2,1]}""", relayed.Arguments);
        Assert.Equal([2, 1], relayed.State.Stack);
    }

    [Fact]
    public async Task Members_of_base_classes_and_nested_objects_are_carried_unless_they_are_ignored()
    {
        var sent =
            new Derived { Items = [new(), new Item().Add(2)], ByName = { [10] = new Item().Add(3), [9] = new() }, Secret = "s3cret" };
        sent.Set(1);
        sent.Change(5);

        var relayed = await RunAsync(sent);

        var state = relayed.State;
        Assert.Equal((1, "5 5 5 0", null), (state.Get(), state.Describe(), state.Secret));
        Assert.Equal([0, 2], state.Items.Select(static item => item.Counted()));
        Assert.Equal([(10, 3), (9, 0)], state.ByName.Select(static pair => (pair.Key, pair.Value.Counted())));
        Assert.DoesNotContain("s3cret", relayed.Arguments);
    }

    [Fact]
    public async Task Private_collections_keep_their_items_order_and_comparers()
    {
        var heap = new PriorityQueue<string, int>([("b", 2), ("a", 1), ("c", 3)], new Descending());
        var sent = (
            new Stack<int>([1, 2, 3]), new Queue<int?>([1, null]), new LinkedList<string>(["x", "y"]), heap,
            new Dictionary<(int, int), string> { [(2, 1)] = "b", [(1, 1)] = "a" }, new HashSet<string>(["Z", "A"], AnyCase),
            new[,] { { 1, 2, 3 }, { 4, 5, 6 } }, ImmutableSortedSet.Create(new Descending(), 1, 2), ImmutableArray.Create(7),
            FrozenSet.Create(AnyCase, "Q"), new ConcurrentDictionary<string, int>(AnyCase) { ["K"] = 1 },
                new List<int> { 4 }.AsReadOnly());

        var (stack, queue, linked, priorities, map, set, grid, sorted, array, frozen, concurrent, view) = (await CarryAsync(Hide(sent)))
            .Get();

        Assert.Equal([3, 2, 1], stack);
        Assert.Equal([1, null], queue);
        Assert.Equal(["x", "y"], linked);
        Assert.Equal("cba", priorities.Dequeue() + priorities.Dequeue() + priorities.Dequeue());
        Assert.Equal([(2, 1), (1, 1)], map.Keys);
        Assert.Equal(["Z", "A"], set.ToList());
        Assert.Equal((6, 3, 7, 1, 4), (grid[1, 2], grid.GetLength(1), array[0], concurrent["k"], view[0]));
        Assert.Equal([3, 2, 1], sorted.Add(3).ToList());
        Assert.True(set.Contains("z") && frozen.Contains("q"));
    }

    [Fact]
    public async Task Private_values_keep_their_types()
    {
        var time = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(2));
        IReadOnlyList<int> expression = [1, 2];
        object?[] sent =
        [
            1L, "a", null, time, DayOfWeek.Friday, double.NaN, new byte[] { 1 }, new Circle(2), Status.Closed, new StringBuilder("b"),
            new JsonObject { ["$id"] = 1 }, expression,
        ];

        var values = (await CarryAsync(Hide(sent))).Get();

        Assert.Equal(sent[..7], values[..7]);
        Assert.Equal(4, Assert.IsType<Circle>(values[7]).Diameter());
        Assert.Same(Status.Closed, values[8]);
        Assert.Equal("b", Assert.IsType<StringBuilder>(values[9]).ToString());
        Assert.Equal(1, (int)Assert.IsType<JsonObject>(values[10])["$id"]!);
        Assert.Equal([1, 2], (IReadOnlyList<int>)values[11]!);
    }

    [Fact]
    public async Task Public_collections_keep_their_order_comparers_and_kind()
    {
        var sent = new Collections(
            new(["B", "a"], AnyCase), new(AnyCase) { ["z"] = new Item().Add(1), ["A"] = new() },
                new SortedSet<int>([1, 2], new Descending()),
            new HashSet<string>(["X"], AnyCase), ImmutableDictionary.Create<string, int>(AnyCase).Add("K", 1),
            new[] { new Item().Add(4), new Item() }.Where(static item => item.Counted() > 0), [new Item().Add(5)], [new Item().Add(6)]);

        var state = await CarryAsync(sent);

        Assert.True(state.Set.Contains("b") && state.View.Contains("x"));
        Assert.Equal(["z", "A"], state.Map.Keys);
        Assert.Equal((1, 1), (state.Map["Z"].Counted(), state.Immutable["k"]));
        Assert.Equal([2, 1], Assert.IsType<SortedSet<int>>(state.Sorted).ToList());
        Assert.Equal((4, 5, 6), (state.Query.Single().Counted(), state.List[0].Counted(), state.Array[0].Counted()));
    }

    [Fact]
    public async Task A_derived_object_in_a_member_of_its_base_type_keeps_its_data()
    {
        var shapes = await CarryAsync(new List<Shape> { new() { Color = "red" }, new Circle(3) { Color = "blue" } });

        Assert.Equal(["red", "blue"], shapes.Select(static shape => shape.Color));
        Assert.Equal(6, Assert.IsType<Circle>(shapes[1]).Diameter());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_private_index_still_refers_to_the_public_objects(bool preservesReferences)
    {
        var sent = new Catalog { Items = [new() { Name = "a" }, new() { Name = "b" }] };
        sent.Find("b").Add(1);

        var state = await CarryAsync(
            sent, isAlone: true, json: json => json.ReferenceHandler = preservesReferences ? ReferenceHandler.Preserve : null);

        Assert.Same(state.Items[1], state.Find("b"));
        Assert.Equal((1, 0), (state.Items[1].Counted(), state.Builds));
    }

    [Fact]
    public async Task Cycles_in_private_data_are_restored()
    {
        var (first, second) = (new Hidden<object>(), new Hidden<object> { Owner = "Bob" });
        first.Set(new List<object> { second, second });
        second.Set(first);

        var state = await CarryAsync(first, isAlone: true);

        var list = Assert.IsType<List<object>>(state.Get());
        Assert.Same(list[0], list[1]);
        Assert.Equal("Bob", ((Hidden<object>)list[0]).Owner);
        Assert.Same(state, ((Hidden<object>)list[0]).Get());
    }

    [Fact]
    public async Task A_collection_keeps_what_its_constructor_has_connected_to_it()
    {
        var sent = new Wired();
        sent.Add("bb");

        var state = await CarryAsync(sent);
        state.Add("a");

        Assert.Equal("a,bb bb,a", state.Describe());
    }

    [Fact]
    public async Task Shared_objects_and_members_of_type_object_are_kept()
    {
        var item = new Item().Add(1);
        var sent = new Loose(item, item, 7);

        var state = await CarryAsync(sent);

        Assert.Same(state.First, state.Second);
        Assert.Equal((1, 7), (state.Second.Counted(), state.Tag));
    }

    [Fact]
    public async Task The_applications_options_and_converters_apply()
    {
        var sent = (Hide(new Money(12)), new Dictionary<string, int> { ["BigKey"] = 1 }, new Defaulted { Count = 0 });

        var relayed = await RunAsync(sent, json: static json =>
        {
            json.Converters.Add(new MoneyConverter());
            json.PropertyNamingPolicy = json.DictionaryKeyPolicy = JsonNamingPolicy.SnakeCaseLower;
            json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault;
        });

        Assert.Contains("\"12 EUR\"", relayed.Arguments);
        var (money, map, defaulted) = relayed.State;
        Assert.Equal((12, 1, 0), (money.Get().Cents(), map["BigKey"], defaulted.Count));
    }

    internal static Hidden<T> Hide<T>(T content)
    {
        var hidden = new Hidden<T>();
        hidden.Set(content);
        return hidden;
    }

    public sealed record Plain(List<int> List, Dictionary<string, int> Map, Stack<int> Stack, (int, string) Pair);

    public sealed record Loose(Item First, Item Second, object Tag);

    public sealed record Collections(
        HashSet<string> Set, Dictionary<string, Item> Map, ICollection<int> Sorted, IReadOnlySet<string> View,
        ImmutableDictionary<string, int> Immutable, IEnumerable<Item> Query, IReadOnlyList<Item> List, ImmutableArray<Item> Array);

    public sealed class Defaulted
    {
        public int Count { get; set; } = 5;
    }

    public sealed class Derived : Hidden<int>
    {
        private readonly Lock _lock = new();
        private readonly Func<int, int> _same = static number => number;
        private int _content;

        [JsonIgnore]
        private int _ignored;

        public List<Item> Items { get; init; } = [];

        public Dictionary<int, Item> ByName { get; } = [];

        public int Visible { get; private set; }

        [JsonIgnore]
        public string? Secret { get; set; }

        internal int Internal { get; set; }

        public void Change(int value)
        {
            lock (_lock) _content = _ignored = Visible = Internal = _same(value);
        }

        public string Describe() => $"{_content} {Visible} {Internal} {_ignored}";
    }

    public sealed class Catalog
    {
        private Dictionary<string, Item>? _byName;

        public List<Item> Items { get; set; } = [];

        [JsonIgnore]
        public int Builds { get; private set; }

        public Item Find(string name)
        {
            if (_byName is null) (_byName, Builds) = (Items.ToDictionary(static item => item.Name), Builds + 1);
            return _byName[name];
        }
    }

    public sealed class Wired
    {
        private readonly SortedSet<string> _byLength = new(Comparer<string>.Create(static (left, right) => left.Length - right.Length));
        private readonly ReadOnlyCollection<string> _view;
        private readonly List<string> _all = [];

        public Wired() => _view = _all.AsReadOnly();

        public void Add(string name)
        {
            _byLength.Add(name);
            _all.Add(name);
        }

        public string Describe() => $"{string.Join(',', _byLength)} {string.Join(',', _view)}";
    }

    public sealed class Status
    {
        public static readonly Status Closed = new("closed");

        private Status(string name) => Name = name;

        public string Name { get; }
    }

    public sealed class Money(int cents)
    {
        public int Cents() => cents;
    }

    private sealed class Descending : IComparer<int>
    {
        public int Compare(int x, int y) => y.CompareTo(x);
    }

    private sealed class MoneyConverter : JsonConverter<Money>
    {
        public override Money Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(int.Parse(reader.GetString()![..^4], CultureInfo.InvariantCulture));

        public override void Write(Utf8JsonWriter writer, Money value, JsonSerializerOptions options) =>
            writer.WriteStringValue($"{value.Cents()} EUR");
    }
}
