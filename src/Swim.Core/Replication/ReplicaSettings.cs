using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Specifies the settings of a node's state core, the deterministic part that stores, replicates and plans workflows. They don't change
/// while the node runs.
/// </summary>
/// <param name="Self">The ID of this node.</param>
/// <param name="ClusterId">The cluster ID, which seeds the ring.</param>
/// <param name="Replicas">
/// The number of home owners of each bucket, which are the nodes that normally store it. It must be at least 1, or
/// <see cref="AllMembers"/>.
/// </param>
internal sealed record ReplicaSettings(NodeId Self, ulong ClusterId, int Replicas = 3)
{
    /// <summary>The maximum number of owners to which writes are pushed directly. With more owners, writes spread by gossip.</summary>
    public const int PushedOwnersMax = 5;

    /// <summary>The value of <see cref="Replicas"/> that makes every member a home owner of every bucket.</summary>
    public const int AllMembers = int.MaxValue;

    /// <summary>The default of <see cref="BacklogMax"/>.</summary>
    public const int UsualBacklogMax = 500_000;

    /// <summary>The default of <see cref="Aging"/>.</summary>
    public static readonly TimeSpan UsualAging = TimeSpan.FromMinutes(1);

    /// <summary>Gets the interval between gossip rounds while there are writes to spread. The default is 3 ms.</summary>
    public TimeSpan GossipPeriod { get; init; } = TimeSpan.FromMilliseconds(3);

    /// <summary>Gets the settings that delay changes to the hash ring.</summary>
    public RingSettings Ring { get; init; } = new();

    /// <summary>Gets the options that determine how long workflows and tombstones are kept.</summary>
    public ForgettingOptions Forgetting { get; init; } = new();

    /// <summary>
    /// Gets the options for archiving finished workflows to history files. The default, null, turns archiving off, so the host needs no
    /// threads for it.
    /// </summary>
    public SealingOptions? Sealing { get; init; }

    /// <summary>Gets the waiting time after which a task rises by one priority. The default is 1 minute.</summary>
    public TimeSpan Aging { get; init; } = UsualAging;

    /// <summary>Gets the number of unstarted tasks at which a planner rejects submissions. The default is 500,000.</summary>
    public int BacklogMax { get; init; } = UsualBacklogMax;

    /// <summary>Gets the memory that this node may use, in bytes. The default is unlimited.</summary>
    public long MemoryBytes { get; init; } = MemoryShares.Unbounded;

    /// <summary>
    /// Gets the top-level workflows and schedules that are quarantined because they have hung or crashed this node. The default is none.
    /// </summary>
    public IReadOnlyList<WorkflowId> Offenders { get; init; } = [];

    /// <summary>The members that this node saved before it restarted. The default is none.</summary>
    internal IReadOnlyList<NodeId> KnownMembers { get; init; } = [];

    /// <summary>
    /// True if an earlier start found old work but no origin cell, which is the record of the cluster's members that <c>OriginWriter</c>
    /// writes. <see cref="KnownMembers"/> then lists the members from that start.
    /// </summary>
    internal bool HasPendingOrigin { get; init; }

    /// <summary>The language level that this node supports. Only tests and the simulator change it.</summary>
    internal int Level { get; init; } = ClusterVersion.Latest;

    /// <summary>False only in tests, to produce data without a cluster origin, as releases before 0.5 stored it.</summary>
    internal bool WritesOrigins { get; init; } = true;

    /// <summary>
    /// The settings for raising the cluster's language level automatically. With the default, null, only commands raise the level.
    /// </summary>
    internal LevelRaising? LevelRaising { get; init; }

    /// <summary>
    /// Gets a function that returns the occurrences of a cron expression in a time zone, or null if this node can't evaluate them. The
    /// default supports only fixed intervals.
    /// </summary>
    public Func<string, string, Timetable?> TimetableOf { get; init; } = static (cron, _) => Timetables.Every(cron);

    /// <summary>
    /// Gets a function like <see cref="TimetableOf"/> whose result also has the host's information about the time zone. The default uses
    /// only <c>TimetableOf</c>.
    /// </summary>
    public Func<string, string, ScheduleTicks?> TicksOf
    {
        get => field ?? ((cron, zone) => TimetableOf(cron, zone) is { } next ? new ScheduleTicks(next) { Zone = zone } : null);
        init;
    }

    /// <summary>
    /// The number of writer IDs at which a bucket's causal context, its record of the writes seen from each writer, is full. It is 64, and
    /// only tests and the simulator lower it.
    /// </summary>
    internal int WritersLimit { get; init; } = WriterCap.DefaultLimit;

    /// <summary>
    /// The number of writer IDs at which superseded IDs are retired immediately: three quarters of <see cref="WritersLimit"/>, normally 48.
    /// </summary>
    internal int WritersHighWatermark => WritersLimit * 3 / 4;

    /// <summary>Gets the time without a response after which a command is forwarded to the next owner. The default is 250 ms.</summary>
    public TimeSpan ForwardTimeout { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Gets the maximum number of members, including dead members, that a cluster remembers. The default is 5,000, like
    /// <see cref="SwimOptions.MembersMax"/>.
    /// </summary>
    public int MembersMax { get; init; } = new SwimOptions().MembersMax;

    /// <summary>Gets the time after which a dead member is removed if another node runs at its address. The default is 1 hour.</summary>
    public TimeSpan ReplacedKept { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Gets the time after which a command is rejected if no owner responds. The default is 5 seconds.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets the time after which a list request returns the results received so far. It is longer than <see cref="ReadyTimeout"/>, so that
    /// a joining node leaves no gap. The default is 2 seconds.
    /// </summary>
    public TimeSpan ListTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets the time after which a submission is answered with the durability level reached so far. It is also the maximum time that a
    /// workflow's final state stays hidden while it isn't durable enough. The default is 1 second.
    /// </summary>
    public TimeSpan AckTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets the duration of a lease. An attempt that needs the votes of a majority of home owners stops by itself if they aren't renewed
    /// within this time. The default is 10 seconds.
    /// </summary>
    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets the time after which an attempt is lost if its executor hasn't responded to repeated requests. The default is 1 minute.
    /// </summary>
    public TimeSpan AnswerTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Gets the time without a sign of an attempt after which the planner contacts its executor again. The default is 1.5 seconds.
    /// </summary>
    public TimeSpan DispatchResend { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>
    /// Gets the time that a starting or returning owner waits for a repair exchange with its peers before it plans anyway. The default is 1
    /// second.
    /// </summary>
    public TimeSpan ReadyTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets the average interval between background repair exchanges. Each interval varies by up to a third. The default is 1.5 seconds.
    /// </summary>
    public TimeSpan RepairPeriod { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>Gets the time after which an unacknowledged push triggers a repair of its bucket. The default is 500 ms.</summary>
    public TimeSpan PushTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The maximum time before a planner checks a wait again. Deadlines are wall-clock times, and the clock may be changed.
    /// </summary>
    internal TimeSpan SleepMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// True if a task that keeps losing its executor fails as POISONED. Only a host that causes the crashes itself turns this off.
    /// </summary>
    internal bool BlamesTasksForCrashes { get; init; } = true;

    /// <summary>
    /// The number of timers or workflows that one turn processes when the work grows with the backlog. Cheaper passes take a multiple of
    /// it.
    /// </summary>
    internal int WorkflowsPerStep { get; init; } = 128;

    /// <summary>
    /// Gets a value indicating whether a starting node opens the repair exchanges that a rollout waits for immediately, instead of in their
    /// regular order. The default is false.
    /// </summary>
    public bool SettlesEarly { get; init; }

    /// <summary>
    /// How long a node without a majority holds back irreversible decisions. Zero turns quorum checks off, and
    /// <c>TimeSpan.MaxValue</c> sets no limit. The default, null, sets none either.
    /// </summary>
    internal TimeSpan? DecideAloneAfter { get; init; }

    /// <summary>
    /// Gets a value indicating whether the planner reports each finished attempt and workflow for tracing. The default is false.
    /// </summary>
    public bool TellsOfSpans { get; init; }

    /// <summary>True if the planner reports the events that the host counts for the dashboard's statistics.</summary>
    internal bool ReportsStatistics { get; init; }
}
