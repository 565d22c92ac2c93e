using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// Lets one task of the cluster at a time run on trial, as <see cref="LossRecord"/> demands. A trial is the one permit of a concurrency
/// key, which a task gives back once it has passed, although it runs on. All of it can be made anew from the cells.
/// </summary>
internal sealed class Trials(ReplicaCall call)
{
    /// <summary>The key is in no namespace that a user can name, since tasks of all namespaces share processes.</summary>
    public const string Namespace = "swim:trials";

    private static readonly Limit OneAtATime = new("trial", 1, TimeSpan.Zero, OnLimit.Queue);

    private readonly Dictionary<TaskRef, Trial> _trials = [];
    private readonly PermitBook _permits = new(call);
    private readonly Queue<TaskRef> _moved = [];

    /// <summary>The tasks that wait for a trial, or are on trial.</summary>
    public IReadOnlyCollection<TaskRef> Tasks => _trials.Keys;

    /// <summary>True when the attempt may have a slot. If not, <see cref="TakeMoved"/> gives its task once it may.</summary>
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

    /// <summary>The task has a claim, of this planner or a former one. It keeps the permit until its trial is over.</summary>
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

    /// <summary>The task needs no trial now. One that <paramref name="isHandedOver"/> while it runs leaves its permit to the next planner.</summary>
    public void Release(TaskRef task, bool isHandedOver = false)
    {
        if (_trials.Remove(task, out var trial)) _permits.Release(trial.Permit, tells: !isHandedOver || !trial.Passage.HasStarted);
    }

    /// <summary>What the task waits for, in words; null where it waits for no trial.</summary>
    public string? WhyHeld(TaskRef task) => _trials.GetValueOrDefault(task) is { IsWaiting: true } trial
        ? "its trial. It was lost twice, so it starts apart from other such tasks, "
            + $"in {Math.Max(0, trial.UntilTicks - call.Now.Ticks) / TimeSpan.TicksPerSecond} s at the latest."
        : null;

    public void OnAnswer(NodeId owner, PermitAnswer answer)
    {
        if (_permits.OnAnswer(owner, answer) is not { } permit || answer.Verdict != PermitVerdict.Granted) return;
        if (_trials[permit.Passage.Terms.Ref].IsWaiting) _moved.Enqueue(permit.Passage.Terms.Ref);
    }

    /// <summary>The next task that may wait for a slot now; null where there is none.</summary>
    public TaskRef? TakeMoved() => _moved.TryDequeue(out var task) ? task : null;

    /// <summary>Time has passed: ends the trials that are passed, and the waits that have lasted too long.</summary>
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

    /// <summary>Sends what this call has to say.</summary>
    public void Tell() => _permits.Tell();

    private Trial? Find(TaskRef task, int generation, int attempt) =>
        _trials.GetValueOrDefault(task) is { Passage.Attempt: var known } trial && (known.Generation, known.Attempt) == (generation, attempt)
            ? trial
            : null;

    private Trial Open(WorkflowCells cells, TaskTerms terms, int generation, int attempt, LossRecord record)
    {
        Release(terms.Ref);
        // One that has failed a trial goes first, or it would cost each task before it another attempt.
        var priority = record.HasFailedTrial ? Priority.Critical : Priority.Normal;
        var passage = new Passage(cells, terms, generation, attempt) { Namespace = Namespace, Precedence = new(priority, call.Now.WallMs) };
        _permits.Want(passage, OneAtATime);
        return _trials[terms.Ref] = new Trial(passage);
    }

    private sealed class Trial(Passage passage)
    {
        public Passage Passage => passage;

        public Permit Permit => passage.Permits[0];

        /// <summary>True where its task was turned away, and is to be looked at when the permit comes.</summary>
        public bool IsWaiting { get; set; }

        /// <summary>When its wait ends, or its trial once it has started.</summary>
        public long UntilTicks { get; set; }
    }
}
