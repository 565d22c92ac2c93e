using System.Text;
using System.Text.Json;
using Swim.Client.Handlers;
using Swim.Client.Syntax;
using Swim.Client.Values;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Collects the sensitive paths of the types that one run of a workflow method uses, and the sensitive values that the run receives. The
/// paths go to the node with each new decision. A replay collects them too, but never compares them.
/// </summary>
internal sealed class RunMarks(JsonSerializerOptions json)
{
    private readonly HashSet<string> _added = new(StringComparer.Ordinal);

    public string Paths { get; private set; } = "";

    /// <summary>Gets the mask for the run's log entries and error messages, or null if it has received nothing sensitive.</summary>
    public SensitiveMask? Mask { get; private set; }

    public void Add(Type type) => Add(SensitiveMembers.In(type, json));

    public void Add(HandlerMarks handler) => Add(handler.PathsIn(json));

    public void Add(string paths)
    {
        if (paths.Length > 0 && _added.Add(paths)) Paths = SensitivePaths.Union(Paths, paths);
    }

    /// <summary>Remembers the sensitive values in an input, or all of its values if it may have unmarked copies of them.</summary>
    public void OnReceived(string input, bool mayHaveCopies)
    {
        if (Paths.Length == 0) return;
        var bytes = Encoding.UTF8.GetBytes(input);
        Mask = Mask?.With(Paths, bytes) ?? SensitiveMask.Of(Paths, bytes)!;
        if (mayHaveCopies) Mask = Mask.WithPossibleCopies(bytes);
    }
}
