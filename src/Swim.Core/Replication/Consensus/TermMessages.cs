using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// A planner's request for a vote on the journal of one workflow method run. The planner is the node that drives the run, and a term is its
/// Paxos ballot. The request asks an owner of the run to confirm that it has the planner's writes and knows no higher term. See
/// <c>Proposer</c> for the protocol.
/// </summary>
/// <param name="Run">The ID of the run.</param>
/// <param name="Tail">The planner's term, and the number of its last entry in that term, or 0 if it has none.</param>
/// <param name="Serial">A number that increases each time the planner needs something confirmed.</param>
/// <param name="Writes">The writes in the bucket that the owner must have. Each stands for all earlier writes of its writer too.</param>
/// <param name="IsRepeated">True if the push has had enough time to arrive, so that the owner must fetch whatever it is missing.</param>
internal sealed record TermAsk(WorkflowId Run, EntryRank Tail, long Serial, IReadOnlyList<Dot> Writes, bool IsRepeated)
{
    private const int Fields = 7;

    public static void Write(ref MessagePackWriter writer, TermAsk ask)
    {
        writer.WriteArrayHeader(Fields);
        writer.WriteId(ask.Run);
        ask.Tail.Write(ref writer);
        writer.Write(ask.Serial);
        RunReplica.WriteDots(ref writer, ask.Writes);
        writer.Write(ask.IsRepeated);
    }

    public static TermAsk Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) =>
            new TermAsk(from.ReadId(), EntryRank.Read(ref from), from.ReadCount(), RunReplica.ReadDots(ref from), from.ReadBoolean()));
}

/// <summary>
/// An owner's response to a <see cref="TermAsk"/>. It either confirms the request, or rejects it by reporting a higher term.
/// </summary>
/// <param name="Run">The ID of the run.</param>
/// <param name="Term">The highest term that the owner knows.</param>
/// <param name="Serial">The serial of the request, or 0 in a rejection.</param>
/// <param name="Head">The term and number of the last entry in the owner's journal.</param>
/// <param name="Writes">
/// The writes that the owner has for the run. A new planner must fetch them before the vote counts. The list is empty in a rejection, and
/// once the planner has an entry in its term.
/// </param>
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
        RunReplica.WriteDots(ref writer, vote.Writes);
    }

    public static TermVote Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) =>
            new TermVote(from.ReadId(), Term.Read(ref from), from.ReadCount(), EntryRank.Read(ref from), RunReplica.ReadDots(ref from)));
}

/// <summary>
/// All vote requests that one turn sends to one owner. They follow the turn's push, and are valid only on the ring whose fingerprint is
/// <c>Ring</c>.
/// </summary>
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

/// <summary>
/// The votes for those <see cref="TermAsks"/> that the owner can answer now. <c>HasCaughtUp</c> says whether the owner has every entry that
/// was committed on earlier rings.
/// </summary>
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
