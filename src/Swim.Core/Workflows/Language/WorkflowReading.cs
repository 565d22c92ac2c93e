using System.Diagnostics.CodeAnalysis;

namespace Swim.Core.Workflows;

/// <summary>The result of <c>WorkflowReader</c>: either a definition, or at least one error.</summary>
internal sealed record WorkflowReading
{
    /// <summary>Creates the result for a valid document.</summary>
    public WorkflowReading(WorkflowDefinition definition) => Definition = definition;

    /// <summary>Creates the result for an invalid document. <paramref name="errors"/> must not be empty.</summary>
    public WorkflowReading(IReadOnlyList<DocumentError> errors) => Errors = errors;

    /// <summary>The workflow, if there are no errors.</summary>
    public WorkflowDefinition? Definition { get; }

    /// <summary>Up to <see cref="ReaderOptions.ErrorsMax"/> errors, in document order as far as possible.</summary>
    public IReadOnlyList<DocumentError> Errors { get; } = [];

    /// <summary>Returns true and the definition if the document is valid. Otherwise, <see cref="Errors"/> describes the problems.</summary>
    public bool TryGet([NotNullWhen(true)] out WorkflowDefinition? definition)
    {
        definition = Definition;
        return definition is not null;
    }
}
