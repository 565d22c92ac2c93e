using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>Where one member would like the centre.</summary>
public readonly record struct Ballot(NodeId Voter, NodeId Candidate);

/// <summary>The votes of live members that one live member has.</summary>
public readonly record struct VoteCount(NodeId Candidate, int Votes);

/// <summary>Each of these voters takes back its earlier vote and gives a new one; then all votes are counted. It moves no centre.</summary>
public sealed record ElectCommand(IReadOnlyList<Ballot> Ballots) : SystemCommand
{
    internal override bool IsRead => false;

    // Older nodes keep the registers unread, so the cluster's level need not rise.
    internal override int OwnerLevel => LanguageLevel.OfCentre;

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

/// <summary>The members that have votes, the leader first.</summary>
public sealed record VotesCounted(IReadOnlyList<VoteCount> Counts) : Reply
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
