using System.Collections.Concurrent;
using Swim.V1;

namespace Swim.Node.Serving;

/// <summary>The schedules that the application of this node, and those of its workers, declare in their code. Of any thread.</summary>
internal sealed class DeclarationBook
{
    private readonly ConcurrentDictionary<Entry, IReadOnlyList<ScheduleDeclaration>> _entries = new();

    /// <summary>They count until the result is disposed of.</summary>
    public IDisposable Add(IReadOnlyList<ScheduleDeclaration> declarations)
    {
        var entry = new Entry(this);
        if (declarations.Count > 0) _entries[entry] = declarations;
        return entry;
    }

    public IEnumerable<ScheduleDeclaration> In(string @namespace) =>
        _entries.SelectMany(static entry => entry.Value).Where(one => one.Namespace == @namespace).Distinct();

    private sealed class Entry(DeclarationBook book) : IDisposable
    {
        public void Dispose() => book._entries.TryRemove(this, out _);
    }
}
