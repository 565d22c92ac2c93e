using System.CommandLine;
using System.Globalization;
using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

// Error: NO_OTHER_MEMBER (cluster state). A node can't leave, because no member can take over its data.
// Remedy: Add a node first. To shut down the last node, stop its process.
// Error: LAST_VOTER (cluster state). A node can't leave, because the listed workflows with `consistency: majority` can't continue without
// its vote.
// Remedy: Let them finish, cancel them, or add `--force`.
/// <summary>
/// Implements <c>swim leave</c>, which permanently removes a running node from its cluster after the node has handed over its data.
/// </summary>
internal sealed class LeaveCommand
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(1);

    private readonly Option<bool> _cancel = new("--cancel") { Description = "Cancels leaving: the node stays and accepts tasks again." };
    private readonly Option<bool> _force = new("--force")
    {
        Description = "Proceeds even if unfinished workflows with 'consistency: majority' can't continue without the node.",
    };
    private readonly NodeArgument _node;

    private LeaveCommand(Command command)
    {
        _node = new NodeArgument(command);
        command.Add(_cancel);
        command.Add(_force);
    }

    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "leave",
            "Removes a running node permanently: it moves its data to the other nodes and exits. Waits up to a minute, or for --timeout.");
        var self = new LeaveCommand(command);
        command.SetAction(
            (parsed, cancel) => runner.RunAsync(parsed, DefaultTimeout, (run, deadline) => self.RunAsync(run, parsed, deadline), cancel));
        return command;
    }

    private async Task<int> RunAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        var isCancel = parsed.GetValue(_cancel);
        // The node must be named explicitly, so that a user who only tries the command doesn't remove the default node permanently.
        if (!isCancel && !_node.IsNamed(run, parsed))
            throw new BadInputException("Which node should leave? Give a NODE, or its address with --server.");
        using var node = await _node.ConnectAsync(run, parsed, cancel).ConfigureAwait(false);
        var request = new LeaveRequest { Cancel = isCancel, Force = parsed.GetValue(_force) };
        var response = await run.WaitForReplyAsync(node.LeaveAsync(request, cancel)).ConfigureAwait(false);
        if (!isCancel) response = await WaitAsync(run, node, request, response, cancel).ConfigureAwait(false);
        run.Print(response, static (writer, result) =>
            writer.WriteLine(result.Left ? "left: the node has moved its data and is exiting" : "stays in the cluster and accepts tasks"));
        return ExitCode.Ok;
    }

    private static async Task<LeaveResponse> WaitAsync(
        CommandRun run, SwimClient node, LeaveRequest request, LeaveResponse response, CancellationToken cancel)
    {
        try
        {
            return await WaitIndicator.ShowAsync(
                run.Terminal, "Waiting until the node has moved its data", UntilLeftAsync()).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            await run.Terminal.Error.WriteLineAsync(
                $"The node continues leaving: {DescribeRemainingWork(response)}. To cancel, use --cancel").ConfigureAwait(false);
            throw;
        }

        async Task<LeaveResponse> UntilLeftAsync()
        {
            while (!response.Left)
                response = await node.LeaveAsync(
                    new LeaveRequest(request) { WaitMs = (int)PollWait.TotalMilliseconds }, cancel).ConfigureAwait(false);
            return response;
        }
    }

    private static string DescribeRemainingWork(LeaveResponse response)
    {
        if (response is { TasksRunning: 0, Buckets: 0 })
            return "its data was moved, but no other member has acknowledged its departure yet";
        var waits = response.Waits.Select(static wait => string.Create(
            CultureInfo.InvariantCulture,
            $"{wait.Buckets} for {Printable.Line(wait.Name.Length > 0 ? wait.Name : wait.NodeId)} ({EnumText.Of(wait.State)})"));
        return string.Create(CultureInfo.InvariantCulture, $"{response.TasksRunning} tasks are running, {response.Buckets} buckets remain")
            + (response.Waits.Count > 0 ? $": {string.Join(", ", waits)}" : "");
    }
}
