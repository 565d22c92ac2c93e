using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Swim.Simulation.Network;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// A simulated machine, with a disk and clocks that persist, and a node process that can be started, paused and crashed. Scenarios use it
/// to inject faults, send commands and inspect the node's state.
/// </summary>
internal sealed class SimNode : IReceiver
{
    private readonly SimDisk _disk = new();
    private readonly ArchiveCopies _archiveCopies = new();
    private readonly HashSet<string> _damagedHistoryFiles = [];
    private readonly MachineClock _clock;
    private NodeSetup _setup;
    private SimWorld? _world;
    private SimProcess? _process;

    // The number of checkpoints that earlier processes completed.
    private long _checkpointsBefore;
    private ulong _startCount;
    private SimDiskImage? _backup;

    // Reverts `_archiveCopies` to its state at the time of `_backup`.
    private Action? _restoreCopies;

    internal SimNode(NodeSetup setup) => (_setup, _clock) = (setup, new MachineClock(setup.WallSkew));

    /// <summary>The node's index in the cluster.</summary>
    public int Index => _setup.Index;

    /// <summary>The node's ID.</summary>
    public NodeId Id => _setup.Id;

    /// <summary>The node's zone.</summary>
    public string Zone => _setup.Meta.Zone;

    /// <summary>The node's share of the buckets, relative to other nodes.</summary>
    public int Weight => _setup.Meta.Weight;

    /// <summary>How far the wall clock has been set ahead, in addition to the small skew that every node has.</summary>
    public TimeSpan ClockAhead
    {
        get => _clock.Ahead;
        set => _clock.Ahead = value;
    }

    /// <summary>How far the wall clock has been stepped, in addition to <see cref="ClockAhead"/>.</summary>
    internal TimeSpan ClockStep { get => _clock.Step; set => _clock.Step = value; }

    /// <summary>Makes the machine's clocks run too fast from now on, by the given parts per million.</summary>
    public void Drift(long ppm) => _clock.SetDrift(_world!.Timeline.Ticks, ppm);

    /// <summary>If positive, syncs of the disk are slow, and take up to this long.</summary>
    public TimeSpan SlowSyncMax
    {
        get => _disk.SlowSyncMax;
        set => _disk.SlowSyncMax = value;
    }

    /// <summary>Limits the disk's free space to <c>room</c> bytes, or removes the limit if it is null.</summary>
    public void Fill(int? room) => _disk.Fill(room);

    /// <summary>True while the machine doesn't exist yet, so that <c>Start</c> does nothing.</summary>
    public bool IsAbsent { get; set; }

    /// <summary>True while the process is handing over its data in order to leave the cluster.</summary>
    public bool IsLeaving => _process is { IsLeaving: true };

    /// <summary>True after the node has left the cluster, until it is started again.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>True if the machine has been removed, so that nothing starts it.</summary>
    internal bool HasVanished { get; set; }

    /// <summary>True while the process exists, even if it is paused.</summary>
    public bool IsUp => _process is not null;

    /// <summary>The disk, for tests that inspect or damage its files.</summary>
    internal SimDisk Disk => _disk;

    /// <summary>The contents of the node's history files, unaffected by faults.</summary>
    internal ArchiveCopies ArchiveCopies => _archiveCopies;

    /// <summary>The number of times that <see cref="Decay"/> has damaged the log and checkpoint.</summary>
    internal int DecayCount { get; private set; }

    /// <summary>The history files that <see cref="Rot"/> has damaged or deleted.</summary>
    internal IReadOnlySet<string> DamagedHistory => _damagedHistoryFiles;

    /// <summary>The process, or null while the node is down.</summary>
    internal SimProcess? Process => _process;

    /// <summary>True while the process is suspended, including the instant at which it resumes.</summary>
    public bool IsPaused =>
        _process is not null && _process.Life.ResumesAtTicks >= _world!.Timeline.Ticks && _process.Life.ResumesAtTicks > 0;

    /// <summary>True if the process is running and has joined the cluster.</summary>
    public bool IsReady => _process is { Membership.IsReady: true };

    /// <summary>The member list as this node sees it, or null while the node is down.</summary>
    public MembersSnapshot? Members => _process?.Membership.Members;

    /// <summary>The node's stored state, or null while the node is down.</summary>
    public ReplicaCore? Replica => _process?.State.Replica;

    /// <summary>
    /// The node's stored state or, while it is down, its state when the process ended. It is null before the first start.
    /// </summary>
    internal ReplicaCore? LastReplica { get; private set; }

    /// <summary>The core that manages the node's slots, or null while the node is down.</summary>
    public SchedulerCore? Scheduler => _process?.State.Scheduler;

    /// <summary>The number of disk syncs so far.</summary>
    public long Syncs => _disk.SyncCount;

    /// <summary>The number of checkpoints completed so far.</summary>
    public long Checkpoints => _checkpointsBefore + (_process?.State.Checkpoints ?? 0);

    /// <summary>
    /// The number of buckets that the process couldn't read from the checkpoint at startup. It is 0 while the node is down.
    /// </summary>
    public int DamagedBuckets => _process?.State.DamagedBuckets ?? 0;

    /// <summary>The number of damaged regions that the process found in the log at startup. It is 0 while the node is down.</summary>
    public int DamagedPlaces => _process?.State.DamagedRegions ?? 0;

    /// <summary>False from a power failure until the next start, while the machine itself is off.</summary>
    public bool HasPower { get; private set; } = true;

    ProcessLife? IReceiver.Life => _process?.Life;

    internal void Connect(SimWorld world) => _world = world;

    /// <summary>Starts the process. Does nothing if it is already running, or if the machine doesn't exist.</summary>
    public void Start()
    {
        if (_process is not null || IsAbsent || HasVanished) return;
        (HasLeft, HasPower) = (false, true);
        if (TryCreateProcess() is not { } process) return;
        _process = process;
        if (_setup.LevelRaising is { } raising) _setup = _setup with { LevelRaising = raising with { IsFirstStartAtLevel = false } };
        LastReplica = _process.State.Replica;
        _process.Membership.OnDeclaredLeft = RestartAfterRemoval;
        var supported = Level;
        _process.State.OnLevelRaised += level =>
        {
            if (level > supported) StopAsOutdated();
        };
        _process.Start();
    }

    // Returns null if the log has a higher language level than the node supports, or if the disk is too full to start. In the second case,
    // the start is retried after a second, as a supervisor would.
    private SimProcess? TryCreateProcess()
    {
        try
        {
            return new SimProcess(_setup, _clock, ++_startCount, _world!, new SimStorage(_disk, _archiveCopies, DecayCount > 0));
        }
        catch (DiskFullException)
        {
            _disk.Kill();
            _world!.Timeline.After(TimeSpan.FromSeconds(1), new SimEvent(EventKind.Start, Index, null, default, Start));
            return null;
        }
        catch (LogFormatException)
        {
            _disk.Kill();
            return null;
        }
    }

    // Like a real node, the process exits when it learns that its cluster uses a level that it doesn't support.
    private void StopAsOutdated() => _world!.Timeline.After(
        TimeSpan.Zero, new SimEvent(EventKind.Start, Index, _process!.Life, default, () => Crash(losesPower: false)));

    // Like a real node that learns of its removal, the process exits, and restarts with its data quarantined.
    private void RestartAfterRemoval(ulong epoch)
    {
        _process!.Membership.OnDeclaredLeft = null;
        MarkRemoved(epoch);
        _world!.Timeline.After(TimeSpan.Zero, new SimEvent(EventKind.Start, Index, _process.Life, default, () =>
        {
            Crash(losesPower: false);
            Start();
        }));
    }

    private void MarkRemoved(ulong epoch)
    {
        try
        {
            QuarantinedLog.MarkRemoved(_disk, epoch);
        }
        catch (DiskFullException)
        {
            // The process restarts anyway, and will be told of its removal again.
        }
    }

    /// <summary>Changes the node's weight, for the current process and later ones.</summary>
    public void Weigh(int weight)
    {
        _setup = _setup with { Meta = _setup.Meta with { Weight = weight } };
        _process?.Membership.AnnounceWeight(weight);
    }

    /// <summary>
    /// The percentage of all buckets that the node asks to plan as the cluster's optional central scheduler. A change takes effect at the
    /// next start.
    /// </summary>
    public int CentreShare
    {
        get => _setup.Meta.CentreShare;
        set => _setup = _setup with { Meta = _setup.Meta with { CentreShare = value } };
    }

    /// <summary>The language level that the node supports, or will support after its next start.</summary>
    public int Level => _setup.Meta.Level;

    /// <summary>Makes the node support the given language level from its next start on.</summary>
    public void Upgrade(int level) => _setup = _setup with { Meta = _setup.Meta with { Level = level } };

    /// <summary>Sets whether and how the node raises the cluster's language level automatically, from its next start on.</summary>
    internal void ConfigureLevelRaising(LevelRaising? raising, bool holdsLevel) =>
        _setup = _setup with { LevelRaising = raising, Meta = _setup.Meta with { HoldsLevel = holdsLevel } };

    /// <summary>True if the node opts out of raising the level automatically, or will after its next start.</summary>
    internal bool HoldsLevel => _setup.Meta.HoldsLevel;

    /// <summary>Starts leaving the cluster permanently. Does nothing if the node is down or not ready.</summary>
    public void BeginLeaving()
    {
        if (!IsReady) return;
        _process!.BeginLeaving(_world!, Index, () =>
        {
            Crash(losesPower: false);
            HasLeft = true;
        });
    }

    /// <summary>True if the node has no seeds, and so starts its own cluster.</summary>
    internal bool IsFounder => _setup.Seeds.Count == 0;

    /// <summary>Sets the nodes to use as seeds from the next start on.</summary>
    internal void UseSeeds(IEnumerable<int> seeds) => _setup = _setup with { Seeds = [.. seeds.Select(NodeSetup.AddressOf)] };

    /// <summary>
    /// Makes the node ephemeral, like a Kubernetes pod that finds its peers through a DNS name. Call it before the first start.
    /// </summary>
    internal void MakePod(int initialMembers) =>
        _setup = _setup with
        {
            Meta = _setup.Meta with { IsEphemeral = true },
            Seeds = [NodeSetup.SeedName],
            InitialMembers = initialMembers,
        };

    /// <summary>
    /// Terminates a pod. The node leaves the cluster after handing over its data, or after <paramref name="timeout"/> even if it hasn't
    /// finished.
    /// </summary>
    internal void Terminate(TimeSpan timeout, Action ended)
    {
        _process?.BeginLeaving(_world!, Index, End, _world!.Timeline.Ticks + timeout.Ticks);
        // Kubernetes doesn't restart containers in a terminating pod, and kills those that outlast the grace period.
        HasVanished = true;
        _world!.Timeline.After(timeout + TimeSpan.FromSeconds(1), new SimEvent(EventKind.Fault, Index, null, default, End));

        void End()
        {
            if (HasLeft) return;

            // A pod's disk disappears with it, so any data that wasn't handed over is lost.
            if (_process?.State.IsHandoverComplete != true) Wipe();
            Vanish();
            ended();
        }
    }

    /// <summary>Removes the machine, or marks it as not yet created.</summary>
    internal void Vanish()
    {
        Crash(losesPower: false);
        HasLeft = true;
        HasPower = false;
        HasVanished = true;
    }

    /// <summary>Ends the process without warning. Does nothing if the node is down.</summary>
    /// <param name="losesPower">True to simulate a power failure, in which unsynced data may also be lost or torn.</param>
    public void Crash(bool losesPower)
    {
        if (_process is null) return;
        _world!.Observers.OnCrashing(Index);
        _process.End(losesPower);
        HasPower = !losesPower;
        _checkpointsBefore += _process.State.Checkpoints;
        _process = null;
        _world.Network.BreakStreams(Index);
    }

    /// <summary>
    /// Ends the process, and replaces the disk with an empty one. The epoch file is kept, because it belongs to the node's ID, which
    /// doesn't change.
    /// </summary>
    public void Wipe()
    {
        Crash(losesPower: true);
        _disk.Load(SimDiskImage.Empty, IsEpochFile);
        _world!.Observers.OnDiskReplaced(Index, toBackup: false);
    }

    private static bool IsEpochFile(string file) => file == MembershipHost.EpochFile;

    /// <summary>Copies the history files that a restore has written to the disk, so that checkers can see their contents.</summary>
    internal void CopyArchivesFromDisk() => _archiveCopies.AddAll(new HistoryDisk(_disk, 0), RottenFiles.ToHashSet());

    /// <summary>Saves a copy of the disk's durable contents, for <c>Restore</c>.</summary>
    public void Backup()
    {
        _backup = _disk.Save();
        var files = _archiveCopies.Files;
        _restoreCopies = () => _archiveCopies.Files = files;
        _world!.Observers.OnBackup(Index);
    }

    /// <summary>Ends the process, and reverts the disk to the last backup, except for the epoch file.</summary>
    public void Restore()
    {
        Crash(losesPower: true);
        _disk.Load(_backup ?? SimDiskImage.Empty, IsEpochFile);
        _restoreCopies?.Invoke();
        _world!.Observers.OnDiskReplaced(Index, toBackup: _backup is not null);
    }

    /// <summary>
    /// Simulates disk corruption by flipping one bit in each checkpoint and log file. The machine must be down after a power failure.
    /// Returns the number of damaged files.
    /// </summary>
    public int Decay(Prng prng)
    {
        Invariant.Holds(_process is null, "what is written while it decays is not the matter here");
        DecayCount++;
        _world!.Observers.OnDiskCorrupted(Index);
        var parts = _disk.List().Where(IsLogOrCheckpoint).ToList();
        foreach (var name in parts)
        {
            using var file = _disk.Open(name);
            _disk.FlipBit(name, prng.Next((int)file.Length), prng.Next(8));
        }

        return parts.Count;
    }

    /// <summary>Damages a random subset of the history files, by flipping a bit or deleting the file. The process may be running.</summary>
    public void Rot(Prng prng)
    {
        var durable = _disk.Save().Files.Where(static file => HistoryFile.NumberOf(file.Key) is not null).Select(static file => file.Key);
        foreach (var name in durable.Intersect(_disk.List()).Where(_ => prng.Chance(500)).ToList())
        {
            int length;
            using (var file = _disk.Open(name)) length = (int)file.Length;
            if (length == 0 || prng.Chance(150)) _disk.Delete(name);
            else _disk.FlipBit(name, prng.Next(length), prng.Next(8));
            _damagedHistoryFiles.Add(name);
        }

        _world!.Observers.OnHistoryDamaged(Index);
    }

    /// <summary>The damaged history files that are still on the disk.</summary>
    public IEnumerable<string> RottenFiles =>
        _damagedHistoryFiles.Count == 0 ? [] : _disk.List().Where(name => _damagedHistoryFiles.Contains(name) && !IsIntact(name));

    private bool IsIntact(string history)
    {
        using var file = _disk.Open(history);
        return HistoryFormat.IsIntact(file, HistoryFile.NumberOf(history)!.Value);
    }

    private static bool IsLogOrCheckpoint(string name) =>
        (name.StartsWith("state-", StringComparison.Ordinal) || name.StartsWith("cells-", StringComparison.Ordinal))
            && !name.EndsWith(".tmp", StringComparison.Ordinal);

    /// <summary>Suspends the process for the given time, like SIGSTOP.</summary>
    public void Pause(TimeSpan duration)
    {
        if (_process is not null) _process.Life.ResumesAtTicks = _world!.Timeline.Ticks + duration.Ticks;
    }

    /// <summary>Delays each incoming frame by the given time, to simulate a slow state loop.</summary>
    public void SlowLoop(TimeSpan delay) => _process?.State.FrameDelay = delay;

    /// <summary>True if the node is ready and not paused, so that it can serve a client now.</summary>
    public bool Serves => IsReady && _process!.Life.ResumesAtTicks <= _world!.Timeline.Ticks;

    /// <summary>
    /// Sends a client's command to this node, which must be up. If the process ends first, <c>onReply</c> is never called.
    /// </summary>
    public void Ask(Command command, Action<Reply> onReply)
    {
        var sentAt = new TimeSpan(_world!.Timeline.Ticks);
        _world.Observers.OnCommandSent(command);
        if (_world.InterceptRequest(command) is { } forged) OnReply(forged);
        else _process!.State.HandleCommand(command, OnReply);

        void OnReply(Reply reply)
        {
            _world.Observers.OnReplyReceived(command, sentAt, reply);
            onReply(reply);
        }
    }

    void IReceiver.OnConnectionLost(int to) => _process!.Membership.OnConnectionLost(_world!.IdOf(to));

    void IReceiver.OnDatagram(ReadOnlyMemory<byte> packet) => _process!.Membership.OnDatagram(packet);

    void IReceiver.OnFrame(int from, ReadOnlyMemory<byte> frame) => _process!.State.OnFrame(_world!.IdOf(from), frame);

    void IReceiver.OnPushPull(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer) =>
        _process!.Membership.OnPushPull(body, answer);

    void IReceiver.OnStreamPing(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer) =>
        _process!.Membership.OnStreamPing(body, answer);
}
