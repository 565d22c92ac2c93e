using Swim.Core.Cells;
using Swim.Core.Planning.Control;
using Swim.Core.Primitives;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// Builds the definitions of the child workflows that a workflow method's calls start. Most calls repeat a few small documents, so those
/// definitions are cached.
/// </summary>
internal sealed class StepDefinitions
{
    private const int CountMax = 128;
    private const int BytesMax = 2_048;

    private readonly Dictionary<(ulong Hash, int Level, Priority Priority), (byte[] Document, byte[] Child)> _known = [];

    /// <summary>Returns the definition of the run that <paramref name="run"/> continues as. It keeps the chain's settings.</summary>
    public static byte[] OfSuccessor(WorkflowCells run, WorkflowDefinition body)
    {
        var chain = run.Definition!;
        return CanonicalWorkflow.Write(ReturnedChildren.Inherit(body, run.Method!.Task.Scheduling.Priority) with
        {
            Level = Math.Max(body.Level, chain.Level),
            Labels = chain.Labels,
            Retention = chain.Retention,
            Consistency = chain.Consistency,
            Timeout = body.Timeout ?? chain.Timeout,
        });
    }

    /// <summary>Returns the definition of a call's child. <paramref name="body"/> is the parsed form of the document.</summary>
    public byte[] Of(WorkflowCells run, byte[] document, WorkflowDefinition body)
    {
        var task = run.Method!.Task;
        var key = (StableHash.Of(document), run.Level, task.Scheduling.Priority);
        if (_known.TryGetValue(key, out var known) && known.Document.AsSpan().SequenceEqual(document)) return known.Child;
        var inherited = ChildStarts.Inherit(run, task.Index, ReturnedChildren.AsChildOf(task, body));
        var child = CanonicalWorkflow.WriteChild(inherited with { Name = body.Name }, 1);
        if (_known.Count == CountMax) _known.Clear();
        if (document.Length <= BytesMax) _known[key] = (document, child);
        return child;
    }
}
