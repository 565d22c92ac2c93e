using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Lists the members that may have voted on workflow method journals since this node last caught up, that is, copied the journals from the
/// earlier voters. A journal entry is committed by a majority of its bucket's owners. When members join or leave, those owners change, and
/// the list tells the node whose votes it must learn before it votes itself. It is stored in the node's log, and isn't replicated.
/// </summary>
/// <param name="HasCaughtUp">False until the node has caught up in a cluster of several members.</param>
/// <param name="Members">
/// The possible voters, sorted by ID. Each has the lowest number of owners that a bucket had while it was a member.
/// </param>
/// <param name="FormerMembers">
/// The members that had permanently stopped voting by the last catch-up. Any other member that has left may have voted since.
/// </param>
internal sealed record VoterRoll(bool HasCaughtUp, IReadOnlyList<(NodeId Id, int Owners)> Members, IReadOnlyList<NodeId> FormerMembers)
{
    public static readonly VoterRoll Empty = new(false, [], []);

    private const int FieldsMin = 3;
    private const int FieldsOfLevel7 = 5;
    private const int PartnerFields = 2;

    /// <summary>
    /// The other member of a cluster of two, and the epoch in which it shut down gracefully, while this node has permission to act without
    /// it. <c>QuorumPolicy</c> has the rules. It is stored from level 7 on.
    /// </summary>
    public (NodeId Id, ulong Epoch)? StoppedPartner { get; init; }

    /// <summary>
    /// The members that may have acted alone since this node's graceful shutdown, and that it still waits for. <c>SurvivorWait</c> has the
    /// rules. They are stored from level 7 on.
    /// </summary>
    public IReadOnlyList<NodeId> Survivors { get; init; } = [];

    public static VoterRoll Read(ref MessagePackReader reader) => reader.CreatePeekReader().ReadArrayHeader() > FieldsMin
        ? reader.ReadFields(FieldsOfLevel7, static (ref from) => ReadMembers(ref from) with
        {
            StoppedPartner = from.TryReadNil() ? null : ReadPartner(ref from),
            Survivors = from.ReadList(Packed.ReadNode),
        })
        : reader.ReadFields(FieldsMin, ReadMembers);

    public void Write(ref MessagePackWriter writer)
    {
        var needsLevel7 = StoppedPartner is not null || Survivors.Count > 0;
        writer.WriteArrayHeader(needsLevel7 ? FieldsOfLevel7 : FieldsMin);
        writer.Write(HasCaughtUp);
        writer.WritePairs(Members, static (ref to, member) =>
        {
            to.Write(member.Id.Value);
            to.Write(member.Owners);
        });
        writer.WriteList(FormerMembers, static (ref to, member) => to.Write(member.Value));
        if (!needsLevel7) return;
        if (StoppedPartner is { } partner) WritePartner(ref writer, partner);
        else writer.WriteNil();
        writer.WriteList(Survivors, static (ref to, member) => to.Write(member.Value));
    }

    /// <summary>Returns true if both say the same about who may act alone. A change of that must be written at once.</summary>
    public bool HasSameStopsAs(VoterRoll other) => StoppedPartner == other.StoppedPartner && Survivors.SequenceEqual(other.Survivors);

    public bool SameAs(VoterRoll other) => HasCaughtUp == other.HasCaughtUp && HasSameStopsAs(other)
        && Members.SequenceEqual(other.Members) && FormerMembers.SequenceEqual(other.FormerMembers);

    private static VoterRoll ReadMembers(ref MessagePackReader reader) => new(
        reader.ReadBoolean(), reader.ReadPairs(static (ref pair) => (pair.ReadNode(), pair.ReadIndex())), reader.ReadList(Packed.ReadNode));

    private static void WritePartner(ref MessagePackWriter writer, (NodeId Id, ulong Epoch) partner)
    {
        writer.WriteArrayHeader(PartnerFields);
        writer.Write(partner.Id.Value);
        writer.Write(partner.Epoch);
    }

    private static (NodeId, ulong) ReadPartner(ref MessagePackReader reader) =>
        reader.ReadFields(PartnerFields, static (ref from) => (from.ReadNode(), from.ReadUInt64()));
}
