using System.Runtime.InteropServices;
using Swim.Core.Primitives;

namespace Swim.Simulation.Disk;

/// <summary>The bytes of one file: what a reader sees now, what is durable, and the changes in between.</summary>
internal sealed class SimFileContent
{
    private const int SectorBytes = 512;

    private readonly List<Change> _unsynced = [];
    private readonly List<byte> _bytes;
    private readonly List<byte> _durable;

    /// <summary>An empty file.</summary>
    public SimFileContent()
        : this(ReadOnlyMemory<byte>.Empty)
    {
    }

    /// <summary>A file with these bytes, durable.</summary>
    public SimFileContent(ReadOnlyMemory<byte> bytes) => (_bytes, _durable) = ([.. bytes.Span], [.. bytes.Span]);

    /// <summary>A copy of what is durable.</summary>
    public ReadOnlyMemory<byte> Durable => _durable.ToArray();

    /// <summary>Length as a reader sees it.</summary>
    public long Length => _bytes.Count;

    /// <summary>Copies what a reader sees.</summary>
    public int Read(long offset, Span<byte> destination)
    {
        var count = (int)Math.Clamp(_bytes.Count - offset, 0, destination.Length);
        CollectionsMarshal.AsSpan(_bytes).Slice((int)Math.Min(offset, _bytes.Count), count).CopyTo(destination);
        return count;
    }

    /// <summary>Changes what a reader sees.</summary>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        var change = new Change((int)offset, bytes.ToArray(), null);
        change.ApplyTo(_bytes);
        _unsynced.Add(change);
    }

    /// <summary>Changes the length a reader sees.</summary>
    public void Truncate(long length)
    {
        var change = new Change(0, [], (int)length);
        change.ApplyTo(_bytes);
        _unsynced.Add(change);
    }

    /// <summary>Makes durable what a reader sees.</summary>
    public void Sync()
    {
        foreach (var change in _unsynced) change.ApplyTo(_durable);
        _unsynced.Clear();
    }

    /// <summary>Keeps of each unsynced change all, a part or nothing.</summary>
    public void Crash(Prng prng)
    {
        foreach (var change in _unsynced) Survive(change, prng);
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

    private void Survive(Change change, Prng prng)
    {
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
                SurviveBySectors(change, prng);
                break;
        }
    }

    // Sectors reach the medium in any order, so any subset of them may have.
    private void SurviveBySectors(Change change, Prng prng)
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

    /// <summary>A write of <paramref name="Bytes"/> at <paramref name="Offset"/>, or a new <paramref name="Length"/>.</summary>
    private sealed record Change(int Offset, byte[] Bytes, int? Length)
    {
        public void ApplyTo(List<byte> content)
        {
            var before = content.Count;
            CollectionsMarshal.SetCount(content, Length ?? Math.Max(before, Bytes.Length == 0 ? 0 : Offset + Bytes.Length));
            var bytes = CollectionsMarshal.AsSpan(content);
            // The list may still have what was cut off earlier.
            if (bytes.Length > before) bytes[before..].Clear();
            if (Bytes.Length > 0) Bytes.CopyTo(bytes[Offset..]);
        }
    }
}
