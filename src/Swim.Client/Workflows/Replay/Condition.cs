namespace Swim.Client.Workflows.Replay;

/// <summary>One call of <c>WaitUntilAsync</c>. A poll has a timeout of zero, and handles every signal that is already stored.</summary>
internal sealed record Condition(Func<bool> IsMet, DateTimeOffset? Deadline, bool IsPoll, SourceLine Source, CancellationToken Cancel)
{
    public TaskCompletionSource<bool> End { get; } = new();

    /// <summary>The caller's context, so that handlers see the method's <c>AsyncLocal</c> values.</summary>
    public ExecutionContext? Context { get; } = ExecutionContext.Capture();
}
