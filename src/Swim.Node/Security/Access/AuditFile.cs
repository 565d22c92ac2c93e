using System.Text;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;
using Swim.Node.Platform;

namespace Swim.Node.Security.Access;

/// <summary>
/// Appends lines to the audit trail's file, and rotates it through 16 files of a limited size. The file is reopened for each line, so
/// external tools can move it away.
/// </summary>
internal sealed class AuditFile(string path, SecurityLog log, long bytesMax = 64 << 20)
{
    private readonly Lock _lock = new();
    private bool _mayBeTorn;

    /// <summary>Appends a line. Returns true once the operating system has accepted it.</summary>
    public bool TryAppend(string line)
    {
        try
        {
            lock (_lock) Append(line);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.NotWritten(path, failure);
            return false;
        }
    }

    private void Append(string line)
    {
        if (new FileInfo(path) is { Exists: true } existing && existing.Length >= bytesMax) Rotate();
        using var file = PrivateFile.Open(path, FileMode.Append);
        // After a failed write, as on a full disk, the file may end with a partial line.
        var bytes = Encoding.UTF8.GetBytes(_mayBeTorn ? $"\n{line}\n" : $"{line}\n");
        _mayBeTorn = true;
        file.Write(bytes);
        _mayBeTorn = false;
    }

    private void Rotate()
    {
        var paths = SecurityFiles.AuditPathsOf(path);
        for (var age = paths.Length - 1; age > 0; age--)
        {
            if (File.Exists(paths[age - 1])) HostPlatform.Current.Rename(paths[age - 1], paths[age]);
        }
    }
}
