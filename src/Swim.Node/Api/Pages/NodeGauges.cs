using System.Diagnostics.Metrics;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Observability;
using Swim.Node.Serving;

namespace Swim.Node.Api.Pages;

/// <summary>
/// Publishes the gauges that describe a node's current state, such as its workflows, tasks, memory and disk. Most values come from a
/// snapshot of the state loop, which is taken on demand.
/// </summary>
internal sealed class NodeGauges
{
    private static readonly (string Label, Concerns Concern)[] ConcernLabels =
    [
        ("rollback_failed", Concerns.RollbackFailed), ("approval", Concerns.Approval), ("no_worker", Concerns.Unserved),
        ("stuck", Concerns.Stuck), ("blocked", Concerns.Blocked),
    ];

    private static readonly (string Label, StuckReason Reason)[] StuckLabels =
    [
        ("no_progress", StuckReason.NoProgress), ("keeps_failing", StuckReason.KeepsFailing), ("parent_failed", StuckReason.ParentFailed),
        ("no_quorum", StuckReason.NoQuorum),
    ];

    private readonly Func<NodeParts?> _parts;
    private readonly MembershipGauges _membership;
    private readonly RecentSnapshot<StateSnapshot?> _snapshot;

    /// <summary>Registers the gauges. The <paramref name="parts"/> callback returns null until the node has started.</summary>
    public NodeGauges(Meter meter, Func<NodeParts?> parts, int slots)
    {
        _parts = parts;
        _snapshot = new(() => parts()?.State.GetMetricsSnapshotAsync(), TimeProvider.System);
        _membership = new MembershipGauges(meter, parts);

        // Watch: If it is 0 for over a minute, [find the cause](docs/operations/troubleshooting.md#a-node-is-not-ready).
        meter.CreateObservableGauge("swim_ready", () => _parts() is { IsReady: true } ? 1 : 0,
            description: "1 if the node has joined the cluster, it isn't cut off, its clock is correct and its disk has space.");

        // Watch: If it is 1, check `swim_submissions_rejected_total`, memory, disk space and `swim_tasks_queued`.
        meter.CreateObservableGauge("swim_rejecting_work", () => FromNode(static parts => parts.State.OverloadReason is null ? 0 : 1),
            description: "1 while the node has no capacity for new work, and for 30 seconds after it has rejected a submission.");

        // Watch: If it is 1, [enable TLS](docs/operations/tls-and-tokens.md).
        meter.CreateObservableGauge("swim_open", () => FromNode(static parts => OpenAccessCheck.IsOpen(parts.Options) ? 1 : 0),
            description: "1 if other machines can use this node without authentication.");

        // Watch: Compare it with `swim_slots_busy`.
        meter.CreateObservableGauge("swim_slots", () => slots, description: "Slots for built-in tasks, as set by the node option `Slots`.");

        // Labels: loop
        // Watch: If it stays above 1,000, add CPU cores.
        meter.CreateObservableGauge("swim_loop_inputs", Inputs, description: "The queue length of the `state` or `membership` thread.");

        // Watch: The limit is 1,000.
        meter.CreateObservableGauge(
            "swim_watches", () => FromNode(static parts => parts.Watches.Count),
            description: "Open streams on which clients watch a workflow through this node.");

        // Labels: reason
        // Watch: `too_far_ahead` means that a clock is ahead. So does `no_room`, unless `swim_writers_most` is high. `malformed` indicates
        // a different version.
        meter.CreateObservableCounter(
            "swim_cells_rejected_total", RejectedCells,
            description: "Cells from other nodes that were rejected as `malformed`, and whole messages that were rejected for another "
            + "reason.");

        // Watch: If it is above 0, check for restored backups and disk errors. It can also rise briefly during a rolling upgrade, or when a
        // deleted schedule's name is reused.
        meter.CreateObservableCounter("swim_repair_unexplained_total", UnexplainedRepairs,
            description: "Buckets that differed between two nodes that had seen the same writes.");

        // Watch: If it stays above 0, a clock is ahead.
        AddStateGauge(meter, "swim_frames_held", static snapshot => snapshot.FramesHeld,
            "Messages that are delayed because their timestamps are in the future.");

        // Watch: If it isn't 0, [correct the clock](docs/operations/node.md#keep-clocks-synchronized).
        meter.CreateObservableGauge("swim_clock_off_seconds", ClockSkew,
            description: "How far the clock is ahead of the other nodes, or behind them if negative. 0 while it is within tolerance.");

        // Watch: If it isn't 0, [repair the timestamps](docs/operations/recovery.md#repair-timestamps-that-are-in-the-future).
        AddStateGauge(
            meter, "swim_stamps_ahead_seconds", static snapshot => snapshot.TimestampsAheadMs / 1_000,
            "How far this node's timestamps are in the future, or 0 if that is 10 seconds or less.");

        // Watch: If it is above 0, [repair the timestamps](docs/operations/recovery.md#repair-timestamps-that-are-in-the-future).
        AddStateGauge(meter, "swim_clock_refused_by", static snapshot => snapshot.ClockRejectedBy,
            "Members that rejected this node's writes in the last minute because the timestamps were too far ahead.");

        // Watch: If it stays near `swim_slots`, add slots.
        AddStateGauge(meter, "swim_slots_busy", static snapshot => snapshot.SlotsBusy, "Built-in tasks running on this node.");

        // Watch: If it stays near `swim_worker_slots`, add slots.
        AddStateGauge(
            meter, "swim_worker_attempts", static snapshot => snapshot.WorkerAttempts,
            "Tasks running in this node's handlers and connected workers, until their outcomes are stored.");

        // Watch: If it is 0 on every node while tasks wait, start a worker.
        AddStateGauge(
            meter, "swim_worker_slots", static snapshot => snapshot.WorkerSlots,
            "The total slots of this node's handlers and connected workers.");

        // Watch: If it stays at 1 longer than intended, run `swim drain --cancel`.
        AddStateGauge(meter, "swim_draining", static snapshot => snapshot.IsDraining ? 1 : 0, "1 while the node takes no new tasks.");

        // Watch: If it stays above 0, add slots.
        AddStateGauge(
            meter, "swim_tasks_waiting", static snapshot => snapshot.TasksWaiting,
            "Tasks scheduled here that are ready to run but have no slot.");

        // Watch: New work is rejected at `MaxQueued`.
        AddStateGauge(
            meter, "swim_tasks_queued", static snapshot => snapshot.TasksQueued,
            "The queue length: tasks scheduled here that haven't started.");

        // Watch: If it is above 0, a handler was [renamed](docs/guide/handlers.md#rename-or-change-a-handler) or its workers are down.
        AddStateGauge(meter, "swim_tasks_unserved", static snapshot => snapshot.TasksUnserved,
            "Tasks scheduled here that have had no worker for five minutes.");

        // Watch: Check it when memory or disk space is low.
        AddStateGauge(meter, "swim_workflows", static snapshot => snapshot.Workflows, "Workflows stored on this node.");

        // Watch: Watch for continuous growth.
        AddStateGauge(
            meter, "swim_workflows_running", static snapshot => snapshot.WorkflowsRunning, "Unfinished workflows stored on this node.");

        // Watch: If it nears half of `swim_memory_limit_bytes`, [free memory](docs/operations/troubleshooting.md#memory-is-full).
        AddStateGauge(
            meter, "swim_memory_held_bytes", static snapshot => snapshot.HeldBytes, "Memory used by the workflows on this node.");

        // Watch: If it is lower than expected, check `MemoryMib` and the container's limit.
        // Links: [memory limit](docs/operations/node.md#set-a-memory-limit)
        meter.CreateObservableGauge("swim_memory_limit_bytes", () => FromNode(static parts => parts.Options.Memory.Bytes),
            description: "The node's memory limit. New workflows are rejected when the stored ones use half of it.");

        // Watch: If it is 1, [find the cause](docs/operations/troubleshooting.md#a-node-hangs).
        meter.CreateObservableGauge("swim_stalled", () => FromNode(static parts => parts.Watchdog.Stall is null ? 0 : 1),
            description: "1 while one of the node's processing loops, its disk or the thread pool hangs.");

        // Watch: If it is above 0, [repair the link](docs/operations/troubleshooting.md#a-link-is-broken).
        meter.CreateObservableGauge("swim_broken_links", () => FromNode(static parts => parts.Membership.Links.OwnBrokenCount),
            description: "Members that answer probes, but that this node can't call.");

        // Watch: If it is 1, [repair its links](docs/operations/troubleshooting.md#a-link-is-broken).
        meter.CreateObservableGauge("swim_cut_off", () => FromNode(static parts => parts.Membership.Links.IsDemoted ? 1 : 0),
            description: "1 while this node is cut off from most members, which have taken over its work.");

        // Watch: [Resume the cluster](docs/operations/backup.md#restore-a-backup) when the restore is complete.
        meter.CreateObservableGauge("swim_cluster_paused", () => FromNode(static parts => parts.State.IsClusterPaused ? 1 : 0),
            description: "1 while a restored cluster is paused.");

        // Watch: Alert if it stays above 0 after an incident.
        // Links: [paused or throttled](docs/guide/pausing.md)
        meter.CreateObservableGauge("swim_paused_pools", () => FromNode(static parts => parts.State.PoolPauses.Count),
            description: "Pools and handlers that are paused or throttled, in all namespaces.");

        // Watch: If it is above 0, run `swim status`.
        AddStateGauge(meter, "swim_offenders", static snapshot => snapshot.Quarantined.Count,
            "Workflows and schedules that are quarantined because they stopped this node twice.");

        // Watch: Check it when memory or disk space is low.
        AddStateGauge(meter, "swim_cells", static snapshot => snapshot.Cells, "Cells stored on this node.");

        // Watch: If it is above 0, see [what to do when a removed node returns](docs/operations/recovery.md#if-a-removed-node-returns).
        AddStateGauge(
            meter, "swim_lost_cells", static snapshot => snapshot.LostCells,
            "Cells that only this node has, from before it was removed from the cluster. They are in its `aside-*` files.");

        // Watch: It shouldn't exceed the number of workflows that finish in one `Grace` period.
        AddStateGauge(
            meter, "swim_tombstones", static snapshot => snapshot.Tombstones, "Records of deleted workflows on this node.");

        // Watch: Over twice `Grace` means that a member is down.
        AddStateGauge(meter, "swim_floor_lag_seconds", static snapshot => (long)snapshot.LowWaterMarkLag.TotalSeconds,
            "The age of the low-water mark: the time since every member was last in contact, but at least `Grace`.");

        // Watch: At 48, or 384 if members are often replaced,
        // [nodes are restarting too often](docs/operations/troubleshooting.md#nodes-restart-too-often).
        AddStateGauge(meter, "swim_writers_most", static snapshot => snapshot.MaxWriterIds,
            "The largest number of writer IDs in any bucket. A bucket is full at 64, or at 512 including those of former members.");

        // Watch: If it doesn't rise while `swim_writers_most` does, a member is down.
        meter.CreateObservableCounter("swim_writers_retired_total", () => FromSnapshot(static snapshot => snapshot.WritersRetired),
            description: "Unused writer IDs that this node deleted.");

        // Watch: If it stops rising, check whether a member is down.
        meter.CreateObservableCounter("swim_workflows_collected_total", () => FromSnapshot(static snapshot => snapshot.WorkflowsCollected),
            description: "Workflows scheduled here that were deleted after their retention period.");

        // Watch: If it is above 0, see event 1131.
        meter.CreateObservableCounter("swim_workflows_below_floor_total",
            () => FromSnapshot(static snapshot => snapshot.WorkflowsBelowLowWaterMark),
            description: "Workflows from other nodes that were rejected for being older than the low-water mark.");

        // Watch: If it is above 0, see event 1132.
        meter.CreateObservableCounter(
            "swim_workflows_set_aside_total", () => FromSnapshot(static snapshot => snapshot.WorkflowsQuarantined),
            description: "Workflows quarantined on this node.");

        // Watch: It shouldn't stay above 0 for minutes.
        AddStateGauge(meter, "swim_handoff_buckets", static snapshot => snapshot.HandoffBuckets,
            "Buckets that this node must transfer to other nodes.");

        // Watch: If it is above 0, start or remove that owner.
        AddStateGauge(meter, "swim_handoff_waiting", static snapshot => snapshot.HandoffWaiting,
            "Transfers that are waiting for an owner that is down.");

        // Prometheus stores values as doubles, which represent 48 bits exactly.
        // Watch: Investigate if it [stays different between nodes](docs/operations/troubleshooting.md#nodes-disagree).
        AddStateGauge(meter, "swim_ring_fingerprint", static snapshot => (long)(snapshot.RingFingerprint >> 16),
            "The upper 48 bits of the ring's fingerprint.");

        // Watch: It should return to 0 quickly.
        AddStateGauge(
            meter, "swim_ring_others", static snapshot => snapshot.OnOtherRings, "Running members whose ring differs from this node's.");

        // Watch: If it rises, nodes can't reach each other.
        meter.CreateObservableCounter("swim_rings_alone_total", () => FromSnapshot(static snapshot => snapshot.UnilateralRingChanges),
            description: "Ring changes that this node made after waiting 10 seconds for agreement.");

        // Watch: If it is above 0, [find the cause](docs/operations/troubleshooting.md#a-member-is-flapping).
        AddStateGauge(meter, "swim_members_flapping", static snapshot => snapshot.Flapping,
            "Members that were declared dead repeatedly in a short time. They get no new tasks until 5 minutes after they were last dead.");

        // Watch: If it stays above 0 for minutes, the other owners are slow.
        AddStateGauge(
            meter, "swim_bootstrapping_buckets", static snapshot => snapshot.InitialSync, "Buckets that this node is still copying.");

        // Watch: If it never stops rising, nodes keep leaving and returning.
        meter.CreateObservableCounter("swim_buckets_handed_over_total", () => FromSnapshot(static snapshot => snapshot.BucketsHandedOver),
            description: "Buckets transferred to their owners.");

        // Watch: Check it when disk space is low.
        AddStateGauge(meter, "swim_log_bytes", static snapshot => snapshot.LogBytes, "The size of the write-ahead log.");

        // Watch: Check it when disk space is low.
        AddStateGauge(meter, "swim_checkpoint_bytes", static snapshot => snapshot.CheckpointBytes, "The size of the latest checkpoint.");

        // Watch: If it is above 0, [bring a member back](docs/operations/troubleshooting.md#work-waits-for-a-quorum).
        AddStateGauge(meter, "swim_held_decisions", static snapshot => snapshot.HeldDecisions,
            "Irreversible decisions, such as final failures and compensations, that have waited on this node for a quorum for more "
            + "than five seconds.");
        AddHistory(meter);
        AddMethods(meter);

        // Labels: pool
        // Watch: Use it to [scale workers](docs/operations/monitoring.md#scale-workers-by-queue-length).
        AddPoolGauge(meter, "swim_pool_tasks_waiting", static snapshot => snapshot.WaitingByPool,
            "The pool's queue length: tasks scheduled here that are ready to run and wait for a worker's slot.");

        // Labels: pool
        // Watch: Add it to the queue length, so that an autoscaler keeps busy workers.
        AddPoolGauge(meter, "swim_pool_tasks_running", static snapshot => snapshot.RunningByPool,
            "The pool's tasks that are running in this node's handlers and connected workers.");
        AddAttention(meter);
    }

    /// <summary>Takes new snapshots of the membership loop and the state loop for the next scrape.</summary>
    public Task RefreshAsync() => Task.WhenAll(_membership.RefreshAsync(), _snapshot.RefreshAsync());

    // A pool that has a worker or a backlog gets a series even if its count is 0, so that queries for it return a value.
    private static Dictionary<string, int> WithKnownPools(IReadOnlyDictionary<string, int> counts, StateSnapshot snapshot)
    {
        var all = new Dictionary<string, int>(counts);
        var withBacklog = snapshot.Attention?.Pools.Where(static pool => pool.Value.IsForWorker).Select(static pool => pool.Key);
        foreach (var pool in snapshot.RunningByPool.Keys.Concat(withBacklog ?? [])) all.TryAdd(pool, 0);
        return all;
    }

    private static Dictionary<string, int>? ByPool(StateSnapshot snapshot, Func<PoolBacklog, int> read) =>
        snapshot.Attention?.Pools.ToDictionary(static pool => pool.Key, pool => read(pool.Value));

    private void AddAttention(Meter meter)
    {
        // Labels: pool
        // Watch: If it keeps growing, [find out what the jobs wait for](docs/operations/troubleshooting.md#a-job-or-workflow-is-stuck).
        AddPoolGauge(meter, "swim_pool_tasks_backlog", static snapshot => ByPool(snapshot, static pool => pool.Tasks),
            "The pool's tasks, scheduled here, that wait for a slot, a retry, a concurrency or rate limit, a circuit breaker or a paused "
            + "pool.");

        // Labels: pool
        // Watch: Alert if its maximum over all nodes is [longer than you can accept](docs/operations/monitoring.md#find-stuck-work).
        AddPoolGauge(meter, "swim_oldest_due_seconds", static snapshot => ByPool(snapshot, static pool => pool.OldestDueSeconds),
            "How long the pool's oldest job, among those scheduled here, has been due without starting. 0 if no job is due.", Math.Max);

        // Labels: concern
        // Watch: Add up all nodes, and [open the dashboard](docs/operations/dashboard.md#find-runs-that-need-attention) to see the runs.
        meter.CreateObservableGauge("swim_runs_needing_attention", RunsByConcern,
            description: "Runs scheduled here that need attention: `stuck`, `no_worker`, `blocked`, `approval` or `rollback_failed`.");

        // Labels: reason
        // Watch: If it stays above 0, [look up the reason](docs/operations/monitoring.md#find-stuck-work).
        meter.CreateObservableGauge("swim_runs_stuck", RunsByStuckReason,
            description: "Stuck runs that are scheduled here: `keeps_failing`, `no_progress`, `parent_failed` or `no_quorum`.");
    }

    private void AddMethods(Meter meter)
    {
        // Watch: If it is above 0, [bring a member back](docs/operations/troubleshooting.md#a-workflow-method-waits).
        // Links: [workflow methods](docs/guide/workflow-methods.md)
        AddStateGauge(meter, "swim_methods_without_quorum", static snapshot => snapshot.Methods.WithoutQuorum,
            "Runs of workflow methods, scheduled here, that have work to do but can't reach a majority of their owners.");

        // Watch: If it is above 0, run `swim explain` for the cause.
        AddStateGauge(meter, "swim_methods_blocked", static snapshot => snapshot.Methods.Blocked,
            "Runs of workflow methods, scheduled here, that have repeatedly failed to advance for 5 to 10 seconds.");

        // Watch: If it is above 0, make the method [continue as a new run](docs/guide/entities.md#continue-as-a-new-run).
        AddStateGauge(meter, "swim_methods_near_limit", static snapshot => snapshot.Methods.NearLimit,
            "Runs of workflow methods, scheduled here, with more than 25,000 steps or a journal over 32 MiB.");
    }

    private void AddHistory(Meter meter)
    {
        // Watch: Compare it with the [history's capacity](docs/reference/memory-limits.md#size-of-the-history).
        AddStateGauge(meter, "swim_history_workflows", static snapshot => snapshot.History.Workflows,
            "Finished workflows in history files.");

        // Watch: Check it when disk space is low.
        AddStateGauge(meter, "swim_history_bytes", static snapshot => snapshot.History.Bytes, "The total size of the history files.");

        // Watch: It should stop growing after one retention period.
        AddStateGauge(meter, "swim_history_files", static snapshot => snapshot.History.Files, "The number of history files.");

        // Watch: If its rate stays high, look for clients that reuse old idempotency keys.
        meter.CreateObservableCounter("swim_history_reads_total", () => FromSnapshot(static snapshot => snapshot.History.PacksRead),
            description: "Workflows and deletion records read from history files.");

        // Watch: If it is above 0, replace the disk.
        meter.CreateObservableCounter("swim_history_damaged_files_total",
            () => FromSnapshot(static snapshot => snapshot.History.DamagedFiles), description: "History files found to be corrupt.");

        // Watch: If it is 1, [free disk space](docs/operations/troubleshooting.md#the-disk-is-full).
        AddStateGauge(meter, "swim_disk_short", static snapshot => snapshot.IsDiskLow ? 1 : 0,
            "1 while new workflows are rejected because disk space is low.");

        // Watch: Add space before it runs out.
        AddStateGauge(meter, "swim_disk_free_bytes", static snapshot => snapshot.DiskFreeBytes ?? -1,
            "Free space for the data directory, or -1 if unknown.");

        // Watch: If the estimate is shorter than the retention period, add space.
        AddStateGauge(meter, "swim_disk_lasts_seconds", static snapshot => (long?)snapshot.TimeUntilDiskLow?.TotalSeconds ?? -1,
            "The estimated time until new workflows are rejected, based on the last day's history growth. -1 if the history isn't "
            + "growing.");
    }

    private IEnumerable<Measurement<long>> Inputs() => _parts() is not { } parts ? [] :
    [
        NodeMetrics.Labelled(parts.State.InputsWaiting, "loop", "state"),
        NodeMetrics.Labelled(parts.Membership.InputsWaiting, "loop", "membership"),
    ];

    private IEnumerable<Measurement<long>> RejectedCells() => _snapshot.Read() is not { } snapshot ? [] :
    [
        NodeMetrics.Labelled(snapshot.CellsMalformed, "reason", "malformed"),
        NodeMetrics.Labelled(snapshot.FramesTooFarAhead, "reason", "too_far_ahead"),
        NodeMetrics.Labelled(snapshot.FramesOverCapacity, "reason", "no_room"),
    ];

    private IEnumerable<Measurement<long>> RunsByConcern() => _snapshot.Read()?.Attention is not { } counts ? [] :
        ConcernLabels.Select(entry => NodeMetrics.Labelled(counts.CountOf(entry.Concern), "concern", entry.Label));

    private IEnumerable<Measurement<long>> RunsByStuckReason() => _snapshot.Read()?.Attention is not { } counts ? [] :
        StuckLabels.Select(entry => NodeMetrics.Labelled(counts.CountOf(entry.Reason), "reason", entry.Label));

    private IEnumerable<Measurement<double>> ClockSkew() => _snapshot.Read() is { } snapshot ? [new(snapshot.ClockOffMs / 1_000.0)] : [];

    private IEnumerable<Measurement<long>> UnexplainedRepairs() => FromSnapshot(static snapshot => snapshot.RepairsUnexplained);

    private IEnumerable<Measurement<long>> FromSnapshot(Func<StateSnapshot, long> read) =>
        _snapshot.Read() is { } snapshot ? [new(read(snapshot))] : [];

    private IEnumerable<Measurement<long>> FromNode(Func<NodeParts, long> read) => _parts() is { } parts ? [new(read(parts))] : [];

    private void AddPoolGauge(
        Meter meter, string name, Func<StateSnapshot, IReadOnlyDictionary<string, int>?> read, string description,
        Func<long, long, long>? combine = null)
    {
        var series = new PoolSeries(combine);
        meter.CreateObservableGauge<long>(
            name,
            () => _snapshot.Read() is { } snapshot && read(snapshot) is { } counts ? series.Measure(WithKnownPools(counts, snapshot)) : [],
            description: description);
    }

    private void AddStateGauge(Meter meter, string name, Func<StateSnapshot, long> read, string description) =>
        meter.CreateObservableGauge(name, () => FromSnapshot(read), description: description);
}
