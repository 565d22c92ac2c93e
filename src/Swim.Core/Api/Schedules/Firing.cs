using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Api.Schedules;

/// <summary>Gives a command like a client, and is told its answer.</summary>
internal delegate void Asking(Command command, Action<Reply> then);

/// <summary>
/// Handles one tick: looks at the last run, submits, and only then notes the tick. Each step may be repeated, by any owner. <paramref
/// name="done"/> is told why the tick has to wait, or null.
/// </summary>
internal sealed class Firing(ReplicaState state, Asking ask, ScheduleState schedule, DueTick due, Action<string?> done)
{
    private readonly long _version = schedule.Cells.Version;
    private readonly OverlapPolicy _overlap = schedule.Stored.Timing.Overlap;
    private readonly string _namespace = schedule.Cells.Submission!.Namespace;
    private readonly WorkflowId _last = schedule.Progress.Run;

    // Somebody may have paused or replaced it meanwhile.
    private bool IsCurrent => state.Store.Find(schedule.Cells.Id) is { } cells && cells == schedule.Cells && cells.Version == _version;

    public void Begin()
    {
        if (_overlap == OverlapPolicy.Allow || _last == default || InjectedBugs.Is(Mutant.OverlapIgnored)) Submit();
        else ask(new GetCommand(_namespace, _last, TimeSpan.Zero) { Page = (0, 0) }, OnLastRun);
    }

    private void OnLastRun(Reply reply)
    {
        if (!IsCurrent) done(null);
        else if (reply is Refused { Reason: not RefusalReason.NotFound } refusal) done($"The last run cannot be seen. {refusal.Message}");
        else if (reply is not Shown { View.State: var last } || last.IsTerminal()) Submit();
        else if (due.IsInLine || _overlap == OverlapPolicy.Queue) Wait();
        else if (_overlap == OverlapPolicy.Skip) Finish(null);
        else ask(new CancelCommand(_namespace, _last), _ => Wait());
    }

    private void Wait()
    {
        if (_overlap == OverlapPolicy.Queue && !due.IsBackfill && !schedule.Progress.IsQueueing)
            Write(schedule.Progress with { IsQueueing = true });
        done($"Waits for the end of {_last}.");
    }

    private void Submit()
    {
        if (schedule.Submission(MomentText.Of(due.TickMs)) is not { } submit) done("Its document has not arrived on this node yet.");
        else ask(submit, OnSubmitted);
        if (InjectedBugs.Is(Mutant.TickNotedFirst)) Write(schedule.After(due, _last));
    }

    // The key is taken where an earlier version of the schedule ran this tick.
    private void OnSubmitted(Reply reply)
    {
        if (reply is Refused { Reason: not RefusalReason.AlreadyExists } refusal) done($"{refusal.Code}: {refusal.Message}");
        else Finish((reply as Submitted)?.Id ?? _last);
    }

    private void Finish(WorkflowId? run)
    {
        if (ScheduleState.Of(state, schedule.Cells.Id)?.Progress == schedule.Progress) Write(schedule.After(due, run));
        done(null);
    }

    private void Write(ScheduleProgress progress) =>
        state.Write(new CellKey(schedule.Cells.Id, CellKind.ScheduleProgress, default), CellPayloads.Write(progress.Write));
}
