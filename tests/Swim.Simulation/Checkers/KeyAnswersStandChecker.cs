using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Evidence;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// A submission that got a confirmed <c>KEY_TAKEN</c> never starts, one that was acknowledged as confirmed keeps its key, and only one
/// workflow with a key starts.
/// </summary>
internal sealed class KeyAnswersStandChecker(Workload work) : IChecker, IObserver
{
    private readonly HashSet<WorkflowId> _started = [];

    public string Name => "KeyAnswersStand";

    // An owner may know a rival before it knows the choice, and a notice may follow the decision that it reports.
    public bool IsEventual => true;

    private KeyLog Keys => work.Cluster.Evidence.Keys;

    public string? FindViolation(Simulator cluster) => (
        from submission in work.Submissions
        where submission.HasRival
        let wrong = FindWrongAnswer(submission.Id) ?? FindSecondStart(submission.Id)
        where wrong is not null && !(Keys.MayChangeHands(submission.Id) && Keys.ExcusesLoss(submission.Id))
        select $"{submission.Id} with the key {submission.Key} {wrong}").FirstOrDefault();

    public void OnTaskStarted(int node, StartTask task) => OnStarted(task.Attempt);

    public void OnAssigned(SimAttempt attempt) => OnStarted(attempt.Id);

    private void OnStarted(AttemptId attempt) => _started.Add(work.Cluster.Evidence.Writes.RootOf(attempt.Workflow));

    private string? FindSecondStart(WorkflowId id) => !_started.Contains(id) ? null
        : _started.Where(other => other.Place == id.Place && other != id).Select(static other => $"has started, and so has {other}")
            .FirstOrDefault();

    private string? FindWrongAnswer(WorkflowId id)
    {
        if (Keys.WasRejected(id) && _started.Contains(id)) return "got KEY_TAKEN, and has started";
        if (!Keys.WasAcknowledged(id)) return null;
        if (Keys.WasRejected(id)) return "was both acknowledged and rejected with KEY_TAKEN";
        var holder = work.Cluster.Owners.Of(id).Select(owner => Owners.Cells(owner, id)?.SupersededBy)
            .FirstOrDefault(static by => by is not null);
        return holder is null ? null : $"was acknowledged, and has lost the key to {holder}";
    }
}
