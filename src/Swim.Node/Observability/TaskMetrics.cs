using System.Diagnostics.Metrics;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Node.Observability;

/// <summary>
/// The metrics of workflows and tasks: the requests that this node has served, the tasks that it has planned, and the attempts that it has
/// run.
/// </summary>
internal sealed class TaskMetrics(Meter meter)
{
    private const string Busy = nameof(Busy);
    private const string Snoozed = nameof(Snoozed);
    private const string OtherTool = "other";

    // Labels: acked
    // Watch: Over 0.1 suggests slow disks. Close to 1 suggests that owners are down.
    private readonly Histogram<double> _submits =
        DurationHistogram.Create(meter, "swim_submit_seconds", "The latency of enqueueing, by the durability level that was reached.");

    // Labels: reason
    // Watch: For `Busy` or `ResourceExhausted`, add nodes. `Unavailable` means that owners are down.
    private readonly Counter<long> _refusals = meter.CreateCounter<long>(
        "swim_refusals_total", description: "Valid requests that the node rejected.");

    // Watch: If it far exceeds the attempts started on all nodes, assignments are being lost.
    private readonly Counter<long> _claims = meter.CreateCounter<long>(
        "swim_claims_total", description: "Attempts that this node assigned.");

    // Watch: If it is high, add slots.
    private readonly Histogram<double> _queue =
        DurationHistogram.Create(meter, "swim_task_queue_seconds", "How long tasks waited after they became ready.");

    // Watch: If it rises, see event 1112.
    private readonly Counter<long> _retries = meter.CreateCounter<long>(
        "swim_task_retries_total", description: "Retries scheduled here.");

    // Watch: If it rises, workers or nodes are crashing or losing their connection.
    private readonly Counter<long> _lost = meter.CreateCounter<long>(
        "swim_attempts_lost_total",
        description: "Attempts scheduled here that were lost with the worker or node that ran them. Graceful shutdowns don't count.");

    // Watch: If it nears `swim_claims_total`, the preferred nodes need more slots.
    // Links: [preferred node](docs/reference/priorities-and-limits.md#placement)
    private readonly Counter<long> _stolen =
        meter.CreateCounter<long>("swim_tasks_stolen_total",
        description: "Attempts scheduled here that didn't run on their preferred node.");

    // Watch: If it rises, add slots.
    private readonly Counter<long> _preempted =
        meter.CreateCounter<long>("swim_attempts_preempted_total", description: "Attempts scheduled here that were preempted.");

    // Watch: If it rises, [tasks are running twice](docs/operations/troubleshooting.md#a-job-ran-twice).
    private readonly Counter<long> _flips = meter.CreateCounter<long>(
        "swim_winner_flips_total", description: "Stored results that another attempt's result replaced. Every owner counts each one.");

    // Watch: If it rises, two workflows with one key may both run. Event 1105 names the workflows.
    private readonly Counter<long> _keysUnconfirmed = meter.CreateCounter<long>(
        "swim_keys_unconfirmed_total",
        description: "Idempotency keys that this node gave to a workflow without a majority of the key's owners.");

    // Watch: If it rises while the missing nodes are still running, check `swim merges` after they reconnect.
    private readonly Counter<long> _decidedAlone = meter.CreateCounter<long>(
        "swim_decided_alone_total",
        description: "Minutes in which this node made irreversible decisions without a quorum, because `DecideAloneAfter` had elapsed.");

    // Labels: state
    // Watch: For `Failed` or `Partial`, see event 1113.
    private readonly Counter<long> _workflowsEnded = meter.CreateCounter<long>(
        "swim_workflows_ended_total",
        description: "Workflows that finished while they were scheduled here. A workflow that finishes while one node takes over from "
        + "another can be counted twice or not at all.");

    // Watch: If its sum over all nodes keeps outgrowing that of `swim_tasks_ended_total`, tasks are hanging.
    private readonly Counter<long> _started = meter.CreateCounter<long>(
        "swim_tasks_started_total", description: "Attempts started on this node, including its handlers and connected workers.");

    // Labels: outcome, tool
    // Watch: Watch for a rise in `Failed`.
    private readonly Counter<long> _ended = meter.CreateCounter<long>(
        "swim_tasks_ended_total",
        description: "Attempts finished on this node, including its handlers and connected workers. The rate of this counter is the "
        + "node's throughput.");

    // Labels: outcome, tool
    // Watch: Watch for durations close to your timeouts.
    private readonly Histogram<double> _run =
        DurationHistogram.Create(meter, "swim_task_run_seconds",
            "The duration of attempts. Only the series `{outcome=\"Succeeded\",tool=\"other\"}` exists from the start.");

    private readonly FailureMetrics _failures = new(meter);

    public void BeginAtZero()
    {
        _failures.BeginAtZero();
        foreach (var reason in Enum.GetNames<RefusalReason>().Append(Busy)) _refusals.Add(0, NodeMetrics.Label("reason", reason));
        foreach (var state in Enum.GetValues<WorkflowState>().Where(static state => state.IsTerminal()))
            _workflowsEnded.Add(0, NodeMetrics.Label("state", state.ToString()));
        foreach (var tool in ToolCatalog.Names.Append(OtherTool))
        {
            foreach (var outcome in Enum.GetNames<AttemptOutcomeKind>())
                _ended.Add(0, NodeMetrics.Label("outcome", outcome), NodeMetrics.Label("tool", tool));
        }

        _ended.Add(0, NodeMetrics.Label("outcome", Snoozed), NodeMetrics.Label("tool", OtherTool));
        foreach (var counter in new[] { _claims, _retries, _lost, _stolen, _preempted, _flips, _keysUnconfirmed, _decidedAlone, _started })
            counter.Add(0);
    }

    /// <summary>Without these series, the metrics that a node reports would depend on where the ring placed the first workflows.</summary>
    public void AddEmptyHistograms(PrometheusScrape scrape)
    {
        scrape.AddEmpty(_queue);
        scrape.AddEmpty(_run, NodeMetrics.Label("outcome", nameof(AttemptOutcomeKind.Succeeded)), NodeMetrics.Label("tool", OtherTool));
    }

    /// <summary>Records the reply to a command. The reply is null if the node was overloaded.</summary>
    public void OnReply(Reply? reply, TimeSpan duration)
    {
        if (reply is Submitted submitted) _submits.Record(duration.TotalSeconds, NodeMetrics.Label("acked", submitted.Acked.ToString()));
        else if (reply is Refused refused) _refusals.Add(1, NodeMetrics.Label("reason", refused.Reason.ToString()));
        else if (reply is null) _refusals.Add(1, NodeMetrics.Label("reason", Busy));
    }

    /// <summary>Updates the metrics for a notice from the state core.</summary>
    public void On(Notice notice)
    {
        _failures.On(notice);
        switch (notice)
        {
            case TaskClaimed claimed:
                _claims.Add(1);
                _queue.Record(claimed.Waited.TotalSeconds);
                break;
            case WorkerAttemptEnded attempt: Ended(OtherTool, attempt.IsSnooze ? Snoozed : attempt.Kind.ToString(), attempt.Took); break;
            case TaskMoved { State: TaskState.RetryWait, ErrorCode: not "" }: _retries.Add(1); break;
            case AttemptLost { WasStopped: false }: _lost.Add(1); break;
            case TaskStolen: _stolen.Add(1); break;
            case AttemptPreempted: _preempted.Add(1); break;
            case WinnerFlipped: _flips.Add(1); break;
            case KeyUnconfirmed: _keysUnconfirmed.Add(1); break;
            case DecidedAlone: _decidedAlone.Add(1); break;
            case WorkflowEnded ended: _workflowsEnded.Add(1, NodeMetrics.Label("state", ended.State.ToString())); break;
            default: break;
        }
    }

    public void Started() => _started.Add(1);

    // A planner with another version may send tools that this node doesn't have, and those must not become label values.
    public void Ended(string tool, AttemptOutcomeKind kind, TimeSpan duration) =>
        Ended(ToolCatalog.Find(tool) is null ? OtherTool : tool, kind.ToString(), duration);

    private void Ended(string tool, string outcome, TimeSpan duration)
    {
        var (outcomeLabel, toolLabel) = (NodeMetrics.Label("outcome", outcome), NodeMetrics.Label("tool", tool));
        _ended.Add(1, outcomeLabel, toolLabel);
        _run.Record(duration.TotalSeconds, outcomeLabel, toolLabel);
    }
}
