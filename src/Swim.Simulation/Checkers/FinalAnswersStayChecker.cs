using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// An end of a task that a client was shown is the one that stands after the heal, or the merge report tells of it. Where <paramref name="mayChange"/>
/// is false, since nothing was cut and nobody died, it stands.
/// </summary>
internal sealed class FinalAnswersStayChecker(Workload work, bool mayChange) : IChecker
{
    private Owners? _owners;

    /// <inheritdoc/>
    public string Name => "FinalAnswersStay";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        _owners ??= cluster.Owners;
        var stands = new SortedDictionary<WorkflowId, WorkflowView>();
        foreach (var submission in work.Acked)
        {
            if (_owners.Of(submission.Id).First().Replica?.Peek(submission.Id) is { } view && view.State.IsTerminal()) stands[submission.Id] = view;
        }

        return work.Seen.Select(seen => stands.TryGetValue(seen.Of.Id, out var view) ? Check(seen.View, view) : null).FirstOrDefault(static wrong => wrong is not null);
    }

    private string? Check(WorkflowView shown, WorkflowView stands)
    {
        if (!shown.State.IsTerminal()) return null;
        for (var task = 0; task < shown.Tasks.Count; task++)
        {
            var (before, after) = (shown.Tasks[task], stands.Tasks[task]);
            if (before.State == after.State || (mayChange && IsExplained(shown, stands, task))) continue;
            return $"{before.Id} of {stands.Id} was shown to a client as {before.State} ({before.Failure?.Code}) and is {after.State}";
        }

        return null;
    }

    // A skip, and what 'on_winner_change' makes of a retry by hand, may follow from a task before it.
    private bool IsExplained(WorkflowView shown, WorkflowView stands, int task)
    {
        var (before, after) = (shown.Tasks[task], stands.Tasks[task]);
        var cells = Owners.Cells(_owners!.Of(stands.Id).First(), stands.Id)!;
        if (stands.SupersededBy is not null || IsReported(stands, task) || IsRetried(task)) return true;
        var causes = Before(cells.Definition!, task);
        return before.State == TaskState.Skipped || after.State == TaskState.Skipped
            ? causes.Any(other => IsReported(stands, other) || IsRetried(other))
            : after.Generation > before.Generation && cells.Run!.Comparisons is not null && causes.Any(IsRetried);

        // Who retries by hand asks for another end.
        bool IsRetried(int one) => cells.OfTask(CellKind.Reopened, one).Any(cell => (int)cell.Key.Subkey.B > shown.Tasks[one].Generation);
    }

    private static bool IsReported(WorkflowView stands, int task) => stands.Merges is { } merges && stands.Tasks[task].Id is var id
        && (merges.Tasks.Any(merge => merge.Task == id) || merges.Consumers.Any(consumer => consumer.Task == id));

    private static HashSet<int> Before(WorkflowDefinition definition, int task)
    {
        var earlier = definition.Tasks.Where(other => other.Flow.Section < definition.Tasks[task].Flow.Section);
        HashSet<int> found = [task, .. earlier.Select(static other => other.Index)];
        foreach (var other in definition.TopologicalOrder.Reverse().Where(found.Contains))
            found.UnionWith(definition.Tasks[other].DependsOn);
        return found;
    }
}
