using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Observability;
using Swim.Node.Platform;
using Swim.Node.Secrets;
using Swim.Node.Workers.Http;

namespace Swim.Node.Workers;

/// <summary>
/// Runs the attempts of built-in tools, such as <c>shell:exec</c> and <c>http:get</c>, on the thread pool. Each attempt is reported exactly
/// once, as succeeded, failed or stopped. The scheduler in the core limits how many run at once.
/// </summary>
internal sealed class ToolRunner(bool allowShell, HttpAccess httpAccess, Action<AttemptId, AttemptOutcome> onFinished, WorkLog? log = null,
    TaskMetrics? metrics = null) : IDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);
    private readonly ConcurrentDictionary<AttemptId, Run> _running = new();
    private readonly HttpTool _http = new(httpAccess);

    // Addresses are checked when a connection is opened, so each access rule needs its own HTTP client.
    private readonly HttpTool _publicHttp = new(new HttpAccess([]) { Advice = "submit with a token that has the grant http:private" });

    /// <summary>
    /// If true, only tasks whose submitter had the <c>http:private</c> grant can reach the private addresses that this node allows.
    /// </summary>
    public bool ChecksGrants { get; init; }

    /// <summary>A callback that receives a running program's output: the attempt, the stream's name, and complete lines.</summary>
    public Action<AttemptId, string, string>? OnOutput { get; init; }

    public SecretStore Secrets { get; init; } = new(null);

    /// <summary>Starts an attempt, and returns immediately.</summary>
    public void Start(StartTask task)
    {
        var run = new Run();
        metrics?.Started();
        log?.Begun(task.Attempt.Workflow, task.TaskName, task.Attempt.Attempt, task.Tool);
        _running[task.Attempt] = run;
        run.Completion = Task.Run(() => RunAsync(task, run.Stop.Token));
    }

    /// <summary>Stops an attempt if it is still running.</summary>
    public void Stop(AttemptId attempt)
    {
        // Cancel asynchronously, because killing a program's process tree is too slow for the state loop's thread.
        if (_running.TryGetValue(attempt, out var run)) _ = run.Stop.CancelAsync();
    }

    /// <summary>Stops all attempts, and waits briefly for their programs to exit.</summary>
    public void Dispose()
    {
        var runs = _running.Values;
        foreach (var run in runs) _ = run.Stop.CancelAsync();
        Task.WhenAll(runs.Select(run => run.Completion)).Wait(StopTimeout);
        _http.Dispose();
        _publicHttp.Dispose();
    }

    private async Task RunAsync(StartTask task, CancellationToken stop)
    {
        var started = HostClock.Now;
        var outputTail = OutputTail.Empty;
        var (kind, outcome) = await RunWithTimeoutAsync(task, tail => outputTail = tail, stop).ConfigureAwait(false);
        _running.TryRemove(task.Attempt, out _);
        var duration = HostClock.Now.Since(started.Ticks);
        metrics?.Ended(task.Tool, kind, duration);
        log?.Finished(task.Attempt.Workflow, task.TaskName, task.Attempt.Attempt, kind, outcome.Failure?.Code ?? "",
            (long)duration.TotalMilliseconds);
        onFinished(task.Attempt, new AttemptOutcome(
            kind, outcome.IsSuccess || outputTail.IsEmpty ? outcome.OutputJson : outputTail.Encode(), outcome.Failure ?? TaskFailure.None,
            started.WallMs, WallMsAfter(started)));
    }

    // Adds the environment variables that let a program be idempotent. The key is the same for every attempt of the task.
    private static JsonObject AddAttemptVariables(JsonObject arguments, StartTask task)
    {
        var attempt = task.Attempt;
        if (!arguments.ContainsKey("env")) arguments["env"] = new JsonObject();
        if (arguments["env"] is not JsonObject environment) return arguments;
        environment.TryAdd("SWIM_WORKFLOW_ID", attempt.Workflow.ToString());
        environment.TryAdd("SWIM_IDEMPOTENCY_KEY", KeyOf(task));
        environment.TryAdd("SWIM_ATTEMPT", attempt.Attempt.ToString(CultureInfo.InvariantCulture));
        environment.TryAdd("SWIM_FENCING_TOKEN", attempt.Token.ToString(CultureInfo.InvariantCulture));
        return arguments;
    }

    private static string KeyOf(StartTask task) => task.IdempotencyKey.ToString("x16", CultureInfo.InvariantCulture);

    private HttpTool HttpFor(StartTask task) => ChecksGrants && !task.HasPrivateHttp ? _publicHttp : _http;

    // The end time is computed from the monotonic clock, so that a change of the wall clock doesn't change the attempt's duration.
    private static long WallMsAfter(Now started) => started.WallMs + (long)Math.Round(HostClock.Now.Since(started.Ticks).TotalMilliseconds);

    // Waits for at least the whole delay. The timer behind Task.Delay has the resolution of the kernel's tick, and may fire a few
    // milliseconds early.
    private static async Task WaitAsync(TimeSpan delay, CancellationToken cancellation)
    {
        var due = HostClock.Now.After(delay);
        while (due - HostClock.Now.Ticks is > 0 and var remaining)
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(TimeSpan.FromTicks(remaining).TotalMilliseconds)),
                cancellation).ConfigureAwait(false);
    }

    private async Task<(AttemptOutcomeKind Kind, ToolOutcome Outcome)> RunWithTimeoutAsync(
        StartTask task, Action<OutputTail> onOutputTail, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var mask = SecretMask.None;
        try
        {
            timeout.CancelAfter(task.Timeout);
            (var arguments, mask, var missing) = Secrets.Substitute(task.Arguments, task.Call);
            if (missing is not null)
                return (AttemptOutcomeKind.Failed, ToolOutcome.Failed(missing.Code, missing.Message, missing.Retryable));
            task = task with { Arguments = arguments };
            var outcome = mask.Sanitize(await RunToolAsync(task, mask, onOutputTail, timeout.Token).ConfigureAwait(false));
            return (outcome.IsSuccess ? AttemptOutcomeKind.Succeeded : AttemptOutcomeKind.Failed, outcome);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return (AttemptOutcomeKind.Stopped, ToolOutcome.Failed(ToolFailureCode.Cancelled, "Stopped on request."));
        }
        catch (OperationCanceledException)
        {
            return (AttemptOutcomeKind.Failed, ToolOutcome.Failed(
                ToolFailureCode.Timeout,
                $"The attempt ran longer than {task.Timeout.TotalMilliseconds} ms: raise 'timeout_ms' of the task if it needs more.",
                retryable: true));
        }
#pragma warning disable CA1031 // Whatever a tool throws is that attempt's failure, never the node's.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            // Error: TOOL_CRASHED (tool). The tool failed unexpectedly.
            // Remedy: Check the message and the node's or worker's log.
            return (AttemptOutcomeKind.Failed, ToolOutcome.Failed("TOOL_CRASHED", mask.Hide(failure.Message), retryable: true));
        }
    }

    private async Task<ToolOutcome> RunToolAsync(
        StartTask task, SecretMask mask, Action<OutputTail> onOutputTail, CancellationToken cancellation)
    {
        if (!CanonicalJson.TryRead(task.Arguments.Span, out var arguments) || arguments is not JsonObject fields)
            return ToolOutcome.Failed(ToolFailureCode.InvalidArgument, $"{task.Tool}: the arguments are not a JSON object.");
        if (task.Tool == ToolCatalog.Shell)
        {
            void OnLines(string stream, string text) => OnOutput?.Invoke(task.Attempt, stream, text);
            return allowShell
                ? await ShellTool.RunAsync(AddAttemptVariables(fields, task), mask, onOutputTail, OnLines,
                    cancellation).ConfigureAwait(false)
                : ToolOutcome.Failed(
                    ToolFailureCode.ToolUnavailable, "shell:exec is disabled on this node. Start the node with --allow-shell.");
        }
        if (task.Tool is ToolCatalog.HttpGet or ToolCatalog.HttpPost)
            return await HttpFor(task).RunAsync(task.Tool, fields, KeyOf(task), task.Attempt.Attempt, cancellation).ConfigureAwait(false);
        var outcome = BuiltinTools.Run(task.Tool, fields);
        await WaitAsync(outcome.Delay, cancellation).ConfigureAwait(false);
        return outcome;
    }

    private sealed class Run
    {
        // This source is never disposed, because a stop request can race with the end of the attempt. It has no timer, so there is nothing
        // to free.
        public CancellationTokenSource Stop { get; } = new();

        public Task Completion { get; set; } = Task.CompletedTask;
    }
}
