using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Schedules;

/// <summary>
/// Serves the commands about schedules (recurring jobs) on an owner of the schedule's bucket: reading, listing, changing and manually
/// triggering them. A method that returns null sends its reply later, once the change is durable.
/// </summary>
internal sealed class ScheduleServer(
    ReplicaCall call, CellStore store, RunWriter writes, ScheduleClock clock, SubmitWaits waits, CommandRelay relay, Duties duties)
{
    public Reply? Serve(Origin asker, ScheduleCommand command)
    {
        if (!call.Placement.Acts(command.Bucket)) return call.IsDiskFull ? DiskFull.CannotSay : OwnerRefusals.NotOwner;
        var bytes = command.Definition.Length + command.Input.Length;
        if (bytes > 0 && writes.Memory.WhyNotGrow(command.Bucket, bytes) is { } full) return full;
        if (bytes > 0 && EphemeralVoters.WhyNot(call, command.Definition.Span) is { } noVoters) return noVoters;
        var replaced = ReplacedTerms(command);
        if (new ScheduleEdits(call, store, writes, command).Apply() is { } refusal) return refusal;
        var schedule = ScheduleState.Of(call, store, command.Id);
        if (command.Action == ScheduleAction.Trigger) return Trigger(asker, command, schedule!);
        var shown = new ScheduleShown(schedule is null ? null : clock.ViewOf(schedule), AckLevel.None) { ReplacedTerms = replaced };
        if (command.IsRead)
        {
            return command.WithDocument && schedule is not null ? (Reply?)WithDocument(shown, schedule) ?? OwnerRefusals.NotYet : shown;
        }

        return store.Find(command.Id) is { Submission: not null } cells
            ? waits.Add(waits.For(asker, cells) with { Done = shown })
            : new Refused(RefusalReason.FailedPrecondition, "IMPOSSIBLE_STATE", "The schedule's data is damaged. Use another name.");
    }

    /// <summary>Returns the page of schedules in the buckets that are <paramref name="served"/> here.</summary>
    public SchedulesListed List(ListSchedulesCommand list, BucketSet served, BucketSet missing)
    {
        var found = clock.Index.After(list.Namespace, list.After, list.NamePart)
            .Where(place => served.Contains(Buckets.BucketOf(place.Id.Place)))
            .Select(place => ScheduleState.Of(call, store, place.Id)).OfType<ScheduleState>()
            .Where(one => one.Namespace == list.Namespace).Take(list.Limit + 1).ToList();
        return new SchedulesListed([.. found.Take(list.Limit).Select(Listed)], found.Count > list.Limit, missing);
    }

    // Returns null until the document and the input have reached this node.
    private static ScheduleShown? WithDocument(ScheduleShown shown, ScheduleState schedule) =>
        schedule.Cells.BytesOf(schedule.Stored.Definition) is { } definition && schedule.Cells.BytesOf(schedule.Stored.Input) is { } input
            ? shown with { Definition = definition, Input = input }
            : null;

    private static ListPlace PlaceOf(ScheduleState schedule) => new(schedule.Cells.Created, schedule.Cells.Id);

    // Returns the options of the schedule that a command replaces, if their headers differ from the new ones.
    private JobTerms? ReplacedTerms(ScheduleCommand command)
    {
        if (command.Action != ScheduleAction.Replace || ScheduleState.Of(call, store, command.Id) is not { } old) return null;
        var terms = old.Stored.Terms ?? new JobTerms();
        return terms.Headers.Span.SequenceEqual((command.Terms?.Headers ?? default).Span) ? null : terms;
    }

    private ListedSchedule Listed(ScheduleState schedule)
    {
        using var holding = store.InHand.Take(new Subject(schedule.Cells.Id, schedule.Stored.Name));
        return new ListedSchedule(PlaceOf(schedule), clock.ViewOf(schedule));
    }

    // A run that counts for the overlap policy is recorded first, so that no occurrence starts without knowing about it. The reply waits
    // until that record is durable too.
    private Refused? Trigger(Origin asker, ScheduleCommand command, ScheduleState schedule)
    {
        if (schedule.Submission($"by-hand-{command.RequestId}") is not { } submit) return OwnerRefusals.NotYet;
        if (command.CountsForOverlap) TriggeredRuns.Add(writes, schedule.Cells, submit.Id);
        relay.AskForPart(submit, reply =>
        {
            if (reply is Submitted { Existing: false } run) NoteManualRun(command, run.Id);
            if (command.CountsForOverlap && reply is Submitted && store.Find(command.Id) is { Submission: not null } cells)
                waits.Add(waits.For(asker, cells) with { Done = reply });
            else asker.Answer(call, reply);
        });
        return null;
    }

    // The schedule may have been deleted or handed over while the run was being submitted.
    private void NoteManualRun(ScheduleCommand command, WorkflowId run)
    {
        if (duties.Commits(command.Id) && ScheduleState.Of(call, store, command.Id) is { } schedule)
            LastRunCell.Write(writes, schedule.Cells, new LastRun(run, call.Now.WallMs, schedule.Progress.Run));
    }
}
