using System.CommandLine;
using Swim.Cli.Quarantine;
using Swim.Client;
using Swim.Core.State;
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
        command.Add(CreateInspectCommand());
        command.Add(CreateVerifyingCommand("verify", "Checks all files. Prints a line for each error; exit code 1 if there are any.",
            (isJson, inspection) =>
        {
            if (isJson) terminal.Out.WriteLine(LogText.Json(inspection));
            else LogText.WriteVerification(terminal.Out, inspection);
            return inspection.Faults.Count == 0 ? ExitCode.Ok : ExitCode.Failed;
        }));
        command.Add(
            new RestampCommand(runner, terminal, static directory => Inspect(directory, StoredBuckets.Verify)).Create(DirectoryArgument()));
        var drop = new DropUnreadableCommand(
            runner, terminal, static directory => Inspect(directory, static disk => LogInspection.Of(disk)));
        command.Add(drop.Create(DirectoryArgument()));
        command.Add(new QuarantinedCommand(runner, terminal).Create(DirectoryArgument()));
        return command;
    }

    private Command CreateInspectCommand()
    {
        var command = new Command("inspect", "Lists the checkpoint and log files, with statistics.");
        var directory = DirectoryArgument();
        var buckets = new Option<bool>("--buckets")
        {
            Description = "Also shows each bucket's hash, which matches on nodes with the same data.",
        };
        command.Add(directory);
        command.Add(buckets);
        command.SetAction(parsed => runner.RunLocallyAsync(parsed, isJson =>
        {
            IReadOnlyList<StoredBucket>? stored = null;
            var inspection = Inspect(parsed.GetRequiredValue(directory), disk =>
            {
                if (!parsed.GetValue(buckets)) return LogInspection.Of(disk);
                (var log, stored) = StoredBuckets.Of(disk);
                return log;
            });
            if (isJson) terminal.Out.WriteLine(LogText.Json(inspection, stored));
            else LogText.Write(terminal.Out, inspection, stored);
            return ExitCode.Ok;
        }));
        return command;
    }

    private Command CreateVerifyingCommand(string name, string description, Func<bool, LogInspection, int> show)
    {
        var command = new Command(name, description);
        var directory = DirectoryArgument();
        command.Add(directory);
        command.SetAction(parsed => runner.RunLocallyAsync(parsed, isJson =>
            show(isJson, Inspect(parsed.GetRequiredValue(directory), StoredBuckets.Verify))));
        return command;
    }

    private static Argument<string> DirectoryArgument() =>
        new("DIR") { Description = "Data directory of the node (--data of 'swim node')." };

    /// <summary>Reads a data directory, and reports any failure as a <see cref="BadInputException"/>.</summary>
    internal static LogInspection Inspect(string directory, Func<ReadOnlyDirectory, LogInspection> inspect)
    {
        try
        {
            var inspection = inspect(ReadOnlyDirectory.Open(directory));
            return inspection.IsEmpty
                ? throw new BadInputException($"{directory} has no log. Name the data directory of a node.")
                : inspection;
        }
        catch (DirectoryInUseException)
        {
            throw new BadInputException($"{directory} is in use by a running node. Stop it first, or use a copy.");
        }
        catch (DiskException failure)
        {
            throw new BadInputException(failure.Message);
        }
        catch (Exception failure) when (OutOfMemory.Caused(failure))
        {
            throw OutOfMemoryError.Create(directory, failure);
        }
    }
}
