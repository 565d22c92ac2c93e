using System.Text.Json;
using System.Text.Json.Serialization;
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
        _ = (customer.Greeting, customer.GetHashCode(), customer.GetInitials());

        Assert.Equal("ada", Json.Read<Customer>(Json.Write(customer, typeof(Customer)))!.Name);
        Assert.Equal("""{"content":0}""", Json.Write(new Castle.Proxies.SettableProxy(), typeof(Settable<int>)));
        Assert.Equal("[]", Json.Write(new Page<int> { Total = 1 }, typeof(IReadOnlyList<int>)));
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
        public IReadOnlyList<IHolder<int>> Events => _events;

        public string GetInitials() => _initials ??= _upper[..1];

        public override int GetHashCode() => _hash != 0 ? _hash : _hash = Name.GetHashCode(StringComparison.Ordinal);

        public void Raise(IHolder<int> raised)
        {
            lock (_lock) _events.Add(raised);
            Changed?.Invoke(_log, EventArgs.Empty);
        }
    }
}
