using System.Globalization;
using Hangfire.Common;
using Hangfire.States;
using Hangfire.Storage;
using Hangfire.Storage.Monitoring;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Storage;

/// <summary>Serves Hangfire's monitoring API from the cluster's lists and totals.</summary>
internal sealed class SwimMonitor(SwimStorage storage) : JobStorageMonitor
{
    private const int TopJobs = 5;

    public override JobDetailsDto? JobDetails(string jobId)
    {
        using var connection = new SwimConnection(storage);
        return connection.Read(jobId, DetailsOf, _ => storage.Old.Storage!.GetMonitoringApi().JobDetails(jobId));
    }

    public override IList<QueueWithTopEnqueuedJobsDto> Queues()
    {
        var lengths = QueueLengths(new JobCounts(storage).In(EnqueuedState.StateName), Servers());
        return
        [
            .. lengths.OrderBy(static queue => queue.Key, StringComparer.Ordinal).Select(queue => new QueueWithTopEnqueuedJobsDto
            {
                Name = queue.Key,
                Length = queue.Value,
                FirstJobs = ListOf(queue.Value == 0 ? [] : FirstIn(queue.Key), ToEnqueued),
            }),
        ];

        IEnumerable<StoredJob> FirstIn(string queue) => Rows(EnqueuedState.StateName, queue).Select(Read).OfType<StoredJob>().Take(TopJobs);
    }

    // A job records the node that it was assigned to, so each node with workers counts as one server.
    public override IList<ServerDto> Servers() =>
    [
        .. storage.Cluster.Client.WorkersAsync().Block().Groups
            .Where(static group => group.Workers > 0 && Tools.QueueOf(group.Pool) is not null)
            .GroupBy(static group => group.NodeId)
            .Select(static node => new ServerDto
            {
                Name = node.Key,
                Queues = [.. node.Select(static group => Tools.QueueOf(group.Pool)).Distinct()],
                WorkersCount = node.Max(static group => group.Slots),
                StartedAt = DateTime.UtcNow,
                Heartbeat = DateTime.UtcNow,
            }),
    ];

    /// <summary>Counts the processes that run jobs. Several of them can be workers of one node, which is a single server.</summary>
    public int CountServingProcesses() => storage.Cluster.Client.WorkersAsync().Block().Groups
        .Where(static group => group.Pool == Tools.Pool).Sum(static group => group.Workers);

    public override StatisticsDto GetStatistics()
    {
        var (counts, servers) = (new JobCounts(storage).In(state: null), Servers());
        return new StatisticsDto
        {
            Servers = servers.Count,
            Queues = QueueLengths(counts, servers).Count,
            Recurring = storage.Recurring.ListIds().Count,
            Enqueued = Count(EnqueuedState.StateName),
            Scheduled = Count(ScheduledState.StateName),
            Awaiting = Count(AwaitingState.StateName),
            Processing = Count(ProcessingState.StateName),
            Succeeded = Count(SucceededState.StateName),
            Failed = Count(FailedState.StateName),
            Deleted = Count(DeletedState.StateName),
            Retries = Sum(counts.Where(static count => count.IsRetrying)),
        };

        long Count(string state) => Sum(counts.Where(count => count.State == state));
    }

    public long CountRetrying() => Sum(new JobCounts(storage).In(ScheduledState.StateName).Where(static count => count.IsRetrying));

    public IEnumerable<string> RetryingIds() => Rows(ScheduledState.StateName)
        .Where(static row => row.IsRetrying)
        .Select(row => storage.Jobs.Read(row.WorkflowId)?.Payload.Id).OfType<string>();

    public override JobList<EnqueuedJobDto> EnqueuedJobs(string queue, int from, int perPage) =>
        Page(EnqueuedState.StateName, from, perPage, ToEnqueued, queue);

    // A job goes straight from its queue to a worker.
    public override JobList<FetchedJobDto> FetchedJobs(string queue, int from, int perPage) => new([]);

    public override JobList<ProcessingJobDto> ProcessingJobs(int from, int count) =>
        Page(ProcessingState.StateName, from, count, static row => new ProcessingJobDto
        {
            Job = row.Data.Job,
            LoadException = row.Data.LoadException,
            InvocationData = row.Data.InvocationData,
            StateData = row.State.Data,
            ServerId = row["ServerId"],
            StartedAt = row.Time("StartedAt"),
        });

    public override JobList<ScheduledJobDto> ScheduledJobs(int from, int count) =>
        Page(ScheduledState.StateName, from, count, static row => new ScheduledJobDto
        {
            Job = row.Data.Job,
            LoadException = row.Data.LoadException,
            InvocationData = row.Data.InvocationData,
            StateData = row.State.Data,
            EnqueueAt = row.Time("EnqueueAt") ?? default,
            ScheduledAt = row.Time("ScheduledAt"),
        });

    public override JobList<AwaitingJobDto> AwaitingJobs(int from, int count) =>
        Page(AwaitingState.StateName, from, count, row => new AwaitingJobDto
        {
            Job = row.Data.Job,
            LoadException = row.Data.LoadException,
            InvocationData = row.Data.InvocationData,
            StateData = row.State.Data,
            AwaitingAt = row.Data.CreatedAt,
            ParentStateName = storage.Jobs.Find(row["ParentId"] ?? "")?.StateName,
        });

    public override JobList<SucceededJobDto> SucceededJobs(int from, int count) =>
        Page(SucceededState.StateName, from, count, static row => new SucceededJobDto
        {
            Job = row.Data.Job,
            LoadException = row.Data.LoadException,
            InvocationData = row.Data.InvocationData,
            StateData = row.State.Data,
            Result = row["Result"],
            TotalDuration = row.Number("Latency") + row.Number("PerformanceDuration"),
            SucceededAt = row.Time("SucceededAt"),
        });

    public override JobList<FailedJobDto> FailedJobs(int from, int count) =>
        Page(FailedState.StateName, from, count, static row => new FailedJobDto
        {
            Job = row.Data.Job,
            LoadException = row.Data.LoadException,
            InvocationData = row.Data.InvocationData,
            StateData = row.State.Data,
            Reason = row.State.Reason,
            FailedAt = row.Time("FailedAt"),
            ExceptionType = row["ExceptionType"],
            ExceptionMessage = row["ExceptionMessage"],
            ExceptionDetails = row["ExceptionDetails"],
        });

    public override JobList<DeletedJobDto> DeletedJobs(int from, int count) =>
        Page(DeletedState.StateName, from, count, static row => new DeletedJobDto
        {
            Job = row.Data.Job,
            LoadException = row.Data.LoadException,
            InvocationData = row.Data.InvocationData,
            StateData = row.State.Data,
            DeletedAt = row.Time("DeletedAt"),
        });

    public override long EnqueuedCount(string queue) => CountIn(EnqueuedState.StateName, queue);

    public override long FetchedCount(string queue) => 0;

    public override long ScheduledCount() => CountIn(ScheduledState.StateName);

    public override long AwaitingCount() => CountIn(AwaitingState.StateName);

    public override long ProcessingCount() => CountIn(ProcessingState.StateName);

    public override long SucceededListCount() => CountIn(SucceededState.StateName);

    public override long FailedCount() => CountIn(FailedState.StateName);

    public override long DeletedListCount() => CountIn(DeletedState.StateName);

    public override IDictionary<DateTime, long> SucceededByDatesCount() => ByDay(SucceededState.StateName);

    public override IDictionary<DateTime, long> FailedByDatesCount() => ByDay(FailedState.StateName);

    public override IDictionary<DateTime, long> DeletedByDatesCount() => ByDay(DeletedState.StateName);

    public override IDictionary<DateTime, long> HourlySucceededJobs() => ByHour(SucceededState.StateName);

    public override IDictionary<DateTime, long> HourlyFailedJobs() => ByHour(FailedState.StateName);

    public override IDictionary<DateTime, long> HourlyDeletedJobs() => ByHour(DeletedState.StateName);

    private static EnqueuedJobDto ToEnqueued(Row row) => new()
    {
        Job = row.Data.Job,
        LoadException = row.Data.LoadException,
        InvocationData = row.Data.InvocationData,
        StateData = row.State.Data,
        State = row.State.Name,
        EnqueuedAt = row.Time("EnqueuedAt"),
    };

    // Corrections are read a moment after the totals, so their sum could briefly be negative.
    private static long Sum(IEnumerable<JobCount> counts) => Math.Max(0, counts.Sum(static count => count.Jobs));

    // A queue exists while it has jobs or a server.
    private static Dictionary<string, long> QueueLengths(List<JobCount> counts, IList<ServerDto> servers)
    {
        var lengths = counts.Where(static count => count.State == EnqueuedState.StateName).GroupBy(static count => count.Queue)
            .Where(static queue => Sum(queue) > 0).ToDictionary(static queue => queue.Key, Sum);
        foreach (var queue in servers.SelectMany(static server => server.Queues)) lengths.TryAdd(queue, 0);
        return lengths;
    }

    private long CountIn(string state, string? queue = null) => Sum(new JobCounts(storage).In(state, queue));

    private IEnumerable<JobRow> Rows(string state, string? queue = null) => new JobLists(storage).In(state, queue);

    private JobList<T> Page<T>(string state, int from, int count, Func<Row, T> map, string? queue = null) =>
        ListOf(storage.Jobs.Pages.Read((state, queue), from, count, () => Rows(state, queue), Read), map);

    // A job that has changed its state since it was listed is left out.
    private StoredJob? Read(JobRow row) => storage.Jobs.Read(row.WorkflowId) is { } job && job.StateName == row.State ? job : null;

    private JobList<T> ListOf<T>(IEnumerable<StoredJob> jobs, Func<Row, T> map) =>
        new(jobs.Select(job => KeyValuePair.Create(job.Payload.Id, map(new Row(DataOf(job), job.State)))));

    private JobData DataOf(StoredJob job) => storage.Allowed.DataOf(job.Payload, job.Parameters, job.StateName);

    private JobDetailsDto DetailsOf(StoredJob job)
    {
        var data = DataOf(job);
        var applied = storage.Jobs.Attempts.Find(job.Run?.WorkflowId ?? "")?.History.SkipWhile(entry => entry.State.Name != job.StateName);
        var history = applied?.Select(static entry => EntryOf(entry.State, entry.At)).ToList() ?? [];
        if (history.Count == 0) history.Add(EntryOf(job.State, ChangedAt(job)));
        if (history[^1].StateName != job.FirstState.Name) history.Add(EntryOf(job.FirstState, job.Payload.CreatedAt));
        return new JobDetailsDto
        {
            Job = data.Job,
            LoadException = data.LoadException,
            InvocationData = data.InvocationData,
            CreatedAt = data.CreatedAt,
            Properties = job.Parameters,
            History = AttemptHistory.AddTo(history, job, storage),
        };

        static StateHistoryDto EntryOf(StateData state, DateTime at) =>
            new() { StateName = state.Name, Reason = state.Reason, Data = state.Data, CreatedAt = at };

        static DateTime ChangedAt(StoredJob job) =>
            (job.Timeout?.Run.CreatedUnixMs ?? Math.Max(job.Run?.FinishedUnixMs ?? 0, job.Task?.StartedUnixMs ?? 0)) is > 0 and var at
                ? StoredJob.TimeOf(at)
                : job.Payload.CreatedAt;
    }

    private Dictionary<DateTime, long> ByDay(string state) => Timeline(state, TimeSpan.FromDays(1), 7);

    private Dictionary<DateTime, long> ByHour(string state) => Timeline(state, TimeSpan.FromHours(1), 24);

    private Dictionary<DateTime, long> Timeline(string state, TimeSpan period, int periods)
    {
        var latest = StartOf(DateTime.UtcNow);
        var counts = Enumerable.Range(0, periods).ToDictionary(back => latest - (back * period), static _ => 0L);
        foreach (var jobs in new JobCounts(storage).In(state).GroupBy(count => StartOf(StoredJob.TimeOf(count.FinishedUnixMs))))
        {
            if (counts.ContainsKey(jobs.Key)) counts[jobs.Key] = Sum(jobs);
        }

        return counts;

        DateTime StartOf(DateTime time) => time.AddTicks(-(time.Ticks % period.Ticks));
    }

    private sealed record Row(JobData Data, StateData State)
    {
        public string? this[string name] => State.Data.TryGetValue(name, out var value) ? value : null;

        public DateTime? Time(string name) => JobHelper.DeserializeNullableDateTime(this[name]);

        public long? Number(string name) => long.TryParse(this[name], CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
