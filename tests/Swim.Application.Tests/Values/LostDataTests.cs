using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Application.Tests.Workflows;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Values;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Values;

/// <summary>A value that would lose data is rejected with the member's name, unless a journal already contains it.</summary>
public sealed class LostDataTests
{
    private static readonly ValueJson Json = new(FlowOptions.Default.Json, NullLogger.Instance);
    private static readonly Pair<int, Settable<int>> Sliced = new(1, new Extended<int>());

    public static TheoryData<string> Places => ["step", "message", "job", "status"];

    [Fact]
    public void The_error_names_the_member_every_time()
    {
        (object Value, string Says)[] values =
        [
            (Sliced, "At 'Second', Extended<Int32> would lose its own data"), (Wallet.Of(1), "Wallet._cents would lose"),
            (new { Lines = new[] { Concealed<int>.Of(1) } }, "At 'Lines', Concealed<Int32>._content"), (new Scaled(1), "Scaled.Cents"),
            (new Retrying { Attempts = 0 }, "Retrying.Attempts"), (new Page<int> { Total = 1 }, "Page<Int32>.Total"),
            (new { Name = "\uD83D" }, "At 'Name', Half of a surrogate pair"), (new Pair<int, Payment>(1, new Voucher(1, "")), "Voucher"),
            (Guarded<int>.Of([1]), "Guarded<Int32>._items"), (new Padded<int>([1]), "Padded<Int32>.Items"),
            (new Rescaled(1), "Rescaled.Cents"), (new Swapped(1, 2, 3, 4, 5), "Swapped.D"), (new Revised(), "Revised.Revision"),
            (Approvable.Approved(), "Approvable._at"), (new SelfNamed(), "SelfNamed.Id"), (Deferred.Of(5), "Deferred.Number"),
            (new Converting { Cents = [1, 2] }, "Converting.Cents"), (new Converting { Headers = { ["a"] = 1 } }, "Converting.Headers"),
            (new Projected([1]), "Projected.Cents"), (Paged.Of(7), "Paged._total"),
            (new Pair<int, List<int>>(1, Paged.Of(7)), "Paged._total"), (new Pair<int, Lazy<int>>(1, new(5)), "At 'Second', Lazy<T>"),
            (new Pair<int, Exception>(1, new TimeoutException()), "as Exception. Use another type"),
            (new Pair<int, IPAddress>(1, IPAddress.Loopback), "as IPAddress. Use another type"),
        ];

        foreach (var (value, says) in values.Concat(values))
            Assert.Contains(says, Assert.Throws<ArgumentException>(() => Json.Write(value, value.GetType())).Message);
    }

    [Fact]
    public void Caches_services_and_ignored_members_are_not_data()
    {
        var customer = new Customer("ada", NullLogger.Instance);
        customer.Changed += static (_, _) => { };
        customer.Raise(new Extended<int>());
        _ = (customer.Greeting, customer.GetHashCode(), customer.Initials);

        Assert.Equal("ada", Json.Read<Customer>(Json.Write(customer, typeof(Customer)))!.Name);
        Assert.Equal("""{"content":0}""", Json.Write(new Castle.Proxies.SettableProxy(), typeof(Settable<int>)));
        Assert.Equal("[]", Json.Write(new Page<int> { Total = 1 }, typeof(IReadOnlyList<int>)));
        Assert.Contains("base64,AQ==", Json.Write(new DataContent(new byte[] { 1 }, "image/png"), typeof(DataContent)));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Each_object_of_a_cyclic_graph_is_copied_once(bool preserves)
    {
        var handler = preserves ? ReferenceHandler.Preserve : ReferenceHandler.IgnoreCycles;
        var json = new ValueJson(ValueJson.Complete(new() { ReferenceHandler = handler }), NullLogger.Instance);
        var root = new Node();
        root.Children.AddRange(Enumerable.Range(0, 100).Select(_ => new Node { Parent = root }));
        var before = Node.Created;

        json.Write(root, typeof(Node));

        Assert.Equal(101, Node.Created - before);
    }

    [Theory, InlineData(false, false), InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public void The_lines_of_an_order_do_not_copy_the_order_again(bool preserves, bool isUnreadable)
    {
        var handler = preserves ? ReferenceHandler.Preserve : ReferenceHandler.IgnoreCycles;
        var json = new ValueJson(ValueJson.Complete(new() { ReferenceHandler = handler }), NullLogger.Instance);
        var order = new Order("a") { Notes = isUnreadable ? Enumerable.Range(1, 2).Where(static note => note > 1) : [] };
        for (var number = 0; number < 200; number++) order.Lines.Add(new(number) { Order = order });

        json.Write(order, typeof(Order));

        Assert.InRange(order.Lines.Max(static line => line.Reads), 1, 4);
    }

    [Fact]
    public void Collections_whose_copies_have_another_order_are_accepted()
    {
        var items = Enumerable.Range(0, 300).Select(static number => new Settable<int[]> { Content = [number] }).ToList();
        var byName = new ConcurrentDictionary<string, int>(Enumerable.Range(0, 300).ToDictionary(static number => $"{number}"));
        var value = new Notifying<(ImmutableHashSet<Settable<int[]>> Set, ConcurrentDictionary<string, int> Map, Summed Sum)>
        {
            Content = ([.. items], byName, [1, 2]),
        };

        var (set, map, sum) = RoundTrip(value).Content;

        Assert.Equal((300, 300, 6), (set.Count, map.Count, sum.Double));

        static T RoundTrip<T>(T sent) => Json.Read<T>(Json.Write(sent, typeof(T)))!;
    }

    [Theory, MemberData(nameof(Places))]
    public async Task A_new_step_is_blocked_but_a_recorded_one_replays(string place)
    {
        Assert.Matches("^INVALID_STEP.*At 'Second', Extended", await new PlayedRun(wf => UseAsync(wf, place, Sliced)).FinishAsync());

        var run = new PlayedRun(wf => UseAsync(wf, place, Sliced with { Second = new() }));
        await run.DecideAsync();
        run.Deploy(wf => UseAsync(wf, place, Sliced));
        Assert.Equal("done", await run.FinishAsync());
    }

    [Fact]
    public async Task A_member_that_Newtonsoft_ignores_is_not_stored_but_is_still_read_from_a_journal()
    {
        var run = new PlayedRun(static wf => LogInAsync(wf, new { User = "ada", Password = "old" }));
        await run.DecideAsync();
        run.Deploy(static wf => LogInAsync(wf, new Login("ada", "old")));

        Assert.Equal("old", await run.FinishAsync());
        Assert.Equal("""{"user":"ada"}""", Json.Write(new Login("ada", "new"), typeof(Login)));
        Assert.Equal(new Login("ada", null!), Json.Read<Login>("""{"user":"ada"}"""));

        static async Task<string> LogInAsync(WorkflowContext wf, object value) =>
            (await wf.CallAsync<Login>("users:log-in", new { value })).Password;
    }

    [Fact]
    public async Task A_batch_and_a_declared_schedule_reject_the_value()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Sink>());

        Assert.Throws<ArgumentException>(() => cluster.Client.NewBatch().Enqueue<Sink>(_ => Sink.Take(Sliced)));
        Assert.Contains("Extended<Int32> would lose", Assert.ThrowsAny<Exception>(static () => new SwimTestCluster(
            static swim => swim.AddTasks<Sink>().AddSchedule<Sink>("daily", "0 0 * * *", _ => Sink.Take(Sliced)))).Message);
    }

    private static async Task<string> UseAsync(WorkflowContext wf, string place, Pair<int, Settable<int>> value)
    {
        if (place == "status") wf.SetStatus(value);
        if (place == "message") _ = wf.WorkflowWithKey("other").SignalAsync(new SwimEvent<Pair<int, Settable<int>>>("pair"), value);
        if (place == "job") _ = wf.EnqueueAsync<Sink>(_ => Sink.Take(value));
        await (place == "step" ? wf.CallAsync<Sink>(_ => Sink.Take(value)) : wf.CallAsync((Tools tools) => tools.Echo(1)));
        return "done";
    }

    private sealed record Login(string User, [property: Newtonsoft.Json.JsonIgnore] string Password);

    private sealed class Sink
    {
        [SwimTask("sink:take")]
        public static int Take(Pair<int, Settable<int>> value) => value.First;
    }

    private sealed class Order
    {
        public Order(string name) => Name = name;

        public string Name { get; private set; }

        public ICollection<Line> Lines { get; } = new HashSet<Line>();

        public IEnumerable<int> Notes { get; set; } = [];
    }

    private sealed class Line
    {
        public Line(int number) => Number = number;

        [JsonIgnore]
        public int Reads { get; private set; }

        public int Number { get; private set; }

        public int Mark
        {
            get => ++Reads * 0;
            set => _ = value;
        }

        public Order? Order { get; set; }
    }

    private sealed class Node
    {
        private static int _created;

        private Node? _parent;

        public Node() => Interlocked.Increment(ref _created);

        public static int Created => _created;

        public List<Node> Children { get; set; } = [];

        public Node? Parent { get => _parent; set => _parent = value ?? _parent; }
    }

    private sealed class Customer
    {
        private readonly Lock _lock = new();
        private readonly List<IHolder<int>> _events = [];
        private readonly string _upper;
        private readonly ILogger? _log;
        private string? _greeting;
        private string? _initials;
        private int _hash;

        public Customer(string name, ILogger log)
            : this(name) => _log = log;

        [JsonConstructor]
        public Customer(string name) => (Name, _upper) = (name ?? throw new JsonException(), name.ToUpperInvariant());

        public event EventHandler? Changed;

        public string Name { get; }

        public string Greeting => _greeting ??= $"Hello, {Name}";

        [JsonIgnore]
        public IReadOnlyList<IHolder<int>>? Events => _events?.AsReadOnly();

        internal string Initials => _initials ??= _upper[..1];

        public override int GetHashCode() => _hash != 0 ? _hash : _hash = Name.GetHashCode(StringComparison.Ordinal);

        public void Raise(IHolder<int> raised)
        {
            lock (_lock) _events.Add(raised);
            Changed?.Invoke(_log, EventArgs.Empty);
        }
    }
}
