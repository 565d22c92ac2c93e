using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Storage;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// The host of one life's membership core: hands it packets, push-pull and timers, and does what its outbox asks. What must outlive
/// the process goes to the node's disk as in the real node: the epoch and the known members.
/// </summary>
internal sealed class MembershipHost
{
    /// <summary>The file with the boot counter.</summary>
    public const string EpochFile = "epoch";

    private const string KnownFile = "known";

    private readonly NodeSetup _setup;
    private readonly ProcessLife _life;
    private readonly NodeClock _clock;
    private readonly SimWorld _world;
    private readonly IDisk _disk;
    private readonly MembershipCore _core;
    private readonly Outbox _outbox = new();
    private readonly SortedDictionary<long, Action<ReadOnlyMemory<byte>?>> _calls = [];
    private readonly ulong _stateSince;
    private readonly bool _hasData;
    private long _lastCall;

    /// <summary>Prepares a life: reads what the disk knows of earlier ones.</summary>
    public MembershipHost(NodeSetup setup, ulong number, ProcessLife life, NodeClock clock, SimWorld world, IDisk disk)
    {
        (_setup, _life, _clock, _world, _disk) = (setup, life, clock, world, disk);
        Epoch = ReadEpoch() + 1;
        WriteEpoch(Epoch);
        _stateSince = QuarantinedLog.Prepare(disk, Epoch, [EpochFile, KnownFile]);
        if (_stateSince == Epoch) world.Observers.OnBeganAnew(setup.Index);
        var saved = ReadSetup();
        _hasData = saved.WasMember && _stateSince != Epoch;
        _core = new MembershipCore(saved, new SwimOptions(), new Prng(StableHash.Of(world.Seed, setup.Id.Value, number)));
    }

    /// <summary>The boot counter of this life.</summary>
    public ulong Epoch { get; }

    /// <summary>The members as this node sees them.</summary>
    public MembersSnapshot Members => _core.Members;

    /// <summary>True once the node may serve.</summary>
    public bool IsReady => _core.IsReady;

    /// <summary>Told of every change of the members.</summary>
    public Action<MembersSnapshot>? OnMembers { get; set; }

    /// <summary>Told each round trip.</summary>
    public Action<NodeId, TimeSpan>? OnRoundTrip { get; set; }

    /// <summary>Told when the others hold that this node was removed, up to which epoch.</summary>
    public Action<ulong>? OnDeclaredLeft { get; set; }

    /// <summary>Told of a dead member that the platform has dropped.</summary>
    public Action<NodeId>? OnDropped { get; set; }

    /// <summary>Lists the running members once this node has joined. It is null without database discovery.</summary>
    public DiscoveryHost? Discovery { get; set; }

    /// <summary>Begins.</summary>
    public void Start() => Give((now, outbox) => _core.Start(now, outbox));

    /// <summary>The state core knows of these removed members.</summary>
    public void OnRemovals(IReadOnlyList<Removal> removals) =>
        Give((now, outbox) => _core.OnRemovals(now, removals.Select(static removal => KeyValuePair.Create(removal.Node, removal.Epoch)), outbox));

    /// <summary>The state core knows that the cluster uses this language level.</summary>
    public void OnLevelRaised(int level) => _core.OnLevelRaised(level);

    /// <summary>Tells the others that this node leaves: from now on it owns nothing.</summary>
    public void AnnounceLeaving() => Give((now, outbox) => _core.Announce(now, _core.Self.Meta with { IsDraining = true, IsLeaving = true }, outbox));

    /// <summary>Tells the others that this node has another weight.</summary>
    public void AnnounceWeight(int weight) => Give((now, outbox) => _core.Announce(now, _core.Self.Meta with { Weight = weight }, outbox));

    /// <summary>True when another node knows what this one announced last.</summary>
    public bool IsHeard => _core.IsHeard;

    /// <summary>Tells the others that this node has left.</summary>
    public void Leave() => Give((now, outbox) => _core.Leave(now, outbox));

    /// <summary>Tells the others that it takes no new tasks.</summary>
    public void AnnounceDraining() => Give((now, outbox) => _core.Announce(now, _core.Self.Meta with { IsDraining = true }, outbox));

    /// <summary>Tells the others that it stops, and stays a member.</summary>
    public void Stop() => Give((now, outbox) => _core.Stop(now, outbox));

    /// <summary>The connection to another node broke.</summary>
    public void OnConnectionLost(NodeId id) => Give((now, outbox) => _core.OnConnectionLost(now, id, outbox));

    /// <summary>A packet came.</summary>
    public void OnDatagram(ReadOnlyMemory<byte> packet) => Give((now, outbox) => _core.OnDatagram(now, packet, outbox));

    /// <summary>Another node calls.</summary>
    public void OnPushPull(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer)
    {
        var call = ++_lastCall;
        _calls[call] = answer;
        Give((now, outbox) => _core.OnPushPullRequest(now, body, call, outbox));
    }

    /// <summary>Another node pings over gRPC.</summary>
    public void OnStreamPing(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer)
    {
        var call = ++_lastCall;
        _calls[call] = answer;
        Give((now, outbox) => _core.OnStreamPing(now, body, call, outbox));
    }

    private void Give(Action<Now, Outbox> input)
    {
        input(_clock.Now, _outbox);
        foreach (var output in _outbox.Items) Do(output);
        _outbox.Clear();
    }

    private void Do(Output output)
    {
        switch (output)
        {
            case SendDatagram send:
                if (NodeSetup.IndexOf(send.Host) is >= 0 and var to) _world.Network.SendDatagram(_setup.Index, to, send.Packet);
                break;
            case SetTimer timer:
                _world.Timeline.At(_clock.ToVirtual(timer.DueTicks), new SimEvent(
                    EventKind.MembershipTimer, _setup.Index, _life, default, () => Give((now, outbox) => _core.OnTimer(now, timer.Timer, outbox))));
                break;
            case SendPushPull call:
                Call(call);
                break;
            case ListSeeds:
                _world.Timeline.After(_world.Network.Delay(), new SimEvent(EventKind.PushPull, _setup.Index, _life, default, AnswerList));
                break;
            case RemoveDropped dropped:
                _world.Timeline.After(TimeSpan.Zero, new SimEvent(EventKind.Client, _setup.Index, _life, default, () => OnDropped?.Invoke(dropped.Id)));
                break;
            case SendStreamPing ping:
                Ping(ping);
                break;
            case AnswerPushPull answer:
                TakeCall(answer.RequestId)(answer.Body);
                break;
            case RefusePushPull refusal:
                TakeCall(refusal.RequestId)(null);
                break;
            // Before it has joined it takes no part, as in the real node.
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
            _world.Timeline.After(TimeSpan.Zero, new SimEvent(EventKind.MembershipTimer, _setup.Index, _life, default, () => Give((now, outbox) => _core.OnKnownNotSaved(now, outbox))));
        }
    }

    // The name server is on every side of a cut.
    private void AnswerList()
    {
        var list = Discovery is not null && IsReady
            ? Discovery.Running
            : new SeedList(_world.Listed.Select(_world.AddressOf).ToHashSet(), _world.Listed.SetEquals([_setup.Index]));
        Give((now, outbox) => _core.OnSeedsListed(now, list, outbox));
    }

    private void Call(SendPushPull call)
    {
        IEnumerable<int> targets = call.Address == NodeSetup.SeedName ? _world.Listed : [NodeSetup.IndexOf(call.Address)];
        foreach (var to in targets) Call(call, to);
    }

    private void Call(SendPushPull call, int to)
    {
        void Fail() => Give((now, outbox) => _core.OnPushPullFailed(now, call.Address, outbox));
        Invariant.Holds(to >= 0, "every address of a simulated cluster is a node's");
        _world.Network.Call(_setup.Index, to, call.Body, reply => Give((now, outbox) => _core.OnPushPullReply(now, call.Address, reply, outbox)), Fail);
    }

    private void Ping(SendStreamPing ping)
    {
        var to = NodeSetup.IndexOf(ping.Address);
        Invariant.Holds(to >= 0, "every address of a simulated cluster is a node's");
        _world.Network.Call(_setup.Index, to, ping.Body, reply => Give((now, outbox) => _core.OnStreamPong(now, reply, outbox)), static () => { }, EventKind.StreamPing,
            () => Give((now, outbox) => _core.OnStreamRefused(now, ping.Seq, outbox)));
    }

    private Action<ReadOnlyMemory<byte>?> TakeCall(long call)
    {
        Invariant.Holds(_calls.Remove(call, out var answer), "a push-pull request is answered once");
        return answer;
    }

    /// <summary>The members that a node with this disk remembers.</summary>
    public static IEnumerable<NodeId> KnownOn(IDisk disk) =>
        AtomicFile.TryRead(disk, KnownFile) is { } saved && KnownMembers.TryDecode(saved, out var known) ? known.Select(static one => one.Id) : [];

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
            Seeds = _setup.Seeds,
            InitialMembers = _setup.InitialMembers,
            WasMember = wasMember,
            Known = known,
            StoppedEpochs = stopped,
        };
    }

    private ulong ReadEpoch() => AtomicFile.TryRead(_disk, EpochFile) is { } bytes ? BitConverter.ToUInt64(bytes) : 0;

    private void WriteEpoch(ulong epoch) => AtomicFile.Write(_disk, EpochFile, BitConverter.GetBytes(epoch), keepsRoom: true);
}
