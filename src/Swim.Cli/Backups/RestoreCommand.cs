using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Hosting;

namespace Swim.Cli.Backups;

/// <summary>
/// Implements <c>swim restore</c>, which creates the data directory of a new cluster's first node from a backup file. It verifies the whole
/// file before it writes anything, and doesn't contact a node.
/// </summary>
internal sealed class RestoreCommand(CommandRunner runner, Terminal terminal)
{
    private readonly Argument<string> _file = new("FILE") { Description = "Backup file created by 'swim backup'." };
    private readonly Option<string> _data = new("--data") { Description = "Empty directory for the first node's data.", HelpName = "DIR" };
    private readonly Option<string> _cluster = new("--cluster")
    {
        Description = "Name of the new cluster. Must differ from the old name.",
        HelpName = "NAME",
    };

    // Details: The exit code is 2 if the file is damaged or incomplete.
    // Links: [the memory it needs](docs/operations/backup.md#check-how-much-memory-a-restore-needs)
    private readonly Option<bool> _check = new("--check") { Description = "Only verifies the file, and shows the memory it needs." };

    // Details: Its completion time is then in the future. First check that this machine's clock isn't behind.
    private readonly Option<bool> _restamp = new("--restamp") { Description = "Accepts a backup that was made while the clock was ahead." };

    private static long AvailableBytes => new NodeOptions().Memory.Bytes;

    public Command Create()
    {
        var command = new Command("restore", "Restores a backup as the first node of a new, paused cluster.")
        {
            _file, _data, _cluster, _check, _restamp,
        };
        command.SetAction((parsed, cancel) => runner.RunLocallyAsync(parsed, isJson => Run(parsed, isJson, cancel)));
        return command;
    }

    private static FileStream Open(string path)
    {
        var file = path == "-" ? null : File.OpenRead(path);
        if (file is { CanSeek: true }) return file;
        file?.Dispose();
        throw new BadInputException("A backup is read twice, so it cannot come from a pipe. Save it as a file first.");
    }

    private int Run(ParseResult parsed, bool isJson, CancellationToken cancel)
    {
        var (path, node) = (parsed.GetRequiredValue(_file), parsed.GetValue(_check) ? null : ReadNodeOptions(parsed));
        try
        {
            var directory = node is null ? null : new DirectoryRestorer(node) { TrustsClock = parsed.GetValue(_restamp) };
            var (file, restored, requirement) = Restore(path, directory, cancel);
            var (json, table) = (file.ToJson(path), file.ToTable(path));
            if (restored is not null) Describe(restored, node!, json, table);
            else Describe(requirement, json, table);
            if (isJson) terminal.Out.WriteLine(json.ToJsonString());
            else table.WriteTo(terminal.Out);
            return ExitCode.Ok;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            terminal.Error.WriteLine(isJson ? JsonText.Error("CANCELLED", "Interrupted.") : "swim: interrupted; nothing was restored");
            return ExitCode.Interrupted;
        }
    }

    private NodeOptions ReadNodeOptions(ParseResult parsed)
    {
        if (parsed.GetValue(_data) is not { } data || parsed.GetValue(_cluster) is not { } cluster)
            throw new BadInputException("Give --data DIR and --cluster NAME for the new cluster, or --check to check the file only.");
        // The values are read in the same way as in `swim node`, which would otherwise arrive at different names.
        if (QuotedText.IsQuoted(data)) throw new BadInputException($"--data {QuotedText.Error}");
        if (QuotedText.IsQuoted(cluster)) throw new BadInputException($"--cluster {QuotedText.Error}");
        var node = new NodeOptions { DataDirectory = data.Trim(), Cluster = cluster.Trim() };
        return node.Validate().FirstOrDefault() is { } error ? throw new BadInputException(error) : node;
    }

    // If `directory` is null, only verifies the file and measures its memory requirement.
    private (BackupFile File, Restored? Restored, MemoryRequirement? Need) Restore(
        string path, DirectoryRestorer? directory, CancellationToken cancel)
    {
        try
        {
            directory?.ThrowIfNotEmpty();
            using var stream = Open(path);
            var file = BackupFile.Check(stream, terminal, cancel);
            if (directory is null) return (file, null, Measure(stream, cancel));
            return (file, TryWrite(directory, stream, file, cancel) ?? throw TooLarge(Measure(stream, cancel)), null);
        }
        catch (BackupException error)
        {
            throw new BadInputException($"{path} cannot be restored. {error.Message}");
        }
        catch (DiskException error)
        {
            throw new BadInputException(error.Message);
        }
        catch (Exception error) when (FileErrors.IsFileError(error))
        {
            throw new BadInputException($"{path} cannot be read: {FileErrors.Describe(path, error)}.");
        }
    }

    // Returns null if the backup doesn't fit in memory.
    private Restored? TryWrite(DirectoryRestorer directory, FileStream stream, BackupFile file, CancellationToken cancel)
    {
        using var bar = new ProgressBar(terminal, "Restoring");
        stream.Position = 0;
        try
        {
            return directory.Write(stream, file.Backup, BackupFile.CreateProgressCallback(bar, stream.Length, cancel));
        }
        catch (Exception failure) when (OutOfMemory.Caused(failure) || failure is BackupException { NeedsMoreMemory: true })
        {
            return null;
        }
    }

    // Returns null if even a single bucket doesn't fit in memory.
    private MemoryRequirement? Measure(FileStream stream, CancellationToken cancel)
    {
        using var bar = new ProgressBar(terminal, "Measuring");
        stream.Position = 0;
        try
        {
            return new MemoryEstimator(AvailableBytes).Measure(stream, BackupFile.CreateProgressCallback(bar, stream.Length, cancel));
        }
        catch (Exception failure) when (OutOfMemory.Caused(failure))
        {
            return null;
        }
    }

    private static BackupException TooLarge(MemoryRequirement? requirement) => new(
        $"It needs {DescribeRequirement(requirement?.MinimumBytes > AvailableBytes ? requirement : null)}. Run the command and the node with more memory.");

    private static string DescribeRequirement(MemoryRequirement? requirement) => requirement is null
        ? $"more than the {MemoryShares.Text(AvailableBytes)} of heap that this process has"
        : $"a heap of {MemoryShares.Text(requirement.MinimumBytes)} ({MemoryShares.Text(requirement.RecommendedBytes)} to also accept new work); "
            + $"this process has {MemoryShares.Text(AvailableBytes)}";

    private static void Describe(MemoryRequirement? requirement, JsonObject json, TextTable table)
    {
        json["memory_needed_bytes"] = requirement?.MinimumBytes;
        json["memory_recommended_bytes"] = requirement?.RecommendedBytes;
        json["memory_available_bytes"] = AvailableBytes;
        table.Add("needs", DescribeRequirement(requirement));
    }

    private static void Describe(Restored restored, NodeOptions node, JsonObject json, TextTable table)
    {
        json["workflows"] = restored.Workflows;
        json["open_workflows"] = restored.Open;
        json["schedules"] = restored.Schedules;
        table.Add("workflows", FormattableString.Invariant($"{restored.Workflows}, {restored.Open} of them open"));
        table.Add("schedules", FormattableString.Invariant($"{restored.Schedules}"));
        Describe(restored.DoubtfulMessages, json, table);
        table.Add("next", $"start 'swim node --data {node.DataDirectory} --cluster {node.Cluster}', then add empty nodes");
        table.Add("then", "stop the old cluster, then run 'swim cluster resume'; no task starts before that");
    }

    private static void Describe(IReadOnlyList<DoubtfulMessage> messages, JsonObject json, TextTable table)
    {
        var list = new JsonArray();
        json["messages_to_review"] = list;
        foreach (var message in messages)
        {
            var (risk, text) = message.Risk switch
            {
                MessageRisk.Lost => ("lost", "may be lost, because the backup lacks the recipient"),
                MessageRisk.Repeated => ("repeated", "may be handled twice, because the backup lacks the sender's run"),
                _ => ("repeated_if_changed", "is handled twice if the sender repeats it with another payload"),
            };
            list.Add((JsonNode)new JsonObject
            {
                ["signal"] = message.Name,
                ["event_id"] = message.EventId,
                ["sender"] = message.Sender.ToString(),
                ["recipient"] = message.Recipient.ToString(),
                ["risk"] = risk,
            });
            table.Add("review", $"signal '{message.Name}' ({message.EventId}) from {message.Sender} to {message.Recipient} {text}");
        }
    }
}
