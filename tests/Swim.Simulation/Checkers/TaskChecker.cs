using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>A promise about which tasks run when, judged by the starts and ends on the machines.</summary>
internal abstract class TaskChecker(Workload work) : IChecker, IObserver
{
    private readonly Dictionary<(int Node, AttemptId Attempt), Started> _running = [];
    private readonly Dictionary<(WorkflowId, int), TimeSpan?> _waitsAgain = [];
    private string? _violation;

    /// <inheritdoc/>
    public abstract string Name { get; }

    /// <inheritdoc/>
    public bool IsEventual => false;

    protected Simulator Cluster => work.Cluster;

    protected TimeSpan Time => Cluster.Elapsed;

    protected IEnumerable<Started> Running => _running.Values.Where(one => Cluster.Nodes[one.Node].Scheduler == one.Life);

    /// <summary>Of workflows without dependencies: the tasks that were acknowledged and do not run yet, or not again yet.</summary>
    protected IEnumerable<(TaskDefinition Task, TimeSpan Since)> Waiting =>
        from submission in work.Submissions
        where submission is { Acked: not null, WasKnown: false, CancelAsked: false }
        from task in submission.Expected.Read.Tasks
        let since = _waitsAgain.GetValueOrDefault((submission.Id, task.Index), new TimeSpan(submission.AckedTicks))
        where since is not null
        select (task, since.Value);

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task) => RecordStart(node, task.Attempt);

    /// <inheritdoc/>
    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome) => RecordEnd(node, task.Attempt, outcome.Kind);

    /// <inheritdoc/>
    public void OnAssigned(SimAttempt attempt)
    {
        if (attempt.Host is { } node) RecordStart(node, attempt.Id);
    }

    /// <inheritdoc/>
    public void OnFinished(SimAttempt attempt)
    {
        if (attempt.Host is { } node) RecordEnd(node, attempt.Id, attempt.Result!.Kind);
    }

    protected IEnumerable<Submission> SubmissionsOf(Started started) => work.Submissions.Where(one => one.Id == started.Id.Workflow);

    protected void Break(string how) => _violation ??= $"at {Time} {how}";

    protected abstract void OnStarted(Started started);

    /// <summary>It was stopped, and nobody has cancelled it.</summary>
    protected virtual void OnStopped(Started started)
    {
    }

    private void RecordStart(int node, AttemptId id)
    {
        _waitsAgain[(id.Workflow, id.Task)] = null;
        OnStarted(_running[(node, id)] = new Started(node, Cluster.Nodes[node].Scheduler!, id, work.Find(id.Workflow)!.Read, Time));
    }

    private void RecordEnd(int node, AttemptId id, AttemptOutcomeKind kind)
    {
        _running.Remove((node, id), out var started);
        if (kind != AttemptOutcomeKind.Stopped || SubmissionsOf(started!).Any(static one => one.CancelAsked)) return;
        _waitsAgain[(id.Workflow, id.Task)] = Time;
        OnStopped(started!);
    }

    protected sealed record Started(int Node, object Life, AttemptId Id, WorkflowDefinition Workflow, TimeSpan At)
    {
        public SchedulingSettings Scheduling => Workflow.Tasks[Id.Task].Scheduling;

        public override string ToString() => $"attempt {Id.Attempt} of task {Id.Task} of {Id.Workflow} on n{Node}";
    }
}
