using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Network;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Hosts the membership state machine (<c>MembershipCore</c>) in one simulated process. It passes in packets, calls and timers, and
/// performs the core's outputs on the simulated network. As on a real node, the epoch (the start counter) and the known members are saved
/// on disk, so that they survive a restart.
/// </summary>
internal sealed class MembershipHost
{
    /// <summary>The name of the file that stores the epoch.</summary>
    public const string EpochFile = "epoch";

    private const string KnownFile = "known";

    private readonly NodeSetup _setup;
    private readonly ProcessLife _life;
    private readonly NodeClock _clock;
    private readonly SimWorld _world;
    private readonly IDisk _disk;
    private readonly MembershipCore _core;
    private readonly Outbox _outbox = new();
    private readonly SortedDictionary<long, Action<ReadOnlyMemory<byte>?>> _replyCallbacks = [];

    // The epoch in which the node's current log was started, or 0 for its first log. It equals `Epoch` if the previous log was just set
    // aside after a removal.
    private readonly ulong _stateSince;

    // True if the node was a member before this start, and still has its log.
    private readonly bool _hasData;
    private long _lastCallId;

    /// <summary>Prepares a new process from the files that earlier processes left on the disk, and increments the epoch.</summary>
    public MembershipHost(NodeSetup setup, ulong processNumber, ProcessLife life, NodeClock clock, SimWorld world, IDisk disk)
    {
        (_setup, _life, _clock, _world, _disk) = (setup, life, clock, world, disk);
        Epoch = ReadEpoch() + 1;
        WriteEpoch(Epoch);
        _stateSince = QuarantinedLog.Prepare(disk, Epoch, [EpochFile, KnownFile, Core.Scheduling.RateStartFile.Name]);
        if (_stateSince == Epoch) world.Observers.OnLogQuarantined(setup.Index);
        var saved = ReadSetup();
        _hasData = saved.WasMember && _stateSince != Epoch;
        saved = saved with { Meta = saved.Meta.AsStarting() };
        _core = new MembershipCore(saved, new SwimOptions(), new Prng(StableHash.Of(world.Seed, setup.Id.Value, processNumber)));
    }

    /// <summary>The epoch of this process.</summary>
    public ulong Epoch { get; }

    /// <summary>The members as this node sees them.</summary>
    public MembersSnapshot Members => _core.Members;

    /// <summary>True once the node has joined, and may serve requests.</summary>
    public bool IsReady => _core.IsReady;

    /// <summary>Called whenever the member list changes.</summary>
    public Action<MembersSnapshot>? OnMembers { get; set; }

    /// <summary>Called with each measured round-trip time.</summary>
    public Action<NodeId, TimeSpan>? OnRoundTrip { get; set; }

    /// <summary>Called if the other members report that this node was removed, with the last epoch that the removal covers.</summary>
    public Action<ulong>? OnDeclaredLeft { get; set; }

    /// <summary>Called for a dead member that the platform no longer lists.</summary>
    public Action<NodeId>? OnDropped { get; set; }

    /// <summary>Lists the running members once this node has joined. It is null without database discovery.</summary>
    public DiscoveryHost? Discovery { get; set; }

    /// <summary>Starts the membership protocol.</summary>
    public void Start() => RunCore((now, outbox) => _core.Start(now, outbox));

    /// <summary>Passes the removed members that the state core knows of to the membership core.</summary>
    public void OnRemovals(IReadOnlyList<Removal> removals) =>
        RunCore((now, outbox) =>
            _core.OnRemovals(now, removals.Select(static removal => KeyValuePair.Create(removal.Node, removal.Epoch)), outbox));

    /// <summary>Passes the cluster's language level from the state core to the membership core.</summary>
    public void OnLevelRaised(int level)
    {
        if (level > ClusterVersion.Minimum) RunCore((now, outbox) => _core.OnLevelRaised(now, level, outbox));
    }

    /// <summary>Announces that this node is no longer starting.</summary>
    public void AnnounceSettled() => RunCore((now, outbox) => _core.Announce(now, _core.Self.Meta with { IsStarting = false }, outbox));

    /// <summary>Announces that this node is leaving, so that it no longer owns any bucket.</summary>
    public void AnnounceLeaving() =>
        RunCore((now, outbox) => _core.Announce(now, _core.Self.Meta with { IsDraining = true, IsLeaving = true }, outbox));

    /// <summary>Announces a new weight for this node.</summary>
    public void AnnounceWeight(int weight) =>
        RunCore((now, outbox) => _core.Announce(now, _core.Self.Meta with { Weight = weight }, outbox));

    /// <summary>True if another node has received this node's latest announcement.</summary>
    public bool IsAnnouncementReceived => _core.IsHeard;

    /// <summary>Announces that this node has left the cluster.</summary>
    public void Leave() => RunCore((now, outbox) => _core.Leave(now, outbox));

    /// <summary>Announces that this node takes no new tasks.</summary>
    public void AnnounceDraining() => RunCore((now, outbox) => _core.Announce(now, _core.Self.Meta with { IsDraining = true }, outbox));

    /// <summary>Announces that this node is shutting down, but remains a member.</summary>
    public void Stop() => RunCore((now, outbox) => _core.Stop(now, outbox));

    /// <summary>Handles the loss of the connection to another node.</summary>
    public void OnConnectionLost(NodeId id) => RunCore((now, outbox) => _core.OnConnectionLost(now, id, outbox));

    /// <summary>Handles a UDP packet.</summary>
    public void OnDatagram(ReadOnlyMemory<byte> packet) => RunCore((now, outbox) => _core.OnDatagram(now, packet, outbox));

    /// <summary>Handles a push-pull request, in which another node exchanges its member list with this one.</summary>
    public void OnPushPull(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer)
    {
        var call = ++_lastCallId;
        _replyCallbacks[call] = answer;
        RunCore((now, outbox) => _core.OnPushPullRequest(now, body, call, outbox));
    }

    /// <summary>Handles a ping over gRPC.</summary>
    public void OnStreamPing(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer)
    {
        var call = ++_lastCallId;
        _replyCallbacks[call] = answer;
        RunCore((now, outbox) => _core.OnStreamPing(now, body, call, outbox));
    }

    private void RunCore(Action<Now, Outbox> input)
    {
        input(_clock.Now, _outbox);
        foreach (var output in _outbox.Items) Perform(output);
        _outbox.Clear();
    }

    private void Perform(Output output)
    {
        switch (output)
        {
            case SendDatagram send:
                if (NodeSetup.IndexOf(send.Host) is >= 0 and var to) _world.Network.SendDatagram(_setup.Index, to, send.Packet);
                break;
            case SetTimer timer:
                _world.Timeline.At(_clock.ToVirtual(timer.DueTicks), new SimEvent(
                    EventKind.MembershipTimer, _setup.Index, _life, default,
                    () => RunCore((now, outbox) => _core.OnTimer(now, timer.Timer, outbox))));
                break;
            case SendPushPull call:
                Call(call);
                break;
            case ListSeeds:
                _world.Timeline.After(_world.Network.Delay(), new SimEvent(EventKind.PushPull, _setup.Index, _life, default, ResolveSeeds));
                break;
            case RemoveDropped dropped:
                _world.Timeline.After(
                    TimeSpan.Zero, new SimEvent(EventKind.Client, _setup.Index, _life, default, () => OnDropped?.Invoke(dropped.Id)));
                break;
            case SendStreamPing ping:
                Ping(ping);
                break;
            case SendLinkTest test:
                TestLink(test);
                break;
            case AnswerPushPull answer:
                TakeReplyCallback(answer.RequestId)(answer.Body);
                break;
            case RefusePushPull rejection:
                TakeReplyCallback(rejection.RequestId)(null);
                break;
            // As on a real node, the state core learns of members only after the node has joined.
            case MembersChanged changed when IsReady:
                OnMembers?.Invoke(changed.Snapshot);
                break;
            case MembersChanged:
                break;
            case Ready:
                Discovery?.Start(_hasData);
                OnMembers?.Invoke(Members);
                break;
            case DeclaredLeft left:
                OnDeclaredLeft?.Invoke(left.Epoch);
                break;
            case PersistKnown known:
                SaveKnown(known.Snapshot);
                break;
            case PersistEpoch epoch:
                WriteEpoch(epoch.Epoch);
                break;
            case Notice notice:
                if (notice is RoundTripMeasured trip) OnRoundTrip?.Invoke(trip.Id, trip.Took);
                _world.Notices.Count(_setup.Index, notice);
                break;
        }
    }

    private void SaveKnown(MembersSnapshot members)
    {
        try
        {
            AtomicFile.Write(_disk, KnownFile, KnownMembers.Encode(members));
        }
        catch (DiskFullException)
        {
            _world.Timeline.After(
                TimeSpan.Zero,
                new SimEvent(EventKind.MembershipTimer, _setup.Index, _life, default,
                    () => RunCore((now, outbox) => _core.OnKnownNotSaved(now, outbox))));
        }
    }

    // Simulates resolving the seeds. The name server is reachable from every side of a partition.
    private void ResolveSeeds()
    {
        var list = Discovery is not null && IsReady
            ? Discovery.Running
            : new SeedList(_world.SeedIndexes.Select(_world.AddressOf).ToHashSet(), _world.SeedIndexes.SetEquals([_setup.Index]));
        RunCore((now, outbox) => _core.OnSeedsListed(now, list, outbox));
    }

    private void Call(SendPushPull call)
    {
        IEnumerable<int> targets = call.Address == NodeSetup.SeedName ? _world.SeedIndexes : [NodeSetup.IndexOf(call.Address)];
        foreach (var to in targets) Call(call, to);
    }

    private void Call(SendPushPull call, int to)
    {
        void Fail() => RunCore((now, outbox) => _core.OnPushPullFailed(now, call.Address, outbox));
        Invariant.Holds(to >= 0, "every address of a simulated cluster is a node's");
        _world.Network.Call(
            _setup.Index, to, call.Body, reply => RunCore((now, outbox) => _core.OnPushPullReply(now, call.Address, reply, outbox)), Fail);
    }

    private void Ping(SendStreamPing ping)
    {
        var to = NodeSetup.IndexOf(ping.Address);
        Invariant.Holds(to >= 0, "every address of a simulated cluster is a node's");
        _world.Network.Call(_setup.Index, to, ping.Body, reply => RunCore((now, outbox) => _core.OnStreamPong(now, reply, outbox)),
            static () => { }, EventKind.StreamPing, () => RunCore((now, outbox) => _core.OnStreamRefused(now, ping.Seq, outbox)));
    }

    private void TestLink(SendLinkTest test) => _world.Network.Call(
        _setup.Index, NodeSetup.IndexOf(test.Address), test.Body,
        reply => RunCore((now, outbox) => _core.OnLinkTestAnswered(now, test, reply, outbox)),
        () => _core.OnLinkTestFailed(test, ErrorOf(test)), EventKind.StreamPing,
        () => _core.OnLinkTestFailed(test, LinkError.Refused), test.IsPadded ? SendLinkTest.PaddingBytes : 0);

    private LinkError ErrorOf(SendLinkTest test) => _world.Network.Defects.Of(_setup.Index, NodeSetup.IndexOf(test.Address)).Block switch
    {
        ConnectionBlock.WrongClock => LinkError.Clock,
        ConnectionBlock.Rejected => LinkError.Certificate,
        _ => LinkError.NoResponse,
    };

    private Action<ReadOnlyMemory<byte>?> TakeReplyCallback(long call)
    {
        Invariant.Holds(_replyCallbacks.Remove(call, out var answer), "a push-pull request is answered once");
        return answer;
    }

    /// <summary>Returns the members that are saved on a node's disk.</summary>
    public static IEnumerable<NodeId> ReadKnownMembers(IDisk disk) =>
        AtomicFile.TryRead(disk, KnownFile) is { } saved && KnownMembers.TryDecode(saved, out var known)
            ? known.Select(static member => member.Id)
            : [];

    private MembershipSetup ReadSetup()
    {
        var saved = AtomicFile.TryRead(_disk, KnownFile);
        IReadOnlyList<MemberRecord> known = [];
        var stopped = StoppedEpochs.None;
        var wasMember = saved is not null && KnownMembers.TryDecode(saved, out known, out stopped);
        return new MembershipSetup
        {
            Id = _setup.Id,
            Epoch = Epoch,
            Meta = _setup.Meta with { StateSince = _stateSince },
            ClusterId = _setup.ClusterId,
            ClusterLevel = ClusterVersion.Minimum,
            Seeds = _setup.Seeds,
            InitialMembers = _setup.InitialMembers,
            WasMember = wasMember,
            Known = known,
            StoppedEpochs = stopped,
            LinkTestPeriod = LinkMonitor.DefaultPeriod,
        };
    }

    private ulong ReadEpoch() => AtomicFile.TryRead(_disk, EpochFile) is { } bytes ? BitConverter.ToUInt64(bytes) : 0;

    private void WriteEpoch(ulong epoch) => AtomicFile.Write(_disk, EpochFile, BitConverter.GetBytes(epoch), keepsRoom: true);
}
