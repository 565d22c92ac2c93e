using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows;

/// <summary>
/// Checks the arguments of a definition's waits that depend only on the workflow's input, such as a delay of <c>$INPUT.due</c>. A
/// submission can then warn about a wait that will fail later. An instance can be reused for many inputs, and is thread-safe.
/// </summary>
internal sealed class WaitInputs(WorkflowDefinition definition)
{
    private readonly WaitValue[] _values = [.. ValuesIn(definition)];

    /// <summary>Returns a warning for each wait that will fail with this input.</summary>
    public IEnumerable<string> FaultsWith(ReadOnlyMemory<byte> input) => _values.Length == 0 ? [] : Check(input);

    private IEnumerable<string> Check(ReadOnlyMemory<byte> input)
    {
        if (JsonDocumentReader.Read(input.Span).Root is not { } root) yield break;
        foreach (var value in _values)
        {
            if (Fill(value, root) is { } filled && WaitTerms.FaultOf(value.Name, filled) is { } fault)
                yield return $"Task '{value.Task}' will fail with this input. {fault}";
        }
    }

    private static IEnumerable<WaitValue> ValuesIn(WorkflowDefinition definition) => definition.Tasks.SelectMany(static task =>
        // A document that is run as a child has its own input, so its waits are left out.
        task.Flow.Body is { Group.Kind: not GroupKind.Run } body ? ValuesIn(body) : task.Tool == ControlTools.Wait ? ValuesIn(task) : []);

    private static IEnumerable<WaitValue> ValuesIn(TaskDefinition wait) =>
        from argument in wait.Arguments
        let references = ValueTemplate.ReferencesIn(argument.Value).ToArray()
        where references.Length > 0 && references.All(static one => one.IsInput)
        select new WaitValue(wait.Id, argument.Key, references, ValueTemplate.Parse(ValueTemplate.TextOf(argument.Value), out _));

    /// <summary>
    /// Returns the argument with the input's values inserted, or null if one of them is missing or isn't a string, number or Boolean.
    /// </summary>
    private static string? Fill(WaitValue value, DocumentNode input)
    {
        foreach (var reference in value.References)
        {
            if (At(input, reference)?.Kind is not (DocumentKind.Text or DocumentKind.Number or DocumentKind.Boolean)) return null;
        }

        return value.Template?.Fill(reference => At(input, reference)?.ToJsonNode());
    }

    private static DocumentNode? At(DocumentNode? input, ValueReference reference) =>
        reference.Steps.Aggregate(input, static (node, step) => node is null ? null : ValueReference.Step(node, step));

    private sealed record WaitValue(string Task, string Name, ValueReference[] References, ValueTemplate? Template);
}
