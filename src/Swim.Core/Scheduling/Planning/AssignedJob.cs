using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// What a dispatch says about a job whose handler checks where it came from, as the Hangfire adapter does. The values are those that a
/// <c>GetCommand</c> would return. A handler that doesn't get them reads the job instead.
/// </summary>
internal sealed record AssignedJob(string SubmittedBy, string Key, long CreatedUnixMs, IReadOnlyList<string> Labels, string Executor)
{
    public static WireForm<AssignedJob> Form { get; } = new(
        5,
        static (ref to, job) =>
        {
            to.Write(job.SubmittedBy);
            to.Write(job.Key);
            to.Write(job.CreatedUnixMs);
            to.WriteTexts(job.Labels);
            to.Write(job.Executor);
        },
        static (ref from) => new(from.ReadText(), from.ReadText(), from.ReadInt64(), from.ReadTexts(), from.ReadText()));

    /// <summary>Returns null for other tasks, and for a child workflow, which its root's submitter hasn't submitted directly.</summary>
    public static AssignedJob? Of(WorkflowCells cells, TaskDefinition task, NodeId executor)
    {
        if (cells.Lineage is not null || !task.Arguments.ContainsKey(JobConventions.CancellationWinsArgument)) return null;
        if (cells.Phase != WorkflowPhase.Active) return null;
        var labels = InheritedLabels.Merge(cells.Definition!.Labels, cells);
        return new(cells.Submitter?.Name ?? "", RunBriefs.UserKeyOf(cells.Submission!), cells.Created.PhysicalMs, labels, $"{executor}");
    }
}
