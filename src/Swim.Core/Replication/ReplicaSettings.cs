using Swim.Core.Cells;
using Swim.Core.Membership;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication.Packs;
using Swim.Core.Replication.Writers;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>What a node's state core is told once.</summary>
/// <param name="Self">This node.</param>
/// <param name="ClusterId">Seeds the ring.</param>
/// <param name="Replicas">R, the home owners of a bucket; at least 1, or <see cref="AllMembers"/>.</param>
public sealed record ReplicaSettings(NodeId Self, ulong ClusterId, int Replicas = 3)
{
    /// <summary>Buckets with more owners than this spread their writes by gossip instead of by a push to each: 5.</summary>
    public const int PushedOwnersMax = 5;

    /// <summary>As <see cref="Replicas"/>: every member is a home owner of every bucket.</summary>
    public const int AllMembers = int.MaxValue;

    /// <summary>The default of <see cref="BacklogMax"/>.</summary>
    public const int UsualBacklogMax = 500_000;

    /// <summary>The default of <see cref="Aging"/>.</summary>
    public static readonly TimeSpan UsualAging = TimeSpan.FromMinutes(1);

    /// <summary>Time between two rounds of gossip while there is news: 3 ms.</summary>
    public TimeSpan GossipPeriod { get; init; } = TimeSpan.FromMilliseconds(3);

    /// <summary>When the ring follows the members.</summary>
    public RingSettings Ring { get; init; } = new();

    /// <summary>How long workflows are kept.</summary>
    public ForgettingOptions Forgetting { get; init; } = new();

    /// <summary>When ended workflows go into history files. Null, the default: never, so the host needs no threads for them.</summary>
    public SealingOptions? Sealing { get; init; }

    /// <summary>A task that waits rises by one priority after each such time: 1 minute.</summary>
    public TimeSpan Aging { get; init; } = UsualAging;

    /// <summary>A planner with so many tasks that have not started refuses submissions: 500,000.</summary>
    public int BacklogMax { get; init; } = UsualBacklogMax;

    /// <summary>The memory that this node may use, in bytes. Default: any amount.</summary>
    public long MemoryBytes { get; init; } = MemoryShares.Unbounded;

    /// <summary>The top-level workflows and schedules that are set aside, since they have stopped this node. Default none.</summary>
    public IReadOnlyList<WorkflowId> Offenders { get; init; } = [];

    /// <summary>The members that this node remembers from before its start. Default none.</summary>
    internal IReadOnlyList<NodeId> KnownMembers { get; init; } = [];

    /// <summary>True where an earlier start found old work without an origin. <see cref="KnownMembers"/> are then those of that start.</summary>
    internal bool OwesOrigin { get; init; }

    /// <summary>The language level that this node understands. Only tests and the simulator have another than this program's.</summary>
    internal int Level { get; init; } = LanguageLevel.Spoken;

    /// <summary>The ticks of a cron expression in a time zone; null where this node cannot tell. Default: only fixed periods.</summary>
    public Func<string, string, Timetable?> TimetableOf { get; init; } = static (cron, _) => Timetables.Every(cron);

    /// <summary>The same with what the host knows of the zone. Default: the ticks of <see cref="TimetableOf"/>.</summary>
    public Func<string, string, ScheduleTicks?> TicksOf
    {
        get => field ?? ((cron, zone) => TimetableOf(cron, zone) is { } next ? new ScheduleTicks(next) { Zone = zone } : null);
        init;
    }

    /// <summary>Writers of a context with which it is full: 64. Only tests and the simulator have fewer.</summary>
    internal int WritersFull { get; init; } = WriterCap.Full;

    /// <summary>Writers of a context from which on those that were given up go at once, three quarters of <see cref="WritersFull"/>: 48.</summary>
    internal int WritersMany => WritersFull * 3 / 4;

    /// <summary>A command goes to the next owner after so long without an answer: 250 ms.</summary>
    public TimeSpan ForwardTimeout { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Most members that a cluster remembers, dead or not: 5,000, as <see cref="SwimOptions.MembersMax"/>.</summary>
    public int MembersMax { get; init; } = new SwimOptions().MembersMax;

    /// <summary>A dead member at whose address another node runs keeps its place for so long: 1 hour.</summary>
    public TimeSpan ReplacedKept { get; init; } = TimeSpan.FromHours(1);

    /// <summary>A command that no owner answers is refused after so long: 5 s.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A list is answered after so long with what came: 2 s. Longer than <see cref="ReadyTimeout"/>, so that a node that joins leaves no gap.</summary>
    public TimeSpan ListTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>A submission is answered after so long with the level reached: 1 s. As long, a new end waits to be shown until it is durable enough.</summary>
    public TimeSpan AckTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>An attempt with the votes of most home owners ends by itself after so long without new ones: 10 s.</summary>
    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>An attempt whose executor has not answered for so long, asked again and again, is lost: 1 minute.</summary>
    public TimeSpan AnswerPatience { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>An executor is asked after an attempt when it gave no sign of it for so long: 1.5 s.</summary>
    public TimeSpan DispatchResend { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>An owner that starts or returns plans after a repair exchange with the others, or after so long without one: 1 s.</summary>
    public TimeSpan ReadyTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Mean time between repair exchanges with a peer chosen at random: 1.5 s, jittered by a third.</summary>
    public TimeSpan RepairPeriod { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>A push that is not acknowledged for so long is mended by a repair exchange of its bucket: 500 ms.</summary>
    public TimeSpan PushTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>A planner looks at a wait again after this time at the latest: its deadline is wall time, which may be set.</summary>
    internal TimeSpan SleepMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How many timers or workflows a turn takes of work that grows with the backlog. Cheaper passes take a multiple.</summary>
    internal int StepWorkflows { get; init; } = 128;

    /// <summary>True: until it is settled, the node opens the exchanges that this needs, and does not wait for their turn. Default false.</summary>
    public bool HastensSettling { get; init; }

    /// <summary>True if a client is told that a key or schedule doesn't exist only when a majority of its owners agree.</summary>
    internal bool StrictLookups { get; init; }

    /// <summary>True: the planner tells of each attempt and workflow that ends, for a trace. Default false.</summary>
    public bool TellsOfSpans { get; init; }
}
