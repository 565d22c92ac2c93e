using System.Diagnostics;
using Microsoft.Win32.SafeHandles;
using Swim.Core.State;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>
/// An open file in a node's data directory. It reports each operation to the <see cref="LinuxDisk"/> for stall detection, and checks before
/// each write that no other process has taken over the directory. Despite its name, it also supports Windows and macOS.
/// </summary>
internal sealed class LinuxFile(LinuxDisk disk, string name, SafeFileHandle handle) : IDiskFile
{
    private static readonly byte[] _zeros = new byte[64 << 10];

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public long Length => disk.Run($"length of {name}", () => RandomAccess.GetLength(handle));

    /// <inheritdoc/>
    public int Read(long offset, Span<byte> destination)
    {
        using var io = disk.Pending.Begin();
        try
        {
            var total = 0;
            while (total < destination.Length)
            {
                var read = RandomAccess.Read(handle, destination[total..], offset + total);
                if (read == 0) break;
                total += read;
            }
            return total;
        }
        catch (IOException error)
        {
            throw DiskErrors.Translate($"read {name}", error);
        }
    }

    /// <inheritdoc/>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        using var io = disk.Pending.Begin();
        try
        {
            disk.Fence.ThrowIfTakenOver();
            RandomAccess.Write(handle, bytes, offset);
        }
        catch (IOException error)
        {
            throw DiskErrors.Translate($"write {disk.PathOf(name)}", error);
        }
    }

    /// <summary>Fills the start of the file with zeros, so that its disk space is allocated.</summary>
    public void WriteZeros(long length)
    {
        for (long position = 0; position < length; position += _zeros.Length)
            Write(position, _zeros.AsSpan(0, (int)Math.Min(_zeros.Length, length - position)));
    }

    /// <inheritdoc/>
    public void Truncate(long length) => disk.Run($"truncate {disk.PathOf(name)}", () =>
    {
        disk.Fence.ThrowIfTakenOver();
        RandomAccess.SetLength(handle, length);
    });

    /// <inheritdoc/>
    public void SyncData()
    {
        using var io = disk.Pending.Begin();
        var started = Stopwatch.GetTimestamp();
        HostPlatform.Current.SyncData(handle, name);
        disk.ThrowIfFileLost(handle, name);
        disk.OnSynced?.Invoke(Stopwatch.GetElapsedTime(started));
    }

    /// <inheritdoc/>
    public void Dispose() => handle.Dispose();
}
