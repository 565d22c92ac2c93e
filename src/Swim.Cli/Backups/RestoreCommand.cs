using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.Core.Backups;
using Swim.Core.Cells;
using Swim.Core.Storage;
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
    private readonly Option<bool> _check = new("--check") { Description = "Only verifies the file, and shows the memory it needs." };
    private readonly Option<bool> _restamp = new("--restamp") { Description = "Accepts a backup that was made while the clock was ahead." };

    private static long AvailableBytes => new NodeOptions().Memory.Bytes;

    public Command Create()
    {
        var command = new Command("restore", "Restores a backup as the first node of a new, paused cluster.")
        {
            _file, _data, _cluster, _check, _restamp,
        };
        command.SetAction((parsed, cancel) => runner.RunHereAsync(parsed, isJson => Run(parsed, isJson, cancel)));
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
        var (path, node) = (parsed.GetRequiredValue(_file), parsed.GetValue(_check) ? null : NodeOf(parsed));
        try
        {
            var directory = node is null ? null : new RestoredDirectory(node) { TrustsClock = parsed.GetValue(_restamp) };
            var (file, restored, need) = Restore(path, directory, cancel);
            var (json, table) = (file.ToJson(path), file.ToTable(path));
            if (restored is not null) Describe(restored, node!, json, table);
            else Describe(need, json, table);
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

    private NodeOptions NodeOf(ParseResult parsed)
    {
        if (parsed.GetValue(_data) is not { } data || parsed.GetValue(_cluster) is not { } cluster)
            throw new BadInputException("Give --data DIR and --cluster NAME for the new cluster, or --check to check the file only.");
        // The values are cleaned in the same way as in `swim node`, which would otherwise arrive at different names.
        var node = new NodeOptions { DataDirectory = SettingText.Clean(data), Cluster = SettingText.Clean(cluster) };
        return node.Validate().FirstOrDefault() is { } fault ? throw new BadInputException(fault) : node;
    }

    // If `directory` is null, only verifies the file and measures its memory requirement.
    private (BackupFile File, Restored? Restored, MemoryNeed? Need) Restore(
        string path, RestoredDirectory? directory, CancellationToken cancel)
    {
        try
        {
            directory?.CheckIsFree();
            using var stream = Open(path);
            var file = BackupFile.Check(stream, terminal, cancel);
            if (directory is null) return (file, null, Measure(stream, cancel));
            return (file, TryWrite(directory, stream, file, cancel) ?? throw TooLarge(Measure(stream, cancel)), null);
        }
        catch (BackupException fault)
        {
            throw new BadInputException($"{path} cannot be restored. {fault.Message}");
        }
        catch (DiskException fault)
        {
            throw new BadInputException(fault.Message);
        }
        catch (Exception fault) when (FileFault.Covers(fault))
        {
            throw new BadInputException($"{path} cannot be read: {FileFault.Describe(path, fault)}.");
        }
    }

    // Returns null if the backup doesn't fit in memory.
    private Restored? TryWrite(RestoredDirectory directory, FileStream stream, BackupFile file, CancellationToken cancel)
    {
        using var bar = new ProgressBar(terminal, "Restoring");
        stream.Position = 0;
        try
        {
            return directory.Write(stream, file.Backup, BackupFile.Follow(bar, stream.Length, cancel));
        }
        catch (Exception failure) when (failure is OutOfMemoryException or BackupException { NeedsMoreMemory: true })
        {
            return null;
        }
    }

    // Returns null if even a single bucket doesn't fit in memory.
    private MemoryNeed? Measure(FileStream stream, CancellationToken cancel)
    {
        using var bar = new ProgressBar(terminal, "Measuring");
        stream.Position = 0;
        try
        {
            return new MemoryEstimator(AvailableBytes).Measure(stream, BackupFile.Follow(bar, stream.Length, cancel));
        }
        catch (OutOfMemoryException)
        {
            return null;
        }
    }

    private static BackupException TooLarge(MemoryNeed? need) => new(
        $"It needs {NeedText(need?.MinimumBytes > AvailableBytes ? need : null)}. Run the command and the node with more memory.");

    private static string NeedText(MemoryNeed? need) => need is null
        ? $"more than the {MemoryShares.Text(AvailableBytes)} of heap that this process has"
        : $"a heap of {MemoryShares.Text(need.MinimumBytes)} ({MemoryShares.Text(need.RecommendedBytes)} to also accept new work); "
            + $"this process has {MemoryShares.Text(AvailableBytes)}";

    private static void Describe(MemoryNeed? need, JsonObject json, TextTable table)
    {
        json["memory_needed_bytes"] = need?.MinimumBytes;
        json["memory_recommended_bytes"] = need?.RecommendedBytes;
        json["memory_available_bytes"] = AvailableBytes;
        table.Add("needs", NeedText(need));
    }

    private static void Describe(Restored restored, NodeOptions node, JsonObject json, TextTable table)
    {
        json["workflows"] = restored.Workflows;
        json["open_workflows"] = restored.Open;
        json["schedules"] = restored.Schedules;
        table.Add("workflows", FormattableString.Invariant($"{restored.Workflows}, {restored.Open} of them open"));
        table.Add("schedules", FormattableString.Invariant($"{restored.Schedules}"));
        table.Add("next", $"start 'swim node --data {node.DataDirectory} --cluster {node.Cluster}', and let empty nodes join it");
        table.Add("then", "'swim cluster resume', once the old cluster is off: until then nothing runs");
    }
}
