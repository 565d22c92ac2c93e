using Swim.Client.Tests.Fakes;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests.Cli;

public sealed class LeaveCommandTests : IAsyncLifetime
{
    private readonly List<LeaveRequest> _asked = [];
    private int _leavesAfter = 3;
    private FakeNode _node = null!;

    private string Server => _node.Address.ToString();

    public async Task InitializeAsync()
    {
        _node = await FakeNode.StartAsync();
        _node.Answers.GrpcPort = _node.Address.Port;
        _node.Answers.Leave = request =>
        {
            lock (_asked) _asked.Add(request);
            if (request.Cancel || _asked.Count >= _leavesAfter) return new LeaveResponse { Leaving = !request.Cancel, Left = !request.Cancel };
            return new LeaveResponse
            {
                Leaving = true,
                TasksRunning = 1,
                Buckets = 12,
                Waits = { new LeaveWait { NodeId = "00000000000000bb", Name = "beta\u001b[31m", State = MemberState.Dead, Buckets = 7 } },
            };
        };
    }

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task An_empty_name_does_not_mean_the_connected_node()
    {
        var run = await CliRun.OfAsync(["leave", "", "-s", Server]);

        Assert.Contains("NODE is empty", run.Error, StringComparison.Ordinal);
        Assert.Empty(_asked);
    }

    [Fact]
    public async Task Leave_waits_until_the_node_has_left()
    {
        var run = await CliRun.OfAsync(["leave", "alpha", "-s", Server]);
        Assert.Equal(
            (0, $"left: the node has moved its data and is exiting{Environment.NewLine}", ""), (run.ExitCode, run.Out, run.Error));
        Assert.Equal(3, _asked.Count);
        Assert.All(_asked, static request => Assert.False(request.Cancel));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task When_the_time_is_up_it_says_what_is_left_and_for_whom()
    {
        _leavesAfter = int.MaxValue;
        // Only the first request is answered, and its response must arrive within the timeout.
        _node.Answers.Before = _ => _node.Answers.Gate = _asked.Count == 0 ? Task.CompletedTask : new TaskCompletionSource().Task;
        var run = await CliRun.OfAsync(["leave", "-s", Server, "--timeout", "5s"]);
        Assert.Equal((4, ""), (run.ExitCode, run.Out));
        Assert.Contains("1 tasks are running, 12 buckets remain: 7 for beta", run.Error, StringComparison.Ordinal);
        Assert.Contains("DEAD", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', run.Error);
    }

    [Fact]
    public async Task Nobody_leaves_whom_the_command_line_does_not_name()
    {
        var run = await CliRun.OfAsync(["leave"], serverVariable: Server);
        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.StartsWith("swim: Which node", run.Error, StringComparison.Ordinal);
        Assert.Empty(_asked);
        Assert.Equal(0, (await CliRun.OfAsync(["leave", "alpha"], serverVariable: Server)).ExitCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Force_is_sent_with_every_request_or_with_none(bool force)
    {
        Assert.Equal(0, (await CliRun.OfAsync(force ? ["leave", "-s", Server, "--force"] : ["leave", "-s", Server])).ExitCode);
        Assert.Equal([force, force, force], _asked.Select(static request => request.Force));
    }

    [Theory]
    [InlineData(MemberState.Left, "Member app-3 has already left the cluster.")]
    [InlineData(MemberState.Dead, "Start it again, or remove it with 'swim remove app-3'.")]
    public async Task A_member_that_is_not_running_is_described_by_its_state(MemberState state, string message)
    {
        _node.Answers.MoreMembers.Add(new Member { NodeId = "00000000000000cc", Name = "app-3", State = state });

        var run = await CliRun.OfAsync(["leave", "app-3", "-s", Server]);

        Assert.Contains(message, run.Error, StringComparison.Ordinal);
        Assert.Empty(_asked);
    }

    [Fact]
    public async Task A_host_selects_its_member()
    {
        Assert.Equal(0, (await CliRun.OfAsync(["leave", "127.0.0.1", "-s", Server])).ExitCode);
        Assert.Equal(3, _asked.Count);
    }

    [Fact]
    public async Task Leave_can_be_taken_back()
    {
        Assert.Equal(
            $"stays in the cluster and accepts tasks{Environment.NewLine}",
            (await CliRun.OfAsync(["leave", "--cancel", "-s", Server])).Out);
        Assert.True(Assert.Single(_asked).Cancel);
    }
}
