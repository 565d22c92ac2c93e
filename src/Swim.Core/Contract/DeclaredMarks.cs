using System.Collections.Immutable;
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

    public static readonly DeclaredMarks Empty = new(ImmutableDictionary<string, string>.Empty, 0);

    private readonly ImmutableDictionary<string, string> _pathsByTool;

    private DeclaredMarks(ImmutableDictionary<string, string> pathsByTool, int count) => (_pathsByTool, Count) = (pathsByTool, count);

    /// <summary>The number of declarations that have added a path.</summary>
    public int Count { get; }

    public string Of(string tool) => _pathsByTool.GetValueOrDefault(tool, "");

    /// <summary>Returns this instance if the declaration adds nothing.</summary>
    public DeclaredMarks With(MarkDeclaration declaration)
    {
        var known = Of(declaration.Tool);
        var paths = known == SensitivePaths.All ? known : SensitivePaths.Union(known, declaration.Paths);
        return paths == known ? this : new(_pathsByTool.SetItem(declaration.Tool, paths), Count + 1);
    }
}
