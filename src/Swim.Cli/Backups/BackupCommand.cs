using System.CommandLine;
using System.Globalization;
using Grpc.Core;
using Swim.Client;
using Swim.Core.Backups;
using Swim.Core.Storage;
using Swim.Node.Disk;

namespace Swim.Cli.Backups;

/// <summary>
/// Implements <c>swim backup</c>, which downloads a backup of the running cluster. The backup is written to a temporary file, and gets its
/// final name only after it has been read back and verified.
/// </summary>
internal static class BackupCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("backup", "Backs up all workflows, schedules and limits of the running cluster to one file.");
        var file = new Argument<string>("FILE")
        {
            Description = "Backup file, such as shop.swimb, or - for standard output. An existing file is replaced.",
        };
        var skip = new Option<bool>("--skip-unreadable")
        {
            Description = "Skips finished workflows that no running node can read, instead of failing.",
        };
        command.Add(file);
        command.Add(skip);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: true, async (run, limit) =>
        {
            var (path, skips) = (parsed.GetRequiredValue(file), parsed.GetValue(skip));
            if (path == "-") await WriteToOutputAsync(run, skips, limit).ConfigureAwait(false);
            else Print(run, path, await WriteToFileAsync(run, path, skips, limit).ConfigureAwait(false));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static async Task WriteToOutputAsync(CommandRun run, bool skips, CancellationToken limit)
    {
        if (run.Terminal.OutScreen is not null) throw new BadInputException("A backup is not text. Name a file, or redirect standard output.");
        await using var output = run.Terminal.OutBytes();
        // The console stream silently discards writes to a closed pipe, so the closure has to be detected separately.
        var closed = run.Terminal.OutClosed();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(limit, closed);
        try
        {
            var (_, leftOut) = await DownloadAsync(run, output, skips, over.Token).ConfigureAwait(false);
            closed.ThrowIfCancellationRequested();
            if (leftOut > 0) await run.Terminal.Error.WriteLineAsync(LeftOutText(leftOut)).ConfigureAwait(false);
        }
        catch (OperationCanceledException stopped) when (!limit.IsCancellationRequested)
        {
            throw new IOException("The reader of standard output has ended.", stopped);
        }
    }

    private static async Task<Written> WriteToFileAsync(CommandRun run, string path, bool skips, CancellationToken limit)
    {
        if (path.Length == 0 || Directory.Exists(path)) throw new BadInputException($"'{path}' is not a file. Name one, such as shop.swimb.");
        // Renaming the finished file would replace the device.
        if (Path.GetDirectoryName(Path.GetFullPath(path)) is "/dev" or "/dev/fd")
            throw new BadInputException($"{path} is a device. Give - to write to standard output.");
        // The process ID keeps two concurrent backups with the same name from writing to the same file.
        var temporary = $"{path}.{Environment.ProcessId}.partial";
        try
        {
            long workflows, leftOut;
            await using (var output = PrivateFile.Open(temporary, FileMode.Create))
            {
                (workflows, leftOut) = await DownloadAsync(run, output, skips, limit).ConfigureAwait(false);
                PrivateFile.Sync(output);
            }

            var file = ReadBack(temporary, run.Terminal, limit);
            PrivateFile.Rename(temporary, path);
            return new Written(file, workflows, leftOut);
        }
        catch (Exception fault) when (fault is DiskException || FileFault.Covers(fault))
        {
            throw new BadInputException($"{path} cannot be written: {(fault is DiskException ? fault.Message : FileFault.Describe(path, fault))}.");
        }
        finally
        {
            if (File.Exists(temporary)) File.Delete(temporary);
        }
    }

    private static async Task<(long Workflows, long LeftOut)> DownloadAsync(CommandRun run, Stream output, bool skips, CancellationToken limit)
    {
        using var bar = new ProgressBar(run.Terminal, "Backing up");
        return skips
            ? await run.Client.BackupReadableAsync(output, bar, limit).ConfigureAwait(false)
            : (await run.Client.BackupAsync(output, bar, limit).ConfigureAwait(false), 0);
    }

    private static string LeftOutText(long count) => FormattableString.Invariant($"{count} unreadable workflows were left out.");

    private static BackupFile ReadBack(string path, Terminal terminal, CancellationToken limit)
    {
        try
        {
            using var written = File.OpenRead(path);
            return BackupFile.Check(written, terminal, limit);
        }
        catch (BackupException fault)
        {
            throw new SwimException(StatusCode.DataLoss, "BACKUP_UNREADABLE", $"The backup was not kept. {fault.Message}", retryable: false);
        }
    }

    private static void Print(CommandRun run, string path, Written written)
    {
        var (file, workflows, leftOut) = written;
        var (json, table) = (file.ToJson(path), file.ToTable(path));
        json["workflows"] = workflows;
        json["left_out"] = leftOut;
        table.Add("workflows", workflows.ToString(CultureInfo.InvariantCulture));
        if (leftOut > 0) table.Add("left out", FormattableString.Invariant($"{leftOut} unreadable workflows"));
        if (run.IsJson) run.Terminal.Out.WriteLine(json.ToJsonString());
        else table.WriteTo(run.Terminal.Out);
    }

    private sealed record Written(BackupFile File, long Workflows, long LeftOut);
}
