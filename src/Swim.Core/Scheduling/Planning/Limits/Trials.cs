using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// Lets only one task in the cluster at a time run on trial. A task needs a trial if it is suspected of crashing its process (see
/// <see cref="LossRecord"/>). A trial is the single permit of a built-in concurrency key. A task that survives its trial releases the
/// permit and keeps running. This state is only in memory, and a new planner rebuilds it from the cells.
/// </summary>
internal sealed class Trials(ReplicaCall call)
{
    /// <summary>
    /// The namespace of the trial key. Users can't name it, and it is shared because tasks of all namespaces run in the same processes.
    /// </summary>
    public const string Namespace = "swim:trials";

    private static readonly Limit OneAtATime = new("trial", 1, TimeSpan.Zero, OnLimit.Queue);

    private readonly Dictionary<TaskRef, Trial> _trials = [];
    private readonly PermitBook _permits = new(call);
    private readonly Queue<TaskRef> _moved = [];

    /// <summary>The tasks that are waiting for a trial or are on trial.</summary>
    public IReadOnlyCollection<TaskRef> Tasks => _trials.Keys;

    /// <summary>Returns true if the attempt may wait for a slot. Otherwise, <see cref="TakeMoved"/> returns its task once it may.</summary>
    public bool Lets(WorkflowCells cells, TaskTerms terms, int generation, int attempt)
    {
        if (!cells.MayHave(CellKind.AttemptEnd)) return true;
        var record = LossRecord.Of(cells, terms.Task.Index, generation);
        var left = record.WaitLeft(call.Now.WallMs);
        if (left == TimeSpan.Zero)
        {
            Release(terms.Ref);
            return true;
        }

        var trial = Find(terms.Ref, generation, attempt) ?? Open(cells, terms, generation, attempt, record);
        trial.UntilTicks = call.Now.After(left);
        trial.IsWaiting = !trial.Passage.HasStarted && trial.Permit.ValidTicks <= call.Now.Ticks;
        return !trial.IsWaiting;
    }

    /// <summary>
    /// Holds the permit for a claimed attempt until its trial is over, whether this planner or an earlier one claimed it.
    /// </summary>
    public void Hold(WorkflowCells cells, TaskDefinition task)
    {
        if (!cells.MayHave(CellKind.AttemptEnd) || cells.StatusOf(task.Index) is not { } status) return;
        var self = new TaskRef(cells.Id, task.Index);
        var record = LossRecord.Of(cells, task.Index, status.Generation);
        var left = record.TrialLeft(new HlcTimestamp(ClaimedAttempt.Of(cells.Id, task.Index, status).Token).PhysicalMs, call.Now.WallMs);
        if (left == TimeSpan.Zero) return;
        var trial = Find(self, status.Generation, status.Attempt)
            ?? Open(cells, new TaskTerms(cells, task, call.Now), status.Generation, status.Attempt, record);
        trial.UntilTicks = call.Now.After(left);
        if (trial.Passage.HasStarted) return;
        trial.Passage.HasStarted = true;
        _permits.Hold(trial.Permit);
    }

    /// <summary>
    /// Ends a task's trial or its wait. If <paramref name="isHandedOver"/> is true, a running task's permit is left for the next planner to
    /// renew.
    /// </summary>
    public void Release(TaskRef task, bool isHandedOver = false)
    {
        if (_trials.Remove(task, out var trial)) _permits.Release(trial.Permit, tells: !isHandedOver || !trial.Passage.HasStarted);
    }

    /// <summary>Describes the task's wait for a trial, for users. Returns null if it isn't waiting for one.</summary>
    public string? WhyHeld(TaskRef task) => _trials.GetValueOrDefault(task) is { IsWaiting: true } trial
        ? "its trial. It was lost twice, so it starts apart from other such tasks, "
            + $"in {Math.Max(0, trial.UntilTicks - call.Now.Ticks) / TimeSpan.TicksPerSecond} s at the latest."
        : null;

    public void OnAnswer(NodeId owner, PermitAnswer answer)
    {
        if (_permits.OnAnswer(owner, answer) is not { } permit || answer.Verdict != PermitVerdict.Granted) return;
        if (_trials[permit.Passage.Terms.Ref].IsWaiting) _moved.Enqueue(permit.Passage.Terms.Ref);
    }

    /// <summary>Returns the next task whose wait or trial has ended, or null if there is none.</summary>
    public TaskRef? TakeMoved() => _moved.TryDequeue(out var task) ? task : null;

    /// <summary>Renews the permits, and ends the trials that have been passed and the waits that have timed out.</summary>
    public void Tend()
    {
        foreach (var permit in _permits.Renew())
        {
            var task = permit.Passage.Terms.Ref;
            if (call.Now.Ticks < _trials[task].UntilTicks) continue;
            Release(task);
            _moved.Enqueue(task);
        }
    }

    /// <summary>Sends this turn's permit requests and releases.</summary>
    public void Tell() => _permits.Tell();

    private Trial? Find(TaskRef task, int generation, int attempt) =>
        _trials.GetValueOrDefault(task) is { Passage.Attempt: var known } trial && (known.Generation, known.Attempt) == (generation, attempt)
            ? trial
            : null;

    private Trial Open(WorkflowCells cells, TaskTerms terms, int generation, int attempt, LossRecord record)
    {
        Release(terms.Ref);
        // A task that has failed a trial goes first. Otherwise, its crashes would cost every task ahead of it another attempt.
        var priority = record.HasFailedTrial ? Priority.Critical : Priority.Normal;
        var passage = new Passage(cells, terms, generation, attempt) { Namespace = Namespace, Precedence = new(priority, call.Now.WallMs) };
        _permits.Want(passage, OneAtATime);
        return _trials[terms.Ref] = new Trial(passage);
    }

    private sealed class Trial(Passage passage)
    {
        public Passage Passage => passage;

        public Permit Permit => passage.Permits[0];

        /// <summary>True if the task was blocked, and must be planned again when the permit is granted.</summary>
        public bool IsWaiting { get; set; }

        /// <summary>The time at which the wait ends or, once the attempt has started, at which the trial ends.</summary>
        public long UntilTicks { get; set; }
    }
}
