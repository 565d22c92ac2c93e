using System.CommandLine;
using Swim.Cli.Live;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim drain</c>, which lets a node finish its running tasks and stops it from accepting new ones.</summary>
internal sealed class DrainCommand
{
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(5);

    // A node may respond before the wait is over, and polling again immediately would keep both sides busy.
    private static readonly TimeSpan PollDelay = TimeSpan.FromMilliseconds(50);

    private readonly Option<bool> _cancel = new("--cancel") { Description = "Cancels draining: the node accepts tasks again." };
    private readonly Option<bool> _wait = new("--wait") { Description = "Waits until no task is running on the node." };
    private readonly NodeArgument _node;

    private DrainCommand(Command command)
    {
        _node = new NodeArgument(command);
        command.Add(_cancel);
        command.Add(_wait);
    }

    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "drain", "Stops new tasks on one node. Running tasks finish, and the node keeps its data. Lasts until --cancel or a restart.");
        var self = new DrainCommand(command);
        command.SetAction((parsed, cancel) =>
            runner.RunAsync(parsed, parsed.GetValue(self._wait), (run, deadline) => self.RunAsync(run, parsed, deadline), cancel));
        return command;
    }

    private async Task<int> RunAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(_cancel) && parsed.GetValue(_wait)) throw new BadInputException("--cancel and --wait cannot be combined.");
        using var node = await _node.ConnectAsync(run, parsed, cancel).ConfigureAwait(false);
        var response = await run.WaitForReplyAsync(
            node.DrainAsync(new DrainRequest { Cancel = parsed.GetValue(_cancel) }, cancel)).ConfigureAwait(false);
        if (parsed.GetValue(_wait)) response = await WaitAsync(run, node, response, cancel).ConfigureAwait(false);
        run.Print(response, static (writer, result) => writer.WriteLine((result.Draining, result.TasksRunning) switch
        {
            (false, _) => "accepts tasks",
            (_, 0) => "drained: no task is running",
            (_, 1) => "draining: 1 task is running",
            _ => $"draining: {result.TasksRunning} tasks are running",
        }));
        return ExitCode.Ok;
    }

    private static async Task<DrainResponse> WaitAsync(CommandRun run, SwimClient node, DrainResponse response, CancellationToken cancel)
    {
        try
        {
            return await WaitIndicator.ShowAsync(
                run.Terminal, "Waiting until no task is running on the node", UntilIdleAsync(node, response, cancel)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            await run.Terminal.Error.WriteLineAsync("The node continues draining. To cancel, use --cancel").ConfigureAwait(false);
            throw;
        }
    }

    // Every poll requests draining again, so a node that restarts in the meantime is drained too.
    private static async Task<DrainResponse> UntilIdleAsync(SwimClient node, DrainResponse response, CancellationToken cancel)
    {
        var request = new DrainRequest { WaitMs = (int)PollWait.TotalMilliseconds };
        while (response.TasksRunning > 0)
        {
            response = await node.DrainAsync(request, cancel).ConfigureAwait(false);
            if (response.TasksRunning > 0) await Task.Delay(PollDelay, cancel).ConfigureAwait(false);
        }

        return response;
    }
}
