namespace Swim.Core.Workflows;

/// <summary>The limits for a workflow definition, and for the data that its tasks exchange.</summary>
internal static class WorkflowLimits
{
    /// <summary>The size limit for a canonical definition together with the run's input, in bytes.</summary>
    public const int DefinitionBytesMax = 16 * 1024 * 1024;

    /// <summary>
    /// The size limit for a task's result, in bytes. It keeps a reply with that result below the default limit of gRPC clients, 4 MiB.
    /// </summary>
    public const int ResultBytesMax = 2 * 1024 * 1024;

    /// <summary>The size limit for a task's arguments, and for a workflow's output, after references are resolved.</summary>
    public const int ArgumentsBytesMax = 2 * 1024 * 1024;

    /// <summary>The maximum number of tasks in a definition.</summary>
    public const int TasksMax = 100_000;

    /// <summary>The maximum number of dependencies in a definition, both declared and inferred.</summary>
    public const int EdgesMax = 1_000_000;

    /// <summary>
    /// The maximum number of tasks whose outputs one task's arguments may refer to. The inputs of an attempt must fit into a single cell
    /// (one unit of replicated state).
    /// </summary>
    public const int InputsMax = 2_000;

    /// <summary>
    /// The maximum number of distinct combinations of tool and capabilities in a definition. The node that schedules the workflow keeps a
    /// queue for each.
    /// </summary>
    public const int NeedsMax = 1_000;

    /// <summary>The maximum length of a task ID.</summary>
    public const int TaskIdLengthMax = 128;

    /// <summary>The maximum length of a workflow's name.</summary>
    public const int NameLengthMax = 128;

    /// <summary>The maximum number of attempts in a retry policy.</summary>
    public const int AttemptsMax = 1_000;

    /// <summary>The maximum nesting depth of child workflows.</summary>
    public const int NestingMax = 8;

    /// <summary>The maximum number of replicas of a task.</summary>
    public const int ReplicasMax = 100;

    /// <summary>The maximum value of <c>max_rounds</c>.</summary>
    public const int RoundsMax = 100_000;

    /// <summary>The maximum timeout of an attempt, and the maximum length of <c>builtin:delay</c>, 7 days.</summary>
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(7);

    /// <summary>The maximum retry delay, 1 day.</summary>
    public static readonly TimeSpan BackoffMax = TimeSpan.FromDays(1);

    /// <summary>The maximum delay that a handler can request before its next attempt.</summary>
    internal static readonly TimeSpan RetryAfterMax = TimeSpan.FromDays(366);

    /// <summary>The number of times that a handler can postpone a task. Further snoozes count as failures.</summary>
    internal const int SnoozesMax = 1_000;

    /// <summary>The maximum length of <c>wait_for</c>, and the maximum <c>timeout</c> of a workflow, 3,650 days.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromDays(3_650);
}
