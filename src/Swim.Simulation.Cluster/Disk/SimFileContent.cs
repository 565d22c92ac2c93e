using System.Runtime.InteropServices;
using Swim.Core.Primitives;

namespace Swim.Simulation.Disk;

/// <summary>
/// The contents of one file on a <c>SimDisk</c>. It keeps the bytes that readers currently see, the bytes that are durable, and the
/// unsynced changes between the two, so that a crash can apply some of those changes at random.
/// </summary>
internal sealed class SimFileContent
{
    private const int SectorBytes = 512;

    private readonly List<Change> _unsynced = [];
    private readonly List<byte> _bytes;
    private readonly List<byte> _durable;

    /// <summary>Creates an empty file.</summary>
    public SimFileContent()
        : this(ReadOnlyMemory<byte>.Empty)
    {
    }

    /// <summary>Creates a file whose contents are already durable.</summary>
    public SimFileContent(ReadOnlyMemory<byte> bytes) => (_bytes, _durable) = ([.. bytes.Span], [.. bytes.Span]);

    /// <summary>A copy of the durable contents.</summary>
    public ReadOnlyMemory<byte> Durable => _durable.ToArray();

    /// <summary>The length that readers see.</summary>
    public long Length => _bytes.Count;

    /// <summary>Copies from the current contents, and returns the number of bytes.</summary>
    public int Read(long offset, Span<byte> destination)
    {
        var count = (int)Math.Clamp(_bytes.Count - offset, 0, destination.Length);
        CollectionsMarshal.AsSpan(_bytes).Slice((int)Math.Min(offset, _bytes.Count), count).CopyTo(destination);
        return count;
    }

    /// <summary>Writes to the current contents. The change isn't durable until it is synced.</summary>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        var change = new Change((int)offset, bytes.ToArray(), null);
        change.ApplyTo(_bytes);
        _unsynced.Add(change);
    }

    /// <summary>Sets the current length. The change isn't durable until it is synced.</summary>
    public void Truncate(long length)
    {
        var change = new Change(0, [], (int)length);
        change.ApplyTo(_bytes);
        _unsynced.Add(change);
    }

    /// <summary>Makes all changes durable.</summary>
    public void Sync()
    {
        foreach (var change in _unsynced) change.ApplyTo(_durable);
        _unsynced.Clear();
    }

    /// <summary>Simulates a power failure, which keeps each unsynced change completely, partly or not at all.</summary>
    public void Crash(Prng prng)
    {
        foreach (var change in _unsynced) ApplyRandomPart(change, prng);
        _unsynced.Clear();
        _bytes.Clear();
        _bytes.AddRange(_durable);
    }

    /// <summary>Flips one durable bit.</summary>
    public void FlipBit(long offset, int bit)
    {
        Invariant.Holds(_unsynced.Count == 0, "only what is durable decays");
        _bytes[(int)offset] ^= (byte)(1 << bit);
        _durable[(int)offset] ^= (byte)(1 << bit);
    }

    private void ApplyRandomPart(Change change, Prng prng)
    {
        // The change is lost (0), survives completely (1), is cut short (2), or survives in random sectors.
        switch (prng.Next(4))
        {
            case 0:
                break;
            case 1:
                change.ApplyTo(_durable);
                break;
            case 2 when change.Bytes.Length > 0:
                (change with { Bytes = change.Bytes[..prng.Next(change.Bytes.Length)] }).ApplyTo(_durable);
                break;
            default:
                ApplyRandomSectors(change, prng);
                break;
        }
    }

    // Sectors can reach the disk in any order, so any subset of them may survive.
    private void ApplyRandomSectors(Change change, Prng prng)
    {
        if (change.Length is not null && prng.Chance(500)) change.ApplyTo(_durable);
        for (var start = 0; start < change.Bytes.Length;)
        {
            var at = change.Offset + start;
            var length = Math.Min(SectorBytes - (at % SectorBytes), change.Bytes.Length - start);
            if (prng.Chance(500)) new Change(at, change.Bytes[start..(start + length)], null).ApplyTo(_durable);
            start += length;
        }
    }

    /// <summary>
    /// Either a write of <paramref name="Bytes"/> at <paramref name="Offset"/>, or a change of the file's <paramref name="Length"/>.
    /// </summary>
    private sealed record Change(int Offset, byte[] Bytes, int? Length)
    {
        public void ApplyTo(List<byte> content)
        {
            var before = content.Count;
            CollectionsMarshal.SetCount(content, Length ?? Math.Max(before, Bytes.Length == 0 ? 0 : Offset + Bytes.Length));
            var bytes = CollectionsMarshal.AsSpan(content);
            // The list's array may still contain bytes from before an earlier truncation.
            if (bytes.Length > before) bytes[before..].Clear();
            if (Bytes.Length > 0) Bytes.CopyTo(bytes[Offset..]);
        }
    }
}
