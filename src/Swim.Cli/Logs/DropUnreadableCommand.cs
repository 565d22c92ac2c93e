using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using Command = System.CommandLine.Command;

namespace Swim.Cli.Logs;

/// <summary>
/// Implements <c>swim log drop-unreadable</c>, which permanently discards the finished workflows in a stopped node's damaged history files.
/// It is meant for a node that has no other replica to repair them from.
/// </summary>
/// <param name="runner">Runs the command and reports its errors.</param>
/// <param name="terminal">Receives the command's output.</param>
/// <param name="inspect">Checks the log and the checkpoint of a directory without changing it.</param>
internal sealed class DropUnreadableCommand(CommandRunner runner, Terminal terminal, Func<string, LogInspection> inspect)
{
    public Command Create(Argument<string> directory)
    {
        var onlyOwner = new Option<bool>("--only-owner")
        {
            Description = "Confirms that no other member stores this node's data, as with '--replicas 1'.",
        };
        var command = new Command(
            "drop-unreadable",
            "Discards the finished workflows in damaged or missing history files, and releases their job keys.")
        {
            directory, onlyOwner,
        };
        command.SetAction(parsed => runner.RunLocallyAsync(parsed, isJson =>
        {
            var workflows = Drop(parsed.GetRequiredValue(directory), parsed.GetValue(onlyOwner));
            terminal.Out.WriteLine(isJson
                ? new JsonObject { ["workflows"] = workflows }.ToJsonString()
                : FormattableString.Invariant($"{workflows} unreadable workflows were discarded. All remaining workflows are readable."));
            return ExitCode.Ok;
        }));
        return command;
    }

    private long Drop(string directory, bool isOnlyOwner)
    {
        var report = inspect(directory);
        if (report.Faults.FirstOrDefault(static fault => fault.RefusesStart) is { } fatal) throw new BadInputException(fatal.Message);
        if (report is not { Faults: [], Owner: { } owner })
            throw new BadInputException(
                $"The log or checkpoint in {directory} is damaged; 'swim log verify' shows where. Start the node to repair it first.");
        try
        {
            using var disk = LinuxDisk.OpenDirectory(directory);
            if (isOnlyOwner || !NodeIdentity.KnowsOthers(disk))
                return UnreadableEntryRemover.Run(disk, owner, new NodeOptions().Memory.Bytes);
            throw new BadInputException(
                "This node has other members. Start it, and it restores the unreadable workflows from the other owners. "
                + "With --replicas 1, add --only-owner.");
        }
        catch (Exception failure) when (failure is DiskException or CorruptLogException)
        {
            throw new BadInputException(failure.Message);
        }
    }
}
