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
internal sealed class PushPullExchange(Roster roster, MembershipSetup setup, SwimOptions options, Prng prng)
{
    private readonly PushPullCodec _codec = new(setup.ClusterId, options.MembersMax, setup.Meta.Versions);
    private readonly PushPullCallTable _calls = new(options.PushPullTimeout);
    private readonly StrangerDetector _strangers = new(roster);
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
    public void Start(string address, Now now, Outbox outbox) => Start(address, roster.Versions.Oldest, now, outbox);

    /// <summary>Starts a push-pull with a member, unless one with its address is already in progress.</summary>
    public void Start(MemberRecord member, Now now, Outbox outbox) =>
        Start(member.Meta.GrpcAddress, roster.Versions.For(member.Meta.Versions), now, outbox);

    /// <summary>Merges the caller's records and responds. An invalid request is rejected and changes nothing.</summary>
    public void OnRequest(ReadOnlyMemory<byte> body, long requestId, Now now, Outbox outbox)
    {
        var decodeError = _codec.Decode(body, out var head, _records);
        if (decodeError is null && !TableGroups.IsValidSumsLength(head.Groups.Length)) decodeError = RejectReason.Malformed;
        if (decodeError is { } reason)
        {
            roster.Reject(reason, outbox);
            if (reason == RejectReason.OtherVersion)
                outbox.Add(new AnswerPushPull(requestId, PacketHeader.CreateVersionsResponse(roster.Versions, setup.ClusterId)));
            else outbox.Add(new RefusePushPull(requestId, reason));
            return;
        }

        if (FindOutdatedCaller(head.From, outbox) is { } outdatedVersions)
        {
            roster.Reject(RejectReason.OtherVersion, outbox);

            // A response can't name a language level, so it names a packet version that the caller doesn't support, and the caller gives
            // up.
            outbox.Add(new AnswerPushPull(requestId, PacketHeader.CreateVersionsResponse(outdatedVersions.Beyond, setup.ClusterId)));
            return;
        }

        if (head.From == roster.Local.Record.Id) OnMessageFromOwnId(head, now, outbox);
        MergeRecords(now, outbox);
        var differs = head.Round == 1 && head.Fingerprint != roster.Table.Fingerprint;
        var groups = differs && !head.Groups.IsEmpty ? TableGroups.Differing(roster.Table, head.Groups.Span) : [];
        var instance = IsReady || head.From == roster.Local.Record.Id ? _instance : PushPullHead.NotReady;
        var others = differs ? OtherRecordsIn(groups, head.From) : [];
        outbox.Add(new AnswerPushPull(requestId, Encode(instance, head.Round, PacketHeader.VersionOf(body.Span), others, groups)));
        if (IsReady) _strangers.RememberMembers();
        else CallBack(head.From, now, outbox);
    }

    // The caller now counts on this node for a share of the work, so the node must not wait for its next attempt to join.
    private void CallBack(NodeId caller, Now now, Outbox outbox)
    {
        if (!HasJoined && roster.Live.Contains(caller)) Start(roster.Table.Find(caller)!, now, outbox);
    }

    // Returns the caller's protocol versions if it is below the cluster's language level. The first record is always the sender's own.
    private PacketVersions? FindOutdatedCaller(NodeId caller, Outbox outbox) =>
        roster.IsOutdated(caller, _records, outbox) && RecordCodec.TryDecodeMeta(_records[0].Meta, out var meta) ? meta.Versions : null;

    /// <summary>
    /// Handles a response from <paramref name="address"/>. Returns the fingerprint of the responder's table, or null unless it is a valid
    /// response from another member.
    /// </summary>
    public ulong? OnReply(ReadOnlyMemory<byte> body, string address, Now now, Outbox outbox)
    {
        if (!_calls.TryFinish(address, now)) roster.Reject(RejectReason.Unmatched, outbox);
        else if (PacketHeader.TryReadVersionsResponse(body.Span, setup.ClusterId) is { } remote)
            OnOtherVersions(address, remote, now, outbox);
        else if (_codec.Decode(body, out var head, _records) is { } reason) roster.Reject(reason, outbox);
        else if (!TableGroups.IsValidBitmapLength(head.Groups.Length)) roster.Reject(RejectReason.Malformed, outbox);
        else if (head.From == roster.Local.Record.Id) OnMessageFromOwnId(head, now, outbox);
        else if (roster.IsOutdated(head.From, _records, outbox)) roster.Reject(RejectReason.OtherVersion, outbox);
        else
        {
            MergeRecords(now, outbox);
            if (head.Instance != PushPullHead.NotReady) _strangers.OnResponse(_records, address, outbox);
            if (IsReady) _strangers.RememberMembers();
            SendMissingRecords(head, now, outbox);
            HasJoined = true;
            HasMetReadyMember |= head.Instance != PushPullHead.NotReady;
            roster.LastHeard.OnAnyTraffic(now);
            return head.Fingerprint;
        }

        return null;
    }

    /// <summary>Records that the call to <paramref name="address"/> has failed.</summary>
    public void OnFailed(string address, Now now) => _calls.TryFinish(address, now);

    private void Start(string address, byte version, Now now, Outbox outbox)
    {
        if (IsReady) _strangers.RememberMembers();
        if (_calls.TryStart(address, now, version)) SendRequest(address, 1, version, [], TableGroups.SumsOf(roster.Table), outbox);
    }

    // A call is repeated only with a newer version. A name may resolve to nodes that have no version in common, which would otherwise be
    // called forever.
    private void OnOtherVersions(string address, PacketVersions remote, Now now, Outbox outbox)
    {
        var common = roster.Versions.For(remote);
        if (!roster.Versions.Meets(remote)) roster.RejectVersions(address, remote, outbox);
        else if (common > _calls.VersionOf(address)) Start(address, common, now, outbox);
    }

    private void SendMissingRecords(in PushPullHead head, Now now, Outbox outbox)
    {
        // The response has no other records if the tables were equal at the time of the request. Later changes reach that peer by gossip,
        // whereas a second round would send it every record.
        var wasEqual = head.Groups.IsEmpty && _records.Count == 1;
        if (head.Round != 1 || wasEqual || head.Fingerprint == roster.Table.Fingerprint) return;
        var (missing, isLocalRecordNewer) = FindMissingAtSender(head.Groups.Span, head.From);
        if (missing.Count == 0 && !isLocalRecordNewer) return;
        // The second round goes to the responder's own address, because the original name may resolve to other nodes too.
        if (roster.Table.Find(head.From) is not { } peer) return;
        var version = roster.Versions.For(peer.Meta.Versions);
        if (_calls.TryStart(peer.Meta.GrpcAddress, now, version)) SendRequest(peer.Meta.GrpcAddress, 2, version, missing, [], outbox);
    }

    private void MergeRecords(Now now, Outbox outbox)
    {
        // A node that receives over twice as many records as it knows is joining, so it doesn't gossip those members as updates.
        var source = _records.Count > 2 * roster.Table.Count ? RecordSource.PushPullWhileJoining : RecordSource.PushPull;
        for (var i = 0; i < _records.Count; i++) roster.Learn(_records[i], i == 0 ? RecordSource.Subject : source, now, outbox);
    }

    // Returns the local records in these groups that are newer than those just received, and whether the same is true of this node's own
    // record. `Standing` is a record's version: its epoch, incarnation and state.
    private (List<MemberRecord> Missing, bool IsLocalRecordNewer) FindMissingAtSender(ReadOnlySpan<byte> groups, NodeId sender)
    {
        var received = new Dictionary<NodeId, Standing>(_records.Count);
        foreach (var view in _records) received[view.Id] = view.Standing;
        var missing = OtherRecordsIn(groups, sender)
            .FindAll(record => !received.TryGetValue(record.Id, out var remote) || remote.IsBelow(record.Standing));
        var own = roster.Local.Record;
        return (missing, received.TryGetValue(own.Id, out var receivedOwn) && receivedOwn.IsBelow(own.Standing));
    }

    private List<MemberRecord> OtherRecordsIn(ReadOnlySpan<byte> groups, NodeId receiver)
    {
        var own = roster.Local.Record.Id;
        var others = new List<MemberRecord>();
        foreach (var record in roster.Table.Snapshot().Members.Values)
        {
            if (record.Id != own && TableGroups.Contains(groups, record.Id)) others.Add(roster.PrivateDeaths.Conceal(record, receiver));
        }

        return others;
    }

    // It is normal for a seed's name to resolve to this node. But another process with the same ID is a mistake that the operator must be
    // told about.
    private void OnMessageFromOwnId(in PushPullHead head, Now now, Outbox outbox)
    {
        if (head.Instance != _instance && RecordCodec.TryDecodeMeta(_records[0].Meta, out var other))
            roster.ReportConflict(head.From, roster.Local.Record.Meta, other, now, outbox);
    }

    private void SendRequest(string address, byte round, byte version, List<MemberRecord> others, byte[] groups, Outbox outbox) =>
        outbox.Add(new SendPushPull(address, Encode(_instance, round, version, others, groups)));

    private byte[] Encode(ulong instance, byte round, byte version, List<MemberRecord> others, byte[] groups) => _codec.Encode(
        new PushPullHead(roster.Local.Record.Id, instance, round, roster.Table.Fingerprint) { Groups = groups }, roster.Local.Record,
        others, version);
}
