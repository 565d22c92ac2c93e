using Swim.Core.Primitives;
using Swim.Core.Ring;

namespace Swim.Core.Membership;

/// <summary>
/// All that is known of the members: one record each. A join-semilattice: merging takes the greater record per member, so it is
/// idempotent, commutative and associative, and two nodes that heard the same, in any order, hold the same. Only who left is ever forgotten.
/// Owned by one loop; <see cref="Snapshot"/> may be given away.
/// </summary>
public sealed class MemberTable
{
    private MembersSnapshot _snapshot = MembersSnapshot.Empty;

    /// <summary>How many members are known, in whatever state.</summary>
    public int Count => _snapshot.Members.Count;

    /// <summary>Equal for tables that differ in nothing but members that left: the sum of the records' hashes modulo 2^64, so that one change costs one hash.</summary>
    public ulong Fingerprint => _snapshot.Fingerprint;

    /// <summary>Names the ring that the members make: <see cref="MembersSnapshot.Ring"/>.</summary>
    public ulong Ring => _snapshot.Ring;

    /// <summary>The lower half of it, which is what packets carry: that two rings have the same is one chance in four billion, and then one changes too early.</summary>
    public uint RingInShort => (uint)Ring;

    /// <summary>As <see cref="MembersSnapshot.IsRingAgreed"/>.</summary>
    public bool IsRingAgreed => _snapshot.IsRingAgreed;

    /// <summary>The record of <paramref name="id"/>; null when unknown.</summary>
    public MemberRecord? Find(NodeId id) => _snapshot.Members.TryGetValue(id, out var record) ? record : null;

    /// <summary>The table as it is now. Costs nothing: it shares its structure with earlier ones.</summary>
    public MembersSnapshot Snapshot() => _snapshot;

    /// <summary>Takes <paramref name="record"/> if it is greater than the one known. True when the table changed.</summary>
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
        if (known is not null) NoteEarlierLife(known);
        return true;
    }

    /// <summary>Remembers that the life of this record was stopped in order, if it was, and if the table has a later one.</summary>
    internal void NoteEarlierLife(MemberRecord last)
    {
        if (last.Meta.IsDraining && Find(last.Id)?.Epoch > last.Epoch)
            _snapshot = _snapshot with { StoppedEpochs = _snapshot.StoppedEpochs.With(last.Id, last.Epoch) };
    }

    /// <summary>Takes up the stops that this node knew of before its restart.</summary>
    internal void Restore(StoppedEpochs saved) => _snapshot = _snapshot with { StoppedEpochs = saved };

    /// <summary>Enough others make the same ring of the members: so it is until these make another one.</summary>
    public void AgreeOnRing() => _snapshot = _snapshot with { Version = _snapshot.Version + 1, IsRingAgreed = true };

    /// <summary>Drops the record of a member that left; the fingerprint stays the same.</summary>
    public void Forget(NodeId id)
    {
        Invariant.Holds(Find(id) is { State: MemberState.Left }, "only members that left are deleted");
        _snapshot = _snapshot.Without(id);
    }

    /// <summary>Takes the greater record of every member.</summary>
    public void Merge(MemberTable other)
    {
        foreach (var record in other._snapshot.Members.Values) Merge(record);
    }

    /// <summary>Begins with these members: an empty table takes over the structure, so that many tables of one process share it.</summary>
    internal void Begin(MembersSnapshot met)
    {
        Invariant.Holds(Count == 0, "only an empty table takes over another");
        _snapshot = met;
    }

    // Most changes are of states, and change no ring.
    private ulong RingWith(MemberRecord? before, MemberRecord after)
    {
        RingMember? had = before is { IsOnRing: true } ? before.AsRingMember : null, has = after.IsOnRing ? after.AsRingMember : null;
        return had == has ? Ring : Ring - (had?.Hash ?? 0) + (has?.Hash ?? 0);
    }

    /// <summary>How <paramref name="view"/> relates to what is known, without decoding its metadata.</summary>
    internal Relation Compare(in RecordView view)
    {
        if (Find(view.Id) is not { } known) return Relation.Unknown;
        if (known.Standing != view.Standing) return known.Standing.IsBelow(view.Standing) ? Relation.Newer : Relation.Older;
        return view.Meta.IsEmpty || known.MetaBytes.SequenceEqual(view.Meta.Span) ? Relation.Same : Relation.Contradicts;
    }
}

/// <summary>How a received record relates to the one known.</summary>
internal enum Relation : byte
{
    /// <summary>Nothing is known of the member.</summary>
    Unknown,

    /// <summary>It replaces the known one.</summary>
    Newer,

    /// <summary>It is the known one.</summary>
    Same,

    /// <summary>The known one is newer.</summary>
    Older,

    /// <summary>Same standing, other bytes of metadata: another encoding, or two processes with one identity.</summary>
    Contradicts,
}
