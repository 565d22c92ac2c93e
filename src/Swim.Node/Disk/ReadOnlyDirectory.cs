using Microsoft.Win32.SafeHandles;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Node.Disk;

/// <summary>Provides read-only access to the data directory of a stopped node.</summary>
internal sealed class ReadOnlyDirectory : IDisk
{
    private readonly string _path;

    private ReadOnlyDirectory(string path) => _path = path;

    /// <summary>Opens an existing data directory for reading.</summary>
    /// <param name="directory">The path of the data directory.</param>
    /// <returns>A read-only view of the directory.</returns>
    /// <exception cref="DirectoryInUseException">A node is using the directory.</exception>
    /// <exception cref="DiskException">The directory doesn't exist.</exception>
    public static ReadOnlyDirectory Open(string directory)
    {
        var path = Path.GetFullPath(directory);
        if (!Directory.Exists(path)) throw new DiskException($"{path}: no such directory.");
        if (LinuxDisk.IsInUse(path)) throw new DirectoryInUseException(path);
        return new ReadOnlyDirectory(path);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List() => DiskErrors.Translated($"list {_path}", () =>
    {
        var names = Directory.EnumerateFiles(_path).Select(static file => Path.GetFileName(file)).ToArray();
        Array.Sort(names, StringComparer.Ordinal);
        return names;
    });

    /// <inheritdoc/>
    IDiskFile IDisk.Open(string name) =>
        DiskErrors.Translated($"open {name}",
            () => new ReadOnlyFile(name, File.OpenHandle(Path.Combine(_path, name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite)));

    /// <summary>Always throws, because the directory is read-only.</summary>
    /// <exception cref="InvariantException">This method isn't supported.</exception>
    public IDiskFile Create(string name, long length) => throw WriteNotAllowed();

    /// <summary>Always throws, because the directory is read-only.</summary>
    /// <exception cref="InvariantException">This method isn't supported.</exception>
    public void Rename(string from, string to) => throw WriteNotAllowed();

    /// <summary>Always throws, because the directory is read-only.</summary>
    /// <exception cref="InvariantException">This method isn't supported.</exception>
    public void Delete(string name) => throw WriteNotAllowed();

    /// <summary>Always throws, because the directory is read-only.</summary>
    /// <exception cref="InvariantException">This method isn't supported.</exception>
    public void SyncDirectory() => throw WriteNotAllowed();

    private static InvariantException WriteNotAllowed() => new("who only looks at a directory changes nothing");

    private sealed class ReadOnlyFile(string name, SafeFileHandle handle) : IDiskFile
    {
        public string Name => name;

        public long Length => DiskErrors.Translated($"length of {name}", () => RandomAccess.GetLength(handle));

        public int Read(long offset, Span<byte> destination)
        {
            try
            {
                var total = 0;
                while (total < destination.Length && RandomAccess.Read(handle, destination[total..], offset + total) is var read and > 0)
                    total += read;
                return total;
            }
            catch (IOException error)
            {
                throw DiskErrors.Translate($"read {name}", error);
            }
        }

        public void Write(long offset, ReadOnlySpan<byte> bytes) => throw WriteNotAllowed();

        public void Truncate(long length) => throw WriteNotAllowed();

        public void SyncData() => throw WriteNotAllowed();

        public void Dispose() => handle.Dispose();
    }
}
