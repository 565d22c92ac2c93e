using System.Diagnostics.CodeAnalysis;

namespace Swim.Client;

/// <summary>What became of one entry of a <see cref="SwimBatch"/>.</summary>
public sealed class BatchResult
{
    internal BatchResult(WorkflowHandle workflow) => Workflow = workflow;

    internal BatchResult(SwimException error) => Error = error;

    /// <summary>True where the workflow is stored.</summary>
    [MemberNotNullWhen(true, nameof(Workflow))]
    [MemberNotNullWhen(false, nameof(Error))]
    public bool IsStored => Error is null;

    /// <summary>The stored workflow; null with an <see cref="Error"/>.</summary>
    public WorkflowHandle? Workflow { get; }

    /// <summary>What submitting it alone would have thrown. After a failure that is retryable, it may be stored.</summary>
    public SwimException? Error { get; }
}
