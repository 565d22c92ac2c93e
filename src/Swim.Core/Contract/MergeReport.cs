using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Contract;

/// <summary>
/// Reports the conflicts that arose because two parts of the cluster worked on a workflow at once, either during a partition or while a
/// node was mistaken for dead. If a task finished twice, one outcome wins the merge and replaces the other. The report is derived only from
/// the workflow's replicated state, so equal replicas produce the same report.
/// </summary>
/// <param name="Tasks">The tasks that had more than one outcome, ordered by task and generation.</param>
/// <param name="Consumers">The attempts that received a result that was later replaced, ordered by task, generation and attempt.</param>
/// <param name="SupersededBy">
/// The workflow that kept the idempotency key, if two workflows were submitted with it. It is null otherwise.
/// </param>
/// <param name="LatestUnixMs">
/// The time of the latest reported task run, or of the cancellation that gave up the key. The cluster merged after this time.
/// </param>
/// <param name="TaskCount">The total number of affected tasks, even if <see cref="Tasks"/> is truncated.</param>
/// <param name="ConsumerCount">The total number of affected attempts, even if <see cref="Consumers"/> is truncated.</param>
internal sealed record MergeReport(
    IReadOnlyList<TaskMerge> Tasks, IReadOnlyList<FedConsumer> Consumers, WorkflowId? SupersededBy, long LatestUnixMs, int TaskCount,
    int ConsumerCount)
{
    /// <summary>The maximum number of tasks, and of attempts, that are reported in the view of one workflow.</summary>
    public const int ShownMax = 1_000;

    /// <summary>The maximum number of tasks, and of attempts, that are reported for a workflow in a list.</summary>
    public const int ListedMax = 10;

    /// <summary>The maximum number of inputs that are listed for one attempt, and of runs that are listed for one task.</summary>
    public const int NamedMax = 16;

    /// <summary>True if there is nothing to report.</summary>
    public bool IsEmpty => TaskCount == 0 && ConsumerCount == 0 && SupersededBy is null && Fork is null;

    /// <summary>
    /// The conflicting branches, if the journal (the replay log) of a workflow method has split in two. It is null otherwise.
    /// </summary>
    internal ForkReport? Fork { get; init; }

    /// <summary>Returns the report with each list truncated to <c>max</c> entries. The total counts don't change.</summary>
    public MergeReport Cut(int max) => Tasks.Count <= max && Consumers.Count <= max && Fork is null
        ? this
        : this with { Tasks = [.. Tasks.Take(max)], Consumers = [.. Consumers.Take(max)], Fork = Fork?.Truncate(max) };
}

/// <summary>
/// Describes a task that finished more than once in one generation, or whose outcome replaced the outcomes of earlier generations.
/// </summary>
/// <param name="Task">The task's name within the workflow.</param>
/// <param name="Generation">The task's generation, which counts how often it was reopened.</param>
/// <param name="Why">The reason why the first entry of <c>Runs</c> wins over the second.</param>
/// <param name="IsSameResult">True if all successful runs returned the same result.</param>
/// <param name="Runs">At least two runs, in order of precedence. The first is the winner.</param>
internal sealed record TaskMerge(string Task, int Generation, WinReason Why, bool IsSameResult, IReadOnlyList<TaskRun> Runs);

/// <summary>Describes one of the competing runs of a task.</summary>
/// <param name="Attempt">The attempt number within the generation, starting at 1.</param>
/// <param name="Executor">The node that ran the attempt.</param>
/// <param name="CommittedBy">The owner that stored the outcome.</param>
/// <param name="Timestamp">The time at which the outcome was stored, by that owner's clock.</param>
/// <param name="IsSuccess">True if the attempt succeeded.</param>
/// <param name="ResultHash">A hash of the result, or 0 if the attempt failed.</param>
/// <param name="ErrorCode">The error code, or an empty string if the attempt succeeded.</param>
internal sealed record TaskRun(
    int Attempt, NodeId Executor, NodeId CommittedBy, HlcTimestamp Timestamp, bool IsSuccess, ulong ResultHash, string ErrorCode)
{
    /// <summary>The task's preferred (home) node, if another node ran it instead. It is <c>NodeId.None</c> otherwise.</summary>
    public NodeId StolenFrom { get; init; }
}

/// <summary>
/// The reason why one run of a task wins over another. The criteria are compared in this order, and the first difference decides.
/// </summary>
internal enum WinReason : byte
{
    /// <summary>The winner succeeded and the other run didn't, or the other is a skip or belongs to an earlier generation.</summary>
    Rank = 1,

    /// <summary>The winner's outcome was stored earlier.</summary>
    Earlier = 2,

    /// <summary>The timestamps are equal, and the winner was stored by the node with the lower ID.</summary>
    Node = 3,

    /// <summary>The timestamps and nodes are equal, and the winner has the lower attempt number.</summary>
    Attempt = 4,
}

/// <summary>Describes an attempt that received another task's result, which a merge has since replaced.</summary>
/// <param name="Task">The name of the attempt's task.</param>
/// <param name="Generation">The task's generation.</param>
/// <param name="Attempt">The attempt number within the generation, starting at 1.</param>
/// <param name="Executor">The node that ran the attempt.</param>
/// <param name="Inputs">The names of the tasks whose results changed.</param>
/// <param name="Answer">What happened to the attempt as a consequence.</param>
internal sealed record FedConsumer(
    string Task, int Generation, int Attempt, NodeId Executor, IReadOnlyList<string> Inputs, FlipAnswer Answer);

/// <summary>What happens to an attempt after a merge has replaced a result that it received.</summary>
internal enum FlipAnswer : byte
{
    /// <summary>
    /// The attempt's outcome is kept and flagged, because of <c>on_winner_change: accept</c> or because the workflow was being cancelled.
    /// </summary>
    Accepted = 1,

    /// <summary>The task runs again.</summary>
    Rerun = 2,

    /// <summary>The task failed with WINNER_CHANGED.</summary>
    Failed = 3,

    /// <summary>The attempt's outcome doesn't count for an unrelated reason: another run won, or the attempt was lost.</summary>
    Discarded = 4,

    /// <summary>The planner hasn't decided yet.</summary>
    Open = 5,
}
