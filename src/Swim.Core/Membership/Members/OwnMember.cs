using Swim.Core.Contract;

namespace Swim.Core.Membership;

/// <summary>
/// Holds this node's own member record, and creates the record that refutes what other nodes report about it. Only a member itself raises
/// its incarnation (SWIM section 4.2).
/// </summary>
internal sealed class OwnMember
{
    private MemberRecord _record;

    public OwnMember(MembershipSetup setup)
    {
        _record = new MemberRecord(setup.Id, setup.Epoch, 0, MemberState.Alive, setup.Meta);
        Bytes = _record.Bytes;
    }

    /// <summary>The record that this node announces.</summary>
    public MemberRecord Record
    {
        get => _record;
        set
        {
            _record = value;
            Bytes = value.Bytes;
        }
    }

    /// <summary>The encoded record.</summary>
    public byte[] Bytes { get; private set; }

    /// <summary>
    /// Returns a local record that overrides <paramref name="told"/>. Normally it has a higher incarnation. It has a new epoch if the peers
    /// know a higher epoch, as after a data directory was restored from a copy. The same applies if they believe that this node has left,
    /// because that is final within an epoch.
    /// </summary>
    public MemberRecord Above(Standing told, Outbox outbox)
    {
        if (told.Epoch == _record.Epoch && told.State != MemberState.Left)
        {
            outbox.Notify(new AccusationRefuted(told.State, told.Incarnation + 1));
            return _record with { Incarnation = told.Incarnation + 1 };
        }

        var epoch = told.Epoch + 1;
        outbox.Add(new PersistEpoch(epoch));
        outbox.Notify(new EpochAdopted(epoch));
        return _record with { Epoch = epoch, Incarnation = 0 };
    }
}
