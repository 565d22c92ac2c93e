using System.Diagnostics.Metrics;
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
    private readonly Func<NodeParts?> _parts;
    private readonly MembershipGauges _membership;
    private readonly RecentSnapshot<StateSnapshot> _look;

    /// <summary>Registers the gauges. The <paramref name="parts"/> callback returns null until the node has started.</summary>
    public NodeGauges(Meter meter, Func<NodeParts?> parts, int slots)
    {
        _parts = parts;
        _look = new(() => parts()?.State.LookAsync(), TimeProvider.System);
        _membership = new MembershipGauges(meter, parts);
        meter.CreateObservableGauge("swim_ready", () => _parts() is { IsReady: true } ? 1 : 0, description: "1 while the node has joined, its clock is correct and its disk is not full.");
        meter.CreateObservableGauge("swim_open", () => OfParts(static parts => Openness.IsOpen(parts.Options) ? 1 : 0),
            description: "1 if other machines can use this node without a token.");
        meter.CreateObservableGauge("swim_slots", () => slots, description: "Tasks that can run here at once.");
        meter.CreateObservableGauge("swim_loop_inputs", Inputs, description: "Inputs waiting to be processed, by loop.");
        meter.CreateObservableGauge("swim_watches", () => OfParts(static parts => parts.Watches.Taken), description: "Clients that watch a workflow.");
        meter.CreateObservableCounter("swim_cells_rejected_total", RejectedCells, description: "Rejected cells and frames of other nodes, by reason.");
        meter.CreateObservableCounter("swim_repair_unexplained_total", UnexplainedRepairs, description: "Buckets that differed although both nodes had seen the same writes.");
        OfState(meter, "swim_frames_held", static look => look.FramesHeld, "Frames held back until this node's clock has reached their timestamps.");
        meter.CreateObservableGauge("swim_clock_off_seconds", ClockSkew,
            description: "Clock skew while it is too large: positive if this node's clock is ahead, negative if behind; otherwise 0.");
        OfState(
            meter, "swim_stamps_ahead_seconds", static look => look.StampsAheadMs / 1_000, "How far this node's timestamps are in the future.");
        OfState(meter, "swim_clock_refused_by", static look => look.ClockRefusedBy, "Members that rejected this node's timestamps in the last minute.");
        OfState(meter, "swim_slots_busy", static look => look.SlotsBusy, "Tasks running here.");
        OfState(
            meter, "swim_worker_attempts", static look => look.WorkerAttempts, "Tasks running in the handlers and workers of this node.");
        OfState(meter, "swim_worker_slots", static look => look.WorkerSlots, "Slots that the handlers and workers of this node offer.");
        OfState(meter, "swim_draining", static look => look.IsDraining ? 1 : 0, "1 while the node accepts no new tasks.");
        OfState(meter, "swim_tasks_waiting", static look => look.TasksWaiting, "Tasks planned here that wait for a free slot.");
        OfState(meter, "swim_tasks_queued", static look => look.TasksQueued, "Tasks planned here that have not started, ready or not.");
        OfState(meter, "swim_tasks_unserved", static look => look.TasksUnserved,
            "Tasks planned here that wait for what no worker has served for five minutes.");
        OfState(meter, "swim_workflows", static look => look.Workflows, "Workflows stored here.");
        OfState(meter, "swim_workflows_running", static look => look.WorkflowsRunning, "Workflows stored here that have not ended.");
        OfState(meter, "swim_memory_held_bytes", static look => look.HeldBytes, "Memory that the workflows stored here take.");
        meter.CreateObservableGauge("swim_memory_limit_bytes", () => OfParts(static parts => parts.Options.Memory.Bytes),
            description: "Memory that the node may use; it refuses new workflows when they take half.");
        meter.CreateObservableGauge("swim_stalled", () => OfParts(static parts => parts.Watchdog.Stall is null ? 0 : 1),
            description: "1 while a loop of the node stands still.");
        meter.CreateObservableGauge("swim_cluster_paused", () => OfParts(static parts => parts.State.IsClusterPaused ? 1 : 0),
            description: "1 from a restore until the cluster is resumed.");
        meter.CreateObservableGauge("swim_paused_pools", () => OfParts(static parts => parts.State.PoolPauses.Count),
            description: "Pools and handlers that are paused, or were resumed under a rate limit.");
        OfState(meter, "swim_offenders", static look => look.Offenders.Count, "Workflows and schedules set aside for stopping this node.");
        OfState(meter, "swim_cells", static look => look.Cells, "Cells stored here.");
        OfState(
            meter, "swim_lost_cells", static look => look.LostCells, "Unreplicated cells: only the aside-* files of this node have them.");
        OfState(meter, "swim_tombstones", static look => look.Tombstones, "Tombstones (records of deleted workflows) stored here.");
        OfState(meter, "swim_floor_lag_seconds", static look => (long)look.FloorLag.TotalSeconds,
            "Age of the low-water mark: the time since every member was last in contact, at least the grace period.");
        OfState(meter, "swim_writers_most", static look => look.WritersMost,
            "Highest number of writer IDs in a bucket; at 64 no more are added.");
        meter.CreateObservableCounter("swim_writers_retired_total", () => OfLook(static look => look.WritersRetired), description: "Unused writer IDs deleted here.");
        meter.CreateObservableCounter("swim_workflows_collected_total", () => OfLook(static look => look.WorkflowsCollected), description: "Workflows planned here that were deleted after their retention period.");
        meter.CreateObservableCounter("swim_workflows_below_floor_total", () => OfLook(static look => look.WorkflowsBelowFloor),
            description: "Times that a workflow from another node was rejected because it was probably deleted here already.");
        meter.CreateObservableCounter("swim_workflows_set_aside_total", () => OfLook(static look => look.WorkflowsSetAside), description: "Workflows quarantined on this node's disk because every other owner rejects them.");
        OfState(meter, "swim_handoff_buckets", static look => look.HandoffBuckets, "Buckets stored here that must be moved to their owners.");
        OfState(meter, "swim_handoff_waiting", static look => look.HandoffWaiting, "Transfers of buckets that wait for an owner that is down.");
        // Prometheus stores values as doubles, which represent 48 bits exactly.
        OfState(meter, "swim_ring_fingerprint", static look => (long)(look.RingFingerprint >> 16), "Upper 48 bits of the ring's fingerprint; equal on nodes that agree on all owners.");
        OfState(meter, "swim_ring_others", static look => look.OnOtherRings, "Members that are up and last reported a different ring.");
        meter.CreateObservableCounter("swim_rings_alone_total", () => OfLook(static look => look.RingsAlone), description: "Times that this node changed its ring although the others had not agreed to it within 10 s.");
        OfState(meter, "swim_members_flapping", static look => look.Flapping,
            "Flapping members: they get no new tasks until 5 minutes after they were last dead.");
        OfState(meter, "swim_bootstrapping_buckets", static look => look.InitialSync, "Buckets whose initial sync is not complete.");
        meter.CreateObservableCounter("swim_buckets_handed_over_total", () => OfLook(static look => look.BucketsHandedOver), description: "Buckets moved to their owners and deleted here.");
        OfState(meter, "swim_log_bytes", static look => look.LogBytes, "Size of the log.");
        OfState(meter, "swim_checkpoint_bytes", static look => look.CheckpointBytes, "Size of the newest checkpoint.");
        AddHistory(meter);
        AddMethods(meter);
    }

    /// <summary>Takes new snapshots of the membership loop and the state loop for the next scrape.</summary>
    public Task LookAsync() => Task.WhenAll(_membership.LookAsync(), _look.RefreshAsync());

    private void AddMethods(Meter meter)
    {
        OfState(meter, "swim_methods_without_quorum", static look => look.Methods.WithoutQuorum,
            "Runs of workflow methods planned here that wait for a quorum.");
        OfState(meter, "swim_methods_blocked", static look => look.Methods.Blocked, "Runs of workflow methods planned here that are blocked.");
        OfState(meter, "swim_methods_near_limit", static look => look.Methods.NearLimit,
            "Runs of workflow methods planned here whose journals are past half of a limit.");
    }

    private void AddHistory(Meter meter)
    {
        OfState(meter, "swim_history_workflows", static look => look.History.Workflows, "Ended workflows in history files.");
        OfState(meter, "swim_history_bytes", static look => look.History.Bytes, "Size of the history files.");
        OfState(meter, "swim_history_files", static look => look.History.Files, "History files.");
        meter.CreateObservableCounter("swim_history_reads_total", () => OfLook(static look => look.History.PacksRead),
            description: "Workflows and tombstones that were read from history files.");
        meter.CreateObservableCounter("swim_history_damaged_files_total", () => OfLook(static look => look.History.DamagedFiles),
            description: "History files that were found damaged.");
        OfState(meter, "swim_disk_short", static look => look.IsDiskShort ? 1 : 0, "1 while new workflows are refused for want of space.");
        OfState(meter, "swim_disk_free_bytes", static look => look.DiskFreeBytes ?? -1, "Free space of the data directory; -1 if unknown.");
        OfState(meter, "swim_disk_lasts_seconds", static look => (long?)look.DiskLasts?.TotalSeconds ?? -1,
            "Time until new workflows are refused, if the history grows as in the last day; -1 if it does not grow.");
    }

    private IEnumerable<Measurement<long>> Inputs() => _parts() is not { } parts ? [] :
    [
        NodeMetrics.Labelled(parts.State.InputsWaiting, "loop", "state"),
        NodeMetrics.Labelled(parts.Membership.InputsWaiting, "loop", "membership"),
    ];

    private IEnumerable<Measurement<long>> RejectedCells() => _look.Read() is not { } look ? [] :
    [
        NodeMetrics.Labelled(look.CellsMalformed, "reason", "malformed"),
        NodeMetrics.Labelled(look.FramesTooFarAhead, "reason", "too_far_ahead"),
        NodeMetrics.Labelled(look.FramesWithoutRoom, "reason", "no_room"),
    ];

    private IEnumerable<Measurement<double>> ClockSkew() => _look.Read() is { } look ? [new(look.ClockOffMs / 1_000.0)] : [];

    private IEnumerable<Measurement<long>> UnexplainedRepairs() => OfLook(static look => look.RepairsUnexplained);

    private IEnumerable<Measurement<long>> OfLook(Func<StateSnapshot, long> read) => _look.Read() is { } look ? [new(read(look))] : [];

    private IEnumerable<Measurement<long>> OfParts(Func<NodeParts, long> read) => _parts() is { } parts ? [new(read(parts))] : [];

    private void OfState(Meter meter, string name, Func<StateSnapshot, long> read, string description) =>
        meter.CreateObservableGauge(name, () => OfLook(read), description: description);
}
