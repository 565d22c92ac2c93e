using Hangfire;
using Hangfire.Common;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Client.Jobs;
using Swim.Hangfire.Running;
using Swim.V1;

namespace Swim.Hangfire.Jobs;

/// <summary>A snapshot of a job in the cluster or the outbox, translated to Hangfire's states.</summary>
/// <param name="Payload">The job's input.</param>
/// <param name="Run">The job's workflow, or null while the job is only in the outbox.</param>
/// <param name="Progress">The state that the job's latest attempt saved, if any.</param>
internal sealed record StoredJob(JobPayload Payload, Workflow? Run, JobProgress? Progress)
{
    public V1.Task? Task => Run?.Tasks[^1];

    /// <summary>Gets the state that an attempt or a lock timeout has given the job, if it takes precedence over the workflow's.</summary>
    public string? ShownState { get; init; }

    /// <summary>Gets the key prefix of the job's lock timeouts since its last attempt, or null if it can't time out.</summary>
    public string? TimeoutSeries { get; init; }

    /// <summary>Gets the lock timeout that the job's next attempt will adopt. <see cref="Progress"/> then comes from it.</summary>
    public TimeoutRecord? Timeout { get; init; }

    public string StateName => ShownState ?? (Run is null ? FirstState.Name : StateOf(Run.State, Run.Activity, IsAwaiting));

    /// <summary>Gets whether the job has yet to pass its initial delay, or to be released by its parent.</summary>
    public bool IsBeforeQueue => Run is { Tasks: [{ State: not TaskState.Succeeded }, _] };

    public Dictionary<string, string?> Parameters => Merge(Payload.Parameters, Progress?.Parameters);

    /// <summary>Gets the current state. An attempt's record is preferred, because only that has the reason and the result.</summary>
    public StateData State
    {
        get
        {
            var isRecorded = Progress?.State.Name == StateName && Progress.Generation == Task!.Generation;
            var state = new StateData { Name = StateName, Data = Run is null ? FirstState.Data : DataOf(Run) };
            if (!isRecorded) return state;
            state.Reason = Progress!.State.Reason;
            // A job can be rescheduled after its attempt, so only the workflow has the current due time.
            foreach (var (name, value) in Progress.State.Data.Where(entry => entry.Key != "EnqueueAt" || ShownState is not null))
                state.Data[name] = value;
            // This text isn't JSON, so code that deserializes the result throws instead of taking it for null.
            if (state.Data.ContainsKey(ParentOutcome.ResultDropped)) state.Data["Result"] = "The result was too large for Swim to store.";
            return state;
        }
    }

    /// <summary>Gets the state in which the job was stored.</summary>
    public StateData FirstState => FirstStateOf(Payload);

    private bool IsAwaiting => Payload.Parent is not null && IsBeforeQueue;

    public static string StateOf(WorkflowState state, WorkflowActivity activity, bool isAwaiting) => (state, activity) switch
    {
        (WorkflowState.Succeeded, _) => SucceededState.StateName,
        (WorkflowState.Failed or WorkflowState.Partial, _) => FailedState.StateName,
        (WorkflowState.Cancelled or WorkflowState.Cancelling, _) => DeletedState.StateName,
        _ when isAwaiting => AwaitingState.StateName,
        (_, WorkflowActivity.Running) => ProcessingState.StateName,
        (_, WorkflowActivity.Scheduled or WorkflowActivity.Retrying) => ScheduledState.StateName,
        _ => EnqueuedState.StateName,
    };

    public static StateData FirstStateOf(JobPayload payload) => payload switch
    {
        { Parent: { } parent } => Describe(new AwaitingState(parent.Id, NextStateOf(payload), OptionsOf(parent))),
        { DueAt: { } at } => Describe(new ScheduledState(at), "ScheduledAt", payload.CreatedAt),
        _ => Describe(new EnqueuedState(payload.Queue), "EnqueuedAt", payload.CreatedAt),
    };

    /// <summary>Returns the state that a continuation enters when its parent has finished.</summary>
    public static IState NextStateOf(JobPayload payload) =>
        payload.DueAt is { } at ? new ScheduledState(at) : new EnqueuedState(payload.Queue);

    public static StateData Describe(IState state) => new()
    {
        Name = state.Name,
        Reason = state.Reason,
        Data = new Dictionary<string, string>(state.SerializeData() ?? [], StringComparer.OrdinalIgnoreCase),
    };

    public static Dictionary<string, string?> Merge(Dictionary<string, string?> original, Dictionary<string, string?>? changes)
    {
        var merged = new Dictionary<string, string?>(original);
        foreach (var (name, value) in changes ?? []) merged[name] = value;
        return merged;
    }

    public static DateTime TimeOf(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(unixMs, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())).UtcDateTime;

    private static JobContinuationOptions OptionsOf(ParentJob parent) => parent switch
    {
        { AfterSuccess: true, AfterDeletion: true } => JobContinuationOptions.OnAnyFinishedState,
        { AfterSuccess: true } => JobContinuationOptions.OnlyOnSucceededState,
        _ => JobContinuationOptions.OnlyOnDeletedState,
    };

    private static StateData Describe(IState state, string timeName, DateTime time)
    {
        var described = Describe(state);
        described.Data[timeName] = JobHelper.SerializeDateTime(time);
        return described;
    }

    private Dictionary<string, string> DataOf(Workflow run)
    {
        var task = Task!;
        (string Name, string Value)[] data = StateName switch
        {
            "Enqueued" => [("EnqueuedAt", Time(run.DueUnixMs > 0 ? run.DueUnixMs : task.StartedUnixMs)), ("Queue", Payload.Queue)],
            "Scheduled" => [("EnqueueAt", Time(run.DueUnixMs)), ("ScheduledAt", Time(run.CreatedUnixMs))],
            "Processing" => [("StartedAt", Time(task.StartedUnixMs)), ("ServerId", task.Executor), ("WorkerId", run.WorkflowId)],
            "Succeeded" => [("SucceededAt", Time(run.FinishedUnixMs))],
            "Deleted" => [("DeletedAt", Time(run.FinishedUnixMs))],
            "Failed" when JobStatus.Of(run) is var status =>
            [
                ("FailedAt", Time(run.FinishedUnixMs)), ("ExceptionType", status.ErrorCode ?? ""),
                ("ExceptionMessage", status.ErrorMessage ?? ""), ("ExceptionDetails", $"{status.ErrorCode}: {status.ErrorMessage}"),
            ],
            _ => [.. FirstState.Data.Select(static entry => (entry.Key, entry.Value))],
        };
        return data.ToDictionary(StringComparer.OrdinalIgnoreCase);

        static string Time(long unixMs) => JobHelper.SerializeDateTime(unixMs > 0 ? TimeOf(unixMs) : DateTime.UtcNow);
    }
}
