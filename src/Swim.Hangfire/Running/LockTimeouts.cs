using System.Collections.Concurrent;
using Hangfire.States;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Hosting;
using Swim.Client.Jobs;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;
using Swim.V1;
using Job = Hangfire.Common.Job;
using Task = System.Threading.Tasks.Task;

namespace Swim.Hangfire.Running;

/// <summary>
/// A background service that times out the jobs that wait for a <c>[DisableConcurrentExecution]</c> lock of this process. The holder's
/// process does this because no waiting job can start before the holder returns. It also means that each holder restarts the clocks.
/// </summary>
internal sealed class LockTimeouts(SwimStorage storage, HangfireJobsOptions options, ILoggerFactory loggers) : PeriodicService
{
    private const long CheckPeriodMsMin = 1_000, CheckPeriodMsMax = 10_000;

    // A longer backlog makes the checks rarer, so that they read at most 500 rows per second on average.
    private const long PauseMsPerRow = 2;

    private readonly ConcurrentDictionary<string, HeldLock> _byLabel = new();
    private readonly ILogger _log = loggers.CreateLogger(HangfireLog.Category);
    private long _pausedUntilMs, _rowsRead;

    public override TimeSpan Period => TimeSpan.FromMilliseconds(CheckPeriodMsMin / 2);

    /// <summary>Gets how many checks have finished.</summary>
    public int Checks { get; private set; }

    protected override string? Problem => null;

    private static long NowMs => Environment.TickCount64;

    /// <summary>Watches the jobs that wait for a lock until the result is disposed. Returns null if they can't time out.</summary>
    public IDisposable? Watch(Workflow holder, Job call, string resource, TimeSpan timeout)
    {
        // A job that was stored without this lock doesn't keep the others from starting. A test cluster's time isn't the real time.
        var label = JobIds.HashOf(resource);
        if (options.IgnoreLockTimeouts || holder.Labels.GetValueOrDefault(Tools.LockLabel) != label) return null;
        if (storage.Cluster.Client.Environment.Nodes is ISimulatedNodes) return null;
        // The waiting jobs usually have the holder's filters, and their election doesn't wait for the timeout.
        var periodMs = storage.Pipeline.HasCustomElection(call)
            ? CheckPeriodMsMin
            : Math.Clamp((long)timeout.TotalMilliseconds / 4, CheckPeriodMsMin, CheckPeriodMsMax);
        return _byLabel[label] = new HeldLock(this, label, resource, holder.Tasks[^1].Executor, periodMs);
    }

    public override Task<TimeSpan?> RunAsync(CancellationToken cancel) =>
        NowMs >= _pausedUntilMs && _byLabel.Any(static held => held.Value.NextCheckMs <= NowMs)
            ? DedicatedThread.RunAsync(() => CheckAll(cancel))
            : Task.FromResult<TimeSpan?>(null);

    private TimeSpan? CheckAll(CancellationToken cancel)
    {
        var locks = _byLabel.Values.Where(static held => NowMs - held.SinceMs >= CheckPeriodMsMin).ToDictionary(static held => held.Label);
        _rowsRead = 0;
        foreach (var held in locks.Values) held.BeginCheck();
        try
        {
            var queues = Read(storage.Jobs.WaitingForLocks()).Where(row => locks.ContainsKey(row.Labels[Tools.LockLabel]))
                .Select(static row => row.Labels.GetValueOrDefault(Tools.QueueLabel)).OfType<string>().Distinct().ToList();
            if (queues.Count == 0) return null;
            var workers = storage.Cluster.Client.WorkersAsync(cancel: cancel).Block().Groups;
            foreach (var queue in queues) CheckQueue(queue, workers, locks, cancel);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            if (!cancel.IsCancellationRequested) LockLog.CheckFailed(_log, error);
            _rowsRead += CheckPeriodMsMax / PauseMsPerRow;
        }
        finally
        {
            _pausedUntilMs = NowMs + (_rowsRead * PauseMsPerRow);
            Checks++;
        }

        return null;
    }

    // Hangfire would give the idle workers to the oldest jobs, and a job that waits for any lock would keep its worker.
    private void CheckQueue(string queue, IList<WorkerGroup> workers, Dictionary<string, HeldLock> locks, CancellationToken cancel)
    {
        var queues = QueuesThatShareWorkers(queue, workers);
        var rows = Read(queues.SelectMany(name => storage.Jobs.List(name, [WorkflowActivity.Queued, WorkflowActivity.Running])));
        var timedOut = Read(queues.SelectMany(storage.Jobs.TimedOutRuns)).ToHashSet();
        var idle = workers.Where(group => group.Pool == Tools.PoolOf(queue)).Sum(static group => group.Slots)
            - rows.Count(static row => row.Activity == WorkflowActivity.Running);
        var line = rows.Where(row => row.Activity == WorkflowActivity.Queued && !timedOut.Contains(row.WorkflowId))
            .Reverse().OrderBy(static row => row.DueUnixMs);
        foreach (var row in line.TakeWhile(_ => idle > 0))
        {
            cancel.ThrowIfCancellationRequested();
            var held = locks.GetValueOrDefault(row.Labels.GetValueOrDefault(Tools.LockLabel, ""));
            if (held is null || row.Labels[Tools.QueueLabel] != queue || !TimeOutIfDue(held, row.WorkflowId)) idle--;
        }
    }

    // The cluster doesn't know the Serve calls, so for a queue of other processes, all queues of their nodes count.
    private List<string> QueuesThatShareWorkers(string queue, IList<WorkerGroup> workers)
    {
        var local = options.Servers.Where(server => server.Queues.Contains(queue)).SelectMany(static server => server.Queues).ToList();
        var nodes = workers.Where(group => group.Pool == Tools.PoolOf(queue)).Select(static group => group.NodeId).ToHashSet();
        var remote = workers.Where(group => nodes.Contains(group.NodeId)).Select(static group => Tools.QueueOf(group.Pool));
        return [.. (local.Count > 0 ? local : remote.OfType<string>()).Distinct()];
    }

    /// <summary>Keeps the clock of a job that would have a worker running. Returns whether the job has given that worker up.</summary>
    private bool TimeOutIfDue(HeldLock held, string workflowId)
    {
        if (held.Exempt.Contains(workflowId)) return false;
        _rowsRead++;
        // The job's pool or the whole cluster can be paused.
        var explanation = storage.Cluster.Client.ExplainAsync(workflowId, JobDocument.TaskId).BlockOrNull();
        if (explanation is not { Tasks: [{ Reason: WaitReason.Limit }] }) return false;
        try
        {
            if (!held.EarlierDeadlines.TryGetValue(workflowId, out var deadlineMs))
            {
                if (ReadQueued(workflowId) is not { } job) return false;
                if (TimedOutAttempt.Load(storage, job, held.Resource) is not var (call, timeout)) return held.Spare(workflowId);
                var canTimeOut = !storage.Pipeline.WouldEndRetries(call, job.Parameters);
                // Hangfire elects Processing before it waits for the lock. An immediate timeout includes that election.
                var needsElection = (!canTimeOut || timeout > TimeSpan.Zero) && storage.Pipeline.HasCustomElection(call);
                if (needsElection && Elect(held, workflowId)) return true;
                if (!canTimeOut) return held.Spare(workflowId);
                deadlineMs = NowMs + (long)timeout.TotalMilliseconds;
            }

            if (deadlineMs <= NowMs) return TimeOut(held, workflowId);
            held.KeepWaiting(workflowId, deadlineMs);
            return false;
        }
        catch (Exception error) when (error is not (OutOfMemoryException or SwimException))
        {
            // The application's filters can throw anything.
            LockLog.FilterFailed(_log, workflowId, held.Resource, error);
            return held.Spare(workflowId);
        }
    }

    private bool TimeOut(HeldLock held, string workflowId)
    {
        lock (held.Gate)
        {
            if (held.IsReleased || ReadQueued(workflowId) is not { } job) return false;
            if (TimedOutAttempt.Run(storage, job, held.Resource, held.Server) is not { } progress) return held.Spare(workflowId);
            if (!TryRecord(job, progress)) return held.Spare(workflowId);
            LockLog.TimedOut(_log, job.Payload.Id, held.Resource, progress.State.Name);
            return true;
        }
    }

    // Returns whether the filters have replaced Processing, so that the job no longer waits for the lock.
    private bool Elect(HeldLock held, string workflowId)
    {
        lock (held.Gate)
        {
            return !held.IsReleased && ReadQueued(workflowId) is { } job
                && TimedOutAttempt.Elect(storage, job, held.Server) is { } progress && TryRecord(job, progress)
                && progress.Parameters.GetValueOrDefault(JobPipeline.ElectedParameter) is null;
        }
    }

    private bool TryRecord(StoredJob job, JobProgress progress)
    {
        if (!storage.Jobs.Timeouts.TryAppend(job, new TimeoutOutcome(progress, IsManual: false))) return false;
        // If this process dies first, the job's next attempt cancels it.
        if (progress.State.Name == DeletedState.StateName) storage.Cluster.Client.CancelAsync(job.Run!.WorkflowId).Block();
        return true;
    }

    private StoredJob? ReadQueued(string workflowId) =>
        storage.Jobs.Read(workflowId) is { Run.Activity: WorkflowActivity.Queued, StateName: "Enqueued" } job ? job : null;

    private List<T> Read<T>(IEnumerable<T> rows)
    {
        var list = rows.ToList();
        _rowsRead += list.Count;
        return list;
    }

    /// <summary>A lock that an attempt holds, with the deadlines of the jobs that wait for it.</summary>
    private sealed class HeldLock(LockTimeouts owner, string label, string resource, string server, long periodMs) : IDisposable
    {
        private Dictionary<string, long> _deadlines = [];

        public string Label => label;

        public string Resource => resource;

        public string Server => server;

        public long SinceMs { get; } = NowMs;

        public long NextCheckMs { get; private set; } = NowMs + periodMs;

        /// <summary>Held while a waiting job's filters run, so that the lock isn't released to that job.</summary>
        public Lock Gate { get; } = new();

        public bool IsReleased { get; private set; }

        /// <summary>The deadlines from the previous check. A job that this check doesn't keep waiting loses its deadline.</summary>
        public Dictionary<string, long> EarlierDeadlines { get; private set; } = [];

        /// <summary>The jobs that wait for this holder without a timeout.</summary>
        public HashSet<string> Exempt { get; } = [];

        public void BeginCheck() => (EarlierDeadlines, _deadlines, NextCheckMs) = (_deadlines, [], NowMs + periodMs);

        public void KeepWaiting(string workflowId, long deadlineMs) =>
            (_deadlines[workflowId], NextCheckMs) = (deadlineMs, Math.Min(NextCheckMs, deadlineMs));

        /// <summary>Exempts a job, and returns false because it hasn't timed out.</summary>
        public bool Spare(string workflowId)
        {
            Exempt.Add(workflowId);
            return false;
        }

        public void Dispose()
        {
            owner._byLabel.TryRemove(KeyValuePair.Create(label, this));
            lock (Gate) IsReleased = true;
        }
    }
}
