using System.Globalization;

namespace Swim.Core.State;

/// <summary>One open file of the write-ahead log, with the offset at which its next record goes.</summary>
/// <param name="File">The open file, which was preallocated and filled with zeros when it was created.</param>
/// <param name="FirstPosition">The position of the file's first record.</param>
/// <param name="Seed">The value that seeds the checksums of the file's records.</param>
/// <param name="EndOffset">The byte offset at which the next record goes.</param>
internal sealed record Segment(IDiskFile File, long FirstPosition, uint Seed, long EndOffset) : IDisposable
{
    /// <summary>The name of a new file until it is complete.</summary>
    public const string TemporaryName = "cells-next.tmp";

    private const string Prefix = "cells-", Suffix = ".log";

    /// <summary>The file's length. It is cached, because every append needs it and reading it is a system call.</summary>
    public long Length { get; } = File.Length;

    /// <summary>Returns the name of the file whose first record is <paramref name="firstPosition"/>.</summary>
    public static string NameOf(long firstPosition) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{firstPosition:x16}{Suffix}");

    /// <summary>Returns the first position of each log file, in ascending order. Files with other names are ignored.</summary>
    public static List<long> ListFirstPositions(IDisk disk)
    {
        var positions = new List<long>();
        foreach (var name in disk.List())
        {
            if (TryParseName(name, out var position)) positions.Add(position);
        }
        positions.Sort();
        return positions;
    }

    /// <summary>
    /// Creates a log file with the given <paramref name="header"/>. It is prepared under a temporary name, so a crash leaves either a
    /// complete file or only the temporary one.
    /// </summary>
    public static Segment Create(IDisk disk, SegmentHeader header, long bytes)
    {
        DeleteUnfinished(disk);
        uint seed;
        using (var file = disk.Create(TemporaryName, bytes)) seed = WriteHeader(file, header);
        return Publish(disk, header, seed);
    }

    /// <summary>Writes the header, makes the whole file durable, and returns the seed of its records.</summary>
    public static uint WriteHeader(IDiskFile file, SegmentHeader header)
    {
        var headerBytes = new byte[SegmentHeader.Size];
        header.Write(headerBytes);
        file.Write(0, headerBytes);
        file.SyncData();
        return header.Seed;
    }

    /// <summary>Renames the complete and closed temporary file to its final name, and opens it.</summary>
    public static Segment Publish(IDisk disk, SegmentHeader header, uint seed)
    {
        var name = NameOf(header.FirstPosition);
        disk.Rename(TemporaryName, name);
        disk.SyncDirectory();
        // Reopening also makes error messages use the file's final name.
        return new Segment(disk.Open(name), header.FirstPosition, seed, SegmentHeader.Size);
    }

    /// <summary>Deletes any temporary file that a crash has left.</summary>
    public static void DeleteUnfinished(IDisk disk)
    {
        if (disk.List().Contains(TemporaryName)) disk.Delete(TemporaryName);
    }

    /// <summary>Returns true if <paramref name="bytes"/> more bytes fit in the file.</summary>
    public bool HasSpaceFor(long bytes) => EndOffset + bytes <= Length;

    /// <inheritdoc/>
    public void Dispose() => File.Dispose();

    /// <summary>Parses the name of a log file. Returns false for the name of any other file.</summary>
    internal static bool TryParseName(string name, out long position)
    {
        position = 0;
        return name.Length == Prefix.Length + 16 + Suffix.Length
            && name.StartsWith(Prefix, StringComparison.Ordinal) && name.EndsWith(Suffix, StringComparison.Ordinal)
            && long.TryParse(name.AsSpan(Prefix.Length, 16), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out position);
    }
}
