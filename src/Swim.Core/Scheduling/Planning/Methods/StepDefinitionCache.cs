using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Builds the definitions of the child workflows that a workflow method's calls start. Most calls repeat a few small documents, so those
/// definitions are cached.
/// </summary>
internal sealed class StepDefinitionCache
{
    private const int CountMax = 128;
    private const int BytesMax = 2_048;

    private readonly Dictionary<(ulong Hash, int Level, Priority Priority), (byte[] Document, byte[] Child)> _cache = [];

    /// <summary>
    /// Returns the definition of the run that <paramref name="run"/> continues as. It keeps the labels, retention and other settings of
    /// that run.
    /// </summary>
    public static byte[] OfSuccessor(WorkflowCells run, WorkflowDefinition body)
    {
        var chain = run.Definition!;
        return CanonicalWorkflow.Write(ReturnedWorkflowStarter.Inherit(body, run.Method!.Task.Scheduling.Priority) with
        {
            Level = Math.Max(body.Level, chain.Level),
            Labels = chain.Labels,
            Retention = chain.Retention,
            Consistency = chain.Consistency,
            Timeout = body.Timeout ?? chain.Timeout,
        });
    }

    /// <summary>Returns the definition of a call's child. <paramref name="body"/> is the parsed form of the document.</summary>
    public byte[] OfCall(WorkflowCells run, byte[] document, WorkflowDefinition body)
    {
        var task = run.Method!.Task;
        var key = (StableHash.Of(document), run.Level, task.Scheduling.Priority);
        if (_cache.TryGetValue(key, out var cached) && cached.Document.AsSpan().SequenceEqual(document)) return cached.Child;
        var inherited = ChildStarter.Inherit(run, task.Index, ReturnedWorkflowStarter.AsChildOf(task, body));
        var child = CanonicalWorkflow.WriteChild(inherited with { Name = body.Name }, 1);
        if (_cache.Count == CountMax) _cache.Clear();
        if (document.Length <= BytesMax) _cache[key] = (document, child);
        return child;
    }
}
