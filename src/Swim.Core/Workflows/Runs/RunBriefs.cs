using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Runs.Activities;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>Makes the <see cref="RunBrief"/> of a workflow whose definition has arrived.</summary>
internal static class RunBriefs
{
    public static RunBrief? Of(WorkflowCells cells, DueActivity due, bool withInput)
    {
        // A child has no key, and its input is made by its parent.
        if (cells.Lineage is not null) return RunBrief.Of(due.Activity, due.DueMs, "", "");
        var submission = cells.PeekSubmission()!;
        var input = withInput && cells.HeadOf(submission.Input) is { } head ? InputSummary.Of(head.Span) : "";
        return RunBrief.Of(due.Activity, due.DueMs, ShownKeyOf(submission), input);
    }

    /// <summary>Returns the key that a user has chosen, or an empty text. No client draws a reusable key.</summary>
    public static string ShownKeyOf(DefinitionValue submission) =>
        submission.Terms?.IsReusable != true && DrawnKeys.Has(submission.Key) ? "" : submission.Key;
}
