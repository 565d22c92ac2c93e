using Microsoft.Win32.SafeHandles;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>Provides exclusive access to a node's data directory. Despite its name, this class also supports Windows and macOS.</summary>
/// <remarks>
/// The directory stays locked until this instance is disposed. File system errors are reported as <see cref="DiskException"/>.
/// </remarks>
internal sealed class LinuxDisk : IDisk, IDisposable
{
    private const string LockName = "lock";
    private readonly string _path;
    private readonly IDisposable _lock;
    private volatile bool _hasLostFile;

    /// <summary>
    /// Gets or sets a callback that receives the duration of each file sync. Set it before you open files for other threads.
    /// </summary>
    public Action<TimeSpan>? OnSynced { get; set; }

    /// <summary>
    /// If true, syncing a file fails when the file has been deleted or moved. The operating system itself doesn't treat that as an error.
    /// </summary>
    internal bool ChecksFiles { get; set; }

    /// <summary>True once a sync has failed because its file was deleted or moved.</summary>
    internal bool HasLostFile => _hasLostFile;

    /// <summary>The file operations in progress, which the watchdog monitors.</summary>
    internal PendingIo Pending { get; } = new();

    /// <summary>The check that stops all writes if another process has opened the directory.</summary>
    internal DirectoryFence Fence { get; set; }

    private LinuxDisk(string path, IDisposable @lock) => (_path, _lock, Fence) = (path, @lock, new DirectoryFence(path));

    /// <summary>Opens and locks a data directory, creating it if necessary.</summary>
    /// <param name="directory">The path of the data directory.</param>
    /// <returns>An instance that holds the lock.</returns>
    /// <exception cref="DirectoryInUseException">
    /// Another process, or another instance in this process, has locked the directory.
    /// </exception>
    /// <exception cref="DiskException">The directory can't be created or opened.</exception>
    public static LinuxDisk OpenDirectory(string directory)
    {
        var path = Path.GetFullPath(directory);
        try
        {
            DiskErrors.Translated($"create directory {path}", () => CreateDurably(path));
            var fileLock = HostPlatform.Current.TryLock(Path.Combine(path, LockName)) ?? throw new DirectoryInUseException(path);
            return new LinuxDisk(path, fileLock);
        }
        catch (DiskException error) when (error.GetType() == typeof(DiskException))
        {
            throw new DiskException(
                $"{error.Message.TrimEnd('.')}. Give this user write access to the data directory, or choose another one "
                + "with Swim:Node:Data in an application or with 'swim node --data'.",
                error.InnerException);
        }
    }

    /// <summary>Determines whether any process, including this one, has locked a data directory.</summary>
    /// <param name="directory">The path of the data directory.</param>
    /// <returns>
    /// <see langword="true"/> if the directory is locked; <see langword="false"/> if it isn't, or if its lock file can't be opened, as on a
    /// read-only volume.
    /// </returns>
    public static bool IsInUse(string directory)
    {
        var path = Path.Combine(directory, LockName);
        if (!File.Exists(path)) return false;
        try
        {
            using var fileLock = HostPlatform.Current.TryLock(path);
            return fileLock is null;
        }
        catch (DiskException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List() => Run($"list {_path}", () =>
    {
        var names = Directory.EnumerateFiles(_path).Select(file => Path.GetFileName(file)).ToArray();
        Array.Sort(names, StringComparer.Ordinal);
        return names;
    });

    /// <inheritdoc/>
    public IDiskFile Create(string name, long length)
    {
        var path = PathOf(name);
        Run($"create {path}", () =>
        {
            Fence.ThrowIfTakenOver();
            PrivateFile.Open(path, FileMode.CreateNew).Dispose();
        });
        var file = (LinuxFile)Open(name);
        try
        {
            // The space is written instead of only reserved. The first write into reserved space changes the file's block map, and syncing
            // that change is slow.
            file.WriteZeros(length);
            return file;
        }
        catch (DiskException)
        {
            file.Dispose();
            Delete(name);
            throw;
        }
    }

    /// <inheritdoc/>
    public IDiskFile Open(string name)
    {
        var path = PathOf(name);
        return Run($"open {name}", () => new LinuxFile(this, name, HostPlatform.Current.OpenFile(path)));
    }

    /// <inheritdoc/>
    public void Rename(string from, string to) => Run($"rename {from} to {to}", () =>
    {
        Fence.ThrowIfTakenOver();
        HostPlatform.Current.Rename(PathOf(from), PathOf(to));
    });

    /// <inheritdoc/>
    public void Delete(string name) => Run($"delete {name}", () =>
    {
        var path = PathOf(name);
        Fence.ThrowIfTakenOver();
        if (!File.Exists(path)) throw new FileNotFoundException("no such file");
        HostPlatform.Current.Delete(path);
    });

    /// <inheritdoc/>
    public void SyncDirectory()
    {
        using var io = Pending.Begin();
        HostPlatform.Current.SyncDirectory(_path);
    }

    /// <summary>Releases the lock on the directory.</summary>
    public void Dispose() => _lock.Dispose();

    /// <summary>Runs a file operation, tracks it for the watchdog, and converts its exceptions.</summary>
    internal T Run<T>(string description, Func<T> operation)
    {
        using var io = Pending.Begin();
        return DiskErrors.Translated(description, operation);
    }

    internal void Run(string description, Action operation)
    {
        using var io = Pending.Begin();
        DiskErrors.Translated(description, operation);
    }

    /// <summary>Returns the full path of a file in the directory.</summary>
    internal string PathOf(string name)
    {
        Invariant.Holds(name.Length > 0 && name == Path.GetFileName(name) && name is not ("." or ".."), "a file name holds no path");
        return Path.Combine(_path, name);
    }

    /// <summary>
    /// Returns true if the lock file can be locked, although this instance should hold the lock. That happens if a copy has replaced the
    /// directory, or if locks don't work.
    /// </summary>
    internal bool IsLockFree()
    {
        try
        {
            using var fileLock = File.Exists(PathOf(LockName)) ? HostPlatform.Current.TryLock(PathOf(LockName)) : null;
            return fileLock is not null;
        }
        catch (DiskException)
        {
            return false;
        }
    }

    /// <summary>
    /// Throws if the file has been deleted or moved, or if another process has taken over the directory. Call this after a sync, so that
    /// nothing is acknowledged that was written after the file was lost.
    /// </summary>
    internal void ThrowIfFileLost(SafeFileHandle file, string name)
    {
        Fence.ThrowIfTakenOver();
        if (!ChecksFiles || !FileSystems.HasVanished(file, PathOf(name))) return;
        _hasLostFile = true;
        throw new DiskSyncException($"{PathOf(name)} was deleted or moved while it was open.");
    }

    // A new directory is durable only after its parent directory has been synced.
    private static void CreateDurably(string path)
    {
        if (Directory.Exists(path)) return;
        var parent = Path.GetDirectoryName(path);
        if (parent is not null) CreateDurably(parent);
        HostPlatform.Current.CreatePrivateDirectory(path);
        if (parent is not null) HostPlatform.Current.SyncDirectory(parent);
    }
}

/// <summary>The exception that is thrown when a running process has already locked a data directory.</summary>
/// <param name="path">The path of the data directory.</param>
internal sealed class DirectoryInUseException(string path)
    : DiskException($"{path} is in use by another process. Stop it, or use another data directory.");
