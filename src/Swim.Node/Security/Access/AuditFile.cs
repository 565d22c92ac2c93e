using System.Text;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;
using Swim.Node.Platform;

namespace Swim.Node.Security.Access;

/// <summary>Appends lines, and keeps 16 files of a bounded size. It is opened for each line, so other tools may move it away.</summary>
internal sealed class AuditFile(string path, SecurityLog log, long bytesMax = 64 << 20)
{
    private readonly Lock _lock = new();
    private bool _mayBeTorn;

    /// <summary>True once the operating system has the line.</summary>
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
        if (new FileInfo(path) is { Exists: true } present && present.Length >= bytesMax) Rotate();
        using var file = PrivateFile.Open(path, FileMode.Append);
        // A full disk may have taken half of the last line.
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
