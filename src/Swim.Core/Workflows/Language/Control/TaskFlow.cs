namespace Swim.Core.Workflows;

/// <summary>
/// A task's control flow settings: when it starts, whether it repeats, and which child workflow it runs. See docs/internals/execution.md.
/// </summary>
internal sealed record TaskFlow
{
    /// <summary>The settings of a task that runs once, after all its dependencies have succeeded.</summary>
    public static readonly TaskFlow Default = new();

    /// <summary>The outcomes of its dependencies that let the task start (<c>run_if</c>).</summary>
    public StartRule Rule { get; init; }

    /// <summary>The number of dependencies that must succeed for <see cref="StartRule.AnySucceeded"/>.</summary>
    public int AtLeast { get; init; } = 1;

    /// <summary>The indexes of the dependencies that only have to finish, in ascending order. <c>Rule</c> ignores their outcomes.</summary>
    public IReadOnlyList<int> Watched { get; init; } = [];

    /// <summary>An expression that must be true, or else the task is skipped. It is null if there is no condition.</summary>
    public string? When { get; init; }

    /// <summary>
    /// An expression that must become true, until which the task is repeated in rounds. It is null if the task runs once.
    /// </summary>
    public string? Until { get; init; }

    /// <summary>The delay between two rounds.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The number of rounds after which the task fails.</summary>
    public int MaxRounds { get; init; } = 10_000;

    /// <summary>The list in the document that contains the task.</summary>
    public Section Section { get; init; }

    /// <summary>The child workflow that a <see cref="ControlTools.Run"/> task runs. It is null for other tools.</summary>
    public WorkflowDefinition? Body { get; init; }
}

/// <summary>The values of <c>run_if</c>, which specify the outcomes of its dependencies that let a task start.</summary>
internal enum StartRule
{
    /// <summary>Every dependency must succeed.</summary>
    AllSucceeded,

    /// <summary>Every dependency must finish, with any outcome.</summary>
    AllDone,

    /// <summary>At least <c>TaskFlow.AtLeast</c> dependencies must succeed. The others may still be running.</summary>
    AnySucceeded,

    /// <summary>One dependency must fail. The others may still be running.</summary>
    AnyFailed,

    /// <summary>Every dependency must succeed or be skipped by a condition.</summary>
    NoneFailed,
}

/// <summary>The lists of tasks in a document. Each list starts after the previous lists have finished.</summary>
internal enum Section
{
    /// <summary>The main tasks.</summary>
    Tasks,

    /// <summary>The <c>on_failure</c> tasks, which run only after a failure.</summary>
    OnFailure,

    /// <summary>The <c>finally</c> tasks, which always run.</summary>
    Finally,
}
