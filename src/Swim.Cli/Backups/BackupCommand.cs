using System.CommandLine;
using System.Globalization;
using Grpc.Core;
using Swim.Client;
using Swim.Core.State;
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

        // Details: Such workflows are in damaged history files.
        var skipOption = new Option<bool>("--skip-unreadable")
        {
            Description = "Skips finished workflows that no running node can read, instead of failing.",
        };
        command.Add(file);
        command.Add(skipOption);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: true, async (run, deadline) =>
        {
            var (path, skipUnreadable) = (parsed.GetRequiredValue(file), parsed.GetValue(skipOption));
            if (path == "-") await WriteToOutputAsync(run, skipUnreadable, deadline).ConfigureAwait(false);
            else Print(run, path, await WriteToFileAsync(run, path, skipUnreadable, deadline).ConfigureAwait(false));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static async Task WriteToOutputAsync(CommandRun run, bool skipUnreadable, CancellationToken deadline)
    {
        if (run.Terminal.OutScreen is not null)
            throw new BadInputException("A backup is binary data. Specify a file, or redirect standard output.");
        await using var output = run.Terminal.OutBytes();
        // The console stream silently discards writes to a closed pipe, so the closure has to be detected separately.
        var closed = run.Terminal.OutClosed();
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline, closed);
        try
        {
            var (_, skipped) = await DownloadAsync(run, output, skipUnreadable, linked.Token).ConfigureAwait(false);
            closed.ThrowIfCancellationRequested();
            if (skipped > 0) await run.Terminal.Error.WriteLineAsync(SkippedMessage(skipped)).ConfigureAwait(false);
        }
        catch (OperationCanceledException cancellation) when (!deadline.IsCancellationRequested)
        {
            throw new IOException("The program that reads standard output closed the pipe.", cancellation);
        }
    }

    private static async Task<BackupResult> WriteToFileAsync(CommandRun run, string path, bool skipUnreadable, CancellationToken deadline)
    {
        if (path.Length == 0 || Directory.Exists(path))
            throw new BadInputException($"'{path}' is not a file. Specify a file, such as shop.swimb.");
        // Renaming the finished file would replace the device.
        if (Path.GetDirectoryName(Path.GetFullPath(path)) is "/dev" or "/dev/fd")
            throw new BadInputException($"{path} is a device. Give - to write to standard output.");
        // The process ID keeps two concurrent backups with the same name from writing to the same file.
        var temporary = $"{path}.{Environment.ProcessId}.partial";
        try
        {
            long workflows, skipped;
            await using (var output = PrivateFile.Open(temporary, FileMode.Create))
            {
                (workflows, skipped) = await DownloadAsync(run, output, skipUnreadable, deadline).ConfigureAwait(false);
                PrivateFile.Sync(output);
            }

            var file = ReadBack(temporary, run.Terminal, deadline);
            PrivateFile.Rename(temporary, path);
            return new BackupResult(file, workflows, skipped);
        }
        catch (Exception exception) when (exception is DiskException || FileErrors.IsFileError(exception))
        {
            throw new BadInputException(
                $"{path} cannot be written: {(exception is DiskException ? exception.Message : FileErrors.Describe(path, exception))}.");
        }
        finally
        {
            if (File.Exists(temporary)) File.Delete(temporary);
        }
    }

    private static async Task<(long Workflows, long Skipped)> DownloadAsync(
        CommandRun run, Stream output, bool skipUnreadable, CancellationToken deadline)
    {
        using var bar = new ProgressBar(run.Terminal, "Backing up");
        return skipUnreadable
            ? await run.Client.BackupReadableAsync(output, bar, deadline).ConfigureAwait(false)
            : (await run.Client.BackupAsync(output, bar, deadline).ConfigureAwait(false), 0);
    }

    private static string SkippedMessage(long count) => FormattableString.Invariant($"{count} unreadable workflows were skipped.");

    private static BackupFile ReadBack(string path, Terminal terminal, CancellationToken deadline)
    {
        try
        {
            using var written = File.OpenRead(path);
            return BackupFile.Check(written, terminal, deadline);
        }
        catch (BackupException exception)
        {
            // Error: BACKUP_UNREADABLE (client). A new backup failed verification, and wasn't kept.
            // Remedy: Check the disk, and take the backup again.
            throw new SwimException(
                StatusCode.DataLoss, "BACKUP_UNREADABLE", $"The backup was not kept. {exception.Message}", retryable: false);
        }
    }

    private static void Print(CommandRun run, string path, BackupResult written)
    {
        var (file, workflows, skipped) = written;
        var (json, table) = (file.ToJson(path), file.ToTable(path));
        json["workflows"] = workflows;
        json["left_out"] = skipped;
        table.Add("workflows", workflows.ToString(CultureInfo.InvariantCulture));
        if (skipped > 0) table.Add("left out", FormattableString.Invariant($"{skipped} unreadable workflows"));
        if (run.IsJson) run.Terminal.Out.WriteLine(json.ToJsonString());
        else table.WriteTo(run.Terminal.Out);
    }

    private sealed record BackupResult(BackupFile File, long Workflows, long Skipped);
}
