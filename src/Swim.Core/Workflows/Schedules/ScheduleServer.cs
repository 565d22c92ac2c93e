using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Serves the commands about schedules (recurring jobs) on a node that stores the schedule: reading, listing, changing and manually
/// triggering them.
/// </summary>
internal sealed class ScheduleServer(
    TurnContext turn, CellStore store, RunWriter writes, ScheduleClock clock, DurabilityWaitTable waits, CommandRelay relay,
    PlannerRole plannerRole)
{
    private static readonly ScheduleTiming NoTiming = new("");

    /// <summary>Returns the reply, or null if the reply is sent later, for example once a change is durable.</summary>
    public Reply? Serve(CommandOrigin caller, ScheduleCommand command)
    {
        if (!turn.Placement.Acts(command.Bucket)) return turn.IsDiskFull ? DiskFullRejections.StateUnknown : OwnerRejections.NotOwner;
        var bytes = command.Definition.Length + command.Input.Length;
        if (bytes > 0 && writes.Memory.ValidateGrowth(command.Bucket, bytes) is { } full) return full;
        if (bytes > 0 && EphemeralVoters.Validate(turn, command.Definition.Span) is { } noVoters) return noVoters;
        var replaced = FindReplacedOptions(command);
        if (new ScheduleEditor(turn, store, writes, command).Apply() is { } rejection) return rejection;
        var schedule = ScheduleState.Of(turn, store, command.Id);
        if (command.Action == ScheduleAction.Trigger) return Trigger(caller, command, schedule!);
        var shown = new ScheduleShown(schedule is null ? null : clock.ViewOf(schedule), AckLevel.None) { ReplacedOptions = replaced };
        if (command.IsRead)
        {
            return command.WithDocument && schedule is not null ? (Reply?)WithDocument(shown, schedule) ?? OwnerRejections.NotYet : shown;
        }

        return store.Find(command.Id) is { Submission: not null } cells
            ? waits.Add(waits.CreateWait(caller, cells) with { PreparedReply = shown })
            : new Refused(RefusalReason.FailedPrecondition, "IMPOSSIBLE_STATE", "The schedule's data is damaged. Use another name.");
    }

    /// <summary>
    /// Returns one page of the schedules in the buckets (partitions of the ID space) that are <paramref name="served"/> here.
    /// </summary>
    public SchedulesListed List(ListSchedulesCommand list, BucketSet served, BucketSet missing)
    {
        var schedules = clock.Index.Select(list)
            .Where(entry => served.Contains(Buckets.BucketOf(entry.Place.Id.Place)))
            .Select(entry => ToListed(entry, list)).OfType<ListedSchedule>()
            .Take(list.Limit + 1).ToList();
        return new SchedulesListed([.. schedules.Take(list.Limit)], schedules.Count > list.Limit, missing);
    }

    private string SensitivePathsOf(StoredSchedule schedule, ReadOnlyMemory<byte> definition) => SensitivePaths.Union(
        RunMasks.PathsIn(schedule.Options?.Headers ?? default), DocumentMarks.PathsOf(definition.Span, store.System.Marks.Current.Of));

    // Returns null until the document and the input have reached this node.
    private ScheduleShown? WithDocument(ScheduleShown shown, ScheduleState schedule) =>
        schedule.Cells.BytesOf(schedule.Stored.Definition) is { } definition && schedule.Cells.BytesOf(schedule.Stored.Input) is { } input
            ? shown with { Definition = definition, Input = input, Sensitive = SensitivePathsOf(schedule.Stored, definition) }
            : null;

    // Returns the options of the schedule that a command replaces, if their headers differ from the new ones. A read that has
    // options asks what a replacement would change.
    private SubmissionOptions? FindReplacedOptions(ScheduleCommand command)
    {
        if (command is not ({ Action: ScheduleAction.Replace } or { IsRead: true, Options: not null })) return null;
        if (ScheduleState.Of(turn, store, command.Id) is not { } old) return null;
        var options = old.Stored.Options ?? new SubmissionOptions();
        return options.Headers.Span.SequenceEqual((command.Options?.Headers ?? default).Span) ? null : options;
    }

    private ListedSchedule? ToListed(ScheduleIndex.Entry entry, ListSchedulesCommand list)
    {
        var @namespace = list.DeclaredBy.Length > 0 ? entry.Namespace : "";
        if (list.NamesOfTool.Length > 0)
        {
            return store.Find(entry.Place.Id) is { IsQuarantined: false } && DefinitionValue.IsPossibleName(entry.Name)
                ? new(entry.Place, new(entry.Name, "", NoTiming, false, default, default, entry.SavedBy, "") { Namespace = @namespace })
                : null;
        }

        if (ScheduleState.Of(turn, store, entry.Place.Id) is not { } schedule) return null;
        using var subjectScope = store.CurrentWork.BeginScope(new Subject(schedule.Cells.Id, schedule.Stored.Name));
        return new ListedSchedule(new(schedule.Cells.Created, schedule.Cells.Id), clock.ViewOf(schedule) with { Namespace = @namespace });
    }

    // A run that counts for the overlap policy is recorded first, so that no occurrence starts without knowing about it. The reply waits
    // until that record is durable too.
    private Refused? Trigger(CommandOrigin caller, ScheduleCommand command, ScheduleState schedule)
    {
        if (schedule.BuildSubmission($"by-hand-{command.RequestId}") is not { } submit) return OwnerRejections.NotYet;
        if (command.CountsForOverlap) TriggeredRuns.Add(writes, schedule.Cells, submit.Id);
        relay.SendInternal(submit, reply =>
        {
            if (reply is Submitted { Existing: false } run) RecordManualRun(command, run.Id);
            if (command.CountsForOverlap && reply is Submitted && store.Find(command.Id) is { Submission: not null } cells)
                waits.Add(waits.CreateWait(caller, cells) with { PreparedReply = reply });
            else caller.SendReply(turn, reply);
        });
        return null;
    }

    // The schedule may have been deleted or handed over while the run was being submitted.
    private void RecordManualRun(ScheduleCommand command, WorkflowId run)
    {
        if (plannerRole.MayCommit(command.Id) && ScheduleState.Of(turn, store, command.Id) is { } schedule)
            LastRunCell.Write(writes, schedule.Cells, new LastRun(run, turn.Now.WallMs, schedule.Progress.Run));
    }
}
