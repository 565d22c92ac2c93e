using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Workloads;

/// <summary>How a task must end, whoever runs it and however often.</summary>
/// <param name="Id">Its name.</param>
/// <param name="State">Succeeded, failed or skipped.</param>
/// <param name="Output">Its canonical JSON where it succeeds; else empty.</param>
/// <param name="DependsOn">Indexes of those it waits for.</param>
internal sealed record ExpectedTask(string Id, TaskState State, string Output, IReadOnlyList<int> DependsOn);

/// <summary>A generated workflow and how it must end. Its tools are deterministic, so there is one right answer.</summary>
/// <param name="Definition">Canonical bytes.</param>
/// <param name="Tasks">By index.</param>
internal sealed record ExpectedRun(byte[] Definition, IReadOnlyList<ExpectedTask> Tasks)
{
    /// <summary>How it ends if nobody cancels it.</summary>
    public WorkflowState State { get; } = StateOf(Tasks);

    /// <summary>True when its claims need most home owners.</summary>
    public bool IsMajority { get; } = CanonicalWorkflow.IsMajority(Definition);

    /// <summary>Its document, where the checkers of control flow judge it. Then it has no expected tasks.</summary>
    internal FlowBody? Flow { get; init; }

    /// <summary>Unless it is zero, the workflow must succeed, and its handlers have so many effects that the outside model hears.</summary>
    internal int Effects { get; init; }

    /// <summary>How long after the submission its handlers may first run.</summary>
    internal TimeSpan Delay { get; init; }

    /// <summary>Makes its input, which may name the workflow. Null if it has none.</summary>
    internal Func<WorkflowId, byte[]>? InputOf { get; init; }

    /// <summary>True for a graph of plain tasks, whose ends are known beforehand.</summary>
    internal bool IsGraph => Tasks.Count > 0;

    /// <summary>The definition as the nodes read it.</summary>
    public WorkflowDefinition Read => field ??= WorkflowReader.FromCanonical(Definition).Definition!;

    private static WorkflowState StateOf(IReadOnlyList<ExpectedTask> tasks)
    {
        var succeeded = tasks.Count(task => task.State == TaskState.Succeeded);
        return succeeded == tasks.Count ? WorkflowState.Succeeded : succeeded > 0 ? WorkflowState.Partial : WorkflowState.Failed;
    }
}
