using Swim.Core.Cells;
using Swim.Core.Contract;

namespace Swim.Core.Runs;

/// <summary>Shows the log of an attempt from its cells.</summary>
internal static class LogViews
{
    /// <summary>The answer to a command about a workflow whose definition has arrived.</summary>
    public static Reply Of(WorkflowCells cells, LogsCommand command)
    {
        if (cells.Definition!.Find(command.Task) is not { } task)
            return new Refused(RefusalReason.NotFound, "TASK_NOT_FOUND", $"The workflow has no task '{command.Task}'. 'swim get' shows its tasks.");
        var room = new ViewRoom(int.MaxValue, int.MaxValue, 0);
        var view = WorkflowViews.TaskOf(cells, cells.Run!, task, ref room);
        var attempt = new AttemptId(cells.Id, task.Index, view.Generation, command.Attempt == 0 ? view.Attempt : command.Attempt, 0);
        var (entries, next) = Read(cells, attempt, command.From);
        return new LogsShown(view with { DependsOn = [], Attempts = AttemptViews.Of(cells, attempt) }, attempt.Attempt, entries, next);
    }

    // Pages that both sides of a network partition wrote may overlap.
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
