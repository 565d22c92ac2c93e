using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>What the parts of the state core share: the cells, the clock, the placement, and the input being handled.</summary>
internal sealed class ReplicaState
{
    private readonly LimitedNamespaces _limited = new();

    public ReplicaState(ReplicaSettings settings, Prng prng)
    {
        Settings = settings;
        Prng = prng;
        Store = new CellStore(Clock, new Commons(settings.Level, settings.MemoryBytes));
        Store.Commons.Offenders.UnionWith(settings.Offenders);
        Memory = new MemoryRoom(this);
    }

    public ReplicaSettings Settings { get; }

    public Prng Prng { get; }

    public HybridLogicalClock Clock { get; } = new();

    public CellStore Store { get; }

    /// <summary>Whether the owners have memory for more.</summary>
    public MemoryRoom Memory { get; }

    /// <summary>What is being worked on.</summary>
    public InHand InHand => Store.Commons.InHand;

    /// <summary>Who was removed.</summary>
    public Removals Removals { get; } = new();

    /// <summary>The tokens that are refused.</summary>
    public Revocations Revocations { get; } = new();

    /// <summary>The language level that the cluster uses.</summary>
    public ClusterLevel Level { get; } = new();

    /// <summary>The namespaces that have limits.</summary>
    public IReadOnlyDictionary<string, NamespaceLimits> Limits => _limited.In(Store);

    public NodeId Self => Settings.Self;

    /// <summary>Set by the first placement; nothing is handled before.</summary>
    public Placement Placement { get; set; } = null!;

    /// <summary>The time of the input being handled.</summary>
    public Now Now { get; set; }

    /// <summary>While the disk is full: whether the log has all that is held of a bucket. Null while it takes records.</summary>
    public Func<int, bool>? IsDurable { get; set; }

    /// <summary>True while the disk is full: nothing is written.</summary>
    public bool StandsStill => IsDurable is not null;

    /// <summary>How far this node's clock is known to be ahead of the others', behind where negative; 0 while it is not off.</summary>
    public long ClockOffByMs { get; set; }

    /// <summary>True once this node's clock was compared with the others', or there was nobody to ask.</summary>
    public bool IsClockJudged { get; set; }

    /// <summary>The time of the input by the others' clocks: what stamps that come are judged by, so that merging goes on while this node's clock is off.</summary>
    public Now SharedNow => Now with { WallMs = Now.WallMs - ClockOffByMs };

    /// <summary>Up to when this node has heard all that anybody held, as of its last look; zero while somebody was not heard.</summary>
    public HlcTimestamp Horizon { get; set; }

    /// <summary>Where its outputs go.</summary>
    public Outbox Outbox { get; set; } = null!;

    /// <summary>True where what is held of the bucket may be told.</summary>
    public bool MayTell(int bucket) => IsDurable?.Invoke(bucket) ?? true;

    /// <summary>True where this node may plan workflows of the bucket.</summary>
    public bool PlansSomeOf(int bucket) => Level.Value == 0 ? Placement.Plans(bucket) : Placement.Acts(bucket);

    /// <summary>True where this node plans the workflow: it is the first acting owner that can read it.</summary>
    public bool Plans(WorkflowCells workflow) => Placement.PlannerOf(workflow.Bucket, workflow.Level) == Self;

    /// <summary>True for a bucket whose writes spread by gossip.</summary>
    public bool Gossips(int bucket) => bucket == Buckets.System || Settings.Replicas > ReplicaSettings.PushedOwnersMax;

    public void Send(NodeId to, PeerMessage message) => Outbox.Add(new SendToPeer(to, message));

    public Dot Write(CellKey key, byte[] payload) => Store.Write(Self, Clock.Tick(Now), key, payload);

    /// <summary>True where a later writer id of this node is known than its own.</summary>
    public bool IsWriterGivenUp => Store.Writers.IsSuperseded(Store.Writer) && !InjectedBugs.Is(Mutant.GivenUpWriterGoesOn);

    /// <summary>The writer id that this node takes next.</summary>
    public ulong NextWriter()
    {
        var family = WriterId.FamilyOf(Self);
        var others = Placement.OtherHolders.Concat(Placement.LeftMembers).Concat(Removals.All.Select(static removal => removal.Node));
        var isShared = others.Any(node => node != Self && WriterId.FamilyOf(node) == family);
        // Not before this node's last stamp, unless that came from a clock that is off.
        var bornMs = ClockOffByMs == 0 ? Math.Max(Now.WallMs, Clock.Last.PhysicalMs) : SharedNow.WallMs;
        return WriterId.Next(Self, Store.Writers.NewestOf(family), isShared, bornMs, Prng);
    }
}
