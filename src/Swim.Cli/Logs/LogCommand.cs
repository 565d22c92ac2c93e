using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Quarantine;
using Swim.Core.Cells;
using Swim.Core.Sealing;
using Swim.Core.Storage;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Command = System.CommandLine.Command;

namespace Swim.Cli.Logs;

/// <summary>
/// Implements <c>swim log</c>, which inspects, verifies and converts the data directory of a stopped node. Some of its subcommands modify
/// the directory.
/// </summary>
internal sealed class LogCommand(CommandRunner runner, Terminal terminal)
{
    public Command Create()
    {
        var command = new Command("log", "Reads or converts the data directory of a stopped node.");
        command.Add(Inspecting());
        command.Add(Looking("verify", "Checks all files. Prints a line for each error; exit code 1 if there are any.", (isJson, look) =>
        {
            if (isJson) terminal.Out.WriteLine(LogText.Json(look));
            else LogText.WriteVerdict(terminal.Out, look);
            return look.Faults.Count == 0 ? ExitCode.Ok : ExitCode.Failed;
        }));
        command.Add(Unsealer());
        command.Add(new RestampCommand(runner, terminal, static directory => Look(directory, StoredBuckets.Verify)).Create(Directory()));
        var drop = new DropUnreadableCommand(runner, terminal, static directory => Look(directory, static disk => LogInspection.Of(disk)));
        command.Add(drop.Create(Directory()));
        command.Add(new QuarantinedCommand(runner, terminal).Create(Directory()));
        return command;
    }

    private Command Unsealer()
    {
        var command = new Command("unseal", "Moves the history files back into the checkpoint, so that version 0.3.1 can start with them.");
        var directory = Directory();
        command.Add(directory);
        command.SetAction(parsed => runner.RunHereAsync(parsed, isJson =>
        {
            var workflows = Unseal(parsed.GetRequiredValue(directory));
            terminal.Out.WriteLine(isJson
                ? new JsonObject { ["workflows"] = workflows }.ToJsonString()
                : FormattableString.Invariant($"{workflows} ended workflows were moved into the checkpoint. No history file is left."));
            return ExitCode.Ok;
        }));
        return command;
    }

    private static long Unseal(string directory)
    {
        var look = Look(directory, StoredBuckets.Verify);
        if (look is not { Faults: [], Owner: { } owner })
            throw new BadInputException($"{directory} is damaged; 'swim log verify' shows where. Let the node mend it first.");
        try
        {
            using var disk = LinuxDisk.OpenDirectory(directory);
            return Unsealing.Run(disk, owner, new NodeOptions().Memory.Bytes);
        }
        catch (Exception failure) when (failure is DiskException or CorruptLogException)
        {
            throw new BadInputException(failure.Message);
        }
        catch (OutOfMemoryException failure)
        {
            throw LackOfMemory.Of(directory, failure);
        }
    }

    private Command Inspecting()
    {
        var command = new Command("inspect", "Lists the checkpoint and log files, with statistics.");
        var directory = Directory();
        var buckets = new Option<bool>("--buckets")
        {
            Description = "Also shows each bucket's hash, which matches on nodes with the same data.",
        };
        command.Add(directory);
        command.Add(buckets);
        command.SetAction(parsed => runner.RunHereAsync(parsed, isJson =>
        {
            IReadOnlyList<StoredBucket>? stored = null;
            var look = Look(parsed.GetRequiredValue(directory), disk =>
            {
                if (!parsed.GetValue(buckets)) return LogInspection.Of(disk);
                (var log, stored) = StoredBuckets.Of(disk);
                return log;
            });
            if (isJson) terminal.Out.WriteLine(LogText.Json(look, stored));
            else LogText.Write(terminal.Out, look, stored);
            return ExitCode.Ok;
        }));
        return command;
    }

    private Command Looking(string name, string what, Func<bool, LogInspection, int> show)
    {
        var command = new Command(name, what);
        var directory = Directory();
        command.Add(directory);
        command.SetAction(parsed => runner.RunHereAsync(parsed, isJson =>
            show(isJson, Look(parsed.GetRequiredValue(directory), StoredBuckets.Verify))));
        return command;
    }

    private static Argument<string> Directory() => new("DIR") { Description = "Data directory of the node (--data of 'swim node')." };

    /// <summary>Reads a data directory, and reports any failure as a <see cref="BadInputException"/>.</summary>
    internal static LogInspection Look(string directory, Func<ReadOnlyDirectory, LogInspection> inspect)
    {
        try
        {
            var look = inspect(ReadOnlyDirectory.Open(directory));
            return look.IsEmpty ? throw new BadInputException($"{directory} has no log. Name the data directory of a node.") : look;
        }
        catch (DirectoryInUseException)
        {
            throw new BadInputException($"{directory} is in use by a running node. Stop it first, or use a copy.");
        }
        catch (DiskException failure)
        {
            throw new BadInputException(failure.Message);
        }
        catch (OutOfMemoryException failure)
        {
            throw LackOfMemory.Of(directory, failure);
        }
    }
}
