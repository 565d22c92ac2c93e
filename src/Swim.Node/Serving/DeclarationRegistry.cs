using System.Collections.Concurrent;
using Swim.V1;

namespace Swim.Node.Serving;

/// <summary>
/// Holds the schedules that are declared in the code of this node's application and of its connected workers. This class is thread-safe.
/// </summary>
internal sealed class DeclarationRegistry
{
    private readonly ConcurrentDictionary<Entry, IReadOnlyList<ScheduleDeclaration>> _entries = new();

    /// <summary>Adds declarations, which stay registered until the result is disposed.</summary>
    public IDisposable Add(IReadOnlyList<ScheduleDeclaration> declarations)
    {
        var entry = new Entry(this);
        if (declarations.Count > 0) _entries[entry] = declarations;
        return entry;
    }

    public IEnumerable<ScheduleDeclaration> In(string @namespace) =>
        _entries.SelectMany(static entry => entry.Value).Where(declaration => declaration.Namespace == @namespace).Distinct();

    private sealed class Entry(DeclarationRegistry registry) : IDisposable
    {
        public void Dispose() => registry._entries.TryRemove(this, out _);
    }
}
