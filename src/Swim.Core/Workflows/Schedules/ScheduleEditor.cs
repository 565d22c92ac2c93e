using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Applies one <c>ScheduleCommand</c>, such as saving, pausing or deleting a schedule, by writing the schedule's cells (units of replicated
/// state). Each save or deletion writes the <c>Schedule</c> cell, which is the schedule's version. A schedule is stored like a workflow, so
/// it also has a placeholder definition cell, called its head. <c>ScheduleServer</c> creates an instance for each command.
/// </summary>
internal sealed class ScheduleEditor(TurnContext turn, CellStore store, RunWriter writes, ScheduleCommand command)
{
    private readonly ScheduleState? _existing = ScheduleState.Of(turn, store, command.Id);

    // The head's content. Definition cells determine the age of a bucket's contents. This one never runs, because it has no compiled plan.
    private static ReadOnlySpan<byte> PlaceholderDefinition => """{"$level":2,"$schedule":true}"""u8;

    /// <summary>Applies the command and returns null, or returns the reason to reject it. A read or a trigger is only validated.</summary>
    public Refused? Apply()
    {
        if (LevelRequirements.CheckCanStore(turn, store, command) is { } notYet) return notYet;
        if (command.Action is ScheduleAction.Create or ScheduleAction.Replace)
        {
            // An application saves each schedule that it declares every minute, so a save means that the schedule is wanted again.
            var failure = Save();
            if (failure is null) SetUndeclared(false);
            return failure;
        }

        // Deleting a schedule that is already deleted succeeds for as long as its head remains.
        if (_existing is null)
            return command.Action == ScheduleAction.Delete && store.Find(command.Id)?.Submission is not null ? null : NotFound();
        if (CheckGrants(_existing.Stored) is { } rejection) return rejection;
        if (command.Action == ScheduleAction.SetCron) return SetCron(_existing.Cells, _existing.Stored);
        if (command.Action is ScheduleAction.Pause or ScheduleAction.Resume) SetPause(command.Action == ScheduleAction.Pause);
        if (command.Action == ScheduleAction.PauseUndeclared) SetUndeclared(true);
        if (command.Action == ScheduleAction.Backfill) Write(CellKind.Backfill, CellPayloads.Write(command.Range.Write));
        if (command.Action == ScheduleAction.Delete) Delete();
        return null;
    }

    private Refused NotFound() =>
        new(RefusalReason.NotFound, "SCHEDULE_NOT_FOUND",
            $"This namespace has no schedule '{command.Name}'. 'swim schedule list' shows them.");

    // These actions start the work of the user who saved the schedule, so the caller needs the grants for it.
    private Refused? CheckGrants(StoredSchedule stored) =>
        command.By is { } by
        && command.Action is ScheduleAction.Trigger or ScheduleAction.Backfill or ScheduleAction.Resume or ScheduleAction.SetCron
            ? OperationHandler.CheckGrants(by, stored, store, command.Id)
            : null;

    private Refused? Save()
    {
        const int ToolsMax = 200;
        if (store.ParseDefinition(command.Definition) is not { } definition) return LevelRequirements.NotReadable;
        if (command.Action == ScheduleAction.Create && _existing is not null) return IsSame(_existing) ? null : AlreadyExists();
        var tools = GuardedTools.Of(definition).Union(command.Options is { FailureHandler: [_, ..] handler } ? [handler] : []).ToList();

        // Error: TOO_MANY_TOOLS (workflow state). A recurring job uses too many different handlers.
        // Remedy: Split it into several recurring jobs.
        if (tools.Count > ToolsMax || tools.Sum(System.Text.Encoding.UTF8.GetByteCount) > Blob.ChunkBytes / 2)
            return new Refused(
                RefusalReason.FailedPrecondition, "TOO_MANY_TOOLS", $"A schedule can use {ToolsMax} different tools of workers.");
        var timing = command.Timing;
        var hasSameOccurrences = _existing is not null && TimingOf(_existing) is var old
            && (old.Cron, old.Zone) == (timing.Cron, timing.Zone);

        // Occurrences count from `sinceMs`, so a changed cron expression or time zone doesn't run any occurrences in the past.
        var sinceMs = hasSameOccurrences ? SinceMsOf(_existing!) : turn.Now.WallMs;
        if (_existing is null) Initialize();
        var timestamp = writes.NextTimestamp();
        var (document, input) = (WriteChunks(timestamp, command.Definition), WriteChunks(timestamp, command.Input));
        var by = command.By ?? StoredSchedule.Anonymous;
        var stored =
            new StoredSchedule(command.Name, definition.Name, timing, sinceMs, document, input, tools, by) { Options = command.Options };
        writes.Write(timestamp, KeyOf(CellKind.Schedule), CellPayloads.Write(stored.Write));
        return null;
    }

    // A more generous catch-up policy or window must not bring back the occurrences that the old one has skipped.
    private long SinceMsOf(ScheduleState old) =>
        (old.Stored.Timing.CatchUp, old.Stored.Timing.WindowMs) == (command.Timing.CatchUp, command.Timing.WindowMs)
            ? old.Stored.SinceMs
            : old.SkippedUntilMs ?? old.Stored.SinceMs;

    private Refused? SetCron(WorkflowCells cells, StoredSchedule old)
    {
        // Error: SCHEDULE_CHANGED (workflow state). Another call changed a recurring job's cron dialect while you were changing its
        // expression.
        // Remedy: Check that your expression fits the new dialect, and try again.
        if (command.ExpectedDialect is { } dialect && dialect != ScheduleSyntax.Split(old.Timing.Cron).Dialect)
            return new Refused(
                RefusalReason.FailedPrecondition, "SCHEDULE_CHANGED",
                $"Another call has just changed the cron dialect of schedule '{command.Name}'. Check your expression, and try again.");
        if (cells.BytesOf(old.Definition) is not { } document || cells.BytesOf(old.Input) is not { } input) return OwnerRejections.NotYet;
        var timestamp = writes.NextTimestamp();
        var stored = old with
        {
            Timing = old.Timing with { Cron = command.Timing.Cron },
            SinceMs = old.Timing.Cron == command.Timing.Cron ? old.SinceMs : turn.Now.WallMs,
            Definition = WriteChunks(timestamp, document),
            Input = WriteChunks(timestamp, input),
        };
        writes.Write(timestamp, KeyOf(CellKind.Schedule), CellPayloads.Write(stored.Write));
        return null;
    }

    // Stores the bytes in chunks. Even chunks that this node already has are written again, because another owner may have freed them after
    // a concurrent change.
    private Blob WriteChunks(HlcTimestamp timestamp, ReadOnlyMemory<byte> bytes)
    {
        var blob = Blob.Of(bytes);
        for (var chunk = 0; chunk < blob.ChunkCount; chunk++)
            writes.Write(timestamp, KeyOf(CellKind.Chunk, blob.KeyOf(chunk)), Blob.ChunkOf(bytes, chunk).ToArray());
        return blob;
    }

    // Creates the schedule's head, and resets anything that an earlier schedule with this name may have left.
    private void Initialize()
    {
        var bucket = store.Find(command.Bucket);
        var hasTombstone = bucket?.Tombstones.Find(command.Id) is not null;
        var head = store.Find(command.Id)?.Find(CellKind.Definition, default);
        if (hasTombstone) store.DropReusedTombstones(command.Bucket, [command.Id]);

        // Another owner may just have garbage-collected the old head, so it is written again. Of two heads, the earlier one wins, so the
        // new head gets a timestamp just before the old one.
        WriteHead(head is { Timestamp.Value: > 0 } ? new HlcTimestamp(head.Timestamp.Value - 1) : writes.NextTimestamp());
        if (hasTombstone || head is not null) ResetState();
        // An old copy of a data directory may still have a purged schedule of this name. Its cells are older than the low-water mark (the
        // time before which an unknown workflow counts as deleted), so writing at that mark overrides its pause and backfill.
        else if (bucket is { HasLowWaterMark: true }) EndPauseAndBackfill(bucket.Tombstones.LowWaterMark);
    }

    private void EndPauseAndBackfill(HlcTimestamp timestamp)
    {
        writes.Write(timestamp, KeyOf(CellKind.Paused), CellPayloads.Write(static (ref writer) => writer.Write(false)));
        writes.Write(timestamp, KeyOf(CellKind.Backfill), CellPayloads.Write(default(TickRange).Write));
    }

    // Returns the old timing for comparison with the command. If both name the same time zone differently, such as by its Windows name, the
    // result uses the command's name.
    private ScheduleTiming TimingOf(ScheduleState old) =>
        old.Occurrences?.Zone is { } zone && zone == turn.Settings.TicksOf(command.Timing.Cron, command.Timing.Zone)?.Zone
            ? old.Stored.Timing with { Zone = command.Timing.Zone }
            : old.Stored.Timing;

    private bool IsSame(ScheduleState old) =>
        (TimingOf(old), old.Stored.Definition.Fingerprint) == (command.Timing, Blob.FingerprintOf(command.Definition.Span))
        && (old.Stored.Input.Fingerprint == Blob.FingerprintOf(command.Input.Span)
            || (old.Cells.BytesOf(old.Stored.Input) is { } input && JsonRewriter.AreEqual(input.Span, command.Input.Span)))
        && BytesOf(old.Stored.Options).AsSpan().SequenceEqual(BytesOf(command.Options));

    // Whether a worker was connected at the time of a save doesn't make it another schedule.
    private static byte[] BytesOf(SubmissionOptions? options) =>
        CellPayloads.Write((options ?? new SubmissionOptions()) with { IsConsistencyUnknown = false }, SubmissionOptions.Write);

    // Error: SCHEDULE_EXISTS (conflict). A different recurring job has this name.
    // Remedy: Choose another name, or add `--replace`.
    private Refused AlreadyExists() =>
        new(RefusalReason.AlreadyExists, "SCHEDULE_EXISTS", $"There is another schedule '{command.Name}'. To change it, add --replace.");

    private void WriteHead(HlcTimestamp timestamp) => writes.Write(
        timestamp,
        KeyOf(CellKind.Definition),
        CellPayloads.Encode(
            new DefinitionValue(command.Namespace, "", AckLevel.K, Blob.Of(PlaceholderDefinition.ToArray()), Blob.Of(default))));

    // Deletion isn't enough to clear these cells, because the other side of a partition may have written them after the deletion.
    private void ResetState()
    {
        EndPauseAndBackfill(writes.NextTimestamp());
        Write(CellKind.ScheduleProgress, CellPayloads.Write(default(ScheduleProgress).Write));
        TriggeredRuns.Remove(writes, store.Find(command.Id)!, static _ => true);
        LastRunCell.Write(writes, store.Find(command.Id)!, default);
    }

    // Occurrences count from the time of the resume, so resuming a schedule that isn't paused must write nothing.
    private void SetPause(bool isPaused)
    {
        if (isPaused || _existing!.IsPausedByOperator) Write(CellKind.Paused, CellPayloads.Write((ref writer) => writer.Write(isPaused)));
        if (!isPaused) SetUndeclared(false);
    }

    // The state is read again, because a schedule that has just been created may have inherited the register from a deleted one.
    private void SetUndeclared(bool isUndeclared)
    {
        if (ScheduleState.Of(turn, store, command.Id) is not { } schedule || schedule.IsUndeclared == isUndeclared) return;
        var payload = CellPayloads.Write((ref writer) => writer.Write(isUndeclared));
        writes.Write(KeyOf(CellKind.Paused, ScheduleState.UndeclaredSubkey), payload);
    }

    // Deleting writes an empty version. The garbage collector writes the tombstone later, once every member has that version.
    private void Delete()
    {
        SetPause(false);
        Write(CellKind.Backfill, CellPayloads.Write(default(TickRange).Write));
        Write(CellKind.Schedule, CellPayloads.Empty);
    }

    private void Write(CellKind kind, byte[] payload) => writes.Write(KeyOf(kind), payload);

    private CellKey KeyOf(CellKind kind, Subkey subkey = default) => new(command.Id, kind, subkey);
}
