namespace Swim.Simulation.Disk;

/// <summary>
/// A snapshot of the durable files on a <c>SimDisk</c>, with each file's name and contents. Simulations use it as a backup that a disk can
/// be restored to.
/// </summary>
internal sealed record SimDiskImage(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Files)
{
    /// <summary>The image of an empty disk.</summary>
    public static readonly SimDiskImage Empty = new([]);
}
