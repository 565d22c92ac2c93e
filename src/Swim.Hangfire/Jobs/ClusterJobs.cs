using Grpc.Core;
using Hangfire.States;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Hangfire.Running;
using Swim.Hangfire.Storage;
using Swim.V1;

namespace Swim.Hangfire.Jobs;

/// <summary>
/// Stores, finds and lists Hangfire jobs in the cluster. Each job is a Swim workflow. A continuation also has a link, which is a separate
/// task that releases it when its parent has finished.
/// </summary>
internal sealed class ClusterJobs(SecureClient cluster, TransactionOutbox outbox, HangfireJobsOptions options)
{
    private const int PageSize = 1_000, WorkflowIdLength = 32;

    // Finished jobs are listed in the cluster's order, so a caller that shows the first of them needn't read the others.
    private const int FirstPageSize = 50;

    private long _rowsListed;

    public ActiveAttempts Attempts { get; } = new();

    public TimeoutRecords Timeouts { get; } = new(cluster);

    public PageCursor Pages { get; } = new();

    /// <summary>Gets how many rows the cluster has returned in lists, which is what they cost.</summary>
    public long RowsListed => Interlocked.Read(ref _rowsListed);

    /// <summary>Stores a job, in the outbox if the caller has a transaction. Storing the same ID again changes nothing.</summary>
    /// <returns>Whether the job has been replicated.</returns>
    public bool Store(JobPayload payload, global::Hangfire.Common.Job job, string? resource)
    {
        try
        {
            return StoreOnce(payload, job, resource, isLabeled: resource is not null);
        }
        catch (SwimException taken) when (taken.Code == SwimErrorCodes.KeyTaken && resource is not null)
        {
            // Version 0.6.0 may have stored the same job, without the label.
            return StoreOnce(payload, job, resource, isLabeled: false);
        }
    }

    private bool StoreOnce(JobPayload payload, global::Hangfire.Common.Job job, string? resource, bool isLabeled)
    {
        var client = cluster.Client;
        var submission = JobRequests.ForJob(payload, job, resource, options.NeedsMajority);
        if (isLabeled) submission.Request.Labels[Tools.LockLabel] = JobIds.HashOf(resource!);
        var request = client.Environment.Hooks.Apply(submission, client.Handlers);
        var link = payload.Parent is { } parent ? new Link(payload.Id, parent.Id) : null;
        if (outbox.IsInTransaction)
        {
            outbox.Add(payload.Id, request, link is null ? null : JobRequests.ForLink(link, parentRun: null));
            return false;
        }

        // The link comes first, because a continuation without one would wait forever.
        var isLinked = link is null || StoreLink(link, FindRun(link.Parent)?.WorkflowId);
        return Submit(request) && isLinked;
    }

    /// <inheritdoc cref="JobRequests.ForLink"/>
    public bool StoreLink(Link link, string? parentRun, string previousLink = "") =>
        Submit(JobRequests.ForLink(link, parentRun, previousLink));

    /// <summary>Returns the job with that ID from the cluster or the outbox, or null.</summary>
    public StoredJob? Find(string id)
    {
        // Only a job whose ID is a GUID can be in the outbox. It is found there even if the cluster can't confirm its absence.
        if (JobIds.GuidOf(id) is null) return FindRun(id) is { } imported ? Read(imported) : null;
        if (Reachable.Find(() => FindRun(id)) is { } run) return Read(run);
        if (outbox.Find(id) is { } payload) return new StoredJob(payload, null, null);
        // The relay may have submitted and deleted the row between those two reads.
        return FindRun(id) is { } relayed ? Read(relayed) : null;
    }

    /// <summary>Returns the job that a workflow represents, or null if it has been deleted or is another kind of workflow.</summary>
    public StoredJob? Read(string workflowId) => GetRun(workflowId) is { } run ? Read(run) : null;

    /// <summary>Counts the workflows that have a label.</summary>
    /// <returns>Null if the cluster can't count them all, as during an upgrade from 0.7.0. A list may still be complete.</returns>
    public IList<LabelCount>? Count(string label)
    {
        var request = new GetOverviewRequest { CountLabel = label, FlagLabel = Tools.ParentLabel };
        var overview = cluster.Client.Caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).GetOverviewAsync(request, call), TimeSpan.Zero, default).Block();
        return overview.Incomplete ? null : overview.LabelCounts?.Groups;
    }

    /// <summary>Lists the workflows that have the adapter's label, with the newest first.</summary>
    public IEnumerable<WorkflowSummary> List(string? queue, params WorkflowState[] states) =>
        ListAll(new() { Labels = { Filter(Tools.QueueLabel, queue) }, States = { states }, PageSize = FirstPageSize });

    /// <summary>Lists the unfinished jobs that have one of these activities, with the newest first.</summary>
    public IEnumerable<WorkflowSummary> List(string? queue, IEnumerable<WorkflowActivity> activities) =>
        ListOpen(new() { Labels = { Filter(Tools.QueueLabel, queue) }, Activities = { activities } });

    /// <summary>Lists at least the <paramref name="count"/> jobs with these activities that are due first.</summary>
    /// <remarks>Of two jobs with the same due time, the newer comes first.</remarks>
    /// <returns>The rows, and the due time up to which they reach. That is null if they are all the jobs.</returns>
    public (List<WorkflowSummary> Rows, long? UntilMs) ListEarliest(string? queue, IEnumerable<WorkflowActivity> activities, int count)
    {
        var request = new ListWorkflowsRequest
        {
            Labels = { Filter(Tools.QueueLabel, queue) },
            Activities = { activities },
            States = { WorkflowState.Running },
            SortByDue = count <= PageSize,
            PageSize = Math.Min(count, PageSize),
        };
        var page = ReadPage(request);
        if (page.SortedByDue) return ([.. page.Workflows.Reverse()], page.Workflows.Count == count ? page.Workflows[^1].DueUnixMs : null);
        var rest = page.NextPageToken.Length == 0 ? [] : ListAll(new(request) { SortByDue = false, PageToken = page.NextPageToken });
        return ([.. page.Workflows, .. rest], null);
    }

    /// <summary>Lists the jobs that would be due if they weren't paused.</summary>
    public IEnumerable<WorkflowSummary> Paused(string? queue) =>
        ListOpen(new() { Labels = { Filter(Tools.QueueLabel, queue) }, Activities = { WorkflowActivity.Waiting }, Paused = true });

    /// <summary>Lists the unfinished continuations.</summary>
    public IEnumerable<WorkflowSummary> Continuations() => ListOpen(new() { Labels = { Tools.QueueLabel, Tools.ParentLabel } });

    /// <summary>Lists the queued jobs that have a lock.</summary>
    public IEnumerable<WorkflowSummary> WaitingForLocks() =>
        ListOpen(new() { Labels = { Tools.LockLabel }, Activities = { WorkflowActivity.Queued } });

    /// <summary>Lists the workflows of the jobs that a lock timeout keeps out of their queue. Some may have moved on since.</summary>
    public IEnumerable<string> TimedOutRuns(string? queue) =>
        ListOpen(new() { Labels = { Filter(Tools.TimedOutQueueLabel, queue), Tools.TimedOutRunLabel } })
            .Select(static row => row.Labels[Tools.TimedOutRunLabel])
            .Where(static id => id.Length == WorkflowIdLength && id.All(char.IsAsciiHexDigitLower));

    /// <summary>Returns the state of a listed job, apart from any lock timeout.</summary>
    public string StateOf(WorkflowSummary row)
    {
        var state = StoredJob.StateOf(row.State, row.Activity, isAwaiting: row.Labels.ContainsKey(Tools.ParentLabel) && row.TasksDone == 0);
        return state == ProcessingState.StateName ? StateOfRunning(row.WorkflowId) : state;
    }

    /// <summary>Returns the state of a job that the cluster has reported as running.</summary>
    public string StateOfRunning(string workflowId)
    {
        if (Attempts.Find(workflowId) is { } attempt) return Attempts.StateOf(attempt);
        if (GetRun(workflowId) is not { } run) return ProcessingState.StateName;
        return run.Activity == WorkflowActivity.Running ? Attempts.StateOf(run) : StoredJob.StateOf(run.State, run.Activity, false);
    }

    /// <summary>Lists the continuations that still wait for a job. Each is read only when the caller reaches it.</summary>
    public IEnumerable<StoredJob> ContinuationsOf(string id) => ListOpen(new() { Labels = { $"{Tools.ParentLabel}={id}" } })
        .Select(row => Read(row.WorkflowId)).OfType<StoredJob>()
        .Where(child => child.StateName == AwaitingState.StateName && child.Payload.Parent!.Id == id);

    public static SwimException Incomplete(string subject) => new(
        StatusCode.Unavailable, "NO_REPLICA_REACHABLE", $"Some nodes that store {subject} didn't respond. Try again.", retryable: true);

    private static string Filter(string label, string? value) => value is null ? label : $"{label}={value}";

    private IEnumerable<WorkflowSummary> ListOpen(ListWorkflowsRequest filter) =>
        ListAll(new(filter) { States = { WorkflowState.Running } });

    private IEnumerable<WorkflowSummary> ListAll(ListWorkflowsRequest filter)
    {
        var request = new ListWorkflowsRequest(filter) { PageSize = filter.PageSize > 0 ? filter.PageSize : PageSize };
        do
        {
            var page = ReadPage(request);
            foreach (var row in page.Workflows) yield return row;
            request = new(request) { PageToken = page.NextPageToken, PageSize = Math.Min(PageSize, 4 * request.PageSize) };
        }
        while (request.PageToken.Length > 0);
    }

    private ListWorkflowsResponse ReadPage(ListWorkflowsRequest request)
    {
        var page = cluster.Client.ListAsync(request).Block();
        if (page.Incomplete) throw Incomplete("jobs");
        Interlocked.Add(ref _rowsListed, page.Workflows.Count);
        return page;
    }

    private bool Submit(Submission submission) => submission.StartAsync(cluster.Client, CancellationToken.None).Block().Acked >= AckLevel.K;

    private Workflow? FindRun(string id) =>
        JobIds.IsPossible(id) && cluster.Client.FindAsync(JobIds.KeyOf(id)).Block() is { } found ? GetRun(found.Id) : null;

    // Any submitter can choose a key or a label, but only the application can use the adapter's handlers.
    private Workflow? GetRun(string workflowId) => cluster.Client.GetAsync(workflowId).BlockOrNull() is { } run
        && run.Tasks is [.., { Id: JobDocument.TaskId } task] && Tools.QueueOf(task.Tool) is not null && cluster.IsTrusted(run)
        ? run
        : null;

    private StoredJob? Read(Workflow run)
    {
        var request = new GetInputRequest { WorkflowId = run.WorkflowId, TaskId = JobDocument.TaskId };
        if (cluster.Client.GetInputAsync(request).BlockOrNull() is not { } input) return null;
        var progress = run.State == WorkflowState.Succeeded ? StoredJson.Read<JobProgress>(run.OutputJson)
            : input.CheckpointJson.Length > 0 ? StoredJson.Read<PublicCheckpoint>(input.CheckpointJson).Progress
            : null;
        return Attempts.Show(WithTimeout(new StoredJob(StoredJson.ReadArguments<JobPayload>(input.ArgumentsJson), run, progress)));
    }

    private StoredJob WithTimeout(StoredJob job)
    {
        var isDeleted = job.StateName == DeletedState.StateName;
        if (!isDeleted && job.StateName != EnqueuedState.StateName) return job;
        job = job with { TimeoutSeries = TimeoutRecords.SeriesOf(job.Run!, job.Progress) };
        if (Timeouts.FindLast(job.TimeoutSeries) is not { Outcome: var outcome } last) return job;
        return isDeleted
            ? job with { Progress = outcome.Progress }
            : job with { Progress = outcome.Progress, Timeout = last, ShownState = outcome.StateName };
    }
}
