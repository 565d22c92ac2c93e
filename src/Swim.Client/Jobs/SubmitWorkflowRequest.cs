using Swim.Client.Jobs;

namespace Swim.V1;

/// <content>
/// Extends the generated request, so that a job can reach a node in the same process without being written as a document.
/// </content>
public sealed partial class SubmitWorkflowRequest
{
    /// <summary>Gets the job that replaces the document and the input, or null. It is neither serialized nor cloned.</summary>
    internal EncodedJob? Job { get; init; }

    /// <summary>Gets whether the job key has a rule other than the default one, which lets later jobs reuse the key.</summary>
    internal bool HasKeyRule => IfKeyExists > IfKeyExists.Once;

    /// <summary>Gets the approximate size of <see cref="ToWire"/>, in bytes.</summary>
    internal int Size => CalculateSize() + (Job?.Size ?? 0);

    /// <summary>Returns an equivalent request that can leave the process.</summary>
    internal SubmitWorkflowRequest ToWire() => Job is null ? this : new(this) { Document = Job.Document, InputJson = Job.InputJson };
}

/// <content>Extends the generated batch request, whose entries can carry jobs that aren't written as documents.</content>
public sealed partial class SubmitWorkflowsRequest
{
    /// <inheritdoc cref="SubmitWorkflowRequest.ToWire"/>
    internal SubmitWorkflowsRequest ToWire() =>
        new() { Entries = { Entries.Select(static entry => new BatchEntry(entry) { Request = entry.Request?.ToWire() }) } };
}
