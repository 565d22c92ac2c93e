using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// What a cell holds. The two highest bits name its merge, so that a node merges, keeps and forwards kinds it does not know.
/// </summary>
public enum CellKind : byte
{
    /// <summary>Register of which the earliest write stands: the canonical definition, input, namespace and key. One per workflow.</summary>
    Definition = 0x01,

    /// <summary>Max register: the written phase of the workflow. One per workflow.</summary>
    Phase = 0x02,

    /// <summary>
    /// Register: the time zone of the schedule that started the workflow. At most one. Sorts before the plan, so that repair never makes
    /// a run complete without it.
    /// </summary>
    RunZone = 0x03,

    /// <summary>Register that stands for a whole workflow that was collected: beats every other cell of it. One per workflow (docs/internals/state.md).</summary>
    Tombstone = 0x04,

    /// <summary>Max register, in the system bucket: a member that was removed. Subkey (node, its boot epoch).</summary>
    MemberRemoved = 0x05,

    /// <summary>Max register, in the system bucket: the cluster uses that language level. Subkey (level): the highest counts.</summary>
    LevelRaised = 0x06,

    /// <summary>
    /// Register, of workflows that need a language level above 0: the plan that the document was compiled to, empty where that is the
    /// document itself. One per workflow.
    /// </summary>
    Plan = 0x07,

    /// <summary>Register: the trace that the submitter was in. At most one per workflow.</summary>
    Trace = 0x08,

    /// <summary>Register: where the next attempt of a task may continue. Subkey (task, generation).</summary>
    TaskCheckpoint = 0x09,

    /// <summary>Register: a page of an attempt's log. Subkey (task, generation and attempt, place in the ring of pages).</summary>
    LogPage = 0x0A,

    /// <summary>Register: whose child a workflow is, and what it was given. One per child.</summary>
    Lineage = 0x0B,

    /// <summary>
    /// Register: a task was retried by hand. Subkey (task, generation, generations of its key and of the successes that count). Sorts
    /// before the status, so that repair never brings the new generation without its key.
    /// </summary>
    Reopened = 0x0C,

    /// <summary>Register: whether a top-level workflow is paused. At most one.</summary>
    Paused = 0x0D,

    /// <summary>Register: what a schedule submits and when; an empty list once it is deleted. One per schedule.</summary>
    Schedule = 0x0E,

    /// <summary>Register: how far a schedule has come. One per schedule, and copies with subkey (rank of the owner).</summary>
    ScheduleProgress = 0x0F,

    /// <summary>Register: who submitted the workflow, with what grants. At most one per workflow.</summary>
    Submitter = 0x10,

    /// <summary>Register: who cancelled the workflow. At most one per workflow.</summary>
    Canceller = 0x11,

    /// <summary>Register, in the system bucket: a token that is refused. Subkey (its ID).</summary>
    TokenRevoked = 0x12,

    /// <summary>Register, in the system bucket: the limits of a namespace. Subkey (hash of its name).</summary>
    NamespaceLimits = 0x18,

    /// <summary>Register: the past ticks that a schedule is to run. At most one per schedule.</summary>
    Backfill = 0x19,

    /// <summary>Register: a triggered run that counts for a schedule's overlap policy; zero for none. Subkey (place).</summary>
    TriggeredRun = 0x1A,

    /// <summary>Register, of a top-level workflow: whether an element that is a saga stays or rolls back. Subkey (saga).</summary>
    SagaVerdict = 0x1B,

    /// <summary>Register, in the system bucket: the votes for a centre that a member has given and taken back. Subkey (voter).</summary>
    Votes = 0x1C,

    /// <summary>Register, in the system bucket: whether the cluster is paused, as it is after a restore. At most one.</summary>
    ClusterPaused = 0x1D,

    /// <summary>Register, in the system bucket: a cluster has stored work by itself. Subkey (the member that wrote it).</summary>
    ClusterOrigin = 0x1E,

    /// <summary>Register, in the system bucket: when clusters with separate origins became one. Subkey (how many origins).</summary>
    ClustersJoined = 0x1F,

    /// <summary>Register: the latest call with its key that was skipped in its favour. At most one per workflow.</summary>
    SkippedCall = 0x20,

    /// <summary>Register, of a continuation: what it has last seen of the workflow that it waits for. At most one.</summary>
    AwaitedParent = 0x21,

    /// <summary>Max register, of a workflow method's run: the last entry that a planner has found firm. Subkey (term, writer).</summary>
    FirmEntry = 0x22,

    /// <summary>Register, in the system bucket: the pause of a pool or handler. Subkey (hash of namespace, hash of name).</summary>
    PoolPaused = 0x23,

    /// <summary>Register, of a schedule: its newest run, including manual runs.</summary>
    LastRun = 0x24,

    /// <summary>Max register, of a workflow method's run: a later run of its chain. Subkey (0 for the next, 1 for the newest).</summary>
    Successor = 0x25,

    /// <summary>Status lattice: where a task stands. Subkey (task).</summary>
    Status = 0x41,

    /// <summary>Presence, never removed: an attempt that ended without a result. Subkey (task, generation and attempt, executor).</summary>
    AttemptEnd = 0x81,

    /// <summary>Presence with a dot: a result. Subkey (task, writer, seq). At most <see cref="ResultValue.PerTaskMax"/> per task.</summary>
    Result = 0x82,

    /// <summary>Presence: the results of other tasks that an attempt was given. Subkey (task, generation and attempt, hash of token and executor).</summary>
    Inputs = 0x83,

    /// <summary>Presence: an attempt that succeeded where a success was known already. Subkey (task, generation and attempt, executor).</summary>
    Duplicate = 0x84,

    /// <summary>Presence; a later write may be empty: the end of what a program wrote. Subkey (task, generation and attempt, executor).</summary>
    OutputTail = 0x85,

    /// <summary>Presence: an end without a result that another end took the place of. Subkey (task, generation and attempt, executor).</summary>
    Displaced = 0x86,

    /// <summary>Presence: the home of a task that another node took. Subkey (task, generation and attempt, executor).</summary>
    Stolen = 0x87,

    /// <summary>Presence: an event that was sent to a top-level workflow. Subkey (hash of name, hash of ID, stamp).</summary>
    Event = 0x88,

    /// <summary>Presence: a phase that the workflow entered. Subkey (generation, phase, cause): the greatest counts.</summary>
    PhaseEntered = 0x89,

    /// <summary>Presence, gone only with its workflow: a part of a <see cref="Blob"/>. Subkey (hash, hash, number of the part).</summary>
    Chunk = 0x8A,

    /// <summary>Presence: a task's condition is false for certain values. Subkey (task, hash of what the condition reads).</summary>
    ConditionFalse = 0x8B,

    /// <summary>Presence, of a top-level workflow: an event met a wait. Subkey (path of the wait, inverted stamp, round).</summary>
    EventUsed = 0x8C,

    /// <summary>Presence, of a top-level workflow: what somebody did by hand. Subkey (hash of the request's ID).</summary>
    Intervention = 0x8D,

    /// <summary>
    /// Presence: an attempt succeeded and its task went on, with a round or a child. Subkey (task, generation and attempt, executor).
    /// </summary>
    AttemptPassed = 0x8E,

    /// <summary>
    /// Presence, of a top-level workflow: a fact about an effect or its undo. Subkey (saga, effect's key, hash of the fact).
    /// </summary>
    Effect = 0x8F,

    /// <summary>
    /// Presence, of a top-level workflow: the rollback of an element cannot be called off any more. Subkey (saga, cause).
    /// </summary>
    RollbackBegun = 0x90,

    /// <summary>Presence, of a continuation: it waits for its parent no longer. At most one.</summary>
    Released = 0x91,

    /// <summary>Presence: the job that reports the workflow's failure is stored. Subkey (generation of the workflow).</summary>
    FailureReported = 0x92,

    /// <summary>Presence, of a workflow method's run: a planner has asked to decide for it. Subkey (round, planner).</summary>
    Term = 0x93,

    /// <summary>Presence, of a workflow method's run: an entry of its journal. Subkey (number, ID).</summary>
    JournalEntry = 0x94,

    /// <summary>Presence, of a workflow method's run: it is to end without its code. Subkey (generation, 1 if a fork was known).</summary>
    ForcedCancel = 0x95,

    /// <summary>Presence, of a top-level workflow: the history of a method in its tree has forked. Subkey (ID of that child).</summary>
    ChildForked = 0x96,
}

/// <summary>How two values of one cell become one.</summary>
public enum CellMerge : byte
{
    /// <summary>The later stamp wins.</summary>
    Register = 0,

    /// <summary>The order of <see cref="TaskStatus"/>.</summary>
    Status = 1,

    /// <summary>An element of a set: there or removed. Equal keys are equal elements.</summary>
    Presence = 2,
}

/// <summary>The place of a cell within its workflow and kind; unused numbers are zero.</summary>
public readonly record struct Subkey(ulong A, ulong B = 0, ulong C = 0) : IComparable<Subkey>
{
    /// <summary>Orders by A, B, C.</summary>
    public int CompareTo(Subkey other)
    {
        var order = A.CompareTo(other.A);
        if (order == 0) order = B.CompareTo(other.B);
        return order != 0 ? order : C.CompareTo(other.C);
    }

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <(Subkey left, Subkey right) => left.CompareTo(right) < 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >(Subkey left, Subkey right) => left.CompareTo(right) > 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <=(Subkey left, Subkey right) => left.CompareTo(right) <= 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >=(Subkey left, Subkey right) => left.CompareTo(right) >= 0;
}

/// <summary>The identity of a cell. Its bucket follows from the workflow's place.</summary>
public readonly record struct CellKey(WorkflowId Workflow, CellKind Kind, Subkey Subkey) : IComparable<CellKey>
{
    /// <summary>How two values under this key merge.</summary>
    public CellMerge Merge => (CellMerge)((byte)Kind >> 6);

    /// <summary>A hash of the key, the same on every node.</summary>
    public ulong Hash
    {
        get
        {
            var place = StableHash.Of(Workflow.Place, Workflow.Content, (ulong)Kind);
            return StableHash.Of(StableHash.Of(Subkey.A, Subkey.B, place), Subkey.C, place);
        }
    }

    /// <summary>Orders by workflow, kind, subkey.</summary>
    public int CompareTo(CellKey other)
    {
        var order = Workflow.CompareTo(other.Workflow);
        if (order == 0) order = (byte)Kind - (byte)other.Kind;
        return order != 0 ? order : Subkey.CompareTo(other.Subkey);
    }

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <(CellKey left, CellKey right) => left.CompareTo(right) < 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >(CellKey left, CellKey right) => left.CompareTo(right) > 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <=(CellKey left, CellKey right) => left.CompareTo(right) <= 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >=(CellKey left, CellKey right) => left.CompareTo(right) >= 0;
}
