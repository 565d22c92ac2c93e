using MessagePack;
using Swim.Core.Cells.Journals;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Agreement;

/// <summary>Asks an owner whether it has what a planner has of a run, and knows no higher term.</summary>
/// <param name="Run">The top-level workflow.</param>
/// <param name="Tail">The planner's term, with the number of its last entry in that term, or 0.</param>
/// <param name="Serial">It grows with each thing that the planner wants confirmed in this term.</param>
/// <param name="Writes">The writes of the bucket that the owner must have, each with all earlier ones of its writer.</param>
/// <param name="IsRepeated">True if pushes have had their time, so that the owner has to fetch what it lacks.</param>
internal sealed record TermAsk(WorkflowId Run, EntryRank Tail, long Serial, IReadOnlyList<Dot> Writes, bool IsRepeated)
{
    private const int Fields = 7;

    public static void Write(ref MessagePackWriter writer, TermAsk ask)
    {
        writer.WriteArrayHeader(Fields);
        writer.WriteId(ask.Run);
        ask.Tail.Write(ref writer);
        writer.Write(ask.Serial);
        RunCopy.Write(ref writer, ask.Writes);
        writer.Write(ask.IsRepeated);
    }

    public static TermAsk Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) => new TermAsk(from.ReadId(), EntryRank.Read(ref from), from.ReadCount(), RunCopy.ReadWrites(ref from), from.ReadBoolean()));
}

/// <summary>Confirms a <see cref="TermAsk"/>, or refuses it by naming a higher term.</summary>
/// <param name="Run">The top-level workflow.</param>
/// <param name="Term">The highest term that the owner knows.</param>
/// <param name="Serial">That of the question, or 0 in a refusal.</param>
/// <param name="Head">The owner's head.</param>
/// <param name="Writes">What the owner has of the run. A new planner fetches that first.</param>
internal sealed record TermVote(WorkflowId Run, Term Term, long Serial, EntryRank Head, IReadOnlyList<Dot> Writes)
{
    private const int Fields = 8;

    public static void Write(ref MessagePackWriter writer, TermVote vote)
    {
        writer.WriteArrayHeader(Fields);
        writer.WriteId(vote.Run);
        vote.Term.Write(ref writer);
        writer.Write(vote.Serial);
        vote.Head.Write(ref writer);
        RunCopy.Write(ref writer, vote.Writes);
    }

    public static TermVote Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) => new TermVote(from.ReadId(), Term.Read(ref from), from.ReadCount(), EntryRank.Read(ref from), RunCopy.ReadWrites(ref from)));
}

/// <summary>The questions of one turn to one owner. They follow the turn's push, and count only on the ring with this fingerprint.</summary>
internal sealed record TermAsks(ulong Ring, IReadOnlyList<TermAsk> Asks) : PeerMessage
{
    public const int CountMax = 512;

    public static WireForm<TermAsks> Form => new(
        2,
        static (ref to, message) =>
        {
            to.Write(message.Ring);
            to.WriteList(message.Asks, TermAsk.Write);
        },
        static (ref from) => new(from.ReadUInt64(), from.ReadList(TermAsk.Read, CountMax)));

    internal override bool JoinsTurn => true;
}

/// <summary>The answers to those <see cref="TermAsks"/> that an owner can answer now.</summary>
internal sealed record TermVotes(ulong Ring, bool HasCaughtUp, IReadOnlyList<TermVote> Votes) : PeerMessage
{
    public static WireForm<TermVotes> Form => new(
        3,
        static (ref to, message) =>
        {
            to.Write(message.Ring);
            to.Write(message.HasCaughtUp);
            to.WriteList(message.Votes, TermVote.Write);
        },
        static (ref from) => new(from.ReadUInt64(), from.ReadBoolean(), from.ReadList(TermVote.Read, TermAsks.CountMax)));

    internal override bool JoinsTurn => true;
}
