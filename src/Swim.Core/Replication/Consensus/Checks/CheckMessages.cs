using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>One node's writes in a bucket, as exchanged in a quorum check. See <c>QuorumChecker</c> for the protocol.</summary>
/// <param name="Bucket">The bucket that is checked.</param>
/// <param name="Serial">Identifies the check on the node that began it.</param>
/// <param name="Writes">The writes that the sender has on its disk.</param>
internal sealed record CheckedWrites(int Bucket, long Serial, DotContext Writes)
{
    public const int CountMax = 512;

    private const int Fields = 3;

    /// <summary>Splits the entries into batches, each of which fits into a message.</summary>
    public static IEnumerable<List<CheckedWrites>> Batch(List<CheckedWrites> entries)
    {
        var (start, size) = (0, 0);
        for (var end = 1; end <= entries.Count; end++)
        {
            size += entries[end - 1].Writes.WriterCount + entries[end - 1].Writes.Cloud.Count;
            if (end < entries.Count && end - start < CountMax && size < DotContext.CloudMax) continue;
            yield return entries[start..end];
            (start, size) = (end, 0);
        }
    }

    public static void Write(ref MessagePackWriter writer, CheckedWrites entry)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(entry.Bucket);
        writer.Write(entry.Serial);
        entry.Writes.Write(ref writer);
    }

    public static CheckedWrites Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields, static (ref from) => new CheckedWrites(Buckets.Read(ref from), from.ReadCount(), DotContext.Read(ref from)));
}

/// <summary>Asks a home owner to answer each check once it has the listed writes.</summary>
/// <param name="Ring">The fingerprint of the sender's ring. An owner on another ring doesn't answer.</param>
/// <param name="IsRepeated">True if the push has had enough time to arrive, so that the owner must fetch whatever it is missing.</param>
/// <param name="Checks">The checks, each with the sender's writes when it began.</param>
internal sealed record CheckRequests(ulong Ring, bool IsRepeated, IReadOnlyList<CheckedWrites> Checks) : PeerMessage
{
    public static WireForm<CheckRequests> Form => new(
        3,
        static (ref to, message) =>
        {
            to.Write(message.Ring);
            to.Write(message.IsRepeated);
            to.WriteList(message.Checks, CheckedWrites.Write);
        },
        static (ref from) => new(from.ReadUInt64(), from.ReadBoolean(), from.ReadList(CheckedWrites.Read, CheckedWrites.CountMax)));

    internal override bool JoinsTurn => true;
}

/// <summary>Answers those <see cref="CheckRequests"/> whose writes the sender has on its disk.</summary>
/// <param name="Ring">The fingerprint of the ring on which the sender is a home owner of these buckets.</param>
/// <param name="HasCaughtUp">True if the sender has everything that a majority stored on earlier rings.</param>
/// <param name="Checks">The checks, each with all of the sender's writes in the bucket.</param>
internal sealed record CheckAnswers(ulong Ring, bool HasCaughtUp, IReadOnlyList<CheckedWrites> Checks) : PeerMessage
{
    /// <summary>True if the sender can't catch up until a member that is down has returned or has been removed.</summary>
    public bool CannotCatchUp { get; init; }

    public static WireForm<CheckAnswers> Form => new WireForm<CheckAnswers>(
        3,
        static (ref to, message) =>
        {
            to.Write(message.Ring);
            to.Write(message.HasCaughtUp);
            to.WriteList(message.Checks, CheckedWrites.Write);
        },
        static (ref from) => new(from.ReadUInt64(), from.ReadBoolean(), from.ReadList(CheckedWrites.Read, CheckedWrites.CountMax)))
        .Then(
            static message => message.CannotCatchUp,
            static (ref to, message) => to.Write(message.CannotCatchUp),
            static (ref from, message) => message with { CannotCatchUp = from.ReadBoolean() });

    internal override bool JoinsTurn => true;
}
