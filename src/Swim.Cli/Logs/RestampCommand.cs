using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Client;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Command = System.CommandLine.Command;

namespace Swim.Cli.Logs;

/// <summary>
/// Implements <c>swim log restamp</c>, which resets future timestamps in the data directory of a node that ran with its clock set ahead.
/// </summary>
/// <param name="runner">Runs the command and reports its errors.</param>
/// <param name="terminal">Receives the command's output.</param>
/// <param name="verify">Checks a directory without changing it.</param>
internal sealed class RestampCommand(CommandRunner runner, Terminal terminal, Func<string, LogInspection> verify)
{
    public Command Create(Argument<string> directory)
    {
        var command = new Command("restamp", "Resets future timestamps to the current time, after a clock was ahead.") { directory };
        command.SetAction(parsed => runner.RunLocallyAsync(parsed, isJson =>
        {
            var result = Restamp(parsed.GetRequiredValue(directory));
            terminal.Out.WriteLine(isJson
                ? new JsonObject { ["cells"] = result.Cells, ["ahead_ms"] = result.AheadMs }.ToJsonString()
                : Text(result));
            return ExitCode.Ok;
        }));
        return command;
    }

    private static string Text(Restamped result) => result.AheadMs == 0
        ? "No timestamps are in the future. Nothing was changed."
        : FormattableString.Invariant(
            $"Timestamps were up to {result.AheadMs / 1_000} s in the future. {result.Cells} cells were given new timestamps.");

    private Restamped Restamp(string directory)
    {
        var report = verify(directory);
        if (report.Faults.FirstOrDefault(static fault => fault.RefusesStart) is { } fatal) throw new BadInputException(fatal.Message);
        if (report is not { Faults: [], Owner: { } owner })
            throw new BadInputException($"{directory} is damaged; 'swim log verify' shows where. Start the node to repair it first.");
        try
        {
            using var disk = LinuxDisk.OpenDirectory(directory);
            return new Restamper(disk, owner, new NodeOptions().Memory.Bytes).Run(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        }
        catch (Exception failure) when (failure is DiskException or CorruptLogException)
        {
            throw new BadInputException(failure.Message);
        }
        catch (Exception failure) when (OutOfMemory.Caused(failure))
        {
            throw OutOfMemoryError.Create(directory, failure);
        }
    }
}
