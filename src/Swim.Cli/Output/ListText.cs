using System.Globalization;
using Swim.Node.Drawing;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>Lists of workflows for people.</summary>
public static class ListText
{
    /// <summary>A line for each workflow, with short ids unless <paramref name="hasWholeIds"/>.</summary>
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

    /// <summary>The same in the words of jobs: the activity in place of RUNNING, the due time, the key and the call.</summary>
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

    /// <summary>How much of the cluster is missing from an answer, as the beginning of a sentence.</summary>
    public static string Unreached(ListWorkflowsResponse list) => Unreached(list.BucketsUnreachable);

    /// <summary>The same, for so many buckets.</summary>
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
