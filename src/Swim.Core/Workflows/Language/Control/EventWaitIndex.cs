namespace Swim.Core.Workflows;

/// <summary>Indexes the waits of a definition and its nested bodies by their event, to classify a signal that arrives early.</summary>
internal sealed class EventWaitIndex
{
    private readonly ILookup<string, TaskDefinition> _byLiteralName;
    private readonly List<(ValueTemplate Name, TaskDefinition Wait)> _computed;

    public EventWaitIndex(WorkflowDefinition definition)
    {
        var waits = definition.AllTasks.Where(static task => WaitTerms.EventOf(task) is not null)
            .ToLookup(static wait => ValueTemplate.IsIn(WaitTerms.EventOf(wait)!));
        _byLiteralName = waits[false].ToLookup(static wait => WaitTerms.EventOf(wait)!, StringComparer.Ordinal);
        _computed =
        [
            .. from wait in waits[true]
               let name = ValueTemplate.Parse(WaitTerms.EventOf(wait)!, out _)
               where name is not null
               select (name, wait),
        ];
    }

    /// <summary>Gets the names of the events, as they are written.</summary>
    public IEnumerable<string> Names => Waits.Select(static wait => ValueTemplate.ToShown(WaitTerms.EventOf(wait)!));

    /// <summary>Gets a value indicating whether any of the waits is an approval.</summary>
    public bool HasApproval => Waits.Any(static wait => WaitTerms.IsApproval(wait, WaitTerms.EventOf(wait)!));

    private IEnumerable<TaskDefinition> Waits =>
        _byLiteralName.SelectMany(static waits => waits).Concat(_computed.Select(static computed => computed.Wait));

    /// <summary>Returns whether a signal with this name must be a yes or a no, or null if no wait can have that name.</summary>
    public bool? NeedsAnswer(string name)
    {
        if (_byLiteralName.Contains(name)) return _byLiteralName[name].Any(wait => WaitTerms.NeedsAnswer(wait, name));
        // A computed name may turn out differently, so one wait that takes any payload is enough to accept the signal.
        var candidates = _computed.FindAll(computed => CanProduce(computed.Name, name));
        return candidates.Count == 0 ? null : candidates.TrueForAll(computed => WaitTerms.NeedsAnswer(computed.Wait, name));
    }

    /// <summary>Returns the waits whose event has this name, or may turn out to have it.</summary>
    public IEnumerable<TaskDefinition> WaitsFor(string name) => _byLiteralName[name]
        .Concat(_computed.Where(computed => CanProduce(computed.Name, name)).Select(static computed => computed.Wait));

    /// <summary>Returns true if the task waits for an event that has this name, or may turn out to have it.</summary>
    public static bool MayWaitFor(TaskDefinition task, string name) => WaitTerms.EventOf(task) is { } written
        && (ValueTemplate.IsIn(written) ? ValueTemplate.Parse(written, out _) is { } parsed && CanProduce(parsed, name) : written == name);

    // Each reference matches any text, like an asterisk in a file pattern.
    private static bool CanProduce(ValueTemplate template, ReadOnlySpan<char> name)
    {
        foreach (var (index, (literal, reference)) in template.Parts.Index())
        {
            if (reference is not null) continue;
            if (index > 0 && index == template.Parts.Count - 1) return name.EndsWith(literal, StringComparison.Ordinal);
            var start = name.IndexOf(literal, StringComparison.Ordinal);
            if (start < 0 || (index == 0 && start > 0)) return false;
            name = name[(start + literal.Length)..];
        }

        return true;
    }
}
