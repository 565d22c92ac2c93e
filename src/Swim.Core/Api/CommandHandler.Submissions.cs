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

    public ScheduleClock Schedules => field ??= new ScheduleClock(call, store, writes, Duties, Ask);

    public NamespaceAccounts Accounts { get; } = new(call, store);

    private void Ask(Command command, Action<Reply> then)
    {
        var subject = store.InHand.Subject;
        _ownCommands[--_lastOwn] = reply =>
        {
            using var holding = store.InHand.Take(subject);
            then(reply);
        };
        OnCommand(_lastOwn, command);
    }

    // While the disk is full, nothing that an answer leads to can be written.
    private void Answer(long commandId, Reply reply)
    {
        if (_ownCommands.Remove(commandId, out var then)) then(call.IsDiskFull ? DiskFull.CannotSay : reply);
        else call.Outbox.Add(new Answer(commandId, reply));
    }

    private void Submit(Origin origin, SubmitCommand submit, bool isAdmitted = false)
    {
        var bucket = Buckets.BucketOf(submit.Id.Place);
        if (WhyNot(bucket, submit) is { } refusal)
        {
            Reply(origin, call.Placement.LevelOf(origin.Node) > 0 ? refusal : refusal with { RetryAfter = default });
            return;
        }

        if (FindTombstone(submit.Id) is not null)
        {
            Reply(origin, new Submitted(submit.Id, AckLevel.K, submit.Key.Length > 0));
            return;
        }

        var isKnown = store.Find(submit.Id)?.IsComplete == true;
        if (!isKnown && !isAdmitted && store.System.Limits.ContainsKey(submit.Namespace))
        {
            AskAdmission(origin, submit);
            return;
        }

        if (!isKnown)
        {
            writes.WriteDefinition(submit);
            Plan(submit.Id);
        }

        var level = submit.Ack == AckLevel.None ? AckLevel.K : submit.Ack;
        _submits.Add(
            new SubmitWait(origin, submit.Id, [.. store.Find(submit.Id)!.LastWrites], level, isKnown && submit.Key.Length > 0,
            call.Now.After(call.Settings.AckTimeout)));
    }

    private Refused? WhyNot(int bucket, SubmitCommand submit)
    {
        if (!call.Placement.Acts(bucket)) return NotOwner;
        if (submit.Key.Length > 0 && HolderOf(bucket, submit) is { } holder && holder != submit.Id)
            return new Refused(RefusalReason.AlreadyExists, "KEY_TAKEN",
                $"Workflow {holder} already uses this idempotency key with a different document or input. Choose another key.");
        if (store.Find(submit.Id)?.IsComplete == true) return null;
        if (Cap.IsBarred(bucket)) return Cap.Refusal;
        if (NeededLevel.WhyNotStore(call, store, submit) is { } refusal) return refusal;
        if (FindTombstone(submit.Id) is not null) return null;
        return Planner.Waiting.Backlog.Refusal
            ?? writes.Memory.WhyNotTake(bucket, submit.Input.Length + JsonSize.InMemory(submit.Definition.Span));
    }

    private WorkflowId? HolderOf(int bucket, SubmitCommand submit) =>
        store.Find(bucket)?.HolderOf(submit.Id.Place, submit.Namespace, submit.Key);

    private void AskAdmission(Origin origin, SubmitCommand submit) =>
        Ask(new AdmitCommand(submit.Namespace, submit.Id, store.Read(submit.Definition)?.Tasks.Count ?? 0), reply =>
        {
            if (reply is Refused refusal) Reply(origin, refusal);
            else if (!Duties.IsComplete(BucketOf(submit))) Reply(origin, NotYet);
            else Submit(origin, submit, isAdmitted: true);
        });

    private void Schedule(Origin origin, ScheduleCommand command)
    {
        var bytes = command.Definition.Length + command.Input.Length;
        var refusal = !call.Placement.Acts(BucketOf(command)) ? NotOwner
            : (bytes > 0 ? writes.Memory.WhyNotGrow(BucketOf(command), bytes) : null) ?? new ScheduleEdits(call, store, writes, command).Apply();
        var schedule = ScheduleState.Of(call, store, command.Id);
        var shown = new ScheduleShown(schedule is null ? null : Schedules.ViewOf(schedule), AckLevel.None);
        if (refusal is not null || command.Action == ScheduleAction.Get) Reply(origin, refusal ?? (Reply)shown);
        else if (command.Action != ScheduleAction.Trigger)
            _submits.Add(WaitFor(origin, store.Find(command.Id)!) with { Done = shown });
        else if (schedule!.Submission($"by-hand-{command.RequestId}") is { } submit) Trigger(origin, command, submit);
        else Reply(origin, NotYet);
    }

    // A run that counts is noted first, so that no tick starts beside it unaware. The answer waits until the note is durable too.
    private void Trigger(Origin origin, ScheduleCommand command, SubmitCommand submit)
    {
        if (command.CountsForOverlap) TriggeredRuns.Add(writes, store.Find(command.Id)!, submit.Id);
        Ask(submit, reply =>
        {
            if (command.CountsForOverlap && reply is Submitted && store.Find(command.Id) is { Submission: not null } schedule)
                _submits.Add(WaitFor(origin, schedule) with { Done = reply });
            else Reply(origin, reply);
        });
    }
}
