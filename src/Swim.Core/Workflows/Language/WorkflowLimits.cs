namespace Swim.Core.Workflows;

/// <summary>Bounds of a workflow and of what its tasks exchange.</summary>
public static class WorkflowLimits
{
    /// <summary>Largest canonical definition together with the run's input, in bytes.</summary>
    public const int DefinitionBytesMax = 16 * 1024 * 1024;

    /// <summary>Largest canonical result of a task, in bytes: an answer that shows it stays under the 4 MiB that stock clients take.</summary>
    public const int ResultBytesMax = 2 * 1024 * 1024;

    /// <summary>Largest arguments of a task, and largest output of a workflow, in bytes, after the outputs referred to are put in.</summary>
    public const int ArgumentsBytesMax = 2 * 1024 * 1024;

    /// <summary>Tasks in a definition.</summary>
    public const int TasksMax = 100_000;

    /// <summary>Dependencies in a definition, named and inferred.</summary>
    public const int EdgesMax = 1_000_000;

    /// <summary>Other tasks whose outputs the arguments of one task may refer to: what an attempt was given is kept in one cell.</summary>
    public const int InputsMax = 2_000;

    /// <summary>Different pairs of tool and capabilities in a definition: a planner keeps a line of waiting tasks for each.</summary>
    public const int NeedsMax = 1_000;

    /// <summary>Characters of a task id.</summary>
    public const int TaskIdLengthMax = 128;

    /// <summary>Characters of a workflow's name.</summary>
    public const int NameLengthMax = 128;

    /// <summary>Attempts that a retry policy may ask for.</summary>
    public const int AttemptsMax = 1_000;

    /// <summary>Children inside children.</summary>
    public const int NestingMax = 8;

    /// <summary>Replicas of a task.</summary>
    public const int ReplicasMax = 100;

    /// <summary>Rounds that <c>max_rounds</c> may allow.</summary>
    public const int RoundsMax = 100_000;

    /// <summary>Longest timeout of an attempt, and longest <c>builtin:delay</c>: 7 days.</summary>
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(7);

    /// <summary>Longest wait before a retry: 1 day.</summary>
    public static readonly TimeSpan BackoffMax = TimeSpan.FromDays(1);

    /// <summary>The longest wait that a handler can ask for before its next attempt.</summary>
    internal static readonly TimeSpan RetryAfterMax = TimeSpan.FromDays(366);

    /// <summary>Each snooze leaves cells, so a task's further snoozes count as failures.</summary>
    internal const int SnoozesMax = 1_000;

    /// <summary>Longest wait of <c>wait_for</c>, and longest <c>timeout</c> of a workflow: 3,650 days.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromDays(3_650);
}
