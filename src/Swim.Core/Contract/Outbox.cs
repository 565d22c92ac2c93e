namespace Swim.Core.Contract;

/// <summary>
/// The base type of the actions that a core asks its host to perform, such as sending a message or setting a timer. Each area of the core
/// declares its own outputs, and the host dispatches on the type.
/// </summary>
internal abstract record Output;

/// <summary>
/// Collects the actions that a core (a state machine without I/O) requests during one call. A core never calls its host. Instead, the host
/// passes an empty outbox with every input, performs the actions in order after the call, and clears the outbox. An outbox belongs to one
/// loop, and isn't thread-safe.
/// </summary>
internal sealed class Outbox
{
    private readonly List<Output> _items = [];

    /// <summary>The outputs, in the order in which they were added.</summary>
    public IReadOnlyList<Output> Items => _items;

    /// <summary>Appends an output.</summary>
    public void Add(Output output) => _items.Add(output);

    /// <summary>Requests a callback with <paramref name="timer"/> when the monotonic clock reaches <paramref name="dueTicks"/>.</summary>
    public void SetTimer(NodeTimer timer, long dueTicks) => _items.Add(new SetTimer(timer, dueTicks));

    /// <summary>Reports a diagnostic event for the host to log or count.</summary>
    public void Notify(Notice notice) => _items.Add(notice);

    /// <summary>Removes all outputs before the next call.</summary>
    public void Clear() => _items.Clear();
}
