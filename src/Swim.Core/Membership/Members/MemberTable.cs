using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// A node's table of all known members, with one record each. Merging keeps the greater record of each member, so it is idempotent,
/// commutative and associative, and two nodes that have received the same records in any order have equal tables. Only members that have
/// left are ever deleted. The table must be used by one thread only, but its <see cref="Snapshot"/> can be shared.
/// </summary>
internal sealed class MemberTable
{
    private MembersSnapshot _snapshot = MembersSnapshot.Empty;

    /// <summary>Gets the number of known members, in any state.</summary>
    public int Count => _snapshot.Members.Count;

    /// <summary>
    /// Gets a hash that is equal for tables that differ only in members that have left. It is the sum of the records' hashes modulo 2^64,
    /// so a change costs one hash.
    /// </summary>
    public ulong Fingerprint => _snapshot.Fingerprint;

    /// <summary>Gets the fingerprint of the ring that these members form. See <see cref="MembersSnapshot.Ring"/>.</summary>
    public ulong Ring => _snapshot.Ring;

    /// <summary>
    /// Gets the lower 32 bits of <c>Ring</c>, which is what packets carry. A collision has a chance of one in four billion, and only makes
    /// a ring change too early.
    /// </summary>
    public uint RingInShort => (uint)Ring;

    /// <summary>Gets the value of <see cref="MembersSnapshot.IsRingAgreed"/>.</summary>
    public bool IsRingAgreed => _snapshot.IsRingAgreed;

    /// <summary>Returns the record of <paramref name="id"/>, or null if the member is unknown.</summary>
    public MemberRecord? Find(NodeId id) => _snapshot.Members.TryGetValue(id, out var record) ? record : null;

    /// <summary>Returns an immutable snapshot of the table. Nothing is copied.</summary>
    public MembersSnapshot Snapshot() => _snapshot;

    /// <summary>Stores <paramref name="record"/> if it is greater than the known record. Returns true if the table has changed.</summary>
    public bool Merge(MemberRecord record)
    {
        var known = Find(record.Id);
        if (known is not null && !known.IsSupersededBy(record)) return false;
        var fingerprint = _snapshot.Fingerprint - (known?.Hash ?? 0) + record.Hash;
        var ring = RingWith(known, record);
        _snapshot = new MembersSnapshot(_snapshot.Version + 1, _snapshot.Members.SetItem(record.Id, record), fingerprint)
        {
            Ring = ring,
            IsRingAgreed = IsRingAgreed && ring == Ring,
            StoppedEpochs = _snapshot.StoppedEpochs,
        };
        if (known is not null) RecordGracefulShutdown(known);
        return true;
    }

    /// <summary>
    /// Remembers that this record's epoch ended with a graceful shutdown, if the record was draining and the table has a later epoch of the
    /// member.
    /// </summary>
    internal void RecordGracefulShutdown(MemberRecord earlier)
    {
        if (earlier.Meta.IsDraining && Find(earlier.Id)?.Epoch > earlier.Epoch)
            _snapshot = _snapshot with { StoppedEpochs = _snapshot.StoppedEpochs.With(earlier.Id, earlier.Epoch) };
    }

    /// <summary>Restores the graceful shutdowns that this node saved before its restart.</summary>
    internal void RestoreStoppedEpochs(StoppedEpochs saved) => _snapshot = _snapshot with { StoppedEpochs = saved };

    /// <summary>Records that enough other members compute the same ring. That holds until the members form a different ring.</summary>
    public void AgreeOnRing() => _snapshot = _snapshot with { Version = _snapshot.Version + 1, IsRingAgreed = true };

    /// <summary>Deletes the record of a member that has left. The fingerprint doesn't change.</summary>
    public void Forget(NodeId id)
    {
        Invariant.Holds(Find(id) is { State: MemberState.Left }, "only members that left are deleted");
        _snapshot = _snapshot.Without(id);
    }

    /// <summary>Merges every record of the other table.</summary>
    public void Merge(MemberTable other)
    {
        foreach (var record in other._snapshot.Members.Values) Merge(record);
    }

    /// <summary>
    /// Initializes an empty table with a snapshot, without copying it, so that many simulated nodes in one process can share it.
    /// </summary>
    internal void InitializeFrom(MembersSnapshot members)
    {
        Invariant.Holds(Count == 0, "only an empty table takes over another");
        _snapshot = members;
    }

    // Most changes affect only a member's state, and leave the ring's fingerprint as it is.
    private ulong RingWith(MemberRecord? before, MemberRecord after)
    {
        RingMember? oldMember = before is { IsOnRing: true } ? before.AsRingMember : null, newMember = after.IsOnRing
            ? after.AsRingMember
            : null;
        return oldMember == newMember ? Ring : Ring - (oldMember?.Hash ?? 0) + (newMember?.Hash ?? 0);
    }

    /// <summary>Compares <paramref name="view"/> with the known record, without decoding its metadata.</summary>
    internal RecordRelation Compare(in RecordView view)
    {
        if (Find(view.Id) is not { } known) return RecordRelation.Unknown;
        if (known.Standing != view.Standing) return known.Standing.IsBelow(view.Standing) ? RecordRelation.Newer : RecordRelation.Older;
        return view.Meta.IsEmpty || known.MetaBytes.SequenceEqual(view.Meta.Span) ? RecordRelation.Same : RecordRelation.Contradicts;
    }
}

/// <summary>Describes how a received member record compares with the record in the table.</summary>
internal enum RecordRelation : byte
{
    /// <summary>The member isn't in the table.</summary>
    Unknown,

    /// <summary>The received record replaces the known record.</summary>
    Newer,

    /// <summary>The records are equal.</summary>
    Same,

    /// <summary>The known record is newer.</summary>
    Older,

    /// <summary>
    /// The epoch, incarnation and state are equal, but the metadata bytes differ. Either the encoding differs, or two processes use the
    /// same ID.
    /// </summary>
    Contradicts,
}
