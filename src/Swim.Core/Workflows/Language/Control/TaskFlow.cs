namespace Swim.Core.Workflows.Control;

/// <summary>When a task starts, whether it repeats, and what it runs as a child. Design: docs/internals/execution.md.</summary>
public sealed record TaskFlow
{
    /// <summary>The language level that has control flow.</summary>
    public const int Level = 2;

    /// <summary>A task that runs once, when all its dependencies have succeeded.</summary>
    public static readonly TaskFlow Default = new();

    /// <summary>How its dependencies must have ended.</summary>
    public StartRule Rule { get; init; }

    /// <summary>How many must have succeeded for <see cref="StartRule.AnySucceeded"/>.</summary>
    public int AtLeast { get; init; } = 1;

    /// <summary>The dependencies that only have to end, ascending. The rule does not count them.</summary>
    public IReadOnlyList<int> Watched { get; init; } = [];

    /// <summary>It is skipped unless this expression is true; null for always.</summary>
    public string? When { get; init; }

    /// <summary>It runs again until this expression is true; null for once.</summary>
    public string? Until { get; init; }

    /// <summary>The pause between two rounds.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Rounds after which it fails.</summary>
    public int MaxRounds { get; init; } = 10_000;

    /// <summary>The list of the document that it stands in.</summary>
    public Section Section { get; init; }

    /// <summary>What <see cref="ControlTools.Run"/> runs; null for other tools.</summary>
    public WorkflowDefinition? Body { get; init; }
}

/// <summary>How the dependencies of a task must have ended.</summary>
public enum StartRule
{
    /// <summary>All with success.</summary>
    AllSucceeded,

    /// <summary>All, in any way.</summary>
    AllDone,

    /// <summary>Enough with success. The others may still run.</summary>
    AnySucceeded,

    /// <summary>One with a failure. The others may still run.</summary>
    AnyFailed,

    /// <summary>All, with success or skipped by a condition.</summary>
    NoneFailed,
}

/// <summary>The lists of tasks of a document. Each starts when those before it have ended.</summary>
public enum Section
{
    /// <summary>The work itself.</summary>
    Tasks,

    /// <summary>Runs only after a failure.</summary>
    OnFailure,

    /// <summary>Runs always.</summary>
    Finally,
}
