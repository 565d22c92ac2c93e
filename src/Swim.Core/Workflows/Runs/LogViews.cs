using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>Serves <c>LogsCommand</c> by assembling an attempt's log from the log pages in the workflow's cells.</summary>
internal static class LogViews
{
    /// <summary>
    /// Returns the requested attempt's log entries, or a rejection if the task isn't found. The workflow's definition must have arrived.
    /// </summary>
    public static Reply Of(WorkflowCells workflow, LogsCommand command)
    {
        var search = new TaskSearch(workflow, command.Task);
        if (search.Match is not var (cells, task)) return search.ToRejection();
        var budget = new ViewBudget(int.MaxValue, int.MaxValue, 0);
        var view = WorkflowViews.TaskOf(cells, cells.Run!, task, ref budget);
        var attempt = new AttemptId(cells.Id, task.Index, view.Generation, command.Attempt == 0 ? view.Attempt : command.Attempt, 0);
        var (entries, next) = Read(cells, attempt, command.From);
        return new LogsShown(view with { DependsOn = [], Attempts = AttemptViews.Of(cells, attempt) }, attempt.Attempt, entries, next);
    }

    // Pages that were written on both sides of a network partition may overlap, so entries before `next` are skipped.
    private static (List<LogEntry> Entries, long Next) Read(WorkflowCells cells, AttemptId attempt, long from)
    {
        var (entries, next) = (new List<LogEntry>(), 0L);
        foreach (var page in LogPage.CellsOf(cells, attempt).Select(LogPage.Of).OrderBy(static page => page.First))
        {
            entries.AddRange(page.Entries.Skip((int)Math.Clamp(Math.Max(from, next) - page.First, 0, page.Entries.Count)));
            next = Math.Max(next, page.Next);
        }

        return (entries, next);
    }
}
