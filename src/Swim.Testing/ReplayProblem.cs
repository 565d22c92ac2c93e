namespace Swim.Testing;

/// <summary>A run that the code could not continue, or a reason why <see cref="SwimReplay"/> has checked too little.</summary>
public sealed class ReplayProblem
{
    internal ReplayProblem(V1.JournalRun? run, string code, string message)
    {
        WorkflowId = run?.WorkflowId ?? "";
        Method = run?.Tool ?? "";
        Code = code;
        Message = message;
    }

    /// <summary>Gets the ID of the run. It is empty if the problem concerns the whole check.</summary>
    public string WorkflowId { get; }

    /// <summary>Gets the name that the run is stored under, such as <c>workflows:checkout</c>, or an empty text.</summary>
    public string Method { get; }

    /// <summary>Gets the code that would block the run, such as REPLAY_MISMATCH, or one of the check itself.</summary>
    public string Code { get; }

    /// <summary>Gets the cause and the remedy.</summary>
    public string Message { get; }

    /// <inheritdoc/>
    public override string ToString() => WorkflowId.Length == 0 ? $"{Code}: {Message}" : $"{Method} {WorkflowId}: {Code}: {Message}";
}
