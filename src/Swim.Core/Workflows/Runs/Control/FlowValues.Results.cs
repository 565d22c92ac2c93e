using Swim.Core.Cells;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Runs.Control;

/// <content>The results of a child.</content>
internal sealed partial class FlowValues
{
    /// <summary>Bytes of elements that one evaluation may read.</summary>
    public const int ElementBytesMax = 16 * 1024 * 1024;

    // Of one loop over large results, which reads them all in one call; and of results that name results.
    private const long AllBytesMax = 256 * 1024 * 1024;
    private const int DepthMax = 16;

    private long _elementBytes;
    private long _allBytes;
    private int _depth;

    /// <summary>A list for a loop, else an object by task. Nothing is read yet.</summary>
    public DocumentNode Results(WorkflowCells? child)
    {
        if (child is not { Lineage: not null, IsOpen: false }) return Fail(FlowCodes.NotHereYet);
        if (child.Definition!.Template is not null)
            return DocumentNode.List(new ResultsOf<DocumentNode>(child, at => Element(child, at)), 0, 0);
        return DocumentNode.Map(
            new ResultsOf<DocumentMember>(child, at => new(child.Definition.Tasks[at].Id, 0, 0, Element(child, at))), 0, 0);
    }

    /// <summary>What an element gave; null where it has no success.</summary>
    public DocumentNode Element(WorkflowCells child, int element)
    {
        var (definition, elements) = (child.Definition!, child.Run!.Rules.Elements);
        if (elements[element] == Ending.Failed && definition.Group!.OnPartialFailure == PartialFailure.Collect)
            return Values.Map(("error", ErrorOf(child, element)));
        if (elements[element] != Ending.Succeeded || Failure is not null) return Values.Null;
        if (definition is { Template: not null, HasOutput: true }) return OwnOutput(new ValueScope(child, element * definition.Width));
        return definition.Width == 1
            ? Counted(child, element)
            : Values.Map(elements.TasksOf(element).Select(task => (definition.WrittenIdOf(task), Counted(child, task))));
    }

    /// <summary>The same for equal results. Reads no result that has its hash already.</summary>
    public ulong HashOf(WorkflowCells child, int element)
    {
        var isPlain = child.Definition is { Width: 1, HasOutput: false };
        if (isPlain && child.WinnerOf(element) is { } cell && RunPayloads.Result(cell) is { NamesChild: false } result) return result.Hash;
        if ((_allBytes += _elementBytes) < AllBytesMax) _elementBytes = 0;
        return HashOf(Element(child, element));
    }

    public static ulong HashOf(DocumentNode value) => Blob.FingerprintOf(CanonicalJson.Write(value));

    private DocumentNode OwnOutput(ValueScope scope)
    {
        if (_depth == DepthMax) return Fail(ArgumentResolver.TooLarge, $"Large results pass through over {DepthMax} loops: pass paths.");
        _depth++;
        var json = CanonicalJson.Write(Resolve(scope.Cells.Definition!.Output, scope));
        _depth--;
        return Spend(json.Length) ?? Values.Of(json);
    }

    private DocumentNode Counted(WorkflowCells child, int task) =>
        Spend(child.ResultLengthOf(task) ?? 0) ?? OutputOf(child, EndOf(child, task));

    private DocumentNode? Spend(int bytes) => (_elementBytes += bytes) <= ElementBytesMax ? null : Fail(
        ArgumentResolver.TooLarge,
        $"This reads more than {ElementBytesMax} bytes of a child's results: take single elements, or use 'foreach'.");

    private static DocumentNode CountsOf(WorkflowCells child)
    {
        var elements = child.Run!.Rules.Elements;
        return Values.Map(
            ("total", Values.Of(elements.Count)), ("succeeded", Values.Of(elements.All.Succeeded)),
            ("failed", Values.Of(elements.All.Failed)),
            ("elapsed_ms", Values.Of(Math.Max(0, DerivedRun.Of(child).Summary!.FinishedMs - child.Created.PhysicalMs))));
    }
}
