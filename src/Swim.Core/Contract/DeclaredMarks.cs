using System.Collections.Immutable;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>
/// The sensitive paths that workers have declared for each handler. Paths are never withdrawn, because stored runs may still have such
/// values. Instances are immutable, so any thread may read them.
/// </summary>
internal sealed class DeclaredMarks
{
    /// <summary>The number of declarations from which a worker with another one is rejected. Every member stores all of them.</summary>
    public const int CountMax = 10_000;

    public static readonly DeclaredMarks Empty = new(ImmutableDictionary<string, Handler>.Empty, 0, 0);

    private readonly ImmutableDictionary<string, Handler> _handlers;

    private DeclaredMarks(ImmutableDictionary<string, Handler> handlers, int count, ulong fingerprint) =>
        (_handlers, Count, Fingerprint) = (handlers, count, fingerprint);

    /// <summary>The number of declarations that have added something.</summary>
    public int Count { get; }

    /// <summary>A hash of all paths, which doesn't depend on the order of the declarations. It is 0 if there are none.</summary>
    public ulong Fingerprint { get; }

    /// <summary>The paths of all handlers together.</summary>
    public string AllPaths => field ??= SensitivePaths.Join(_handlers.Values.SelectMany(static one => SensitivePaths.Split(one.Paths)));

    public string Of(string tool) => _handlers.GetValueOrDefault(tool)?.Paths ?? "";

    /// <summary>Returns true if any worker has declared paths for a handler, without saying that its result has none of them.</summary>
    public bool MayHaveMarkedResult(string tool) => _handlers.GetValueOrDefault(tool)?.MayHaveMarkedResult ?? false;

    /// <summary>Returns this instance if the declaration adds nothing.</summary>
    public DeclaredMarks With(MarkDeclaration declaration)
    {
        var (tool, entries) = (declaration.Tool, SensitivePaths.Split(declaration.Paths).ToList());
        var known = _handlers.GetValueOrDefault(tool) ?? new("", false);
        var isUnmarked = entries.RemoveAll(static entry => entry == SensitivePaths.UnmarkedResult) > 0;
        var handler = new Handler(
            known.Paths == SensitivePaths.All ? known.Paths : SensitivePaths.Union(known.Paths, SensitivePaths.Join(entries)),
            known.MayHaveMarkedResult || !isUnmarked);
        return handler == known ? this : new(_handlers.SetItem(tool, handler), Count + 1, Fingerprint ^ HashOf(known) ^ HashOf(handler));

        ulong HashOf(Handler one) => one.Paths.Length == 0 ? 0 : StableHash.Of(one.Paths, StableHash.Of(tool));
    }

    private sealed record Handler(string Paths, bool MayHaveMarkedResult);
}
