using System.Buffers;
using System.Buffers.Binary;
using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Encodes the content of <see cref="RateStartFile"/>, which is a sequence of blocks. Each block has a length, a checksum, and some starts
/// of one limit. Times are stored as wall-clock times, because the monotonic clock doesn't outlast a process.
/// </summary>
internal static class RateStartFormat
{
    private const int HeaderBytes = 8;
    private const int Fields = 5;
    private const int StartsPerBlockMax = 1_024;

    public static byte[] Encode(Now now, IEnumerable<RateStart> starts)
    {
        var (file, block) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        foreach (var part in starts.GroupBy(static start => start.Limit).SelectMany(static same => same.Chunk(StartsPerBlockMax)))
        {
            block.ResetWrittenCount();
            WriteBlock(block, now, part);
            var header = file.GetSpan(HeaderBytes);
            BinaryPrimitives.WriteInt32BigEndian(header, block.WrittenCount);
            BinaryPrimitives.WriteUInt32BigEndian(header[4..], Crc32C.Of(block.WrittenSpan));
            file.Advance(HeaderBytes);
            file.Write(block.WrittenSpan);
        }

        return file.WrittenSpan.ToArray();
    }

    /// <summary>Adds the starts that still count to the ledger. Returns false if any part of the content is damaged.</summary>
    public static bool Decode(Now now, ReadOnlyMemory<byte> content, RateStartLedger ledger)
    {
        var isIntact = true;
        while (content.Length >= HeaderBytes)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(content.Span);
            if (length <= 0 || length > content.Length - HeaderBytes) return false;
            var block = content.Slice(HeaderBytes, length);
            isIntact &= Crc32C.Of(block.Span) == BinaryPrimitives.ReadUInt32BigEndian(content.Span[4..])
                && TryReadBlock(now, block, ledger);
            content = content[(HeaderBytes + length)..];
        }

        return isIntact && content.IsEmpty;
    }

    private static void WriteBlock(ArrayBufferWriter<byte> block, Now now, RateStart[] starts)
    {
        var (key, max) = (starts[0].Limit.Key, starts[0].Limit.Max);
        var writer = new MessagePackWriter(block);
        writer.WriteArrayHeader(Fields);
        writer.Write(key.Namespace);
        writer.Write(key.Name);
        writer.Write(key.Period.Ticks);
        writer.Write(max);
        writer.WriteArrayHeader(starts.Length);
        foreach (var start in starts)
        {
            writer.WriteArrayHeader(3);
            start.Attempt.Write(ref writer);
            writer.Write(start.Ticket);
            // Rounding up keeps a restart from shortening the period.
            writer.Write(now.WallMs + ((start.UntilTicks - now.Ticks) / Now.TicksPerMs) + 1);
        }

        writer.Flush();
    }

    private static bool TryReadBlock(Now now, ReadOnlyMemory<byte> block, RateStartLedger ledger)
    {
        try
        {
            var reader = new MessagePackReader(block);
            Malformed.ThrowUnless(reader.ReadArrayHeader() >= Fields, "a block has its fields");
            var key = new LimitKey(reader.ReadText(), reader.ReadText(), new TimeSpan(reader.ReadCount(Limit.PeriodMax.Ticks)));
            var max = (int)reader.ReadCount(Limit.CountMax);
            for (var remaining = reader.ReadArrayHeader(); remaining > 0; remaining--)
            {
                reader.ExpectFields(3);
                var id = new PermitId(key, AttemptId.Read(ref reader), reader.ReadUInt64());
                // If the clock has been set back, the start counts for one period from now.
                var leftMs = Math.Min(reader.ReadCount() - now.WallMs, (long)key.Period.TotalMilliseconds);
                if (leftMs > 0) ledger.TryAdd(now, id, max, TimeSpan.FromMilliseconds(leftMs));
            }

            return true;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return false;
        }
    }
}
