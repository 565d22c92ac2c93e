using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Pools;

public sealed class PoolScalerTests
{
    private static readonly WorkerLoad Idle = new() { IsHeard = true };
    private static readonly WorkerLoad Busy = Idle with { Usage = 1, Attempts = 1 };
    private static readonly WorkerLoad Overrun = Busy with { Backlog = 100 };
    private static readonly ProgramSettings Program = new(["worker"], new Dictionary<string, string>(), ".");

    private readonly PoolScaler _scaler = new(new PoolSettings("p", Program) { Min = 2, Max = 5, IdleTimeout = TimeSpan.FromSeconds(10) });
    private readonly HashSet<int> _retired = [];
    private bool _takesTasks = true;

    public PoolScalerTests() => Assert.Equal("Start 1, Start 2", Pass(100, static _ => default));

    [Fact]
    public void It_grows_only_for_tasks_that_keep_waiting()
    {
        Assert.Equal("", Pass(5_000, static _ => Busy) + Pass(200, static _ => Overrun) + Pass(100, static _ => Busy));
        Assert.Equal("Start 3", Pass(300, static _ => Busy with { Backlog = 0.1 }));
    }

    [Fact]
    public void It_doubles_once_its_new_processes_have_connected_and_stops_at_its_maximum()
    {
        Assert.Equal("Start 3, Start 4", Pass(20_000, static number => number <= 3 ? Overrun : default));
        Assert.Equal("Start 5", Pass(20_000, static _ => Overrun));
    }

    [Fact]
    public void A_trickle_of_tasks_on_every_process_does_not_keep_it_large_and_no_task_is_interrupted()
    {
        Pass(1_000, static _ => Overrun);
        static WorkerLoad Trickle(int number) => Busy with { Usage = number / 100.0 };

        Assert.Equal("", Pass(9_900, Trickle));
        Assert.Equal("Retire 1, Retire 2, Retire 3", Pass(600_000, Trickle));
        Assert.Equal("Terminate 1, Terminate 2, Terminate 3", Pass(9_000, static _ => Idle));
        Assert.Equal([ExitReason.Idle, ExitReason.Idle], [_scaler.OnExit(1), _scaler.OnExit(2)]);
        Assert.Equal("Kill 3", Pass(100, static _ => Idle));
    }

    [Fact]
    public void A_hung_process_is_replaced_at_once_and_its_other_attempts_get_thirty_seconds()
    {
        Assert.Equal("Retire 1, Start 3", Pass(30_000, static number => Busy with { Hangs = number == 1 }));
        Assert.Equal("Terminate 1", Pass(100, static _ => Busy));
        Assert.Equal("Kill 1", Pass(100, static _ => Idle));
        Assert.Equal(ExitReason.Hung, _scaler.OnExit(1));
    }

    [Fact]
    public void Processes_that_are_stopping_count_against_the_maximum()
    {
        Pass(1_000, static _ => Overrun);

        Assert.Equal("Retire 1", Pass(1_000, static number => Overrun with { Hangs = number == 1 }));
        _scaler.OnExit(1);
        Assert.Equal("Start 6", Pass(1_000, static _ => Overrun));
    }

    [Theory]
    [InlineData(true, 6_900, ExitReason.Silent)]
    [InlineData(false, 59_800, ExitReason.NotConnected)]
    internal void A_process_that_is_not_heard_is_killed(bool hadConnected, int patienceMs, ExitReason reason)
    {
        Pass(100, _ => hadConnected ? Idle : default);

        Assert.Equal("", Pass(patienceMs, static number => number == 1 ? default : Idle));
        Assert.Equal("Kill 1, Start 3", Pass(100, static number => number == 1 ? default : Idle));
        Assert.Equal(reason, _scaler.OnExit(1));
    }

    [Fact]
    public void Restarts_slow_down_until_a_process_connects()
    {
        Assert.Equal([200, 400, 800, 1_600, 3_200, 6_400, 12_800, 25_600, 30_000, 30_000],
            [.. Enumerable.Range(2, 10).Select(PauseAfter)]);
        Pass(100, static _ => Idle);
        Assert.Equal(200, PauseAfter(12));

        int PauseAfter(int crashed)
        {
            Assert.Equal(ExitReason.Crashed, _scaler.OnExit(crashed));
            return 100 * Enumerable.Range(1, 1_000).First(_ => Pass(100, static _ => Idle).Length > 0);
        }
    }

    [Fact]
    public void A_drained_node_has_no_processes()
    {
        _takesTasks = false;
        Assert.Equal("Terminate 1, Terminate 2", Pass(100, static _ => default));
        Assert.Equal([ExitReason.Idle, ExitReason.Idle], [_scaler.OnExit(1), _scaler.OnExit(2)]);
        Assert.Equal("", Pass(60_000, static _ => default));
        _takesTasks = true;
        Assert.Equal("Start 3, Start 4", Pass(100, static _ => default));
    }

    private string Pass(int ms, Func<int, WorkerLoad> loadOf)
    {
        var all = new List<(int Process, ProcessAction Action)>();
        for (var tick = 0; tick < ms / 100; tick++)
        {
            all.AddRange(_scaler.Tick(number => loadOf(number) with { IsRetired = _retired.Contains(number) }, _takesTasks));
            _retired.UnionWith(all.Where(static step => step.Action == ProcessAction.Retire).Select(static step => step.Process));
        }

        return string.Join(", ", all.Select(static step => $"{step.Action} {step.Process}"));
    }
}
