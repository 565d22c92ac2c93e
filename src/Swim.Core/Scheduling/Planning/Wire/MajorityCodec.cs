using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Serializes the messages that acquire and renew the leases of attempts with <c>consistency: majority</c>: requests to voters, their
/// votes, and lease extensions. The first argument of a <c>WireForm</c> is its number of fields.
/// </summary>
internal static class MajorityCodec
{
    private static readonly WireForm<AskedLease> LeaseForm = new(
        4,
        static (ref to, lease) =>
        {
            lease.Attempt.Write(ref to);
            to.WriteList(lease.Ended, static (ref inner, token) => inner.Write(token));
            to.WriteList(lease.Voters, static (ref inner, voter) => inner.Write(voter.Value));
            to.Write(lease.Counting);
        },
        static (ref from) => new(
            AttemptId.Read(ref from), from.ReadList(static (ref inner) => inner.ReadUInt64(), AskedLease.EndedMax),
            from.ReadList(Packed.ReadNode, DefinitionValue.VotersMax), from.ReadUInt64()));

    private static readonly WireForm<LeaseVote> VoteForm = new(
        4,
        static (ref to, vote) =>
        {
            vote.Attempt.Write(ref to);
            to.Write((byte)vote.Verdict);
            to.Write(vote.Holder);
            to.Write(vote.RemainingMs);
        },
        static (ref from) => new(
            AttemptId.Read(ref from), from.ReadOneOf(VoteVerdict.Granted, VoteVerdict.Ahead), from.ReadUInt64(),
            from.ReadCount(MajorityTiming.RemainingMsMax)));

    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.MajorityAsk, new WireForm<MajorityAsk>(
            2,
            static (ref to, ask) =>
            {
                to.Write(ask.Round);
                LeaseForm.WriteList(ref to, ask.Leases);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadList(LeaseForm.Read, MajorityAsk.LeasesMax))));

        table.Add(MessageType.MajorityVotes, new WireForm<MajorityVotes>(
            2,
            static (ref to, votes) =>
            {
                to.Write(votes.Round);
                VoteForm.WriteList(ref to, votes.Votes);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadList(VoteForm.Read, MajorityAsk.LeasesMax))));

        table.Add(MessageType.LeaseExtended, new WireForm<LeaseExtended>(
            2,
            static (ref to, lease) =>
            {
                to.Write(lease.UntilUnixMs);
                AttemptCodec.WriteAttempts(ref to, lease.Attempts);
            },
            static (ref from) => new(ReadUntil(ref from), from.ReadList(AttemptId.Read))));
    }

    private static long ReadUntil(ref MessagePackReader reader) =>
        reader.ReadInt64() is > 0 and var untilMs ? untilMs : throw new MessagePackSerializationException("A lease has an end.");
}
