using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Disk;

/// <summary>
/// An in-memory disk for a simulated node, which survives the node's crashes. As on a real disk, data that wasn't synced may be lost, torn
/// or kept when the power fails. The generator that is passed to <see cref="Crash"/> makes all random choices.
/// <para>Unlike on some real disks, directory changes survive in order, as with a journaling file system, and synced data is never
/// corrupted spontaneously. As on Windows, an open file can't be renamed, replaced or deleted.</para>
/// </summary>
internal sealed class SimDisk : IDisk
{
    private readonly SortedDictionary<string, SimFileContent> _files = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, SimFileContent> _durableFiles = new(StringComparer.Ordinal);
    private readonly List<Action<SortedDictionary<string, SimFileContent>>> _unsyncedDirectoryChanges = [];
    private readonly List<SimFile> _openFiles = [];

    // The number of modifying operations until the power fails, or null if no failure is planned.
    private long? _operationsLeft;

    /// <summary>The number of times that a file or the directory was synced.</summary>
    public long SyncCount { get; private set; }

    /// <summary>The number of times that the power failed or the process was killed.</summary>
    public int LifeCount { get; private set; }

    /// <summary>
    /// The maximum total size of all files. Exceeding it throws <see cref="DiskFullException"/>. By default, there is no limit.
    /// </summary>
    public long CapacityBytes { get; set; } = long.MaxValue;

    /// <summary>Limits the free space to <c>room</c> bytes, or removes the limit if it is null.</summary>
    public void Fill(int? room) => CapacityBytes = room is { } more ? UsedBytes + more : long.MaxValue;

    /// <summary>
    /// While this is true, every sync throws <see cref="DiskSyncException"/> and makes nothing durable, as on a failing disk.
    /// </summary>
    public bool FailsSyncs { get; set; }

    /// <summary>If positive, the maximum duration of a slow sync. The host simulates this delay, and the disk itself ignores it.</summary>
    public TimeSpan SlowSyncMax { get; set; }

    /// <summary>The virtual time before which no sync of the log completes.</summary>
    internal long HangsUntilTicks { get; set; }

    /// <summary>Returns a copy of the durable contents, which any crash would preserve.</summary>
    public SimDiskImage Save() => new([.. _durableFiles.Select(static file => KeyValuePair.Create(file.Key, file.Value.Durable))]);

    /// <summary>
    /// Replaces the disk's contents with <paramref name="image"/>, except for the files that <c>stays</c> selects. The process that used
    /// the disk must have ended.
    /// </summary>
    public void Load(SimDiskImage image, Predicate<string> stays)
    {
        Kill();
        image = new SimDiskImage([.. image.Files.Where(file => !stays(file.Key)), .. Save().Files.Where(file => stays(file.Key))]);
        _unsyncedDirectoryChanges.Clear();
        _files.Clear();
        _durableFiles.Clear();
        foreach (var (name, bytes) in image.Files) _files[name] = _durableFiles[name] = new SimFileContent(bytes);
    }

    /// <summary>
    /// Makes the power fail after <paramref name="operations"/> more modifying operations. From then on, every operation throws
    /// <see cref="PowerFailedException"/> until <see cref="Crash"/> or <see cref="Kill"/> is called.
    /// </summary>
    public void FailPowerAfter(long operations) => _operationsLeft = operations;

    /// <summary>
    /// Simulates a power cycle. Each unsynced write survives completely, partly or not at all, and a random prefix of the unsynced
    /// directory changes survives. Whatever remains is then durable. Files that were open can no longer be used.
    /// </summary>
    public void Crash(Prng prng)
    {
        Kill();
        var survivingChanges = prng.Next(_unsyncedDirectoryChanges.Count + 1);
        foreach (var change in _unsyncedDirectoryChanges.Take(survivingChanges)) change(_durableFiles);
        _unsyncedDirectoryChanges.Clear();
        _files.Clear();
        foreach (var (name, content) in _durableFiles)
        {
            content.Crash(prng);
            _files[name] = content;
        }
    }

    /// <summary>
    /// Simulates the death of the process, but not of the machine. Everything that was written stays readable, but unsynced data still
    /// isn't durable.
    /// </summary>
    public void Kill()
    {
        LifeCount++;
        _openFiles.Clear();
        _operationsLeft = null;
    }

    /// <summary>Flips one bit of a file's durable contents, to simulate corruption.</summary>
    public void FlipBit(string name, long offset, int bit) => Find(name).FlipBit(offset, bit);

    /// <inheritdoc/>
    public IReadOnlyList<string> List()
    {
        EnsurePower();
        return [.. _files.Keys];
    }

    /// <inheritdoc/>
    public IDiskFile Create(string name, long length)
    {
        BeginModification();
        if (_files.ContainsKey(name)) throw new DiskException($"create {name}: it exists.");
        EnsureSpace(length);
        var content = new SimFileContent();
        content.Truncate(length);
        ChangeDirectory(names => names[name] = content);
        return Open(name, content);
    }

    /// <inheritdoc/>
    public IDiskFile Open(string name)
    {
        EnsurePower();
        return Open(name, Find(name));
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        BeginModification();
        Find(from);
        EnsureClosed(from);
        EnsureClosed(to);
        ChangeDirectory(names =>
        {
            names.Remove(from, out var content);
            names[to] = content!;
        });
    }

    /// <inheritdoc/>
    public void Delete(string name)
    {
        BeginModification();
        Find(name);
        EnsureClosed(name);
        ChangeDirectory(names => names.Remove(name));
    }

    /// <inheritdoc/>
    public void SyncDirectory()
    {
        Sync("the directory");
        foreach (var change in _unsyncedDirectoryChanges) change(_durableFiles);
        _unsyncedDirectoryChanges.Clear();
    }

    /// <summary>Records that a file is closed. Closing it again has no effect.</summary>
    internal void Close(SimFile file) => _openFiles.Remove(file);

    /// <summary>Counts a modifying operation, or throws if the power is off.</summary>
    internal void BeginModification()
    {
        EnsurePower();
        _operationsLeft--;
    }

    /// <summary>Throws if the power is off.</summary>
    internal void EnsurePower()
    {
        if (_operationsLeft is 0) throw new PowerFailedException();
    }

    /// <summary>Counts a sync of <paramref name="what"/>, or throws if syncs are set to fail.</summary>
    internal void Sync(string what)
    {
        BeginModification();
        if (FailsSyncs) throw new DiskSyncException($"sync {what}: the medium failed.");
        SyncCount++;
    }

    /// <summary>Throws unless <paramref name="more"/> bytes are free.</summary>
    internal void EnsureSpace(long more)
    {
        if (more > 0 && UsedBytes + more > CapacityBytes) throw new DiskFullException("the disk is full.");
    }

    private long UsedBytes => _files.Values.Sum(static content => content.Length);

    private SimFile Open(string name, SimFileContent content)
    {
        var file = new SimFile(this, name, content);
        _openFiles.Add(file);
        return file;
    }

    private void EnsureClosed(string name) =>
        Invariant.Holds(!_openFiles.Exists(file => file.Name == name), "a file is closed before it is renamed, replaced or deleted");

    private void ChangeDirectory(Action<SortedDictionary<string, SimFileContent>> change)
    {
        change(_files);
        _unsyncedDirectoryChanges.Add(change);
    }

    private SimFileContent Find(string name) =>
        _files.TryGetValue(name, out var content) ? content : throw new DiskException($"{name}: no such file.");
}

/// <summary>
/// The exception that a <c>SimDisk</c> throws while its power is off. The caller must then crash the node that used the disk.
/// </summary>
internal sealed class PowerFailedException() : Exception("The power failed.");
