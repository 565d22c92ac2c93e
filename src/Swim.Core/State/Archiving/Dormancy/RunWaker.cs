using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Brings the dormant runs that this node plans back into memory shortly before they are due. If more are due than can start, it wakes only
/// as many as fit in a <see cref="WakeWindow"/>. See docs/internals/dormant-runs.md.
/// </summary>
internal sealed class RunWaker(
    TurnContext turn, CellStore store, DormancyPolicy policy, PlannerRole role, DueRunFinder finder, ArchiveLoader loader,
    OwnerMemoryMonitor memory)
{
    private const int RunsPerRead = 256;
    private const int ReadsMax = 2;
    private const long WindowBytesMax = 64 << 20;

    // The runs that have a place in the window, and are waiting for their read or being read.
    private readonly Queue<DueRun> _unread = [];
    private readonly Dictionary<ArchiveAddress, DueRun> _admitted = [];

    // The woken runs that may still count against the window.
    private readonly List<WokenRun> _woken = [];
    private long _nextStepTicks;
    private int _reads;

    // A full node keeps waking, because it must never strand a run, but the runs then take turns in a small window.
    private long WindowBytes => store.Resources.IsMemoryFull
        ? store.Resources.Shares.GrowthStep
        : Math.Min(WindowBytesMax, store.Resources.Shares.Bytes / 8);

    public void OnTick()
    {
        if (policy.Options is not { } options || turn.Now.Ticks < _nextStepTicks) return;
        if (!store.History.HasDormantFiles)
        {
            finder.Runs.Clear();
            _woken.Clear();
            return;
        }

        var count = _admitted.Count;
        Admit(turn.Now.WallMs + (long)options.WakeLead.TotalMilliseconds);
        finder.Refresh();

        // A step examines every run in the window, which isn't worth doing in each tick while nothing can start.
        if (_admitted.Count == count && count == 0) _nextStepTicks = turn.Now.After(options.WakeLead / 8);
        StartReads();
    }

    private void Admit(long untilMs)
    {
        var window = new WakeWindow(WindowBytes);
        _woken.RemoveAll(run => !Count(run, window));
        foreach (var run in _admitted.Values) window.Add(run.Lane, run.MemoryBytes);
        finder.Runs.RemoveAll(run => !run.Address.IsAlive || (run.WakeMs <= untilMs && TryAdmit(run, window)));
    }

    // Adds a woken run to the window if it hasn't started. Returns false once the run has finished or waits again.
    private bool Count(WokenRun run, WakeWindow window)
    {
        if (store.Find(run.Root) is not { } root || !turn.Plans(root) || !DerivedRun.Of(root).IsOpen) return false;
        var activity = run.WakeMs >= turn.Now.WallMs || !role.Plans(run.Root)
            ? RunActivity.Queued
            : TreeActivity.Of(root, turn.Now.WallMs).Due.Activity;
        if (activity == RunActivity.Queued) window.Add(run.Lane, run.MemoryBytes);
        return activity is RunActivity.Queued or RunActivity.Running;
    }

    // While an owner rejects new work to make room, more finished runs would only prolong that.
    private bool TryAdmit(DueRun run, WakeWindow window)
    {
        var bucket = run.Address.Bucket;
        if (!window.HasRoom(run.Lane) || !policy.Wakes(bucket)) return false;
        if (run.Priority != Priority.Critical && memory.IsArchivingForSpace(bucket)) return false;
        if (!_admitted.TryAdd(run.Address, run)) return true;
        window.Add(run.Lane, run.MemoryBytes);
        _unread.Enqueue(run);
        return true;
    }

    // These reads share a queue with the frames that wait for their runs. So after a takeover, a run is planned only when the previous
    // planner's writes that have arrived are merged.
    private void StartReads()
    {
        while (_reads < ReadsMax && _unread.Count > 0)
        {
            var (batch, bytes) = (new List<DueRun>(), 0L);
            while (batch.Count < RunsPerRead && bytes < store.Resources.Shares.OfBuffer / 16 && _unread.TryDequeue(out var run))
            {
                batch.Add(run);
                bytes += run.MemoryBytes;
            }

            if (loader.TryLoad(batch.Select(static run => run.Address), bytes: 0, _ => OnRead(batch))) _reads++;
            else batch.ForEach(Wake);
        }
    }

    private void OnRead(List<DueRun> batch)
    {
        _reads--;
        batch.ForEach(Wake);
        StartReads();
    }

    private void Wake(DueRun run)
    {
        _admitted.Remove(run.Address);
        if (policy.Wakes(run.Address.Bucket) && store.Find(run.Address.Bucket)?.Wake(run.Address) is { } root)
            _woken.Add(new WokenRun(root, run.WakeMs, run.Lane, run.MemoryBytes));
        else if (run.Address.IsAlive) finder.OnRunLeftBehind();
    }

    private readonly record struct WokenRun(WorkflowId Root, long WakeMs, WakeLane Lane, int MemoryBytes);
}
