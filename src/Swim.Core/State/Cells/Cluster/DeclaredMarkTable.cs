using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Keeps the <see cref="DeclaredMarks"/> that this node knows, from the cells of the system bucket and from the catalogs of workers. A
/// catalog reaches a planner before it can dispatch to those workers, so their marks apply even before they are stored.
/// </summary>
internal sealed class DeclaredMarkTable(CellStore store)
{
    private const int DefinitionsMax = 1_024;

    private readonly HashSet<Subkey> _stored = [];
    private readonly List<MarkDeclaration> _unstored = [];
    private readonly Dictionary<ulong, string> _pathsByDefinition = [];
    private DeclaredMarks _marks = DeclaredMarks.Empty;
    private long _bucketVersion;

    public DeclaredMarks Current
    {
        get
        {
            ReadCells();
            return _marks;
        }
    }

    /// <summary>The declarations that this node knows only from catalogs.</summary>
    public IReadOnlyList<MarkDeclaration> Unstored
    {
        get
        {
            ReadCells();
            return _unstored;
        }
    }

    public static CellKey KeyOf(MarkDeclaration declaration) =>
        new(SystemCells.Id, CellKind.HandlerMarks, new Subkey(StableHash.Of(declaration.Tool), StableHash.Of(declaration.Paths)));

    public static byte[] Encode(MarkDeclaration declaration) =>
        CellPayloads.Write((ref writer) => MarkDeclaration.Form.Write(ref writer, declaration));

    /// <summary>Adds a declaration from a catalog.</summary>
    public void Learn(MarkDeclaration declaration)
    {
        // Nodes admit workers independently, so together they may exceed the limit.
        if (Current.Count < 2 * DeclaredMarks.CountMax && TryAdd(declaration)) _unstored.Add(declaration);
    }

    /// <summary>Returns the paths that the handlers in a workflow's definition make sensitive.</summary>
    public string PathsOf(WorkflowCells cells)
    {
        if (Current.Count == 0 || cells.PeekSubmission()?.Definition is not { } blob) return "";
        if (_pathsByDefinition.TryGetValue(blob.Fingerprint, out var paths)) return paths;
        if (cells.BytesOf(blob) is not { } definition) return SensitivePaths.All;
        if (_pathsByDefinition.Count == DefinitionsMax) _pathsByDefinition.Clear();
        store.Budget.Spend(definition.Length);
        return _pathsByDefinition[blob.Fingerprint] = DocumentMarks.PathsOf(definition.Span, _marks.Of);
    }

    private void ReadCells()
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _bucketVersion) return;
        _bucketVersion = bucket.Version;
        foreach (var cell in bucket.Find(SystemCells.Id)?.OfKind(CellKind.HandlerMarks) ?? [])
        {
            if (!_stored.Add(cell.Key.Subkey)) continue;
            var reader = new MessagePackReader(cell.Payload);
            TryAdd(MarkDeclaration.Form.Read(ref reader));
        }

        _unstored.RemoveAll(declaration => _stored.Contains(KeyOf(declaration).Subkey));
    }

    private bool TryAdd(MarkDeclaration declaration)
    {
        var marks = _marks.With(declaration);
        if (marks == _marks) return false;
        _marks = marks;
        _pathsByDefinition.Clear();
        return true;
    }
}
