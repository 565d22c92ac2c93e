namespace Swim.Client.Flows;

/// <summary>What an undo is told of the step whose effect it undoes.</summary>
/// <param name="Input">What the step was given.</param>
/// <param name="Output">What it gave; the default where it has no success.</param>
/// <param name="Key">The idempotency key that it had. The undo has another one of its own.</param>
/// <param name="HasSucceeded">False where nobody knows whether the effect has happened.</param>
public sealed record FlowUndo<TIn, TOut>(TIn Input, TOut? Output, string Key, bool HasSucceeded);

/// <summary>What a rollback does about a step that was tried and has no success.</summary>
public enum FlowIfUnknown
{
    /// <summary>It reports the step.</summary>
    Skip = 0,

    /// <summary>It runs the undo.</summary>
    Run = 1,
}
