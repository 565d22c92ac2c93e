using System.Collections.Concurrent;
using System.Collections.Immutable;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Encryption;
using Swim.Node.Hosting.Discovery;
using Swim.Node.Observability;
using Swim.Node.Platform;
using Swim.Node.Transport;
using Swim.Node.Trust;

namespace Swim.Node.Hosting;

/// <summary>
/// Hosts the <c>MembershipCore</c>, the state machine of the SWIM protocol. It passes packets, calls and timers to the core, and performs
/// the actions that the core returns. It has its own thread and UDP socket, so that a busy node doesn't look like a dead one.
/// </summary>
internal sealed class MembershipLoop : IDisposable
{
    private const int InputsMax = 16_384;
    private readonly InputLoop _loop;
    private readonly MembershipCore _core;
    private readonly Outbox _outbox = new();
    private readonly UdpPort _udp;
    private readonly AesGcmPacketCipher? _cipher;
    private readonly PushPullClient _pushPull;
    private readonly TimeSpan _pingDeadline;
    private readonly IDisk _disk;
    private readonly Counters _counters;
    private readonly NodeMetrics _metrics;
    private readonly NodeLog _log;
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _roundTrips = new();
    private readonly Dictionary<long, TaskCompletionSource<ReadOnlyMemory<byte>?>> _pendingRequests = [];
    private readonly List<Task> _pendingCalls = [];
    private readonly TaskCompletionSource _joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile MembersSnapshot _members = MembersSnapshot.Empty;

    // The last removed epoch of each removed member.
    private volatile ImmutableSortedDictionary<NodeId, ulong> _removals = ImmutableSortedDictionary<NodeId, ulong>.Empty;
    private volatile bool _isReady;
    private bool _isStarted;
    private bool _areMembersSaved = true;
    private long _nextRequest;

    public MembershipLoop(MembershipCore core, UdpPort udp, AesGcmPacketCipher? cipher, PushPullClient pushPull, TimeSpan pingDeadline,
        IDisk disk, Counters counters, NodeMetrics metrics, NodeLog log, Action<Exception> onFatal)
    {
        (_core, _udp, _cipher, _pushPull, _pingDeadline, _disk, _counters, _metrics, _log) =
            (core, udp, cipher, pushPull, pingDeadline, disk, counters, metrics, log);
        _loop = new InputLoop("swim-membership", InputsMax, ThreadPriority.AboveNormal, OnTimer, onFatal);
    }

    /// <summary>Raised on every change of the member list, once the node is ready.</summary>
    public event Action<MembersSnapshot>? Changed;

    /// <summary>
    /// Raised when the other members report that this node has been removed, with the last epoch that the removal covers. It may be raised
    /// more than once.
    /// </summary>
    public event Action<ulong>? DeclaredLeft;

    /// <summary>Raised for a dead member that its platform no longer lists, repeatedly until that member is removed.</summary>
    public event Action<RemoveDropped>? Dropped;

    /// <summary>
    /// Raised at most once, if the node becomes ready although no other member has responded, or if discovery makes it the first member.
    /// </summary>
    public event Action? Bootstrapped;

    /// <summary>The discovery through a database, or null if the node uses only seeds. Set it before <see cref="Start"/>.</summary>
    public DiscoveryLoop? Discovery { get; set; }

    /// <inheritdoc cref="MembershipSetup.HasLeft"/>
    public bool HadLeft { get; init; }

    /// <inheritdoc cref="MembershipSetup.MustReachPeer"/>
    public bool MustReachPeer { get; init; }

    /// <summary>True if the data directory shows that the node has served before this start.</summary>
    public bool HasServed { get; init; }

    /// <summary>Called on the loop if this node learns of a running outdated node before it has joined. Throwing stops the node.</summary>
    public Action<MemberOutdated>? OutdatedBeforeJoining { get; set; }

    /// <summary>A task that completes when <see cref="IsReady"/> becomes true.</summary>
    public Task Joined => _joined.Task;

    /// <summary>True once another member has responded. It is read outside the loop, so it may lag briefly.</summary>
    public bool HasReachedPeer => _core.HasJoined;

    /// <inheritdoc cref="NodeTls.UntrustedPeer"/>
    public UntrustedPeer? UntrustedPeer => _pushPull.UntrustedPeer;

    /// <inheritdoc cref="PushPullClient.OtherClusterAddress"/>
    public string? OtherClusterAddress => _pushPull.OtherClusterAddress;

    /// <summary>The latest node that was rejected for its language level, or null.</summary>
    public MemberOutdated? OutdatedNode { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The resolver for the seeds' host names.</summary>
    public required SeedResolver Seeds { get; init; }

    public required LinkHealth Links { get; init; }

    /// <summary>The most recently published member list.</summary>
    public MembersSnapshot Members => _members;

    /// <summary>The number of rejected inputs, by reason. It is read outside the loop, so a count may lag briefly.</summary>
    public IReadOnlyList<KeyValuePair<RejectReason, long>> Rejects => _core.Rejects.Snapshot();

    /// <summary>
    /// The number of packets sent, and of valid packets received, by kind. It is read outside the loop, so a count may lag briefly.
    /// </summary>
    public (IReadOnlyList<PacketCount> Sent, IReadOnlyList<PacketCount> Received) Packets =>
        (_core.PacketsSent.Snapshot(), _core.PacketsReceived.Snapshot());

    /// <summary>The feed of membership events for clients that watch the members.</summary>
    public MemberFeed Feed { get; } = new();

    /// <summary>The log for exceptions in background work.</summary>
    public FaultLog Faults => _log.Faults;

    /// <summary>The number of queued inputs.</summary>
    public int InputsWaiting => _loop.QueueLength;

    /// <summary>The underlying event loop, which the watchdog monitors.</summary>
    public InputLoop Loop => _loop;

    /// <summary>A callback that receives each measured round-trip time, on the loop's thread.</summary>
    public Action<NodeId, TimeSpan> OnRoundTripMeasured { get; set; } = static (_, _) => { };

    /// <summary>True once the node has joined its cluster, or has no other nodes to join.</summary>
    public bool IsReady => _isReady;

    public void Start()
    {
        // This must be the first input, because other nodes may already be sending to a node that restarts on its old port.
        _loop.Post(now =>
        {
            _core.Start(now, _outbox);
            _isStarted = true;
            ApplyRemovals(now);
        });
        _loop.Start();
        _udp.Start(packet => CountIfDropped(_loop.TryPost(now => { _core.OnDatagram(now, packet, _outbox); ProcessOutputs(); })));
    }

    /// <summary>Waits until the loop has handled its start. A node that has nobody to join is then ready.</summary>
    public Task WaitForStartAsync() => _loop.CallAsync(static _ => true);

    /// <summary>
    /// Handles another node's request to exchange member lists (push-pull). Returns the response, or null if the request is rejected.
    /// </summary>
    public Task<ReadOnlyMemory<byte>?> OnPushPullAsync(ReadOnlyMemory<byte> body) =>
        HandleRequestAsync((now, request) => _core.OnPushPullRequest(now, body, request, _outbox));

    /// <summary>Handles a ping that another node sent over gRPC. Returns the response, or null if the ping is rejected.</summary>
    public Task<ReadOnlyMemory<byte>?> OnStreamPingAsync(ReadOnlyMemory<byte> body) =>
        HandleRequestAsync((now, request) => _core.OnStreamPing(now, body, request, _outbox));

    /// <summary>Reports that the connection to a member has broken. Any thread can call this.</summary>
    public void OnConnectionLost(NodeId id) =>
        CountIfDropped(_loop.TryPost(now => { _core.OnConnectionLost(now, id, _outbox); ProcessOutputs(); }));

    /// <inheritdoc cref="MembershipCore.OnDiscovered"/>
    public void OnDiscovered(IReadOnlyList<string> addresses) => CountIfDropped(_loop.TryPost(now =>
    {
        _core.OnDiscovered(now, addresses, _outbox);
        ProcessOutputs();
    }));

    /// <summary>Waits for the calls that earlier inputs have started. Any later input sees their responses.</summary>
    public async Task WaitForCallsAsync()
    {
        var pending = await InspectAsync((_, _) => _pendingCalls.ToArray()).ConfigureAwait(false);
        await Task.WhenAll(pending ?? []).ConfigureAwait(false);
    }

    /// <inheritdoc cref="MembershipCore.Bootstrap"/>
    public void Bootstrap() => _loop.Post(now =>
    {
        // Another node can find this one in the member list and join it before the database has confirmed the entry.
        RaiseBootstrapped();
        _core.Bootstrap(now, _outbox);
        ProcessOutputs();
    });

    /// <summary>Returns the latest measured round-trip time to a member, or null if there is none. Any thread can call this.</summary>
    public TimeSpan? RoundTripTo(NodeId id) => _roundTrips.TryGetValue(id, out var roundTrip) ? roundTrip : null;

    /// <summary>
    /// Runs <paramref name="read"/> against the core on the loop's thread. Returns null if the loop's queue is full or it has stopped.
    /// </summary>
    public Task<T?> InspectAsync<T>(Func<MembershipCore, Now, T> read)
        where T : class => _loop.TryCallAsync(now => read(_core, now));

    private Task<ReadOnlyMemory<byte>?> HandleRequestAsync(Action<Now, long> input)
    {
        var response = new TaskCompletionSource<ReadOnlyMemory<byte>?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isQueued = _loop.TryPost(now =>
        {
            _pendingRequests[++_nextRequest] = response;
            input(now, _nextRequest);
            ProcessOutputs();
        });
        CountIfDropped(isQueued);
        if (!isQueued) response.SetResult(null);
        return response.Task;
    }

    /// <summary>Passes on the list of removed members from the state core. This can be called before <see cref="Start"/>.</summary>
    public void OnRemovals(IReadOnlyList<Removal> removals)
    {
        _removals = removals.ToImmutableSortedDictionary(static removal => removal.Node, static removal => removal.Epoch);
        _loop.Post(now =>
        {
            if (_isStarted) ApplyRemovals(now);
        });
    }

    /// <summary>
    /// Passes on the cluster's language level. This can be called before
    /// <see cref="Start"/>.
    /// </summary>
    public void OnLevelRaised(int level) => _loop.Post(now =>
    {
        _core.OnLevelRaised(now, level, _outbox);
        if (_isStarted) ProcessOutputs();
    });

    /// <summary>Returns true if a member has been removed from the cluster, in which case the API no longer lists it.</summary>
    public bool IsRemoved(MemberRecord member) => member.State == MemberState.Left && _removals.ContainsKey(member.Id);

    /// <summary>Announces that this node is no longer starting.</summary>
    public void AnnounceSettled() =>
        _loop.Post(now => { _core.Announce(now, _core.Self.Meta with { IsStarting = false }, _outbox); ProcessOutputs(); });

    /// <summary>Announces whether this node is draining, which means that it accepts no new tasks.</summary>
    public void AnnounceDraining(bool isDraining) =>
        _loop.Post(now => { _core.Announce(now, _core.Self.Meta with { IsDraining = isDraining }, _outbox); ProcessOutputs(); });

    /// <summary>Announces whether this node is leaving. A leaving node owns no buckets and accepts no new tasks.</summary>
    public void AnnounceLeaving(bool isLeaving) =>
        _loop.Post(now =>
        {
            _core.Announce(now, _core.Self.Meta with { IsLeaving = isLeaving, IsDraining = isLeaving }, _outbox);
            ProcessOutputs();
        });

    /// <summary>Returns true if another member knows this node's latest announcement.</summary>
    public Task<bool> IsAnnouncementKnownAsync() => _loop.CallAsync(_ => _core.IsHeard);

    /// <summary>Tells the other members that this node has left the cluster.</summary>
    public void Leave()
    {
        using var done = new ManualResetEventSlim();
        if (_loop.Post(now => { _core.Leave(now, _outbox); ProcessOutputs(); done.Set(); })) done.Wait(TimeSpan.FromSeconds(2));
    }

    /// <summary>Tells the other members that this node is shutting down gracefully.</summary>
    public void AnnounceStop()
    {
        _loop.IsSuspended = false;
        using var done = new ManualResetEventSlim();
        if (_loop.Post(now => { _core.Stop(now, _outbox); ProcessOutputs(); done.Set(); })) done.Wait(TimeSpan.FromSeconds(2));
    }

    public void Dispose()
    {
        _udp.Dispose();
        _loop.Dispose();
        _cipher?.Dispose();
    }

    private void ApplyRemovals(Now now)
    {
        _core.OnRemovals(now, _removals, _outbox);
        ProcessOutputs();
    }

    private void OnTimer(Now now, NodeTimer timer)
    {
        _core.OnTimer(now, timer, _outbox);
        ProcessOutputs();
    }

    private void ProcessOutputs()
    {
        var outputs = _outbox.Items.ToArray();
        _outbox.Clear();
        foreach (var output in outputs) Execute(output);
        Feed.Publish(outputs, HostClock.Now.WallMs);
    }

    private void Execute(Output output)
    {
        switch (output)
        {
            case SetTimer timer: _loop.SetTimer(timer.Timer, timer.DueTicks); break;
            case SendDatagram datagram: _udp.Send(datagram.Host, datagram.UdpPort, datagram.Packet); break;
            case SendPushPull call: BeginCall(call); break;
            case SendStreamPing ping: _ = Faults.TryAsync("Pinging a member", () => PingAsync(ping)); break;
            case SendLinkTest test: TestLink(test); break;
            case LinkBroke broke: Links.OnBroke(broke); break;
            case LinkRecovered recovered: Links.OnRecovered(recovered); break;
            case ListSeeds: _ = ResolveSeedsAsync(); break;
            case RemoveDropped dropped: Dropped?.Invoke(dropped); break;
            case AnswerPushPull response: Complete(response.RequestId, response.Body); break;
            case RefusePushPull rejection: Complete(rejection.RequestId, null); break;
            case MembersChanged changed: Publish(changed.Snapshot); break;
            case Ready: OnReady(); break;
            case DeclaredLeft left: DeclaredLeft?.Invoke(left.Epoch); break;
            case PersistKnown known: SaveMembers(known.Snapshot); break;
            case PersistEpoch epoch:
                NodeIdentity.SaveEpoch(_disk, _core.Self.Id, epoch.Epoch);
                _cipher?.BeginEpoch(epoch.Epoch);
                break;
            case Notice notice:
                _metrics.Membership.On(notice);
                if (notice is RoundTripMeasured trip) OnRoundTripMeasured(trip.Id, _roundTrips[trip.Id] = trip.Took);
                // These occur every second in a healthy cluster, so they go only to the metrics and not to the log.
                if (notice is ProbeAnswered or RoundTripMeasured or StreamPingAnswered) break;
                if (notice is MemberOutdated outdated) OnOutdated(outdated);
                RefreshAddress(notice);
                _counters.Add("notice_" + notice.GetType().Name);
                _log.Notice(notice);
                break;
            default: break;
        }
    }

    private void OnOutdated(MemberOutdated outdated)
    {
        OutdatedNode = outdated;
        if (!_isReady) OutdatedBeforeJoining?.Invoke(outdated);
    }

    private void OnReady()
    {
        // Discovery tells clusters apart by the members that they know, so a node saves its member list before it has any data.
        // The list also records that a new node has served alone, so that it keeps serving if it is restarted with seeds.
        if (Discovery is not null || !(HasServed || _core.HasJoined)) SaveMembers(_core.Members);
        if (!_core.HasJoined) RaiseBootstrapped();
        // A thread that sees the node as ready must also see the members that it has joined.
        _members = _core.Members;
        _isReady = true;
        Publish(_core.Members);
        _joined.TrySetResult();
    }

    private void RaiseBootstrapped() => Interlocked.Exchange(ref Bootstrapped, null)?.Invoke();

    // Resolves a member's host name again when its state changes. A pod keeps its name, but may come back at another address.
    private void RefreshAddress(Notice notice)
    {
        var id = notice switch
        {
            MemberJoined joined => joined.Id,
            MemberSuspected suspected => suspected.Id,
            MemberRefuted refuted => refuted.Id,
            _ => NodeId.None,
        };
        if (_core.Members.Members.TryGetValue(id, out var member)) _udp.RefreshAddress(member.Meta.Host, member.Meta.UdpPort);
    }

    // A full disk isn't fatal here. After a restart, the node uses the previous member list or its seeds.
    private void SaveMembers(MembersSnapshot members)
    {
        try
        {
            NodeIdentity.SaveMembers(_disk, members);
            _areMembersSaved = true;
        }
        catch (DiskFullException)
        {
            if (_areMembersSaved) _log.MembersNotSaved();
            _areMembersSaved = false;
            _loop.Post(now => { _core.OnKnownNotSaved(now, _outbox); ProcessOutputs(); });
        }
    }

    private void Publish(MembersSnapshot members)
    {
        _members = members;
        Links.OnMembers(members);
        ForgetFormerMembers(members);
        if (_isReady) Changed?.Invoke(members);
    }

    // A member that has left keeps its address while it is listed, because it still gets replies to its packets.
    private void ForgetFormerMembers(MembersSnapshot members)
    {
        _udp.RetainOnly(members.Members.Values.Select(static member => (member.Meta.Host, (int)member.Meta.UdpPort)).ToHashSet());
        foreach (var (id, _) in _roundTrips)
        {
            if (members.Members.GetValueOrDefault(id) is null or { State: MemberState.Left }) _roundTrips.TryRemove(id, out _);
        }
    }

    private void Complete(long request, ReadOnlyMemory<byte>? body)
    {
        if (_pendingRequests.Remove(request, out var waiting)) waiting.SetResult(body);
    }

    private void BeginCall(SendPushPull call)
    {
        _pendingCalls.RemoveAll(static pending => pending.IsCompleted);
        _pendingCalls.Add(CallAsync(call));
    }

    private async Task CallAsync(SendPushPull call)
    {
        // The core waits for every call to complete, so a call that throws must be reported as failed too.
        IReadOnlyList<ReadOnlyMemory<byte>> responses = [];
        var expected = Discovery?.ExpectedAt(call.Address, _core.Members) ?? [];
        async Task CallPeerAsync() => responses = await _pushPull.CallAsync(call.Address, call.Body, expected).ConfigureAwait(false);
        await Faults.TryAsync("Exchanging the members with a node", CallPeerAsync).ConfigureAwait(false);
        if (responses.Count == 0) _loop.Post(now => { _core.OnPushPullFailed(now, call.Address, _outbox); ProcessOutputs(); });
        foreach (var response in responses)
            _loop.Post(now => { _core.OnPushPullReply(now, call.Address, response, _outbox); ProcessOutputs(); });
    }

    private async Task ResolveSeedsAsync()
    {
        SeedList? list = null;
        async Task ResolveAsync() => list = Seeds.IsEmpty ? Discovery?.Running : await Seeds.ListAsync().ConfigureAwait(false);
        await Faults.TryAsync("Resolving the seeds", () => Task.Run(ResolveAsync)).ConfigureAwait(false);
        _loop.Post(now =>
        {
            _core.OnSeedsListed(now, list, _outbox);
            ProcessOutputs();
        });
    }

    private async Task PingAsync(SendStreamPing ping)
    {
        var response = await _pushPull.PingAsync(ping.Address, ping.Body, _pingDeadline).ConfigureAwait(false);
        if (response is { } body) CountIfDropped(_loop.TryPost(now => { _core.OnStreamPong(now, body, _outbox); ProcessOutputs(); }));

        // A refused TCP connection shows that the member's process has exited.
        else if (await PushPullClient.IsConnectionRefusedAsync(ping.Address, _pingDeadline).ConfigureAwait(false))
            CountIfDropped(_loop.TryPost(now => { _core.OnStreamRefused(now, ping.Seq, _outbox); ProcessOutputs(); }));
    }

    private void TestLink(SendLinkTest test)
    {
        if (Links.Tester.IsThreadPoolLate(test)) _core.OnHostOverloaded(HostClock.Now);
        _ = Faults.TryAsync("Testing a link", async () =>
        {
            var (response, error) = await Links.Tester.TestAsync(test).ConfigureAwait(false);
            CountIfDropped(_loop.TryPost(now =>
            {
                if (response is { } body) _core.OnLinkTestAnswered(now, test, body, _outbox);
                else _core.OnLinkTestFailed(test, error);
                ProcessOutputs();
            }));
        });
    }

    private void CountIfDropped(bool isQueued)
    {
        if (!isQueued) _counters.Add("membership_inputs_dropped");
    }
}
