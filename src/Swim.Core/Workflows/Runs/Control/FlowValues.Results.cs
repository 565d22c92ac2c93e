using Swim.Core.Cells;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Runs.Control;

/// <content>The part that reads the results of a child workflow, such as the elements (iterations) of a loop.</content>
internal sealed partial class FlowValues
{
    /// <summary>The number of bytes of element results that one evaluation may read.</summary>
    public const int ElementBytesMax = 16 * 1024 * 1024;

    // Hashing all results of a loop reads them in one turn, and may read this many bytes in total. `DepthMax` limits how deeply results may
    // refer to the results of further children.
    private const long AllBytesMax = 256 * 1024 * 1024;
    private const int DepthMax = 16;

    private long _elementBytes;
    private long _allBytes;
    private int _depth;

    /// <summary>
    /// Returns a finished child's results: a list for a loop, and otherwise an object by task ID. Each result is read only when it is
    /// accessed.
    /// </summary>
    public DocumentNode Results(WorkflowCells? child)
    {
        if (child is not { Lineage: not null, IsOpen: false }) return Fail(FlowCodes.NotHereYet);
        if (child.Definition!.Template is not null)
            return DocumentNode.List(new ResultsOf<DocumentNode>(child, at => Element(child, at)), 0, 0);
        return DocumentNode.Map(
            new ResultsOf<DocumentMember>(child, at => new(child.Definition.Tasks[at].Id, 0, 0, Element(child, at))), 0, 0);
    }

    /// <summary>
    /// Returns an element's output. An element that didn't succeed yields null, or its error if the group collects failures.
    /// </summary>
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

    /// <summary>Returns a hash that is equal for equal results. A result that is stored with its hash isn't read.</summary>
    public ulong HashOf(WorkflowCells child, int element)
    {
        var isPlain = child.Definition is { Width: 1, HasOutput: false };
        if (isPlain && child.WinnerOf(element) is { } cell && RunPayloads.Result(cell) is { NamesChild: false } result) return result.Hash;

        // Each element gets a fresh allowance, until all elements together reach the total limit.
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

    // Returns null while the bytes are within the limit. Beyond it, this sets `Failure` and returns a placeholder.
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
