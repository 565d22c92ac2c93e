using Swim.Core.Api.Schedules;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Api;

/// <content>Submissions: of clients, and those that this node gives itself for schedules.</content>
internal sealed partial class CommandHandler
{
    // By numbers below zero; those of the API are above.
    private readonly Dictionary<long, Action<Reply>> _ownCommands = [];
    private long _lastOwn;

    public ScheduleClock Schedules => field ??= new ScheduleClock(state, Duties, Ask);

    public NamespaceAccounts Accounts { get; } = new(state);

    private void Ask(Command command, Action<Reply> then)
    {
        var subject = state.InHand.Subject;
        _ownCommands[--_lastOwn] = reply =>
        {
            using var holding = state.InHand.Take(subject);
            then(reply);
        };
        OnCommand(_lastOwn, command);
    }

    // While the disk is full, nothing that an answer leads to can be written.
    private void Answer(long commandId, Reply reply)
    {
        if (_ownCommands.Remove(commandId, out var then)) then(state.StandsStill ? DiskFull.CannotSay : reply);
        else state.Outbox.Add(new Answer(commandId, reply));
    }

    private void Submit(Origin origin, SubmitCommand submit, bool isAdmitted = false)
    {
        var bucket = Buckets.BucketOf(submit.Id.Place);
        if (WhyNot(bucket, submit) is { } refusal)
        {
            Reply(origin, state.Placement.LevelOf(origin.Node) > 0 ? refusal : refusal with { RetryAfter = default });
            return;
        }

        if (FindTombstone(submit.Id) is not null)
        {
            Reply(origin, new Submitted(submit.Id, AckLevel.K, submit.Key.Length > 0));
            return;
        }

        var isKnown = state.Store.Find(submit.Id)?.IsComplete == true;
        if (!isKnown && !isAdmitted && state.Limits.ContainsKey(submit.Namespace))
        {
            AskAdmission(origin, submit);
            return;
        }

        if (!isKnown)
        {
            state.WriteDefinition(submit);
            Plan(submit.Id);
        }

        var level = submit.Ack == AckLevel.None ? AckLevel.K : submit.Ack;
        _submits.Add(
            new SubmitWait(origin, submit.Id, [.. state.Store.Find(submit.Id)!.LastWrites], level, isKnown && submit.Key.Length > 0,
            state.Now.After(state.Settings.AckTimeout)));
    }

    private Refused? WhyNot(int bucket, SubmitCommand submit)
    {
        if (!state.Placement.Acts(bucket)) return NotOwner;
        if (submit.Key.Length > 0 && HolderOf(bucket, submit) is { } holder && holder != submit.Id)
            return new Refused(RefusalReason.AlreadyExists, "KEY_TAKEN",
                $"Workflow {holder} already uses this idempotency key with a different document or input. Choose another key.");
        if (state.Store.Find(submit.Id)?.IsComplete == true) return null;
        if (Cap.IsBarred(bucket)) return Cap.Refusal;
        if (NeededLevel.WhyNotStore(state, submit) is { } refusal) return refusal;
        if (FindTombstone(submit.Id) is not null) return null;
        return Planner.Waiting.Backlog.Refusal
            ?? state.Memory.WhyNotTake(bucket, submit.Input.Length + JsonSize.InMemory(submit.Definition.Span));
    }

    private WorkflowId? HolderOf(int bucket, SubmitCommand submit) =>
        state.Store.Find(bucket)?.HolderOf(submit.Id.Place, submit.Namespace, submit.Key);

    private void AskAdmission(Origin origin, SubmitCommand submit) =>
        Ask(new AdmitCommand(submit.Namespace, submit.Id, state.Store.Read(submit.Definition)?.Tasks.Count ?? 0), reply =>
        {
            if (reply is Refused refusal) Reply(origin, refusal);
            else if (!Duties.IsComplete(BucketOf(submit))) Reply(origin, NotYet);
            else Submit(origin, submit, isAdmitted: true);
        });

    private void Schedule(Origin origin, ScheduleCommand command)
    {
        var bytes = command.Definition.Length + command.Input.Length;
        var refusal = !state.Placement.Acts(BucketOf(command)) ? NotOwner
            : (bytes > 0 ? state.Memory.WhyNotGrow(BucketOf(command), bytes) : null) ?? new ScheduleEdits(state, command).Apply();
        var schedule = ScheduleState.Of(state, command.Id);
        var shown = new ScheduleShown(schedule is null ? null : Schedules.ViewOf(schedule), AckLevel.None);
        if (refusal is not null || command.Action == ScheduleAction.Get) Reply(origin, refusal ?? (Reply)shown);
        else if (command.Action != ScheduleAction.Trigger)
            _submits.Add(WaitFor(origin, state.Store.Find(command.Id)!) with { Done = shown });
        else if (schedule!.Submission($"by-hand-{command.RequestId}") is { } submit) Trigger(origin, command, submit);
        else Reply(origin, NotYet);
    }

    // A run that counts is noted first, so that no tick starts beside it unaware. The answer waits until the note is durable too.
    private void Trigger(Origin origin, ScheduleCommand command, SubmitCommand submit)
    {
        if (command.CountsForOverlap) TriggeredRuns.Add(state, state.Store.Find(command.Id)!, submit.Id);
        Ask(submit, reply =>
        {
            if (command.CountsForOverlap && reply is Submitted && state.Store.Find(command.Id) is { Submission: not null } schedule)
                _submits.Add(WaitFor(origin, schedule) with { Done = reply });
            else Reply(origin, reply);
        });
    }
}
