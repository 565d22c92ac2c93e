namespace Swim.Application.Tests.Keys;

/// <summary>How the running job ends. With <see cref="EnqueueNext"/>, it succeeds after it has enqueued itself again.</summary>
public enum Ending
{
    Succeed,
    Fail,
    RetryLater,
    EnqueueNext,
}

/// <summary>A call that was made at a logical time. It is a cancellation if it has no rule.</summary>
internal sealed record KeyCall(int Time, KeyRule? Rule)
{
    public int Argument { get; init; } = Time;
}

/// <summary>The key rules of the manual as a sequential program, for one key. Calls are applied in the order of their arrival.</summary>
internal sealed class KeyModel
{
    private readonly List<Job> _jobs = [];
    private Job? _newestReplacement;
    private int _cancelledAt;

    private enum State
    {
        Waiting,
        Running,
        Cancelling,
        Retrying,
        Failed,
        Finished,
    }

    /// <summary>The argument of each attempt that has started.</summary>
    public List<int> Started { get; } = [];

    public bool IsRunning => Open.Exists(static job => job.State is State.Running or State.Cancelling);

    private List<Job> Open => [.. _jobs.Where(static job => job.State < State.Failed).OrderBy(static job => job.Call.Time)];

    public void Apply(KeyCall call)
    {
        if (call.Rule is null) _cancelledAt = Math.Max(_cancelledAt, call.Time);
        else Enqueue(call, requestedAt: call.Time);
        Settle();
    }

    /// <summary>Applies the net effect of one save.</summary>
    public void Save(List<KeyCall> rows)
    {
        var lastCancel = rows.FindLastIndex(static row => row.Rule is null);
        if (lastCancel >= 0) Apply(rows[lastCancel]);
        var left = rows[Math.Max(lastCancel + 1, rows.FindLastIndex(static row => row.Rule == KeyRule.Replace))..];
        while (left is [var first, ..])
        {
            var alike = left.TakeWhile(row => row.Rule == first.Rule).ToList();
            Apply(first with { Time = alike[^1].Time });
            left = left[alike.Count..];
        }
    }

    public void End(Ending ending, KeyCall next)
    {
        var job = Open.Single(static job => job.State is State.Running or State.Cancelling);
        if (ending == Ending.EnqueueNext) Enqueue(next, job.WantedAt);
        Settle();
        job.State = (job.State, ending) switch
        {
            (State.Running, Ending.Fail) => State.Failed,
            (State.Running, Ending.RetryLater) => State.Retrying,
            _ => State.Finished,
        };
        Settle();
    }

    public void EndRetryDelay()
    {
        if (Open.Find(static job => job.State == State.Retrying) is { } job) Start(job);
    }

    public void BulkRetry(int time)
    {
        foreach (var job in _jobs.FindAll(job => job is { State: State.Failed, IsOutdated: false } && job.WantedAt > _cancelledAt))
        {
            if (Open.Exists(other => other.Call.Time > job.Call.Time)) continue;
            (job.State, job.RetriedAt) = (State.Waiting, time);
            Settle();
        }
    }

    private void Enqueue(KeyCall call, int requestedAt)
    {
        if (call.Rule == KeyRule.Once && _jobs is [.., var last] && !(last.IsCancelled && call.Time > _cancelledAt)) return;
        var holder = Open.FindLast(job => (call.Rule, job.State)
            is (KeyRule.SkipWhileOpen, not State.Cancelling) or (KeyRule.SkipUntilStarted, State.Waiting));
        if (holder is not null)
        {
            holder.RequestedAt = Math.Max(holder.RequestedAt, requestedAt);
            return;
        }

        var isLate = call.Rule == KeyRule.Replace && _newestReplacement?.Call.Time > call.Time;
        if (isLate && _newestReplacement!.WantedAt > _cancelledAt) call = call with { Argument = _newestReplacement.Call.Argument };
        _jobs.Add(new Job(call) { RequestedAt = requestedAt });
        var continuesCancelledChain = requestedAt != call.Time && requestedAt < _cancelledAt;
        if (call.Rule != KeyRule.Replace || isLate || continuesCancelledChain) return;
        _newestReplacement = _jobs[^1];
        foreach (var job in _jobs) job.IsOutdated = job.Call.Time < call.Time;
    }

    private void Settle()
    {
        foreach (var job in Open.Where(job => job.WantedAt < _cancelledAt))
            (job.State, job.IsCancelled) = (job.State is State.Running or State.Cancelling ? State.Cancelling : State.Finished, true);
        foreach (var job in Open)
        {
            var successor = Open.FindLast(later => later.Call.Time > job.Call.Time && later.State == State.Waiting
                && (job.State == State.Waiting || (job.State == State.Retrying && later.Call.Rule == KeyRule.Replace)));
            if (successor is null) continue;
            successor.RequestedAt = Math.Max(successor.RequestedAt, job.RequestedAt);
            job.State = State.Finished;
        }

        if (Open is [{ State: State.Waiting } only]) Start(only);
    }

    private void Start(Job job)
    {
        job.State = State.Running;
        Started.Add(job.Call.Argument);
    }

    private sealed class Job(KeyCall call)
    {
        public KeyCall Call => call;

        public State State { get; set; }

        /// <summary>The latest call that the job stands for. For a job that enqueues itself, that is the start of the chain.</summary>
        public int RequestedAt { get; set; }

        public int RetriedAt { get; set; }

        public int WantedAt => Math.Max(RequestedAt, RetriedAt);

        public bool IsCancelled { get; set; }

        public bool IsOutdated { get; set; }
    }
}
