using MessagePack;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// The writes that a context has seen beyond its gaps, as <c>[writer, first, count, …]</c>. A replica that has missed one push has all later
/// writes beyond a gap, and sends its context with each request for a page. As ranges, they cost as much as the gaps, however many they are.
/// </summary>
internal static class ContextRanges
{
    private const int Fields = 3;

    public static bool AreWorthwhile(DotContext context) => context.Cloud.Count > 1;

    /// <summary>Writes the context, without the writes that will follow as ranges for a reader of that language level.</summary>
    public static void WriteRest(ref MessagePackWriter writer, DotContext context, int level)
    {
        var hasRanges = level >= LanguageLevel.OfLongOperation && AreWorthwhile(context);
        (hasRanges ? context.UpToGaps() : context).Write(ref writer);
    }

    public static void Write(ref MessagePackWriter writer, DotContext context)
    {
        var ranges = new List<(Dot First, ulong Count)>();
        foreach (var dot in context.Cloud)
        {
            if (ranges is [.., var (first, count)] && dot == first with { Seq = first.Seq + count }) ranges[^1] = (first, count + 1);
            else ranges.Add((dot, 1));
        }

        writer.WriteArrayHeader(Fields * ranges.Count);
        foreach (var (first, count) in ranges)
        {
            writer.Write(first.Writer);
            writer.Write(first.Seq);
            writer.Write(count);
        }
    }

    /// <summary>Adds the ranges to the rest of their context.</summary>
    public static DotContext Read(ref MessagePackReader reader, DotContext rest)
    {
        var numbers = reader.ReadArrayHeader();
        Malformed.Unless(numbers % Fields == 0, "a range has three numbers");
        var room = (ulong)DotContext.CloudMax;
        for (; numbers > 0; numbers -= Fields)
        {
            var first = new Dot(reader.ReadUInt64(), reader.ReadUInt64());
            var count = reader.ReadUInt64();
            Malformed.Unless(count > 0 && count <= room && first.Seq <= DotContext.SeqMax, "ranges are within their limits");
            Malformed.Unless(first.Seq > rest.SeenUpTo(first.Writer) + 1, "a range lies beyond a gap");
            room -= count;
            rest.AddRange(first.Writer, first.Seq, first.Seq + count - 1);
        }

        return rest;
    }
}
