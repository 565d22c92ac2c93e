namespace Swim.Core.Workflows;

/// <summary>
/// Checks the arguments of a definition's waits that depend only on the workflow's input, such as a delay of <c>$INPUT.due</c>. A
/// submission can then warn about a wait that will fail later. An instance can be reused for many inputs, and is thread-safe.
/// </summary>
internal sealed class WaitInputValidator(WorkflowDefinition definition)
{
    private readonly WaitArgument[] _arguments = [.. ArgumentsIn(definition)];

    /// <summary>Returns a warning for each wait that will fail with this input.</summary>
    public IEnumerable<string> Validate(ReadOnlyMemory<byte> input) => _arguments.Length == 0 ? [] : Check(input);

    private IEnumerable<string> Check(ReadOnlyMemory<byte> input)
    {
        if (JsonDocumentReader.Read(input.Span).Root is not { } root) yield break;
        foreach (var argument in _arguments)
        {
            if (Fill(argument, root) is { } filled && WaitTerms.ValidateArgument(argument.Name, filled) is { } error)
                yield return $"Task '{argument.Task}' will fail with this input. {error}";
        }
    }

    private static IEnumerable<WaitArgument> ArgumentsIn(WorkflowDefinition definition) => definition.Tasks.SelectMany(static task =>
        // A document that is run as a child has its own input, so its waits are left out.
        task.Flow.Body is { Group.Kind: not GroupKind.Run } body
            ? ArgumentsIn(body)
            : task.Tool == ControlTools.Wait ? ArgumentsIn(task) : []);

    private static IEnumerable<WaitArgument> ArgumentsIn(TaskDefinition wait) =>
        from argument in wait.Arguments
        let references = ValueTemplate.ReferencesIn(argument.Value).ToArray()
        where references.Length > 0 && references.All(static reference => reference.IsInput)
        select new WaitArgument(wait.Id, argument.Key, references, ValueTemplate.Parse(ValueTemplate.TextOf(argument.Value), out _));

    /// <summary>
    /// Returns the argument with the input's values inserted, or null if one of them is missing or isn't a string, number or Boolean.
    /// </summary>
    private static string? Fill(WaitArgument argument, DocumentNode input)
    {
        foreach (var reference in argument.References)
        {
            if (Follow(input, reference)?.Kind is not (DocumentKind.Text or DocumentKind.Number or DocumentKind.Boolean)) return null;
        }

        return argument.Template?.Fill(reference => Follow(input, reference)?.ToJsonNode());
    }

    private static DocumentNode? Follow(DocumentNode? input, ValueReference reference) =>
        reference.Steps.Aggregate(input, static (node, step) => node is null ? null : ValueReference.Step(node, step));

    private sealed record WaitArgument(string Task, string Name, ValueReference[] References, ValueTemplate? Template);
}
