using Swim.Core.Contract;
using Swim.Core.Primitives;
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
            // Who retries by hand asks for other ends.
            if (Owners.Cells(_owners.Of(submission.Id).First(), submission.Id)?.HasRetries == true) continue;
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
            if (before.State == after.State || (mayChange && IsReported(stands, before, after))) continue;
            return $"{before.Id} of {stands.Id} was shown to a client as {before.State} ({before.Failure?.Code}) and is {after.State}";
        }

        return null;
    }

    // Who was skipped, or no longer is, follows from others that are told of.
    private static bool IsReported(WorkflowView stands, TaskView before, TaskView after) => stands.SupersededBy is not null || (stands.Merges is { } merges
        && (before.State == TaskState.Skipped || after.State == TaskState.Skipped || merges.Tasks.Any(task => task.Task == before.Id) || merges.Consumers.Any(consumer => consumer.Task == before.Id)));
}
