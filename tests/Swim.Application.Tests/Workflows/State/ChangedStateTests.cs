using System.Text.Json.Serialization;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Journals;

namespace Swim.Application.Tests.Workflows.State;

/// <summary>Replays the runs of an entity that continues after every three deposits, with the same code and with changed code.</summary>
public sealed class ChangedStateTests : IDisposable
{
    private const int Steps = 3;

    private static readonly SwimRequest<int, int> Deposit = new("deposit");

    private readonly string _path = Path.GetTempFileName();
    private readonly SwimTestCluster _cluster = new(new() { LongRunSteps = Steps }, static swim => swim.AddWorkflows<Account<Wallet>>());
    private readonly SwimEntity _account;

    public ChangedStateTests() => _account = _cluster.Client.Entity("account", (Account<Wallet> a) => a.RunAsync(new Wallet()));

    public interface IWallet
    {
        int Add(int amount);
    }

    public void Dispose()
    {
        _cluster.Dispose();
        File.Delete(_path);
    }

    [Fact]
    public async Task A_test_cluster_can_make_runs_long_early()
    {
        foreach (var count in Enumerable.Range(1, 7)) Assert.Equal(count, await _account.AskAsync(Deposit, 1));

        Assert.Equal(3, (await (await _account.StartAsync()).StatusAsync()).Chain.RunNumber);
        Assert.Throws<ArgumentOutOfRangeException>(static () => new SwimTestCluster(new() { LongRunSteps = 0 }, static _ => { }));
        Assert.Throws<ArgumentOutOfRangeException>(static () => new SwimReplay(static _ => { }) { LongRunSteps = 2_001 });
    }

    [Fact]
    public async Task A_finished_run_replays_with_the_same_threshold_even_if_its_state_is_now_lost()
    {
        var first = await ContinueAsync();
        var journal = await JournalDownloader.ReadAsync(_cluster.Client, "", first.Id, default);
        await File.WriteAllTextAsync(_path, JournalText.Write(journal, isIndented: false));

        Assert.Empty(await ReplayOf<Account<Wallet>>().CheckFileAsync(_path));
        Assert.Empty(await ReplayOf<Account<WithDelegate>>().CheckFileAsync(_path));
        var byDefault = new SwimReplay(static swim => swim.AddWorkflows<Account<Wallet>>());
        Assert.Equal("REPLAY_MISMATCH", Assert.Single(await byDefault.CheckFileAsync(_path)).Code);
    }

    [Fact]
    public async Task The_replay_check_reports_a_private_field_that_is_renamed_or_retyped()
    {
        await ContinueAsync();

        Assert.Empty(await CheckAsync<Account<Wallet>>());
        Assert.Empty(await CheckAsync<Account<RenamedWithCare>>());
        Assert.Matches("UNREAD_MEMBER.*'Renamed._total'", Assert.Single(await CheckAsync<Account<Renamed>>()));
        Assert.Matches("UNREADABLE_VALUE.*'Retyped._total'", Assert.Single(await CheckAsync<Account<Retyped>>()));
        Assert.Matches("UNREAD_MEMBER.*'Published._total'", Assert.Single(await CheckAsync<Account<Published>>()));
    }

    [Theory, InlineData(false, false, true), InlineData(true, false, true), InlineData(true, true, false)]
    public async Task A_renamed_private_field_blocks_a_run_unless_it_has_used_the_default(bool hasStarted, bool hasActed, bool isBlocked)
    {
        await using var before = PlayedRun.NewProgram(static services => new SwimBuilder(services).AddWorkflows<Statement<Ignoring>>());
        await using var after = PlayedRun.NewProgram(static services => new SwimBuilder(services).AddWorkflows<Statement<Renamed>>());
        var run = new PlayedRun(static _ => Task.CompletedTask)
        {
            Tool = "workflows:statement",
            ArgumentsJson = """{"owner":"Ada","swim-state":{"_total":5}}""",
            Worker = PlayedRun.NewWorker(program: before),
        };
        if (hasStarted) await run.DecideAsync();
        if (hasActed) await run.DecideAsync([run.EndOf(1)]);

        run.Worker = PlayedRun.NewWorker(program: after);

        Assert.Matches(isBlocked ? "^UNREADABLE_VALUE.*'Renamed._total'" : "^sent 0$", await run.FinishAsync());
    }

    [Fact]
    public async Task A_private_field_can_be_removed_or_ignored()
    {
        await ContinueAsync();

        Assert.Empty(await CheckAsync<Account<WithoutTotal>>());
        Assert.Empty(await CheckAsync<Account<Ignoring>>());
    }

    [Theory]
    [InlineData("""{"$type":"System.IO.FileStream"}""")]
    [InlineData("""{"$type":"System.Diagnostics.Process, System.Diagnostics.Process"}""")]
    [InlineData("""{"$type":"System.String","$static":"Empty"}""")]
    [InlineData("""{"$id":1,"$ref":1}""")]
    [InlineData("""{"$type":"System.Int32[,]","$lengths":[100000,100000],"$items":[]}""")]
    public void A_patch_that_no_worker_writes_is_skipped(string patch)
    {
        var shapes = new Client.Values.State.StateShapes(
            new(FlowOptions.Default.Json, Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance));
        var restorer = new Client.Values.State.StateRestorer(shapes, new([]));
        var stored = System.Text.Json.JsonElement.Parse(patch);
        restorer.Index(stored, null);

        Assert.Null(restorer.Restore(stored, null, typeof(object), new("Owner", "member", default)));
        Assert.Equal("Owner.member", Assert.Single(restorer.Unread).ToString());
    }

    private static SwimReplay ReplayOf<T>()
        where T : class => new(static swim => swim.AddWorkflows<T>()) { LongRunSteps = Steps };

    private async Task<WorkflowHandle> ContinueAsync()
    {
        var first = await _account.StartAsync();
        for (var count = 0; count < Steps; count++) await _account.AskAsync(Deposit, 1);
        await _cluster.SettleAsync();
        return first;
    }

    private async Task<IEnumerable<string>> CheckAsync<T>()
        where T : class =>
            (await ReplayOf<T>().CheckOpenRunsAsync(_cluster.Client)).Select(static found => $"{found.Code}: {found.Message}");

    public sealed class Account<T>(WorkflowContext wf)
        where T : IWallet
    {
        [SwimWorkflow("account")]
        public async Task RunAsync(T wallet)
        {
            wf.On(Deposit, amount => wallet.Add(amount));
            await wf.WaitUntilAsync(() => wf.IsLong);
            wf.ContinueAs((Account<T> a) => a.RunAsync(wallet));
        }
    }

    public sealed class Statement<T>(WorkflowContext wf)
        where T : IWallet
    {
        [SwimWorkflow("statement")]
        public async Task<string> RunAsync(T wallet)
        {
            await wf.DelayAsync(TimeSpan.FromDays(1));
            return $"sent {await wf.CallAsync<int>("tools:echo", new { value = wallet.Add(0) })}";
        }
    }

    public class Owned
    {
        public string Owner { get; set; } = "Ada";
    }

    public sealed class Wallet : Owned, IWallet
    {
        private int _total;

        public int Add(int amount) => _total += amount;
    }

    public sealed class Renamed : Owned, IWallet
    {
        private int _sum;

        public int Add(int amount) => _sum += amount;
    }

    public sealed class RenamedWithCare : Owned, IWallet
    {
        [JsonPropertyName("_total")]
        private int _sum;

        public int Add(int amount) => _sum += amount;
    }

    public sealed class Retyped : Owned, IWallet
    {
        private readonly List<int> _total = [];

        public int Add(int amount) => _total.Sum() + amount;
    }

    public sealed class WithDelegate : Owned, IWallet
    {
        private Func<int>? _last;

        public int Add(int amount) => (_last = () => amount)();
    }

    public sealed class Published : Owned, IWallet
    {
        public int Sum { get; set; }

        public int Add(int amount) => Sum += amount;
    }

    public sealed class WithoutTotal : Owned, IWallet
    {
        public int Add(int amount) => amount;
    }

    public sealed class Ignoring : Owned, IWallet
    {
        [JsonIgnore]
        private int _total;

        private int _calls;

        public int Add(int amount) => (_total += amount) + _calls++;
    }
}
