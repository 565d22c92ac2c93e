using System.Buffers.Binary;
using System.IO.Hashing;
using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Reads and verifies a backup file, one block at a time. Every problem with the file's content is reported as a
/// <see cref="BackupException"/>. For the format, see docs/internals/backups.md.
/// </summary>
internal sealed class BackupReader
{
    // The latest Unix time that `DateTimeOffset` can represent.
    private const long TimeMaxMs = 253_402_300_799_999;

    private readonly Stream _file;
    private readonly XxHash128 _hash = new();
    private long _blockOffset;
    private int _blockIndex;

    public BackupReader(Stream file)
    {
        _file = file;
        ReadVersion();
        Head = ReadBlock(static (ref from, kind, _) => kind == BackupBlock.Head ? ReadHead(ref from) : throw UnexpectedBlockException());
    }

    private delegate T BlockParser<out T>(ref MessagePackReader from, BackupBlock kind, byte[] hashBefore);

    public BackupHead Head { get; }

    /// <summary>The number of bytes read so far.</summary>
    public long Offset { get; private set; }

    /// <summary>When the backup finished. It is zero until the last block has been read.</summary>
    public long EndedMs { get; private set; }

    /// <summary>
    /// Returns the next page of cells, all of which are well-formed. Returns null at the end, after verifying the hash of the whole file.
    /// </summary>
    public BackupCells? ReadNextPage()
    {
        var cells = ReadBlock((ref from, kind, hashBefore) => kind switch
        {
            BackupBlock.Cells => ReadCells(ref from),
            BackupBlock.End => ReadEnd(ref from, hashBefore),
            _ => throw UnexpectedBlockException(),
        });
        if (cells is null && _file.ReadByte() >= 0)
            throw new BackupException($"It has further bytes after its end at byte {Offset}: something was appended to it.");
        return cells;
    }

    /// <summary>
    /// Verifies the whole file, and then returns its pages in ascending order of <paramref name="rank"/>. If the stream can't seek, the
    /// pages are returned in file order during the verification. The progress of the two passes adds up to the file's size.
    /// </summary>
    public IEnumerable<BackupCells> ReadSorted<T>(Func<BackupCells, T> rank, Action<long> onProgress)
    {
        var pages = new List<(T Rank, long Position, int Number)>();
        while (ReadNextPage() is { } page)
        {
            if (_file.CanSeek) pages.Add((rank(page), _file.Position - (Offset - _blockOffset), _blockIndex - 1));
            else yield return page;
            onProgress(_file.CanSeek ? Offset / 2 : Offset);
        }

        foreach (var (_, position, number) in pages.Order())
        {
            (_file.Position, _blockIndex) = (position, number);
            yield return ReadNextPage() ?? throw DamagedException();
            onProgress(Offset / 2);
        }
    }

    private static MessagePackSerializationException UnexpectedBlockException() => new("A block is out of place.");

    private static BackupHead ReadHead(ref MessagePackReader from)
    {
        var head = new BackupHead(
            from.ReadText(), from.ReadCount(TimeMaxMs), from.ReadPairs(static (ref pair) => (pair.ReadNode(), pair.ReadUInt64())));
        Malformed.ThrowUnless(
            head.Members.All(static member => member is { Id.Value: > 0, Epoch: > 0 }), "a member has an ID and an epoch");
        return head;
    }

    private static BackupCells ReadCells(ref MessagePackReader from)
    {
        var frame = DeltaFrameCodec.Read(ref from);
        Malformed.ThrowUnless(frame.Cells.All(cell => FrameIntake.IsWellFormed(cell, frame.Bucket)), "all cells are well-formed");
        if (frame.Cells.Any(static cell => cell.Key is { Kind: CellKind.LevelRaised, Subkey.A: > ClusterVersion.Latest }))
            throw new BackupException("Its cluster has used a newer version of the workflow language. Restore it with a newer swim.");
        return new BackupCells(frame, from.ReadBoolean());
    }

    private BackupCells? ReadEnd(ref MessagePackReader from, byte[] hashBefore)
    {
        EndedMs = from.ReadCount(TimeMaxMs);
        return from.ReadBinary().AsSpan().SequenceEqual(hashBefore)
            ? null
            : throw new BackupException("It is damaged: its checksum is wrong.");
    }

    private void ReadVersion()
    {
        var magic = new byte[BackupFormat.Magic.Length];
        var count = _file.ReadAtLeast(magic, magic.Length, throwOnEndOfStream: false);
        if (count == 0) throw new BackupException("It is empty.");
        if (!BackupFormat.Magic.StartsWith(magic.AsSpan(0, count)))
            throw new BackupException("It is not a file of 'swim backup'. If it is compressed or encrypted, unpack it first.");
        Consume(magic.AsSpan(0, count));
        var version = ReadUInt32();
        if (version is 0 or > BackupFormat.Version)
            throw new BackupException(
                $"It has format {version}, and this program reads format {BackupFormat.Version}. It needs a newer swim, or is damaged.");
    }

    private T ReadBlock<T>(BlockParser<T> parse)
    {
        (_blockOffset, var hashBefore) = (Offset, _hash.GetCurrentHash());
        var length = ReadUInt32();
        if (length > BackupFormat.BlockBytesMax) throw DamagedException();

        // A block's index seeds its checksum, which detects missing, repeated and reordered blocks.
        var content = HistoryFormat.Decompress(Read((int)length), _blockIndex++, BackupFormat.BlockBytesMax) ?? throw DamagedException();
        try
        {
            var reader = new MessagePackReader(content);
            reader.ReadArrayHeader();
            return parse(ref reader, (BackupBlock)reader.ReadByte(), hashBefore);
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            throw DamagedException();
        }
    }

    private BackupException DamagedException() => new($"It is damaged in the block at byte {_blockOffset}.");

    private uint ReadUInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Read(sizeof(uint)));

    private byte[] Read(int length)
    {
        var bytes = new byte[length];
        var count = _file.ReadAtLeast(bytes, length, throwOnEndOfStream: false);
        Consume(bytes.AsSpan(0, count));
        return count == length
            ? bytes
            : throw new BackupException($"It is cut short: it ends after {Offset} bytes, before the end of the backup.");
    }

    private void Consume(ReadOnlySpan<byte> bytes)
    {
        _hash.Append(bytes);
        Offset += bytes.Length;
    }
}
