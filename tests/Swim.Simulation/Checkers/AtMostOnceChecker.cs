using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Evidence;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers;

/// <summary>
/// An at-most-once task starts once for each idempotency key, in whichever child or generation, unless its earlier attempts have failed.
/// Workflow methods have their own checker.
/// </summary>
internal sealed class AtMostOnceChecker(Simulator simulator) : IChecker, IObserver
{
    private readonly HashSet<(WorkflowId Workflow, int Task)> _atMostOnceTasks = [];

    // The attempts that have started, and haven't failed.
    private readonly List<Start> _starts = [];
    private string? _violation;

    public string Name => "AtMostOnceRunsOnce";

    public bool IsEventual => false;

    /// <summary>True where no fault lets two nodes schedule a workflow at once, so that even a small cluster needs no excuse.</summary>
    public bool IsStrict { get; init; }

    private FaultEvidence Evidence => simulator.Evidence;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind != CellKind.Status) return;
        var (workflow, task, status) = (cell.Key.Workflow, (int)cell.Key.Subkey.A, cell.Status);
        if (status.State == TaskState.Claimed && IsAtMostOnce(node, workflow, task)) _atMostOnceTasks.Add((workflow, task));

        // A node times out a worker's attempt without waiting for its report.
        if (status.Detail.Failure.Code == ToolFailureCode.Timeout)
            Forget(new AttemptId(workflow, task, status.Generation, status.Attempt, status.Detail.Token));
    }

    public void OnTaskStarted(int node, StartTask task) => OnStarted($"n{node}", task.Attempt, task.IdempotencyKey);

    public void OnAssigned(SimAttempt attempt) => OnStarted("a worker", attempt.Id, attempt.Assignment.Dispatch.IdempotencyKey);

    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome) => OnEnded(task.Attempt, outcome.Kind);

    public void OnFinished(SimAttempt attempt) => OnEnded(attempt.Id, attempt.Result!.Kind);

    private static string Describe(AttemptId attempt) =>
        $"attempt {attempt.Attempt} of task {attempt.Task} (generation {attempt.Generation}) of {attempt.Workflow}";

    private bool IsAtMostOnce(int node, WorkflowId workflow, int task) =>
        Owners.Cells(simulator.Nodes[node], workflow) is { Definition: { } definition, Root.Run.Method: null }
        && definition.Tasks.ElementAtOrDefault(task)?.AtMostOnce == true;

    private void OnStarted(string executor, AttemptId attempt, ulong key)
    {
        if (!_atMostOnceTasks.Contains((attempt.Workflow, attempt.Task))) return;
        if (_starts.Find(start => start.Key == key && !MayRepeat(start, attempt)) is { } earlier)
        {
            _violation ??= $"at {simulator.Elapsed} {executor} began {Describe(attempt)}, although {Describe(earlier.Attempt)} had begun "
                + $"with the same idempotency key at {earlier.At} and not failed";
        }

        _starts.Add(new Start(attempt, key, simulator.Elapsed));
    }

    private void OnEnded(AttemptId attempt, AttemptOutcomeKind kind)
    {
        if (kind == AttemptOutcomeKind.Failed) Forget(attempt);
    }

    private void Forget(AttemptId attempt) => _starts.RemoveAll(start => start.Attempt == attempt);

    private bool MayRepeat(Start earlier, AttemptId attempt) =>
        FindExcuse(earlier, attempt) is { } excuse && simulator.Excuses.Use(excuse, attempt);

    private Excuse? FindExcuse(Start earlier, AttemptId attempt)
    {
        var run = Evidence.Writes.RootOf(attempt.Workflow);
        if (!RetriesBehind(earlier.Attempt).SequenceEqual(RetriesBehind(attempt))) return Excuse.RepeatedByManualRetry;
        if (WasSubmittedAfterRelease(run, earlier.At)) return Excuse.RepeatedAfterKeyRelease;
        if (IsStrict || Evidence.Quorums.Covers(run) || !(Evidence.WasDisrupted(run) || Evidence.Diverged(run))) return null;
        return Evidence.Quorums.HadFewOwners(run) ? Excuse.RepeatedWithoutQuorum : Excuse.RepeatedOutsideGuarantee;
    }

    // Returns the generation that the last manual retry started, or 0, for the attempt's task and for each task that contains it.
    private IEnumerable<ulong> RetriesBehind(AttemptId attempt)
    {
        var (workflow, task, generation) = (attempt.Workflow, attempt.Task, attempt.Generation);
        while (true)
        {
            var cells = Evidence.Writes.Of(workflow).Select(static write => write.Cell).ToList();
            yield return cells.Select(static cell => cell.Key)
                .Where(key => key.Kind == CellKind.Reopened && key.Subkey.A == (ulong)task && key.Subkey.B <= (ulong)generation)
                .Select(static key => key.Subkey.B).DefaultIfEmpty().Max();
            if (cells.Find(static cell => cell.Key.Kind == CellKind.Lineage) is not { } link) yield break;
            var lineage = CellPayloads.Read(link, Lineage.Read);
            (workflow, task, generation) = (lineage.Parent, lineage.Task, lineage.Round);
        }
    }

    // A grace period after a deletion, the same submission starts a new run with the same ID and idempotency keys.
    private bool WasSubmittedAfterRelease(WorkflowId run, TimeSpan since) => Evidence.Deletions.Of(run).Any(deletion =>
        deletion.Tombstone.At >= since && Evidence.Writes.SubmissionsOf(run).Any(submission =>
            submission.Cell.Timestamp.PhysicalMs - deletion.Tombstone.Cell.Timestamp.PhysicalMs
                >= simulator.World.Retention.Grace.TotalMilliseconds));

    private sealed record Start(AttemptId Attempt, ulong Key, TimeSpan At);
}
