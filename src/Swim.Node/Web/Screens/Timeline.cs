using Swim.Core.Workflows;
using Swim.Node.Web.Graphs;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// The data for the dashboard's timeline chart: one page of a run's tasks, each with a bar that shows when the task waited and when it ran.
/// </summary>
internal sealed class Timeline
{
    public const int PageSize = 50;

    private readonly Visit _visit;
    private readonly Workflow _run;
    private readonly Dictionary<string, V1.Task> _dependenciesById;

    public Timeline(Visit visit, Workflow run, IReadOnlyList<V1.Task> tasks)
    {
        (_visit, _run) = (visit, run);
        (Count, From) = (tasks.Count, Math.Min(visit.Address.Number("from"), Math.Max(0, tasks.Count - 1)));
        EndMs = Math.Max(run.CreatedUnixMs + 1, run.FinishedUnixMs > 0 ? run.FinishedUnixMs : visit.Clock.NowMs);
        // If the tasks fill several pages, the tasks that need attention come first.
        IEnumerable<V1.Task> ordered = tasks.Count > PageSize ? tasks.OrderBy(TaskGroups.DisplayPriority) : tasks;
        var visible = ordered.Skip(From).Take(PageSize).ToList();
        var dependencyIds = visible.SelectMany(static task => task.DependsOn).ToHashSet(StringComparer.Ordinal);
        _dependenciesById =
            run.Tasks.Where(task => dependencyIds.Contains(task.Id)).ToDictionary(static task => task.Id, StringComparer.Ordinal);
        Rows = [.. visible.Select(task => (task, PartsOf(task)))];
    }

    public int Count { get; }

    public int From { get; }

    public long EndMs { get; }

    public IReadOnlyList<(V1.Task Task, IReadOnlyList<BarPart> Parts)> Rows { get; }

    private List<BarPart> PartsOf(V1.Task task)
    {
        var dependencies = task.DependsOn.Select(id => _dependenciesById.GetValueOrDefault(id)).OfType<V1.Task>().ToList();
        if (task.Attempt == 0 && task.Attempts.Count == 0 && !IsReady(task, dependencies)) return [];
        var (parts, cursorMs) =
            (new List<BarPart>(), dependencies.Select(static dependency => dependency.FinishedUnixMs).Append(_run.CreatedUnixMs).Max());
        var hasStarted = task.StartedUnixMs > 0 && task.State is not (TaskState.Pending or TaskState.RetryWait);
        // Only the end time of an earlier attempt is stored, so its segment includes the wait before it.
        foreach (var past in task.Attempts.Where(attempt => !hasStarted || !IsCurrent(attempt, task))
            .OrderBy(static attempt => attempt.FinishedUnixMs))
            Add("earlier", past.FinishedUnixMs, $"Attempt {past.Attempt} on {_visit.NameOf(past.Executor)}, {past.Error?.Code}");
        var end = task.FinishedUnixMs > 0 ? task.FinishedUnixMs : EndMs;
        if (!hasStarted || task.Tool == ControlTools.Wait)
        {
            Add("waiting", end, "Waiting");
            return parts;
        }

        Add("waiting", task.StartedUnixMs, "Waiting");
        Add(Look.Of(task).Tone, end, task.Executor.Length == 0 ? "Running" : $"Attempt {task.Attempt} on {_visit.NameOf(task.Executor)}");
        return parts;

        void Add(string kind, long until, string label)
        {
            var (from, to) = (cursorMs, Math.Max(cursorMs, until));
            var title = $"{label}: {_visit.Clock.PreciseTime(from)} to {_visit.Clock.PreciseTime(to)}";
            if (to > from || kind != "waiting") parts.Add(new BarPart(kind, PercentOf(from), PercentOf(to), title));
            cursorMs = to;
        }
    }

    private static bool IsReady(V1.Task task, List<V1.Task> dependencies) =>
        task.State == TaskState.Pending && dependencies.TrueForAll(static dependency => dependency.State >= TaskState.Succeeded);

    private static bool IsCurrent(TaskAttempt past, V1.Task task) => (past.Generation, past.Attempt) == (task.Generation, task.Attempt);

    private double PercentOf(long unixMs) => Math.Clamp(100.0 * (unixMs - _run.CreatedUnixMs) / (EndMs - _run.CreatedUnixMs), 0, 100);
}

/// <summary>A segment of a task's bar in the timeline.</summary>
/// <param name="Kind">
/// The CSS class: "waiting", "earlier" for a past attempt including the wait before it, or the tone of the task's state.
/// </param>
/// <param name="From">The start, as a percentage of the run's duration.</param>
/// <param name="To">The end, as a percentage of the run's duration.</param>
/// <param name="Title">The tooltip.</param>
internal sealed record BarPart(string Kind, double From, double To, string Title);
