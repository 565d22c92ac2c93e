using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <content>The part that reads the results of a child workflow, such as the elements (iterations) of a loop.</content>
internal sealed partial class FlowValueResolver
{
    /// <summary>The number of bytes of element results that one evaluation may read.</summary>
    public const int ElementBytesMax = 16 * 1024 * 1024;

    // Hashing all results of a loop reads them in one turn, and may read this many bytes in total.
    private const long TotalBytesMax = 256 * 1024 * 1024;

    // Limits how deeply results may refer to the results of further children.
    private const int DepthMax = 16;

    // The bytes that count against `ElementBytesMax`, and the bytes of the elements that `HashOf` has already hashed.
    private long _elementBytes;
    private long _totalBytes;
    private int _depth;

    /// <summary>
    /// Returns a finished child's results: a list for a loop, and otherwise an object by task ID. Each result is read only when it is
    /// accessed.
    /// </summary>
    public DocumentNode Results(WorkflowCells? child)
    {
        if (child is not { Lineage: not null, IsOpen: false }) return Fail(FlowCodes.NotHereYet);
        if (child.Definition!.Template is not null)
            return DocumentNode.List(new LazyResultList<DocumentNode>(child, at => Element(child, at)), 0, 0);
        return DocumentNode.Map(
            new LazyResultList<DocumentMember>(child, at => new(child.Definition.Tasks[at].Id, 0, 0, Element(child, at))), 0, 0);
    }

    /// <summary>
    /// Returns an element's output. An element that didn't succeed yields null, or its error if the group collects failures.
    /// </summary>
    public DocumentNode Element(WorkflowCells child, int element)
    {
        var (definition, elements) = (child.Definition!, child.Run!.Rules.Elements);
        if (elements[element] == FlowOutcome.Failed && definition.Group!.OnPartialFailure == PartialFailure.Collect)
            return ValueNodes.Map(("error", ErrorOf(child, element)));
        if (elements[element] != FlowOutcome.Succeeded || Failure is not null) return ValueNodes.Null;
        if (definition is { Template: not null, HasOutput: true })
            return EvaluateElementOutput(new ValueScope(child, element * definition.TasksPerElement));
        return definition.TasksPerElement == 1
            ? ReadTaskOutput(child, element)
            : ValueNodes.Map(elements.TasksOf(element).Select(task => (definition.WrittenIdOf(task), ReadTaskOutput(child, task))));
    }

    /// <summary>
    /// Returns true if the stored hashes of a workflow's results stand in for their values, so that the results must be stored in canonical
    /// form. Those hashes decide whether a winner has changed and whether there is a majority, and a loop over another loop's results
    /// derives idempotency keys from them.
    /// </summary>
    public static bool ComparesResultsOf(WorkflowDefinition workflow) => workflow.OnWinnerChange != WinnerChangePolicy.Accept
        || (workflow is { TasksPerElement: 1, HasOutput: false }
            && (workflow.Template is not null || workflow.Group?.Completion.Rule == CompletionRule.Majority));

    /// <summary>Returns a hash that is equal for equal results. A result that is stored with its hash isn't read.</summary>
    public ulong HashOf(WorkflowCells child, int element)
    {
        var isSingleResult = child.Definition is { TasksPerElement: 1, HasOutput: false };
        if (isSingleResult && child.WinnerOf(element) is { } cell && RunPayloads.Result(cell) is { RefersToChild: false } result)
            return result.Hash;

        // Each element gets a fresh allowance, until all elements together reach the total limit.
        if ((_totalBytes += _elementBytes) < TotalBytesMax) _elementBytes = 0;
        return HashOf(Element(child, element));
    }

    public static ulong HashOf(DocumentNode value) => Blob.FingerprintOf(CanonicalJson.Write(value));

    private DocumentNode EvaluateElementOutput(ValueScope scope)
    {
        if (_depth == DepthMax) return Fail(ArgumentResolver.TooLarge, $"Large results pass through over {DepthMax} loops: pass paths.");
        _depth++;
        var json = CanonicalJson.Write(Resolve(scope.Cells.Definition!.Output, scope));
        _depth--;
        return ChargeBytes(json.Length) ?? ValueNodes.Of(json);
    }

    private DocumentNode ReadTaskOutput(WorkflowCells child, int task) =>
        ChargeBytes(child.ResultLengthOf(task) ?? 0) ?? OutputOf(child, CurrentOutcomeOf(child, task));

    // Returns null while the bytes are within the limit. Beyond it, this sets `Failure` and returns a placeholder.
    private DocumentNode? ChargeBytes(int bytes) => (_elementBytes += bytes) <= ElementBytesMax ? null : Fail(
        ArgumentResolver.TooLarge,
        $"This reads more than {ElementBytesMax} bytes of a child's results: take single elements, or use 'foreach'.");

    private static DocumentNode CountsOf(WorkflowCells child)
    {
        var elements = child.Run!.Rules.Elements;
        return ValueNodes.Map(
            ("total", ValueNodes.Of(elements.Count)), ("succeeded", ValueNodes.Of(elements.All.Succeeded)),
            ("failed", ValueNodes.Of(elements.All.Failed)),
            ("elapsed_ms", ValueNodes.Of(Math.Max(0, DerivedRun.Of(child).Summary!.FinishedMs - child.Created.PhysicalMs))));
    }
}
