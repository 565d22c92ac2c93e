using System.Globalization;
using Swim.Node.Drawing;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>Formats lists of workflows as text tables.</summary>
public static class ListText
{
    /// <summary>Writes one line for each workflow. IDs are abbreviated unless <paramref name="hasWholeIds"/> is true.</summary>
    public static void Write(TextWriter writer, IEnumerable<WorkflowSummary> workflows, bool hasWholeIds)
    {
        var table = new TextTable("ID", "STATE", "DONE", "CREATED", "TIME", "NAME");
        foreach (var workflow in workflows)
        {
            table.Add(
                hasWholeIds ? workflow.WorkflowId : ShortId.OfWorkflow(workflow.WorkflowId),
                workflow.Paused ? "PAUSED" : StateWord.Of(workflow.State), Done(workflow),
                Moment.Text(workflow.CreatedUnixMs), workflow.FinishedUnixMs == 0 ? "-" : Elapsed.Text(workflow.FinishedUnixMs - workflow.CreatedUnixMs), workflow.Name);
        }

        table.WriteTo(writer);
    }

    /// <summary>
    /// Writes the table for <c>--wide</c>, which shows the activity instead of RUNNING, and adds the due time, the job key and the
    /// arguments.
    /// </summary>
    internal static void WriteWide(TextWriter writer, IEnumerable<WorkflowSummary> workflows, bool hasWholeIds)
    {
        var table = new TextTable("ID", "STATE", "DONE", "CREATED", "TIME", "DUE", "KEY", "CALL");
        foreach (var workflow in workflows)
        {
            table.Add(
                hasWholeIds ? workflow.WorkflowId : ShortId.OfWorkflow(workflow.WorkflowId),
                StateOrActivity(workflow),
                workflow.Details is { Steps: > 0 } details ? Done(details.StepsDone, details.Steps, workflow.TasksFailed) : Done(workflow),
                Moment.Text(workflow.CreatedUnixMs),
                workflow.FinishedUnixMs == 0 ? "-" : Elapsed.Text(workflow.FinishedUnixMs - workflow.CreatedUnixMs),
                workflow.DueUnixMs == 0 ? "-" : Moment.Text(workflow.DueUnixMs),
                RowKeys.Of(workflow) is [_, ..] key ? key : "-",
                workflow.Details is { InputSummary: [_, ..] input } ? $"{workflow.Name}({input})" : workflow.Name);
        }

        table.WriteTo(writer);
    }

    /// <summary>Returns the start of a warning that says how many buckets are missing from a list.</summary>
    public static string Unreached(ListWorkflowsResponse list) => Unreached(list.BucketsUnreachable);

    /// <summary>Returns the start of a warning that this many buckets were unreachable.</summary>
    public static string Unreached(int buckets) =>
        string.Create(CultureInfo.InvariantCulture, $"incomplete: {buckets} of the ring's buckets could not be reached");

    private static string StateOrActivity(WorkflowSummary workflow) => workflow switch
    {
        { Paused: true } => "PAUSED",
        { State: WorkflowState.Running, Activity: not WorkflowActivity.Unspecified } => StateWord.Of(workflow.Activity),
        _ => StateWord.Of(workflow.State),
    };

    private static string Done(WorkflowSummary workflow) => Done(workflow.TasksDone, workflow.Tasks, workflow.TasksFailed);

    private static string Done(int done, int all, int failures)
    {
        var failed = failures == 0 ? "" : $", {failures} failed";
        return string.Create(CultureInfo.InvariantCulture, $"{done}/{all}{failed}");
    }
}
