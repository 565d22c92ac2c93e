using System.Globalization;
using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>
/// Converts between the messages of the <c>Workers.Connect</c> stream and the core's types. If a worker sends a value that exceeds a limit,
/// only the affected attempt fails.
/// </summary>
internal static class WorkerMapping
{
    // These limits only bound the memory of tokens and strings. The core truncates strings to their exact limits.
    private const int TokenLengthMax = 1_024;
    private const int TextLengthMax = LogEntry.TextBytesMax + 1;

    public static WorkerHello FromProto(V1.WorkerHello hello) =>
        new(hello.WorkerId, [.. hello.Pools.Take(HelloRules.PoolsMax + 1).Select(FromProto)],
            hello.Capabilities, [.. hello.Tokens.Select(TokenOf)])
        {
            TotalSlots = hello.TotalSlots,
        };

    /// <summary>Converts a worker's message. Returns null for an unknown message, which a later version may have added.</summary>
    public static WorkerInput? FromProto(V1.WorkerMessage message)
    {
        var token = TokenOf(message.Token);
        return message switch
        {
            { Hello: not null } => throw ApiErrors.Invalid("Only the first message of a stream can be a hello."),
            { HasHeartbeat: true } => new WorkerHeartbeat(message.Stalled),
            { Drain: true } => new WorkerDrains(),
            { HasOutputJson: true } => ResultOf(token, message.OutputJson),
            { Failure: { Snooze: true } snooze } => ResultOf(token, ToolOutcome.Snoozed(snooze.Message, RetryAfterOf(snooze))),
            { Failure: { } failure } => ResultOf(token, OutcomeOf(failure)),
            { HasStopped: true, Unfinished: { } unfinished } =>
                ResultOf(token, unfinished.OutputJson) with { IsUnfinished = true, HasCheckpointAdvanced = unfinished.CheckpointAdvanced },
            { HasStopped: true } =>
                new ResultInput(token, AttemptOutcomeKind.Stopped, default, TaskFailure.None) { IsNotStarted = message.NotStarted },
            { Progress: { } progress } =>
                new ProgressInput(token, new TaskProgress(MillionthsOf(progress.Fraction), Truncate(progress.Message))),
            { HasCheckpointJson: true } => CheckpointOf(token, Encoding.UTF8.GetBytes(message.CheckpointJson)),
            { Log: { } log } => new LogInput(token, log.Level.Length == 0 ? "info" : Truncate(log.Level), Truncate(log.Text)),
            { HasExtendMs: true } => new ExtendInput(token, ToDuration(message.ExtendMs)),
            _ => null,
        };
    }

    public static WorkerInput FromProto(V1.AttemptOutput output) => ResultOf(TokenOf(output.Token), output.OutputJson);

    public static V1.NodeMessage ToProto(WorkerOutput output, string node) => output switch
    {
        PingWorker ping => new() { Ping = PingOf(ping, node) },
        AssignToWorker assign => new() { Token = assign.Token, Assignment = ToProto(assign) },
        CancelAtWorker cancel => new() { Token = cancel.Token, Cancel = cancel.Reason },
        ReleaseWorker release => new() { Token = release.Token, Release = true },
        RenewAtWorker renew => new() { Token = renew.Token, LeaseUntilUnixMs = renew.UntilUnixMs },
        _ => throw new ArgumentOutOfRangeException(nameof(output), "A dismissal is a status, not a message."),
    };

    public static V1.WorkerGroup ToProto(WorkerGroup group, NodeId node, string nodeName) => new()
    {
        Pool = group.Pool,
        Tasks = { group.Tools.Select(static tool => tool.Split(':')[^1]) },
        Capabilities = { group.Capabilities },
        NodeId = node.ToString(),
        NodeName = nodeName,
        Workers = group.Workers,
        Slots = group.Slots,
        WorkerIds = { group.WorkerIds },
        InProcess = group.IsInProcess,
        Tripped = group.Tripped,
        InputSchemas =
        {
            group.Tools.Where(tool => group.SchemaOf(tool).Length > 0).ToDictionary(static tool => tool.Split(':')[^1], group.SchemaOf),
        },
    };

    private static V1.WorkerPing PingOf(PingWorker ping, string node) => new()
    {
        LeaseMs = (long)WorkerTiming.Lease.TotalMilliseconds,
        Node = node,
        Drained = ping.IsDrained,
        SupportsTotalSlots = true,
        SupportsOutputs = true,
    };

    private static V1.Assignment ToProto(AssignToWorker assign)
    {
        var (dispatch, details) = (assign.Dispatch, assign.Dispatch.ForWorker!);
        var trace = details.Trace.Split(' ', 2);
        var assignment = new V1.Assignment
        {
            Tool = dispatch.Tool,
            ArgumentsJson = Encoding.UTF8.GetString(dispatch.Arguments.Span),
            Namespace = details.Namespace,
            WorkflowId = dispatch.Attempt.Workflow.ToString(),
            TaskId = dispatch.TaskName,
            Attempt = dispatch.Attempt.Attempt,
            IdempotencyKey = dispatch.IdempotencyKey.ToString("x16", CultureInfo.InvariantCulture),
            FencingToken = dispatch.Attempt.Token,
            TimeoutMs = (long)assign.Timeout.TotalMilliseconds,
            CheckpointJson = Encoding.UTF8.GetString(details.Checkpoint.Span),
            Traceparent = trace[0],
            Tracestate = trace.ElementAtOrDefault(1) ?? "",
            LeaseUntilUnixMs = dispatch.LeaseUntilUnixMs,
            AtMostOnce = dispatch.RunsAtMostOnce,
            Job = AssignedJobMapping.ToProto(dispatch),
            Decide = details.Decide is { } decide ? JournalMapping.ToProto(decide) : null,
        };
        if (assign.IsLastAttempt is { } isLast) assignment.LastAttempt = isLast;
        JobMapping.AddHeaders(assignment.Headers, details.Headers);
        return assignment;
    }

    // An overlong pool name is replaced with an empty string in the tasks' names, so that it isn't copied for each task.
    private static ServedPool FromProto(V1.WorkerPool pool) =>
        new(pool.Name, pool.Slots, [.. pool.Tasks.Take(HelloRules.HandlersMax + 1).Select(
        task => new HandlerOffer(
            $"{TokenOf(pool.Name)}:{task.Name}", task.Attempts, ToDuration(task.TimeoutMs), ToDuration(task.HeartbeatTimeoutMs))
        {
            Schema = task.InputSchemaJson,
            Version = task.Version,
            Sensitive = task.Sensitive,
            Limits = task.Limits is { } limits ? FromProto(limits, $"{TokenOf(pool.Name)}:{task.Name}") : null,
        })])
        {
            IsExemptFromTotal = pool.ExemptFromTotal,
        };

    private static HandlerLimits FromProto(V1.HandlerLimits limits, string tool) =>
        new(limits.Group.Length > 0 ? HandlerLimits.GroupPrefix + limits.Group : limits.AliasOf.Length > 0 ? limits.AliasOf : tool)
        {
            IsEnforced = limits.Enforce,
            Concurrency = limits.Concurrency,
            ConcurrencyBy = limits.ConcurrencyBy,
            Rate = limits.Rate,
            RateBy = limits.RateBy,
            FairnessBy = limits.FairnessBy,
            ArgumentForm = limits.ArgumentFormJson,
            Breaker = HandlerLimits.BreakerOf(limits.CircuitBreaker, limits.BreakAfter, ToDuration(limits.BreakForMs)),
            NeedsMajority = limits.NeedsMajority,
        };

    private static ResultInput ResultOf(string token, ToolOutcome outcome) => new(
        token, outcome.IsSuccess ? AttemptOutcomeKind.Succeeded : AttemptOutcomeKind.Failed, outcome.OutputJson,
        outcome.Failure ?? TaskFailure.None);

    private static ToolOutcome OutcomeOf(V1.AttemptFailure failure) => ToolOutcome.Failed(
        failure.Code.Length == 0
            ? "TASK_FAILED"
            : failure.Code, failure.Message, !failure.Permanent, RetryAfterOf(failure));

    private static TimeSpan RetryAfterOf(V1.AttemptFailure failure) =>
        TimeSpan.FromMilliseconds(Math.Clamp(failure.RetryAfterMs, 0, (long)WorkflowLimits.RetryAfterMax.TotalMilliseconds));

    private static ResultInput ResultOf(string token, string json)
    {
        if (!UserJson.TryRead(json.Length == 0 ? "null" : json, out var result, out var error))
            return ResultOf(token, ToolOutcome.Failed("INVALID_RESULT", $"The worker's output cannot be read as JSON: {error}"));
        var output = result.Bytes;
        return output.Length <= WorkflowLimits.ResultBytesMax
            ? new ResultInput(token, AttemptOutcomeKind.Succeeded, output, TaskFailure.None)
            : ResultOf(token, ToolOutcome.TooLarge($"{output.Length}"));
    }

    private static AttemptInput CheckpointOf(string token, byte[] json)
    {
        // Error: CHECKPOINT_TOO_LARGE (attempt). The checkpoint exceeds 32 KiB.
        // Remedy: Save a position instead of the data.
        if (json.Length > TaskCheckpoint.BytesMax)
            return LimitViolation(
                "CHECKPOINT_TOO_LARGE", $"The checkpoint has {json.Length} bytes, and {TaskCheckpoint.BytesMax} are allowed.");
        return UserJson.TryRead(json, out _, out var error)
            ? new CheckpointInput(token, json)
            : LimitViolation("INVALID_CHECKPOINT", $"The worker's checkpoint cannot be read as JSON: {error}");

        BreachInput LimitViolation(string code, string message) => new(token, new TaskFailure(code, message, Retryable: false));
    }

    private static int MillionthsOf(double fraction) =>
        double.IsNaN(fraction) ? 0 : (int)Math.Round(Math.Clamp(fraction, 0, 1) * TaskProgress.Whole);

    // Clamps a value to just outside the valid range, so that the conversion can't overflow and validation still rejects it.
    private static TimeSpan ToDuration(long ms) =>
        TimeSpan.FromMilliseconds(Math.Clamp(ms, -1, (long)WorkflowLimits.TimeoutMax.TotalMilliseconds + 1));

    public static string TokenOf(string token) => token.Length <= TokenLengthMax ? token : "";

    private static string Truncate(string text) => text.Length <= TextLengthMax ? text : text[..TextLengthMax];
}
