using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Lets only one task in the cluster at a time run on trial. A task needs a trial if it is suspected of crashing its process (see
/// <see cref="LossRecord"/>). No other suspect starts during the trial, so a crash can be blamed on that task. A trial is the single permit
/// of a built-in concurrency key. A task that survives its trial releases the permit and keeps running. This state is only in memory, and a
/// new planner rebuilds it from the cells.
/// </summary>
internal sealed class TrialGate(TurnContext turn)
{
    /// <summary>
    /// The namespace of the trial key. Users can't name it, and it is shared because tasks of all namespaces run in the same processes.
    /// </summary>
    public const string Namespace = "swim:trials";

    private static readonly Limit OneAtATime = new("trial", 1, TimeSpan.Zero, OnLimit.Queue);

    private readonly Dictionary<TaskRef, Trial> _trials = [];
    private readonly PermitTable _permits = new(turn);
    private readonly Queue<TaskRef> _changedTasks = [];

    /// <summary>The tasks that are waiting for a trial or are on trial.</summary>
    public IReadOnlyCollection<TaskRef> Tasks => _trials.Keys;

    public PermitTable Permits => _permits;

    /// <summary>
    /// Returns true if the attempt may wait for a slot. Otherwise, <see cref="TakeChanged"/> returns its task once it may.
    /// </summary>
    public bool TryPass(WorkflowCells cells, ResolvedTaskOptions options, int generation, int attempt)
    {
        if (!cells.MayHave(CellKind.AttemptEnd)) return true;
        var record = LossRecord.Of(cells, options.Task.Index, generation);
        var remaining = record.WaitLeft(turn.Now.WallMs);
        if (remaining == TimeSpan.Zero)
        {
            Release(options.Ref);
            return true;
        }

        var trial = Find(options.Ref, generation, attempt) ?? Open(cells, options, generation, attempt, record);
        trial.UntilTicks = turn.Now.After(remaining);
        trial.IsWaiting = !trial.Request.HasStarted && trial.Permit.ValidUntilTicks <= turn.Now.Ticks;
        return !trial.IsWaiting;
    }

    /// <summary>
    /// Holds the permit for a claimed attempt until its trial is over, whether this planner or an earlier one claimed it.
    /// </summary>
    public void OnClaimed(WorkflowCells cells, TaskDefinition task)
    {
        if (!cells.MayHave(CellKind.AttemptEnd) || cells.StatusOf(task.Index) is not { } status) return;
        var taskRef = new TaskRef(cells.Id, task.Index);
        var record = LossRecord.Of(cells, task.Index, status.Generation);

        // A claim's token is its timestamp.
        var remaining = record.TrialLeft(
            new HlcTimestamp(ClaimedAttempt.Of(cells.Id, task.Index, status).Token).PhysicalMs, turn.Now.WallMs);
        if (remaining == TimeSpan.Zero) return;
        var trial = Find(taskRef, status.Generation, status.Attempt)
            ?? Open(cells, new ResolvedTaskOptions(cells, task, turn.Now, declared: null), status.Generation, status.Attempt, record);
        trial.UntilTicks = turn.Now.After(remaining);
        if (trial.Request.HasStarted) return;
        trial.Request.HasStarted = true;
        _permits.Hold(trial.Permit);
    }

    /// <summary>
    /// Ends a task's trial or its wait. If <paramref name="isHandedOver"/> is true, a running task's permit is left for the next planner to
    /// renew.
    /// </summary>
    public void Release(TaskRef task, bool isHandedOver = false)
    {
        if (_trials.Remove(task, out var trial)) _permits.Release(trial.Permit, notifyOwner: !isHandedOver || !trial.Request.HasStarted);
    }

    /// <summary>Describes the task's wait for a trial, for users. Returns null if it isn't waiting for one.</summary>
    public string? DescribeWait(TaskRef task) => _trials.GetValueOrDefault(task) is { IsWaiting: true } trial
        ? "its trial. It was lost twice, so it starts apart from other such tasks, "
            + $"in {Math.Max(0, trial.UntilTicks - turn.Now.Ticks) / TimeSpan.TicksPerSecond} s at the latest."
        : null;

    public void OnAnswer(NodeId owner, PermitAnswer reply)
    {
        if (_permits.OnAnswer(owner, reply) is not { } permit || reply.Verdict != PermitVerdict.Granted) return;
        if (_trials[permit.Request.Options.Ref].IsWaiting) _changedTasks.Enqueue(permit.Request.Options.Ref);
    }

    /// <summary>Returns the next task whose wait or trial has ended, or null if there is none.</summary>
    public TaskRef? TakeChanged() => _changedTasks.TryDequeue(out var task) ? task : null;

    /// <summary>Renews the permits, and ends the trials that have been passed and the waits that have timed out.</summary>
    public void OnTick()
    {
        foreach (var permit in _permits.Renew())
        {
            var task = permit.Request.Options.Ref;
            if (turn.Now.Ticks < _trials[task].UntilTicks) continue;
            Release(task);
            _changedTasks.Enqueue(task);
        }
    }

    /// <summary>Sends this turn's permit requests and releases.</summary>
    public void Flush() => _permits.Flush();

    private Trial? Find(TaskRef task, int generation, int attempt) =>
        _trials.GetValueOrDefault(task) is { Request.Attempt: var known } trial
            && (known.Generation, known.Attempt) == (generation, attempt)
            ? trial
            : null;

    private Trial Open(WorkflowCells cells, ResolvedTaskOptions options, int generation, int attempt, LossRecord record)
    {
        Release(options.Ref);
        // A task that has failed a trial goes first. Otherwise, its crashes would cost every task ahead of it another attempt.
        var priority = record.HasFailedTrial ? Priority.Critical : Priority.Normal;
        var request =
            new PermitRequest(cells, options, generation, attempt) { Namespace = Namespace, Precedence = new(priority, turn.Now.WallMs) };
        _permits.Request(request, OneAtATime);
        return _trials[options.Ref] = new Trial(request);
    }

    private sealed class Trial(PermitRequest request)
    {
        public PermitRequest Request => request;

        public Permit Permit => request.Permits[0];

        /// <summary>True if the task was blocked, and must be planned again when the permit is granted.</summary>
        public bool IsWaiting { get; set; }

        /// <summary>The time at which the wait ends or, once the attempt has started, at which the trial ends.</summary>
        public long UntilTicks { get; set; }
    }
}
