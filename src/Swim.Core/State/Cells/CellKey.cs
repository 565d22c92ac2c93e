using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Identifies what a cell (a replicated value of a workflow) holds. The two highest bits select the merge rule, so a node can merge, store
/// and forward kinds that a later version has added.
/// </summary>
/// <remarks>
/// A register holds one value, and the latest write wins unless its description says otherwise. In a max register, the greatest value
/// counts. A set element records a fact, and sets merge by union. The subkey distinguishes several cells of the same kind in one workflow.
/// For the payload formats, see docs/internals/protocol.md.
/// <para>The descriptions use these terms:</para>
/// <list type="bullet">
/// <item>The system bucket holds cluster-wide state.</item>
/// <item>A generation counts how often a finished task or workflow has been reopened, for example by a manual retry.</item>
/// <item>A continuation is a job that starts after another workflow, its parent, has finished.</item>
/// <item>A saga is a group of tasks whose effects are compensated if the group fails.</item>
/// <item>A workflow method is a workflow written as code, which is replayed from a journal. Its history has forked if conflicting versions
/// of that journal were committed.</item>
/// </list>
/// </remarks>
internal enum CellKind : byte
{
    /// <summary>
    /// A register with the workflow's canonical definition, input, namespace and key. The earliest write wins. Each workflow has one.
    /// </summary>
    Definition = 0x01,

    /// <summary>
    /// A register with the workflow's stored phase, which counts only if there is no <c>PhaseEntered</c> cell. A workflow has at most one.
    /// </summary>
    Phase = 0x02,

    /// <summary>
    /// A register with the time zone of the schedule that started the workflow. A workflow has at most one. It sorts before the plan, so
    /// that repair never delivers a complete submission without it.
    /// </summary>
    RunZone = 0x03,

    /// <summary>A register that marks the workflow as deleted, and overrides all of its other cells. See docs/internals/state.md.</summary>
    Tombstone = 0x04,

    /// <summary>A max register in the system bucket that records the removal of a member. The subkey is (node, epoch).</summary>
    MemberRemoved = 0x05,

    /// <summary>
    /// A max register in the system bucket that records that the cluster uses a language level. The subkey is the level, and the highest
    /// level counts.
    /// </summary>
    LevelRaised = 0x06,

    /// <summary>
    /// A register with the plan to which the document was compiled. It is empty if the plan equals the document. Only workflows above
    /// language level 0 have one.
    /// </summary>
    Plan = 0x07,

    /// <summary>A register with the submitter's trace context. A workflow has at most one.</summary>
    Trace = 0x08,

    /// <summary>A register with the checkpoint from which a task's next attempt can resume. The subkey is (task, generation).</summary>
    TaskCheckpoint = 0x09,

    /// <summary>
    /// A register with one page of an attempt's log. The subkey is (task, generation and attempt, index in the ring buffer of pages).
    /// </summary>
    LogPage = 0x0A,

    /// <summary>A register with a child workflow's parent, and the outcomes that the parent passed to it. Each child has one.</summary>
    Lineage = 0x0B,

    /// <summary>
    /// A register that records a manual retry of a task. The subkey is (task, generation, generations of its idempotency key and of the
    /// first success that counts). It sorts before the status, so that repair never delivers the new generation without its idempotency
    /// key.
    /// </summary>
    Reopened = 0x0C,

    /// <summary>A register that says whether a top-level workflow is paused. A workflow has at most one.</summary>
    Paused = 0x0D,

    /// <summary>A register with what a schedule submits and when. The payload is an empty array once the schedule is deleted.</summary>
    Schedule = 0x0E,

    /// <summary>
    /// A register with a schedule's progress through its occurrences. Each schedule has one, plus copies whose subkey is the rank of an
    /// owner.
    /// </summary>
    ScheduleProgress = 0x0F,

    /// <summary>A register with the identity and grants of the submitter. A workflow has at most one.</summary>
    Submitter = 0x10,

    /// <summary>A register with the identity of the caller that cancelled the workflow. A workflow has at most one.</summary>
    Canceller = 0x11,

    /// <summary>A register in the system bucket that records a revoked token. The subkey is the token's ID.</summary>
    TokenRevoked = 0x12,

    /// <summary>A register in the system bucket with the limits of a namespace. The subkey is the hash of the namespace's name.</summary>
    NamespaceLimits = 0x18,

    /// <summary>A register with the range of past occurrences that a schedule must still run. A schedule has at most one.</summary>
    Backfill = 0x19,

    /// <summary>
    /// A register with a manually triggered run that counts for a schedule's overlap policy, or zero for none. The subkey is an index from
    /// 0 to 15.
    /// </summary>
    TriggeredRun = 0x1A,

    /// <summary>
    /// A register of a top-level workflow that says whether a nested saga is kept or rolled back. The subkey is the saga.
    /// </summary>
    SagaVerdict = 0x1B,

    /// <summary>
    /// A register in the system bucket with the votes for a central scheduler that one member has cast and withdrawn. The subkey is the
    /// voter.
    /// </summary>
    Votes = 0x1C,

    /// <summary>A register in the system bucket that says whether the whole cluster is paused, as it is after a restore.</summary>
    ClusterPaused = 0x1D,

    /// <summary>
    /// A register in the system bucket that records that a cluster has stored work on its own, so that a later join with another cluster
    /// can be detected. The subkey is the member that wrote it.
    /// </summary>
    ClusterOrigin = 0x1E,

    /// <summary>
    /// A register in the system bucket with the time at which separate clusters joined. The subkey is the number of origins.
    /// </summary>
    ClustersJoined = 0x1F,

    /// <summary>
    /// A register with the latest submission that was skipped because this workflow held its job key. From level 7, further
    /// subkeys track the calls that a minority has skipped (see <c>HeldSkips</c>).
    /// </summary>
    SkippedCall = 0x20,

    /// <summary>
    /// A register with the last state that a continuation has seen of the workflow that it waits for. A workflow has at most one.
    /// </summary>
    AwaitedParent = 0x21,

    /// <summary>
    /// A max register with the last journal entry of a workflow method's run that a planner has found committed (confirmed by a quorum).
    /// The subkey is (term, writer).
    /// </summary>
    CommitMarker = 0x22,

    /// <summary>
    /// A register in the system bucket with the pause of a pool or handler. The subkey is (hash of namespace, hash of name).
    /// </summary>
    PoolPaused = 0x23,

    /// <summary>A register with a schedule's newest run, including manual runs.</summary>
    LastRun = 0x24,

    /// <summary>
    /// A max register that links a workflow method's run to a later run that it has continued as. The subkey is 0 for the next run and 1
    /// for the newest.
    /// </summary>
    Successor = 0x25,

    /// <summary>
    /// A register in the system bucket with the running time for which all members have supported a language level that the cluster doesn't
    /// use yet. The subkey is the level.
    /// </summary>
    LevelCountdown = 0x26,

    /// <summary>
    /// A register of a top-level workflow with a node's proposal to claim an attempt of an <c>at_most_once</c> task in its tree. The subkey
    /// is (the task or a hash of its path, generation and attempt, hash of the proposer and the task's workflow).
    /// </summary>
    ClaimProposal = 0x27,

    /// <summary>
    /// A register of a workflow method's run with the progress of a message that it sends. The subkey is (the step's key, and the round and
    /// planner of the term in which it was written).
    /// </summary>
    Delivery = 0x28,

    /// <summary>A register of a workflow method's run with event IDs that its earlier runs have received. The subkey is the page.</summary>
    RecentEventIds = 0x29,

    /// <summary>A register in the system bucket that says that a node has started without data. The subkey is its language level.</summary>
    NewCluster = 0x2A,

    /// <summary>
    /// A register with the options of the latest call that was acknowledged while the workflow's plain key was undecided. With the subkey
    /// (1, both parts of the call ID), it records that a planner has settled that call after a cancellation. It then has the ID of the job
    /// that runs for the call, or zero.
    /// </summary>
    UnconfirmedCall = 0x2F,

    /// <summary>A register of a top-level workflow with its planner's <see cref="IdleMark"/>. A workflow has at most one.</summary>
    Idle = 0x3D,

    /// <summary>The status of a task, which merges in the order of <see cref="TaskStatus"/>. The subkey is the task.</summary>
    Status = 0x41,

    /// <summary>
    /// A set element for an attempt that finished without a result. The subkey is (task, generation and attempt, executor).
    /// </summary>
    AttemptEnd = 0x81,

    /// <summary>
    /// A set element with one result of a task, tagged with its dot. The subkey is (task, writer, sequence number). A task keeps at most
    /// <see cref="ResultValue.PerTaskMax"/> results.
    /// </summary>
    Result = 0x82,

    /// <summary>
    /// A set element with the results of other tasks that an attempt received. The subkey is (task, generation and attempt, hash of token
    /// and executor).
    /// </summary>
    Inputs = 0x83,

    /// <summary>
    /// A set element for an attempt that succeeded when its task had already succeeded. The subkey is (task, generation and attempt,
    /// executor).
    /// </summary>
    Duplicate = 0x84,

    /// <summary>
    /// A set element with the end of a program's output, which a later write can empty. The subkey is (task, generation and attempt,
    /// executor).
    /// </summary>
    OutputTail = 0x85,

    /// <summary>
    /// A set element for an unsuccessful outcome that another outcome replaced. The subkey is (task, generation and attempt, executor).
    /// </summary>
    Displaced = 0x86,

    /// <summary>
    /// A set element with the preferred (home) node of a task that another node ran instead. The subkey is (task, generation and attempt,
    /// executor).
    /// </summary>
    Stolen = 0x87,

    /// <summary>
    /// A set element with a signal that was sent to a top-level workflow. The subkey is (hash of name, hash of ID, timestamp).
    /// </summary>
    Event = 0x88,

    /// <summary>
    /// A set element for a phase that the workflow has entered. The subkey is (generation, phase, cause), and the greatest subkey counts.
    /// </summary>
    PhaseEntered = 0x89,

    /// <summary>
    /// A set element with one part of a <see cref="Blob"/>. It is normally removed only with its workflow. The subkey is (both halves of
    /// the hash, index of the part).
    /// </summary>
    Chunk = 0x8A,

    /// <summary>
    /// A set element that records that a task's condition is false for certain values. The subkey is (task, hash of the values that the
    /// condition reads).
    /// </summary>
    ConditionFalse = 0x8B,

    /// <summary>
    /// A set element of a top-level workflow that records that a signal satisfied a wait. The subkey is (path of the wait, inverted
    /// timestamp, round).
    /// </summary>
    EventUsed = 0x8C,

    /// <summary>
    /// A set element of a top-level workflow that records a manual action, such as a retry. The subkey begins with the hash of the
    /// request's ID.
    /// </summary>
    Intervention = 0x8D,

    /// <summary>
    /// A set element for an attempt that succeeded but didn't finish its task, because another round or a child followed. The subkey is
    /// (task, generation and attempt, executor).
    /// </summary>
    AttemptPassed = 0x8E,

    /// <summary>
    /// A set element of a top-level workflow with a fact about a task's effect or its compensation. The subkey is (saga, the effect's
    /// idempotency key, hash of the fact).
    /// </summary>
    Effect = 0x8F,

    /// <summary>
    /// A set element of a top-level workflow that records that a nested saga's rollback can no longer be called off. The subkey is (saga,
    /// cause).
    /// </summary>
    RollbackBegun = 0x90,

    /// <summary>A set element that records that a continuation no longer waits for its parent. A workflow has at most one.</summary>
    Released = 0x91,

    /// <summary>
    /// A set element that records that the job for the workflow's failure handler has been stored. The subkey is the workflow's generation.
    /// </summary>
    FailureReported = 0x92,

    /// <summary>
    /// A set element of a workflow method's run with a Paxos term, in which a planner has asked to lead the run. The subkey is (round,
    /// planner).
    /// </summary>
    Term = 0x93,

    /// <summary>A set element with one entry of the journal of a workflow method's run. The subkey is (number, ID).</summary>
    JournalEntry = 0x94,

    /// <summary>
    /// A set element that records that a workflow method's run must finish without running its code again. The subkey is (generation, 1 if
    /// a fork was known).
    /// </summary>
    ForcedCancel = 0x95,

    /// <summary>
    /// A set element of a top-level workflow that records that the history of a workflow method in its tree has forked. The subkey is that
    /// child's ID.
    /// </summary>
    ChildForked = 0x96,

    /// <summary>
    /// A set element that records that a workflow was given its key. The subkey is 1 if a quorum confirmed that choice, and 0 otherwise.
    /// </summary>
    KeyHeld = 0x97,

    /// <summary>A set element that records that a majority had a workflow as succeeded, with some tasks skipped by a condition.</summary>
    SuccessConfirmed = 0x98,

    /// <summary>
    /// A max register that replaces the cells of a task's older attempts with their counts. The subkey is (task, generation). It sorts
    /// after the status, so that repair never delivers it while the status still names one of those attempts. With the subkey
    /// (task, 0, 1), it replaces the older rounds of <c>until</c>.
    /// </summary>
    DroppedAttempts = 0x99,

    /// <summary>
    /// A set element that records that a workflow was kept at the end of its retention period. The subkey is 1 if it has released its key,
    /// and 0 otherwise.
    /// </summary>
    Kept = 0x9A,

    /// <summary>
    /// A set element in the system bucket with sensitive paths that a worker has declared for a handler. The subkey is the hashes of the
    /// handler's name and of the paths.
    /// </summary>
    HandlerMarks = 0x9B,

    /// <summary>
    /// A set element of a top-level workflow with the winner of a race in its tree, whose losers are compensated. The subkey is (both
    /// halves of the ID of the race's child, element).
    /// </summary>
    RaceWinner = 0xA6,

    /// <summary>
    /// A set element of a workflow method's run that records that a failed signal has its dead letter. The subkey is the wait's step.
    /// </summary>
    SignalReported = 0xA7,

    /// <summary>
    /// A set element of a top-level workflow that marks an effect which a merge has left for an operator. The subkey is (saga, key of the
    /// effect, <c>StrayReason</c>).
    /// </summary>
    StrayEffect = 0xB2,
}

/// <summary>Specifies how two values of the same cell are merged.</summary>
internal enum CellMerge : byte
{
    /// <summary>The value with the later timestamp wins, unless its kind defines another order (see <c>LwwRegister</c>).</summary>
    Register = 0,

    /// <summary>The greater value in the order of <see cref="TaskStatus"/> wins.</summary>
    Status = 1,

    /// <summary>The cell is an element of a set, and is either present or absent. Cells with equal keys are the same element.</summary>
    Presence = 2,
}

/// <summary>
/// Distinguishes the cells of one kind within a workflow. Each <see cref="CellKind"/> defines the meaning of the three numbers, and unused
/// numbers are zero.
/// </summary>
internal readonly record struct Subkey(ulong A, ulong B = 0, ulong C = 0) : IComparable<Subkey>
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

/// <summary>Identifies a cell by its workflow, kind and subkey. The workflow's ID also determines the cell's bucket.</summary>
internal readonly record struct CellKey(WorkflowId Workflow, CellKind Kind, Subkey Subkey) : IComparable<CellKey>
{
    /// <summary>The rule by which two values under this key are merged.</summary>
    public CellMerge Merge => (CellMerge)((byte)Kind >> 6);

    /// <summary>A hash of the key that is the same on every node.</summary>
    public ulong Hash
    {
        get
        {
            var seed = StableHash.Of(Workflow.Place, Workflow.Content, (ulong)Kind);
            return StableHash.Of(StableHash.Of(Subkey.A, Subkey.B, seed), Subkey.C, seed);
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
