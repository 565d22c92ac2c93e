using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Execution;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Storage;
using Swim.Simulation.Disk;
using Swim.Simulation.Network;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>A simulated machine: a disk that lasts, and a process that comes and goes.</summary>
public sealed class SimNode : IReceiver
{
    private readonly SimDisk _disk = new();
    private readonly PackCopies _copies = new();
    private readonly HashSet<string> _rotten = [];
    private readonly MachineClock _clock;
    private NodeSetup _setup;
    private SimWorld? _world;
    private SimProcess? _process;
    private long _checkpointsBefore;
    private ulong _lives;
    private SimDiskImage? _backup;
    private Action? _restoreCopies;

    internal SimNode(NodeSetup setup) => (_setup, _clock) = (setup, new MachineClock(setup.WallSkew));

    /// <summary>Its place in the run.</summary>
    public int Index => _setup.Index;

    /// <summary>Its identity.</summary>
    public NodeId Id => _setup.Id;

    /// <summary>The zone it stands in.</summary>
    public string Zone => _setup.Meta.Zone;

    /// <summary>Its share of the state relative to the others.</summary>
    public int Weight => _setup.Meta.Weight;

    /// <summary>How far its wall clock was set ahead, beside the small skew every node has.</summary>
    public TimeSpan ClockAhead
    {
        get => _clock.Ahead;
        set => _clock.Ahead = value;
    }

    /// <summary>How far its wall clock has stepped, beside <see cref="ClockAhead"/>.</summary>
    internal TimeSpan ClockStep { get => _clock.Step; set => _clock.Step = value; }

    /// <summary>From now on its clocks run so many millionths too fast.</summary>
    public void Drift(long ppm) => _clock.Drift(_world!.Timeline.Ticks, ppm);

    /// <summary>While it is longer than zero, a sync of the disk takes up to so long.</summary>
    public TimeSpan SlowSyncMax
    {
        get => _disk.SlowSyncMax;
        set => _disk.SlowSyncMax = value;
    }

    /// <summary>Its disk has room for so many bytes more and no others; null: for as many as ever.</summary>
    public void Fill(int? room) => _disk.Fill(room);

    /// <summary>True while there is no such machine yet: it does not start.</summary>
    public bool IsAbsent { get; set; }

    /// <summary>True while its process hands over what it holds, to leave.</summary>
    public bool IsLeaving => _process is { IsLeaving: true };

    /// <summary>True once it has left, until it is started again.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>While it is true, nothing starts the machine.</summary>
    internal bool HasVanished { get; set; }

    /// <summary>True while its process runs, paused or not.</summary>
    public bool IsUp => _process is not null;

    /// <summary>For tests that look at its files, or damage one.</summary>
    internal SimDisk Disk => _disk;

    /// <summary>The contents of its history files, unaffected by faults.</summary>
    internal PackCopies Copies => _copies;

    /// <summary>How often <see cref="Decay"/> has damaged its log and checkpoint.</summary>
    internal int DecayCount { get; private set; }

    /// <summary>The history files that <see cref="Rot"/> has damaged or deleted.</summary>
    internal IReadOnlySet<string> DamagedHistory => _rotten;

    /// <summary>Its process; null while it is down.</summary>
    internal SimProcess? Process => _process;

    /// <summary>True while its process stands still, and at the moment in which it goes on.</summary>
    public bool IsPaused => _process is not null && _process.Life.ResumesAtTicks >= _world!.Timeline.Ticks && _process.Life.ResumesAtTicks > 0;

    /// <summary>True when its process runs and may serve.</summary>
    public bool IsReady => _process is { Membership.IsReady: true };

    /// <summary>The members as it sees them; null while it is down.</summary>
    public MembersSnapshot? Members => _process?.Membership.Members;

    /// <summary>The state it holds; null while it is down.</summary>
    public ReplicaCore? Replica => _process?.State.Replica;

    /// <summary>The state it holds or, while it is down, held when its process ended; null before the first start.</summary>
    internal ReplicaCore? LastReplica { get; private set; }

    /// <summary>The slots of it; null while it is down.</summary>
    public SchedulerCore? Scheduler => _process?.State.Scheduler;

    /// <summary>Syncs of its disk so far.</summary>
    public long Syncs => _disk.SyncCount;

    /// <summary>Checkpoints of its log completed so far.</summary>
    public long Checkpoints => _checkpointsBefore + (_process?.State.Checkpoints ?? 0);

    /// <summary>Buckets that its process could not read from the checkpoint when it started; 0 while it is down.</summary>
    public int DamagedBuckets => _process?.State.DamagedBuckets ?? 0;

    /// <summary>Places of the log that its process could not read when it started; 0 while it is down.</summary>
    public int DamagedPlaces => _process?.State.DamagedPlaces ?? 0;

    /// <summary>False from a loss of power until the next start: the machine itself is off.</summary>
    public bool HasPower { get; private set; } = true;

    ProcessLife? IReceiver.Life => _process?.Life;

    internal void Connect(SimWorld world) => _world = world;

    /// <summary>Starts the process; nothing happens where it runs.</summary>
    public void Start()
    {
        if (_process is not null || IsAbsent || HasVanished) return;
        (HasLeft, HasPower) = (false, true);
        if (Begin() is not { } process) return;
        _process = process;
        LastReplica = _process.State.Replica;
        _process.Membership.OnDeclaredLeft = BeginAnew;
        _process.Start();
    }

    // Null where a full disk has no room for what a start writes: the node's supervisor tries again.
    private SimProcess? Begin()
    {
        try
        {
            return new SimProcess(_setup, _clock, ++_lives, _world!, new SimStorage(_disk, _copies, DecayCount > 0));
        }
        catch (DiskFullException)
        {
            _disk.Kill();
            _world!.Timeline.After(TimeSpan.FromSeconds(1), new SimEvent(EventKind.Start, Index, null, default, Start));
            return null;
        }
    }

    // As the real node does: it ends, and starts with what it held put aside.
    private void BeginAnew(ulong epoch)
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
            // It ends all the same, and is told again in its next life.
        }
    }

    /// <summary>Gives it another weight, now and in later lives.</summary>
    public void Weigh(int weight)
    {
        _setup = _setup with { Meta = _setup.Meta with { Weight = weight } };
        _process?.Membership.AnnounceWeight(weight);
    }

    /// <summary>The percentage of all buckets that it asks to plan as the centre, or will from its next life on.</summary>
    public int CentreShare
    {
        get => _setup.Meta.CentreShare;
        set => _setup = _setup with { Meta = _setup.Meta with { CentreShare = value } };
    }

    /// <summary>The level of the workflow language that it understands, or will from its next life on.</summary>
    public int Level => _setup.Meta.Level;

    /// <summary>Its next lives run a program that understands that language level.</summary>
    public void Upgrade(int level) => _setup = _setup with { Meta = _setup.Meta with { Level = level } };

    /// <summary>Begins to leave the cluster for good; nothing happens where it is down or not ready.</summary>
    public void BeginLeaving()
    {
        if (!IsReady) return;
        _process!.BeginLeaving(_world!, Index, () =>
        {
            Crash(losesPower: false);
            HasLeft = true;
        });
    }

    /// <summary>True if it has no seeds, and so starts a cluster of its own.</summary>
    internal bool IsFounder => _setup.Seeds.Count == 0;

    /// <summary>Its next lives have these nodes as seeds.</summary>
    internal void UseSeeds(IEnumerable<int> seeds) => _setup = _setup with { Seeds = [.. seeds.Select(NodeSetup.AddressOf)] };

    /// <summary>It is ephemeral, and finds the others by the name of all pods; before its first start.</summary>
    internal void MakePod(int initialMembers) =>
        _setup = _setup with { Meta = _setup.Meta with { IsEphemeral = true }, Seeds = [NodeSetup.SeedName], InitialMembers = initialMembers };

    /// <summary>Stops a pod: it leaves, after <paramref name="timeout"/> whatever it still holds.</summary>
    internal void Terminate(TimeSpan timeout, Action ended)
    {
        _process?.BeginLeaving(_world!, Index, End, _world!.Timeline.Ticks + timeout.Ticks);
        // The platform starts no container again in a pod that terminates, and kills what outlasts the grace period.
        HasVanished = true;
        _world!.Timeline.After(timeout + TimeSpan.FromSeconds(1), new SimEvent(EventKind.Fault, Index, null, default, End));

        void End()
        {
            if (HasLeft) return;
            if (_process?.State.HasLeftNothing != true) Wipe();
            Vanish();
            ended();
        }
    }

    /// <summary>There is no such machine any more, or not yet.</summary>
    internal void Vanish()
    {
        Crash(losesPower: false);
        HasLeft = true;
        HasPower = false;
        HasVanished = true;
    }

    /// <summary>Ends the process without warning; nothing happens where it is down.</summary>
    /// <param name="losesPower">True: what the disk had not synced may be lost or torn too.</param>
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

    /// <summary>Puts an empty disk in its place, but for the boot counter, which belongs to the id that the machine keeps; the process ends.</summary>
    public void Wipe()
    {
        Crash(losesPower: true);
        _disk.Load(SimDiskImage.Empty, IsIdentity);
        _world!.Observers.OnDiskSetBack(Index, toBackup: false);
    }

    private static bool IsIdentity(string file) => file == MembershipHost.EpochFile;

    /// <summary>A restore has written history files to its disk: checkers are to see into them.</summary>
    internal void CopyPacksFromDisk() => _copies.AddAll(new HistoryDisk(_disk, 0), RottenFiles.ToHashSet());

    /// <summary>Keeps what would be on the disk if the power failed now.</summary>
    public void Backup()
    {
        _backup = _disk.Save();
        var files = _copies.Files;
        _restoreCopies = () => _copies.Files = files;
        _world!.Observers.OnBackup(Index);
    }

    /// <summary>Sets the disk back to the last backup, but for the boot counter; the process ends.</summary>
    public void Restore()
    {
        Crash(losesPower: true);
        _disk.Load(_backup ?? SimDiskImage.Empty, IsIdentity);
        _restoreCopies?.Invoke();
        _world!.Observers.OnDiskSetBack(Index, toBackup: _backup is not null);
    }

    /// <summary>
    /// Flips one bit in each file of the checkpoint and of the log, as decay of the medium does; the machine is down and lost power. Gives how many files
    /// that were.
    /// </summary>
    public int Decay(Prng prng)
    {
        Invariant.Holds(_process is null, "what is written while it decays is not the matter here");
        DecayCount++;
        _world!.Observers.OnDecayed(Index);
        var parts = _disk.List().Where(IsState).ToList();
        foreach (var name in parts)
        {
            using var file = _disk.Open(name);
            _disk.FlipBit(name, prng.Next((int)file.Length), prng.Next(8));
        }

        return parts.Count;
    }

    /// <summary>Damages some of its history files, whether its process runs or not: a bit flips, or the file is gone.</summary>
    public void Rot(Prng prng)
    {
        var durable = _disk.Save().Files.Where(static file => HistoryFile.NumberOf(file.Key) is not null).Select(static file => file.Key);
        foreach (var name in durable.Intersect(_disk.List()).Where(_ => prng.Chance(500)).ToList())
        {
            int length;
            using (var file = _disk.Open(name)) length = (int)file.Length;
            if (length == 0 || prng.Chance(150)) _disk.Delete(name);
            else _disk.FlipBit(name, prng.Next(length), prng.Next(8));
            _rotten.Add(name);
        }

        _world!.Observers.OnHistoryDamaged(Index);
    }

    /// <summary>The history files that were damaged and are still there.</summary>
    public IEnumerable<string> RottenFiles =>
        _rotten.Count == 0 ? [] : _disk.List().Where(name => _rotten.Contains(name) && !IsWhole(name));

    private bool IsWhole(string history)
    {
        using var file = _disk.Open(history);
        return HistoryFormat.IsWhole(file, HistoryFile.NumberOf(history)!.Value);
    }

    private static bool IsState(string name) =>
        (name.StartsWith("state-", StringComparison.Ordinal) || name.StartsWith("cells-", StringComparison.Ordinal)) && !name.EndsWith(".tmp", StringComparison.Ordinal);

    /// <summary>Stops the process for a while, as SIGSTOP does.</summary>
    public void Pause(TimeSpan duration)
    {
        if (_process is not null) _process.Life.ResumesAtTicks = _world!.Timeline.Ticks + duration.Ticks;
    }

    /// <summary>Has the state loop of its process take each frame so much later.</summary>
    public void SlowLoop(TimeSpan delay) => _process?.State.FrameDelay = delay;

    /// <summary>True when a client could reach it now.</summary>
    public bool Serves => IsReady && _process!.Life.ResumesAtTicks <= _world!.Timeline.Ticks;

    /// <summary>A client asks this node, which must be up. The reply never comes where the process ends first.</summary>
    public void Ask(Command command, Action<Reply> onReply)
    {
        var askedAt = new TimeSpan(_world!.Timeline.Ticks);
        _world.Observers.OnAsked(command);
        if (_world.InterceptRequest(command) is { } forged) OnReply(forged);
        else _process!.State.Ask(command, OnReply);

        void OnReply(Reply reply)
        {
            _world.Observers.OnAnswered(command, askedAt, reply);
            onReply(reply);
        }
    }

    void IReceiver.OnConnectionLost(int to) => _process!.Membership.OnConnectionLost(_world!.IdOf(to));

    void IReceiver.OnDatagram(ReadOnlyMemory<byte> packet) => _process!.Membership.OnDatagram(packet);

    void IReceiver.OnFrame(int from, ReadOnlyMemory<byte> frame) => _process!.State.OnFrame(_world!.IdOf(from), frame);

    void IReceiver.OnPushPull(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer) => _process!.Membership.OnPushPull(body, answer);

    void IReceiver.OnStreamPing(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer) => _process!.Membership.OnStreamPing(body, answer);
}
