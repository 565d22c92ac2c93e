using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Synchronizes the member tables of two nodes over gRPC (push-pull). It delivers the updates that gossip has missed, and it is how a node
/// joins a cluster. This class implements both the caller and the responder.
/// </summary>
/// <remarks>
/// The caller's first message has only its own record, its table's fingerprint and, for a large table, one checksum for each group of
/// members (<c>TableGroups</c>). If the fingerprints differ, the response has the records of the groups that differ. A second round then
/// sends the responder the records that it is missing.
/// </remarks>
internal sealed class Exchange(Roster roster, MembershipSetup setup, SwimOptions options, Prng prng)
{
    private readonly PushPullCodec _codec = new(setup.ClusterId, options.MembersMax, setup.Meta.Versions);
    private readonly PullBook _pulls = new(options.PushPullTimeout);
    private readonly List<RecordView> _records = [];

    // This random value distinguishes this process from another process with the same node ID.
    private readonly ulong _instance = prng.NextUInt64();

    /// <summary>True once another member has responded.</summary>
    public bool HasJoined { get; private set; }

    /// <summary>True once this node serves requests. Its responses report that.</summary>
    public bool IsReady { get; set; }

    /// <summary>True once a member has responded that is ready, or that runs a release that doesn't report readiness.</summary>
    public bool HasMetReadyMember { get; private set; }

    /// <summary>
    /// Starts a push-pull with an address, unless one is already in progress. It uses this node's oldest protocol version, which nodes that
    /// haven't been upgraded can read. A node that can't read it responds with its own versions.
    /// </summary>
    public void Begin(string address, Now now, Outbox outbox) => Begin(address, roster.Versions.Oldest, now, outbox);

    /// <summary>Starts a push-pull with a member, unless one with its address is already in progress.</summary>
    public void Begin(MemberRecord member, Now now, Outbox outbox) => Begin(member.Meta.GrpcAddress, roster.Versions.For(member.Meta.Versions), now, outbox);

    /// <summary>Merges the caller's records and responds. An invalid request is rejected and changes nothing.</summary>
    public void OnRequest(ReadOnlyMemory<byte> body, long requestId, Now now, Outbox outbox)
    {
        var unreadable = _codec.Decode(body, out var head, _records);
        if (unreadable is null && !TableGroups.AreSums(head.Groups.Length)) unreadable = RejectReason.Malformed;
        if (unreadable is { } reason)
        {
            roster.Reject(reason, outbox);
            if (reason == RejectReason.OtherVersion) outbox.Add(new AnswerPushPull(requestId, PacketHeader.VersionsAnswer(roster.Versions, setup.ClusterId)));
            else outbox.Add(new RefusePushPull(requestId, reason));
            return;
        }

        if (JoinsBelow(head.From) is { } tooOld)
        {
            roster.Reject(RejectReason.OtherVersion, outbox);
            outbox.Add(new AnswerPushPull(requestId, PacketHeader.VersionsAnswer(tooOld.Beyond, setup.ClusterId)));
            return;
        }

        if (head.From == roster.Own.Record.Id) OnOwnId(head, now, outbox);
        Learn(now, outbox);
        var differs = head.Round == 1 && head.Fingerprint != roster.Table.Fingerprint;
        var groups = differs && !head.Groups.IsEmpty ? TableGroups.Differing(roster.Table, head.Groups.Span) : [];
        var instance = IsReady || head.From == roster.Own.Record.Id ? _instance : PushPullHead.NotReady;
        var answer = Encode(instance, head.Round, PacketHeader.VersionOf(body.Span), differs ? Others(groups) : [], groups);
        outbox.Add(new AnswerPushPull(requestId, answer));
    }

    // Returns the caller's protocol versions if it isn't a member yet and its language level is too low to read the cluster's data. A node
    // that has already joined on the other side of a partition is reported by other members, and stays a member.
    private PacketVersions? JoinsBelow(NodeId caller)
    {
        if (roster.Level == 0 || roster.Table.Find(caller) is { State: not MemberState.Left }) return null;
        return RecordCodec.TryDecodeMeta(_records[0].Meta, out var meta) && meta.Level < roster.Level ? meta.Versions : null;
    }

    /// <summary>
    /// Handles a response from <paramref name="address"/>. Returns the fingerprint of the responder's table, or null unless it is a valid
    /// response from another member.
    /// </summary>
    public ulong? OnReply(ReadOnlyMemory<byte> body, string address, Now now, Outbox outbox)
    {
        if (!_pulls.TryEnd(address, now)) roster.Reject(RejectReason.Unmatched, outbox);
        else if (PacketHeader.VersionsIn(body.Span, setup.ClusterId) is { } theirs) OnOtherVersions(address, theirs, now, outbox);
        else if (_codec.Decode(body, out var head, _records) is { } reason) roster.Reject(reason, outbox);
        else if (!TableGroups.AreBits(head.Groups.Length)) roster.Reject(RejectReason.Malformed, outbox);
        else if (head.From == roster.Own.Record.Id) OnOwnId(head, now, outbox);
        else
        {
            TakeAnswer(head, now, outbox);
            HasJoined = true;
            HasMetReadyMember |= head.Instance != PushPullHead.NotReady;
            roster.Traffic.OnAnything(now);
            return head.Fingerprint;
        }

        return null;
    }

    /// <summary>Records that the call to <paramref name="address"/> has failed.</summary>
    public void OnFailed(string address, Now now) => _pulls.TryEnd(address, now);

    private void Begin(string address, byte version, Now now, Outbox outbox)
    {
        if (_pulls.TryBegin(address, now, version)) Call(address, 1, version, [], TableGroups.SumsOf(roster.Table), outbox);
    }

    // A call is repeated only with a newer version. A name may resolve to nodes that have no version in common, which would otherwise be
    // called forever.
    private void OnOtherVersions(string address, PacketVersions theirs, Now now, Outbox outbox)
    {
        var common = roster.Versions.For(theirs);
        if (!roster.Versions.Meets(theirs)) roster.RejectVersions(address, theirs, outbox);
        else if (common > _pulls.VersionOf(address)) Begin(address, common, now, outbox);
    }

    private void TakeAnswer(in PushPullHead head, Now now, Outbox outbox)
    {
        Learn(now, outbox);
        // The response has no other records if the tables were equal at the time of the request. Later changes reach that peer by gossip,
        // whereas a second round would send it every record.
        var heldTheSame = head.Groups.IsEmpty && _records.Count == 1;
        if (head.Round != 1 || heldTheSame || head.Fingerprint == roster.Table.Fingerprint) return;
        var (lacks, ownIsNews) = NewsToSender(head.Groups.Span);
        if (lacks.Count == 0 && !ownIsNews) return;
        // The second round goes to the responder's own address, because the original name may resolve to other nodes too.
        if (roster.Table.Find(head.From) is not { } peer) return;
        var version = roster.Versions.For(peer.Meta.Versions);
        if (_pulls.TryBegin(peer.Meta.GrpcAddress, now, version)) Call(peer.Meta.GrpcAddress, 2, version, lacks, [], outbox);
    }

    private void Learn(Now now, Outbox outbox)
    {
        // A node that receives over twice as many records as it knows is joining, so it doesn't gossip those members as updates.
        var source = _records.Count > 2 * roster.Table.Count ? RecordSource.PushPullOfJoiner : RecordSource.PushPull;
        for (var i = 0; i < _records.Count; i++) roster.Learn(_records[i], i == 0 ? RecordSource.Subject : source, now, outbox);
    }

    // Returns the local records in these groups that are newer than those just received, and whether the same is true of this node's own
    // record.
    private (List<MemberRecord> Lacks, bool OwnIsNews) NewsToSender(ReadOnlySpan<byte> groups)
    {
        var told = new Dictionary<NodeId, Standing>(_records.Count);
        foreach (var view in _records) told[view.Id] = view.Standing;
        var lacks = Others(groups).FindAll(mine => !told.TryGetValue(mine.Id, out var theirs) || theirs.IsBelow(mine.Standing));
        var own = roster.Own.Record;
        return (lacks, told.TryGetValue(own.Id, out var ownTold) && ownTold.IsBelow(own.Standing));
    }

    private List<MemberRecord> Others(ReadOnlySpan<byte> groups)
    {
        var own = roster.Own.Record.Id;
        var others = new List<MemberRecord>();
        foreach (var record in roster.Table.Snapshot().Members.Values)
        {
            if (record.Id != own && TableGroups.Has(groups, record.Id)) others.Add(record);
        }

        return others;
    }

    // It is normal for a seed's name to resolve to this node. But another process with the same ID is a mistake that the operator must be
    // told about.
    private void OnOwnId(in PushPullHead head, Now now, Outbox outbox)
    {
        if (head.Instance != _instance && RecordCodec.TryDecodeMeta(_records[0].Meta, out var other))
            roster.NoteConflict(head.From, roster.Own.Record.Meta, other, now, outbox);
    }

    private void Call(string address, byte round, byte version, List<MemberRecord> others, byte[] groups, Outbox outbox) =>
        outbox.Add(new SendPushPull(address, Encode(_instance, round, version, others, groups)));

    private byte[] Encode(ulong instance, byte round, byte version, List<MemberRecord> others, byte[] groups) => _codec.Encode(
        new PushPullHead(roster.Own.Record.Id, instance, round, roster.Table.Fingerprint) { Groups = groups }, roster.Own.Record, others, version);
}
