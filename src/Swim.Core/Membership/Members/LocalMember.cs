using Swim.Core.Contract;

namespace Swim.Core.Membership;

/// <summary>
/// Holds this node's own member record, and creates the record that refutes what other nodes report about it. A record's version
/// (<c>Standing</c>) consists of the epoch, which increases at each start, the incarnation, which counts within an epoch, and the state.
/// Only a member itself raises its incarnation (SWIM section 4.2).
/// </summary>
internal sealed class LocalMember
{
    private MemberRecord _record;

    public LocalMember(MembershipSetup setup)
    {
        var stoppedEpochs = setup.Known.Where(known => known.Id == setup.Id && known.Meta.IsDraining).Select(static known => known.Epoch)
            .Concat(setup.StoppedEpochs.Of(setup.Id));
        _record = new MemberRecord(setup.Id, setup.Epoch, 0, MemberState.Alive, setup.Meta.WithStops(setup.Epoch, stoppedEpochs));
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
    /// Returns a local record that overrides <paramref name="reported"/>, which must not be from an earlier epoch. Normally the record has
    /// a higher incarnation. If the reported epoch differs, as after a data directory was restored from a copy, the record takes the epoch
    /// after the reported one. The same applies if the peers believe that this node has left, because that is final within an epoch.
    /// </summary>
    public MemberRecord Refute(Standing reported, Outbox outbox)
    {
        if (reported.Epoch == _record.Epoch && reported.State != MemberState.Left)
        {
            outbox.Notify(new AccusationRefuted(reported.State, reported.Incarnation + 1));
            return _record with { Incarnation = reported.Incarnation + 1 };
        }

        var epoch = reported.Epoch + 1;
        outbox.Add(new PersistEpoch(epoch));
        outbox.Notify(new EpochAdopted(epoch));

        // The stops are counted back from the epoch, and this node doesn't know how the epochs that it skips have ended.
        return _record with { Epoch = epoch, Incarnation = 0, Meta = _record.Meta with { GracefulStops = 0 } };
    }
}
