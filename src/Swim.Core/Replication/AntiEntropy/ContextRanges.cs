using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Encodes the writes that a causal context has seen beyond its gaps as ranges: <c>[writer, first, count, …]</c>. A context is the set of
/// writes that a replica has seen. It stores each writer's gapless sequence as one number, and each write beyond a gap as a <c>Dot</c> in
/// its <c>Cloud</c>. A replica that has missed one push has all later writes beyond a gap, and sends its context with every repair request.
/// As ranges, those writes take space in proportion to the number of gaps instead of the number of writes.
/// </summary>
internal static class ContextRanges
{
    private const int Fields = 3;

    public static bool AreWorthwhile(DotContext context) => context.Cloud.Count > 1;

    /// <summary>Writes the context. If its ranges are sent separately, the writes beyond gaps are left out.</summary>
    public static void WriteWithoutRanges(ref MessagePackWriter writer, DotContext context) =>
        (AreWorthwhile(context) ? context.CloneWithoutCloud() : context).Write(ref writer);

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

    /// <summary>Reads the ranges, and adds them to the context that <c>WriteWithoutRanges</c> wrote.</summary>
    public static DotContext Read(ref MessagePackReader reader, DotContext context)
    {
        var fieldCount = reader.ReadArrayHeader();
        Malformed.ThrowUnless(fieldCount % Fields == 0, "a range has three numbers");
        var remainingCapacity = (ulong)DotContext.CloudMax;
        for (; fieldCount > 0; fieldCount -= Fields)
        {
            var first = new Dot(reader.ReadUInt64(), reader.ReadUInt64());
            var count = reader.ReadUInt64();
            Malformed.ThrowUnless(
                count > 0 && count <= remainingCapacity && first.Seq <= DotContext.SeqMax, "ranges are within their limits");
            Malformed.ThrowUnless(first.Seq > context.SeenUpTo(first.Writer) + 1, "a range lies beyond a gap");
            remainingCapacity -= count;
            context.AddRange(first.Writer, first.Seq, first.Seq + count - 1);
        }

        return context;
    }
}
