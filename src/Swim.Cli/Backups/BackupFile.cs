using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.Core.State;

namespace Swim.Cli.Backups;

/// <summary>
/// A backup file that has been read completely and verified, together with the checksum that <c>sha256sum</c> would print for it. <c>swim
/// backup</c> and <c>swim restore</c> both use it.
/// </summary>
internal sealed record BackupFile(CheckedBackup Backup, string Sha256)
{
    /// <summary>Reads and verifies a file that is positioned at its start, and shows a progress bar meanwhile.</summary>
    /// <exception cref="BackupException">The file is incomplete or damaged.</exception>
    public static BackupFile Check(FileStream file, Terminal terminal, CancellationToken cancel)
    {
        using var bar = new ProgressBar(terminal, "Checking");
        using var hash = SHA256.Create();
        using var hashed = new CryptoStream(file, hash, CryptoStreamMode.Read, leaveOpen: true);
        var backup = CheckedBackup.Of(hashed, CreateProgressCallback(bar, file.Length, cancel));
        return new BackupFile(backup, Convert.ToHexStringLower(hash.Hash!));
    }

    /// <summary>
    /// Returns a callback that takes the number of bytes read so far. It updates the progress bar, and throws if the command was cancelled.
    /// </summary>
    public static Action<long> CreateProgressCallback(ProgressBar bar, long length, CancellationToken cancel) => bytesRead =>
    {
        cancel.ThrowIfCancellationRequested();
        bar.Report((double)bytesRead / length);
    };

    /// <summary>Returns the JSON properties that all backup commands print.</summary>
    public JsonObject ToJson(string path) => new()
    {
        ["file"] = path,
        ["cluster"] = Backup.Head.Cluster,
        ["begun_unix_ms"] = Backup.Head.BegunMs,
        ["bytes"] = Backup.Bytes,
        ["sha256"] = Sha256,
    };

    /// <summary>Returns the table rows that all backup commands print.</summary>
    public TextTable ToTable(string path)
    {
        var table = new TextTable("file", $"{Printable.Line(path)}, {MemoryShares.Text(Backup.Bytes)}");
        table.Add("sha256", Sha256);
        table.Add("backup of", $"{Backup.Head.Cluster} at {UtcTimestamp.Text(Backup.Head.BegunMs)}");
        return table;
    }
}
