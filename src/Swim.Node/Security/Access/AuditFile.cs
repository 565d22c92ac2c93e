using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;
using Swim.Node.Platform;

namespace Swim.Node.Security.Access;

/// <summary>
/// Appends lines to the audit trail's file, and rotates it through 16 files of a limited size. External tools can move the file away or
/// truncate it: it is reopened unless the file at its path has the length that the previous line left.
/// </summary>
internal sealed class AuditFile(string path, SecurityLog log, long bytesMax = 64 << 20) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly FileInfo _info = new(path);
    private FileStream? _file;
    private bool _mayBeTorn;

    // Windows doesn't let other programs move an open file.
    private bool _staysOpen = !OperatingSystem.IsWindows();

    /// <summary>Appends a line of UTF-8. Returns true once the operating system has accepted it.</summary>
    public bool TryAppend(ReadOnlySpan<byte> line)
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

    /// <summary>Closes the file. A call that ends later still gets its line.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _staysOpen = false;
            Close();
        }
    }

    private void Append(ReadOnlySpan<byte> line)
    {
        _info.Refresh();
        var length = _info.Exists ? _info.Length : -1;
        if (length != _file?.Position || length >= bytesMax) Close();
        if (length >= bytesMax) Rotate();
        _file ??= PrivateFile.Open(path, FileMode.Append);
        try
        {
            // After a failed write, as on a full disk, the file may end with a partial line.
            byte[] bytes = _mayBeTorn ? [(byte)'\n', .. line, (byte)'\n'] : [.. line, (byte)'\n'];
            _mayBeTorn = true;
            _file.Write(bytes);
            _mayBeTorn = false;
        }
        finally
        {
            if (_mayBeTorn || !_staysOpen || !_file.CanSeek) Close();
        }
    }

    private void Close()
    {
        _file?.Dispose();
        _file = null;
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
