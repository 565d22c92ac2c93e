using System.Buffers.Binary;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>An event ID that a run has received. <paramref name="Hash"/> covers the signal's name and its ID.</summary>
internal readonly record struct ReceivedEventId(ulong Hash, WorkflowId Run);

/// <summary>
/// Serializes a page of the event IDs that a workflow method's run has inherited from the earlier runs of its chain. The payload is a list
/// of runs, each with the hashes that it has received.
/// </summary>
internal static class EventIdPage
{
    /// <summary>The maximum number of IDs in one page.</summary>
    public const int CountMax = 1_000;

    private const int RunFields = 2;

    public static byte[] Encode(IEnumerable<ReceivedEventId> ids) => CellPayloads.Write((ref writer) =>
    {
        var runs = ids.GroupBy(static id => id.Run, static id => id.Hash).ToList();
        writer.WriteArrayHeader(runs.Count);
        foreach (var run in runs)
        {
            var hashes = new byte[run.Count() * sizeof(ulong)];
            foreach (var (index, hash) in run.Index()) BinaryPrimitives.WriteUInt64LittleEndian(hashes.AsSpan(index * sizeof(ulong)), hash);
            writer.WriteArrayHeader(RunFields);
            writer.WriteId(run.Key);
            writer.Write(hashes.AsSpan());
        }
    });

    public static List<ReceivedEventId> Read(ref MessagePackReader reader) => Read(ref reader, static _ => true);

    /// <summary>Returns the IDs of a page whose hashes match, in their stored order.</summary>
    public static List<ReceivedEventId> Read(ref MessagePackReader reader, Predicate<ulong> matches)
    {
        var ids = new List<ReceivedEventId>();
        for (var runs = reader.ReadArrayHeader(); runs > 0; runs--)
        {
            reader.ExpectFields(RunFields);
            var run = reader.ReadId();
            for (ReadOnlySpan<byte> rest = reader.ReadBinary(CountMax * sizeof(ulong));
                rest.Length >= sizeof(ulong);
                rest = rest[sizeof(ulong)..])
            {
                if (BinaryPrimitives.ReadUInt64LittleEndian(rest) is var hash && matches(hash)) ids.Add(new(hash, run));
            }
        }

        return ids;
    }
}
