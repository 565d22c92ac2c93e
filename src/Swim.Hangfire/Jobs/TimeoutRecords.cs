using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Hangfire.Common;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Client;
using Swim.Client.Flows.Compiling;
using Swim.Client.Jobs;
using Swim.V1;

namespace Swim.Hangfire.Jobs;

/// <summary>
/// Stores the state that a job enters when it times out waiting for its lock. Only an attempt can change a job's workflow to most states,
/// and an attempt needs the lock. So the job stays in line, the state is stored as a separate workflow, and the next attempt adopts it.
/// </summary>
/// <remarks>
/// The records between two attempts form a series, in which the last one counts. Their keys are derived from the job's checkpoint, so any
/// attempt that saves a state ends the series. A record stays open while it keeps its job out of the queue, so that lists can find it.
/// </remarks>
internal sealed class TimeoutRecords(SecureClient cluster)
{
    // No attempt holds a lock for longer.
    private static readonly TimeSpan OpenMax = TimeSpan.FromDays(7);

    private static readonly string Template = TemplateOf();

    /// <summary>Returns the key prefix of the records that follow a checkpoint, or null if the job can't time out.</summary>
    public static string? SeriesOf(Workflow run, JobProgress? checkpoint)
    {
        if (!run.Labels.ContainsKey(Tools.LockLabel)) return null;
        var values = checkpoint?.State.Data.Values.Order(StringComparer.Ordinal).Append(checkpoint.State.Name) ?? [];
        return $"hf-timeout/{run.WorkflowId}/{run.Tasks[^1].Generation}/{JobIds.HashOf(string.Join('\n', values))}/";
    }

    /// <summary>Returns the last record of a series, or null if the reachable nodes have none.</summary>
    public TimeoutRecord? FindLast(string? series)
    {
        if (series is null) return null;
        var (count, last) = (0, "");
        while (Reachable.Find(() => cluster.Client.FindAsync(series + count).Block()) is { } found)
            (count, last) = (count + 1, found.Id);
        // Any submitter can choose a key, but only the application can use the adapter's handlers.
        if (count == 0 || cluster.Client.GetAsync(last).BlockOrNull() is not { Tasks: [_, { Tool: Tools.Timeout }] } run) return null;
        var input = cluster.IsTrusted(run) ? cluster.Client.GetInputAsync(new() { WorkflowId = last }).BlockOrNull() : null;
        return input is null ? null : new TimeoutRecord(count, run, StoredJson.ReadInput<TimeoutOutcome>(input.InputJson));
    }

    /// <summary>Adds a record to a job's series. Returns false if another caller has added one since the job was read.</summary>
    public bool TryAppend(StoredJob job, TimeoutOutcome outcome)
    {
        var now = DateTime.UtcNow;
        var state = outcome.Progress.State.Name;
        var openUntil = outcome.RetryAt ?? (state == EnqueuedState.StateName || state == DeletedState.StateName ? now : now + OpenMax);
        var due = (openUntil > now ? openUntil : now).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        var request = new SubmitWorkflowRequest
        {
            Document = Template,
            InputJson = Encoding.UTF8.GetString(StoredJson.InputOf(outcome, $"{job.Payload.Id}, {state}", due)),
            Format = "json",
            IdempotencyKey = job.TimeoutSeries + (job.Timeout?.Number ?? 0),
            Labels = { [Tools.TimedOutQueueLabel] = job.Payload.Queue, [Tools.TimedOutRunLabel] = job.Run!.WorkflowId },
        };
        try
        {
            var submission = new Submission(request) { Name = Tools.Timeout, HasBusinessKey = true, OwnsRequest = true };
            if (submission.StartAsync(cluster.Client, CancellationToken.None).Block().IsExisting) return false;
        }
        catch (SwimException taken) when (taken.Code == SwimErrorCodes.KeyTaken)
        {
            return false;
        }

        Close(job.Timeout);
        return true;
    }

    /// <summary>Takes a record that no longer keeps its job out of the queue off the lists. It can still be found.</summary>
    public void Close(TimeoutRecord? record)
    {
        if (record is { Run.FinishedUnixMs: 0 }) cluster.Client.CancelAsync(record.Run.WorkflowId).BlockOrNull();
    }

    private static string TemplateOf()
    {
        var wait = new JsonObject { ["id"] = "delay", ["wait_for"] = new JsonObject { ["time"] = JobArguments.ReferenceTo("swim-due") } };
        var task = JobRequests.TaskOf(Tools.Timeout, attempts: 3);
        task["depends_on"] = new JsonArray("delay");
        return DocumentSyntax.TextOf(JobRequests.DocumentOf(Tools.Timeout, wait, task));
    }
}

/// <summary>A stored outcome, with its position in its series (starting at 1) and the workflow that holds it.</summary>
internal sealed record TimeoutRecord(int Number, Workflow Run, TimeoutOutcome Outcome);

/// <summary>The state of a job that has timed out waiting for its lock.</summary>
/// <param name="Progress">The state and the changed parameters.</param>
/// <param name="IsManual">Whether the application has chosen this state after the timeout, as with <c>Requeue</c>.</param>
internal sealed record TimeoutOutcome(JobProgress Progress, bool IsManual)
{
    [JsonIgnore]
    public DateTime? RetryAt => RetryTimeOf(Progress.State);

    /// <summary>Gets the state at this moment. A retry that is due has returned to its queue.</summary>
    [JsonIgnore]
    public string StateName => RetryAt <= DateTime.UtcNow ? EnqueuedState.StateName : Progress.State.Name;

    public static DateTime? RetryTimeOf(StateData state) =>
        state.Name == ScheduledState.StateName ? JobHelper.DeserializeDateTime(state.Data["EnqueueAt"]) : null;
}
