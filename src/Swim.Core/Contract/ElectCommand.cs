using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// One member's vote for the node that should be the centre, the optional central scheduler that plans workflows for the other nodes.
/// </summary>
internal readonly record struct Ballot(NodeId Voter, NodeId Candidate);

/// <summary>The number of votes that a live member has received from live members.</summary>
internal readonly record struct VoteCount(NodeId Candidate, int Votes);

/// <summary>
/// Replaces the earlier vote of each listed voter, and then counts all votes for the central scheduler. The result is only a
/// recommendation, and doesn't change which node is the central scheduler. The reply is <c>VotesCounted</c>.
/// </summary>
internal sealed record ElectCommand(IReadOnlyList<Ballot> Ballots) : SystemCommand
{
    internal override bool IsRead => false;

    internal static WireForm<ElectCommand> Form => CommandForm.Of<ElectCommand>(
        1,
        static (ref to, elect) => to.WriteList(elect.Ballots, static (ref into, ballot) =>
        {
            into.WriteArrayHeader(2);
            into.Write(ballot.Voter.Value);
            into.Write(ballot.Candidate.Value);
        }),
        static (ref from, _, _) => new(from.ReadList(static (ref list) =>
            list.ReadFields(2, static (ref pair) => new Ballot(new(pair.ReadUInt64()), new(pair.ReadUInt64()))))));
}

/// <summary>The reply to an <c>ElectCommand</c>. It lists the members that have votes, with the most votes first.</summary>
internal sealed record VotesCounted(IReadOnlyList<VoteCount> Counts) : Reply
{
    internal static WireForm<VotesCounted> Form => new(
        1,
        static (ref to, reply) => to.WriteList(reply.Counts, static (ref into, count) =>
        {
            into.WriteArrayHeader(2);
            into.Write(count.Candidate.Value);
            into.Write(count.Votes);
        }),
        static (ref from) => new(from.ReadList(static (ref list) =>
            list.ReadFields(2, static (ref pair) => new VoteCount(new(pair.ReadUInt64()), pair.ReadInt32())))));
}
