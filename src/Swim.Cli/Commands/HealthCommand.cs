using System.CommandLine;
using Grpc.Core;
using Grpc.Health.V1;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim health</c>, which reports through its exit code whether a node is ready. It is meant for container health checks.
/// </summary>
internal static class HealthCommand
{
    public static Command Create(CommandRunner runner, Terminal terminal)
    {
        var command = new Command("health", "Checks whether a node is ready: exit code 0 if it is, 3 if not.");
        var local = new Option<bool>("--local")
        {
            Description = "Checks the node on this machine or in this container, found by SWIM_DATA or else by SWIM_GRPC_PORT.",
        };
        command.Add(local);
        command.SetAction((parsed, cancel) => runner.RunAsync(
            parsed, limit => runner.OptionsAsync(parsed, parsed.GetValue(local) ? [LocalNode.Find(terminal.Environment)] : null, limit),
            CommandRunner.DefaultTimeout, AskAsync, cancel));
        return command;
    }

    private static async Task<int> AskAsync(CommandRun run, CancellationToken limit)
    {
        var status = await run.AskAsync(StatusAsync(run, limit)).ConfigureAwait(false);
        run.Print(status, static (text, node) => text.WriteLine(node.Ready ? "ready" : "not ready"));
        return status.Ready ? ExitCode.Ok : ExitCode.Unreachable;
    }

    // A node that requires authentication shows its status only to callers with read access, but its gRPC health check is open to everyone.
    private static async Task<V1.GetStatusResponse> StatusAsync(CommandRun run, CancellationToken limit)
    {
        try
        {
            return await run.Client.StatusAsync(limit).ConfigureAwait(false);
        }
        catch (SwimException refusal) when (refusal.Status is StatusCode.Unauthenticated or StatusCode.PermissionDenied)
        {
            using var caller = new Caller(run.Options, NullLoggerFactory.Instance);
            var asking = caller.CallAsync(static (node, call) => new Health.HealthClient(node).CheckAsync(new(), call), default, limit);
            return new() { Ready = (await asking.ConfigureAwait(false)).Status == HealthCheckResponse.Types.ServingStatus.Serving };
        }
    }
}
