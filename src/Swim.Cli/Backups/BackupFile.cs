using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.Core.Backups;
using Swim.Core.Cells;

namespace Swim.Cli.Backups;

/// <summary>A backup file that was read to its end and is whole, with the checksum that <c>sha256sum</c> prints too.</summary>
internal sealed record BackupFile(CheckedBackup Backup, string Sha256)
{
    /// <summary>Reads an open file from its beginning.</summary>
    /// <exception cref="BackupException">It is not whole.</exception>
    public static BackupFile Check(FileStream file, Terminal terminal, CancellationToken cancel)
    {
        using var bar = new ProgressBar(terminal, "Checking");
        using var hash = SHA256.Create();
        using var hashed = new CryptoStream(file, hash, CryptoStreamMode.Read, leaveOpen: true);
        var backup = CheckedBackup.Of(hashed, Follow(bar, file.Length, cancel));
        return new BackupFile(backup, Convert.ToHexStringLower(hash.Hash!));
    }

    /// <summary>Gives what is told how many bytes of a file were read, and ends the work once it is cancelled.</summary>
    public static Action<long> Follow(ProgressBar bar, long length, CancellationToken cancel) => read =>
    {
        cancel.ThrowIfCancellationRequested();
        bar.Report((double)read / length);
    };

    /// <summary>What all commands print of it for programs.</summary>
    public JsonObject ToJson(string path) => new()
    {
        ["file"] = path,
        ["cluster"] = Backup.Head.Cluster,
        ["begun_unix_ms"] = Backup.Head.BegunMs,
        ["bytes"] = Backup.Bytes,
        ["sha256"] = Sha256,
    };

    /// <summary>The same for people.</summary>
    public TextTable ToTable(string path)
    {
        var table = new TextTable("file", $"{Printable.Line(path)}, {MemoryShares.Text(Backup.Bytes)}");
        table.Add("sha256", Sha256);
        table.Add("backup of", $"{Backup.Head.Cluster} at {Moment.Text(Backup.Head.BegunMs)}");
        return table;
    }
}
