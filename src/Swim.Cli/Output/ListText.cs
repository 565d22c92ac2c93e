using System.Globalization;
using Swim.Node.Drawing;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>Formats lists of workflows as text tables.</summary>
public static class ListText
{
    /// <summary>Writes one line for each workflow. IDs are abbreviated unless <paramref name="showFullIds"/> is true.</summary>
    public static void Write(TextWriter writer, IEnumerable<WorkflowSummary> workflows, bool showFullIds)
    {
        var table = new TextTable("ID", "STATE", "DONE", "CREATED", "TIME", "NAME");
        foreach (var workflow in workflows)
        {
            table.Add(
                showFullIds ? workflow.WorkflowId : ShortId.OfWorkflow(workflow.WorkflowId),
                workflow.Paused ? "PAUSED" : EnumText.Of(workflow.State), FormatProgress(workflow),
                UtcTimestamp.Text(workflow.CreatedUnixMs),
                workflow.FinishedUnixMs == 0 ? "-" : Elapsed.Text(workflow.FinishedUnixMs - workflow.CreatedUnixMs), workflow.Name);
        }

        table.WriteTo(writer);
    }

    /// <summary>
    /// Writes the table for <c>--wide</c>, which shows the activity instead of RUNNING, and adds the due time, the job key and the
    /// arguments.
    /// </summary>
    internal static void WriteWide(TextWriter writer, IEnumerable<WorkflowSummary> workflows, bool showFullIds)
    {
        var table = new TextTable("ID", "STATE", "DONE", "CREATED", "TIME", "DUE", "KEY", "CALL");
        foreach (var workflow in workflows)
        {
            table.Add(
                showFullIds ? workflow.WorkflowId : ShortId.OfWorkflow(workflow.WorkflowId),
                StateOrActivity(workflow),
                workflow.Details is { Steps: > 0 } details
                    ? FormatProgress(details.StepsDone, details.Steps, workflow.TasksFailed)
                    : FormatProgress(workflow),
                UtcTimestamp.Text(workflow.CreatedUnixMs),
                workflow.FinishedUnixMs == 0 ? "-" : Elapsed.Text(workflow.FinishedUnixMs - workflow.CreatedUnixMs),
                workflow.DueUnixMs == 0 ? "-" : UtcTimestamp.Text(workflow.DueUnixMs),
                RowKeys.Of(workflow) is [_, ..] key ? key : "-",
                workflow.Details is { InputSummary: [_, ..] input } ? $"{workflow.Name}({input})" : workflow.Name);
        }

        table.WriteTo(writer);
    }

    /// <summary>Returns the start of a warning that says how many buckets are missing from a list.</summary>
    public static string DescribeUnreachable(ListWorkflowsResponse list) => DescribeUnreachable(list.BucketsUnreachable);

    /// <summary>Returns the start of a warning that this many buckets were unreachable.</summary>
    public static string DescribeUnreachable(int buckets) =>
        string.Create(CultureInfo.InvariantCulture, $"incomplete: {buckets} of the ring's buckets could not be reached");

    private static string StateOrActivity(WorkflowSummary workflow) => workflow switch
    {
        { Paused: true } => "PAUSED",
        { State: WorkflowState.Running, Activity: not WorkflowActivity.Unspecified } => EnumText.Of(workflow.Activity),
        _ => EnumText.Of(workflow.State),
    };

    private static string FormatProgress(WorkflowSummary workflow) =>
        FormatProgress(workflow.TasksDone, workflow.Tasks, workflow.TasksFailed);

    private static string FormatProgress(int done, int total, int failures)
    {
        var failed = failures == 0 ? "" : $", {failures} failed";
        return string.Create(CultureInfo.InvariantCulture, $"{done}/{total}{failed}");
    }
}
