using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Disk;

/// <summary>A handle to an open file on a <see cref="SimDisk"/>. It becomes invalid when the process that opened it crashes.</summary>
internal sealed class SimFile(SimDisk disk, string name, SimFileContent content) : IDiskFile
{
    // The disk's crash count when the file was opened. A different count means that the process has ended.
    private readonly int _lifeCountAtOpen = disk.LifeCount;
    private bool _isClosed;

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public long Length => content.Length;

    /// <inheritdoc/>
    public int Read(long offset, Span<byte> destination)
    {
        EnsureValidHandle();
        disk.EnsurePower();
        return content.Read(offset, destination);
    }

    /// <inheritdoc/>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        BeginModification();
        disk.EnsureSpace(offset + bytes.Length - content.Length);
        content.Write(offset, bytes);
    }

    /// <inheritdoc/>
    public void Truncate(long length)
    {
        BeginModification();
        disk.EnsureSpace(length - content.Length);
        content.Truncate(length);
    }

    /// <inheritdoc/>
    public void SyncData()
    {
        EnsureValidHandle();
        disk.Sync(name);
        content.Sync();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isClosed = true;
        disk.Close(this);
    }

    private void BeginModification()
    {
        EnsureValidHandle();
        disk.BeginModification();
    }

    private void EnsureValidHandle()
    {
        if (_lifeCountAtOpen != disk.LifeCount) throw new PowerFailedException();
        Invariant.Holds(!_isClosed, "a closed file is not used");
    }
}
