using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Stores the log entries and checkpoints (together called notes) that executors send for their attempts. An attempt's log is a ring of
/// cells, so the newest page overwrites the oldest. Executors resend notes until they are acknowledged, so entries that are already stored
/// are skipped.
/// </summary>
internal sealed class AttemptNotesWriter(TurnContext turn, CellStore store, RunWriter writes)
{
    /// <summary>The maximum size of all logs of a workflow.</summary>
    public const int WorkflowLogBytesMax = 16 << 20;

    /// <summary>Above this size, only the logs of unsuccessful attempts are stored.</summary>
    public const int FailuresOnlyBytes = 12 << 20;

    /// <summary>Stores the notes of a running attempt, and acknowledges what was stored.</summary>
    public void OnNotes(NodeId executor, AttemptNotes notes)
    {
        if (store.Find(notes.Attempt.Workflow) is not { Definition: { } definition } cells) return;
        if (notes.Attempt.Task >= definition.Tasks.Count) return;
        var version = TrySaveCheckpoint(cells, notes, IsCurrentExecutor(cells, executor, notes)) ? notes.Version : 0;

        // The executor keeps a log that isn't stored, and sends it with the outcome.
        var isStored = !AttemptMasks.MayLogResult(cells, notes.Attempt)
            && TryWriteLog(cells, AttemptMasks.Hide(cells, notes), FailuresOnlyBytes);
        var next = notes.First + (isStored ? notes.Entries.Count : 0);
        turn.Send(executor, new AttemptNotesAck(notes.Attempt, notes.Source, next, version, !isStored));
    }

    /// <summary>Stores the notes that arrive with an attempt's outcome.</summary>
    public void OnEnded(WorkflowCells cells, NodeId executor, AttemptEnded ended)
    {
        if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded && cells.LogBytes > 0) HideResultInLogs(cells, ended);
        if (ended.Notes is not { } notes) return;
        TrySaveCheckpoint(cells, notes, ended.IsFromWorker || IsCurrentExecutor(cells, executor, notes));
        TryWriteLog(cells, notes, ended.Outcome.Kind == AttemptOutcomeKind.Succeeded ? FailuresOnlyBytes : WorkflowLogBytesMax);
    }

    private static bool IsCurrentExecutor(WorkflowCells cells, NodeId executor, AttemptNotes notes) =>
        cells.StatusOf(notes.Attempt.Task)?.Detail.Executor == executor;

    // Pages that were stored before the result may contain its sensitive values. All pages are rewritten, which keeps them in order.
    private void HideResultInLogs(WorkflowCells cells, AttemptEnded ended)
    {
        var stored = cells.OfTask(CellKind.LogPage, ended.Attempt.Task).OrderBy(static cell => cell.Timestamp).ToList();
        if (stored.Count == 0 || AttemptMasks.OfResult(cells, ended.Outcome.Output) is not { } mask) return;
        var hidden = stored.Select(LogPage.Of).Select(page => (page with { Entries = AttemptMasks.Hide(mask, page.Entries) }).Encode());
        var pages = stored.Zip(hidden, static (cell, payload) => (Cell: cell, Payload: payload)).ToList();
        if (pages.TrueForAll(static page => page.Cell.Payload.Span.SequenceEqual(page.Payload))) return;
        foreach (var (key, payload) in pages.ConvertAll(static page => (page.Cell.Key, page.Payload))) writes.Write(key, payload);
    }

    private bool TryWriteLog(WorkflowCells cells, AttemptNotes notes, int bytesMax)
    {
        if (cells.LogBytes >= bytesMax || writes.Memory.ValidateAddition(cells, LogPage.FullBytes) is not null) return false;
        if (notes.Entries.Count > 0) Append(cells, notes);
        return true;
    }

    // Returns false if the checkpoint must be sent again, because the claim may still move to the sender. Neither an earlier attempt nor a
    // node that the worker has left may overwrite a newer checkpoint. Version 0 means that the notes have no checkpoint.
    private bool TrySaveCheckpoint(WorkflowCells cells, AttemptNotes notes, bool hasWorker)
    {
        if (notes.Version == 0) return true;
        var (stored, attempt) = (TaskCheckpoint.Of(cells, notes.Attempt), notes.Attempt.Attempt);
        if (stored?.Attempt > attempt || (stored?.Source == notes.Source && stored.Version >= notes.Version)) return true;
        if (stored?.Attempt == attempt && stored.Source != notes.Source && !hasWorker) return false;
        var checkpoint = new TaskCheckpoint(attempt, notes.Source, notes.Version, notes.Checkpoint);
        writes.Write(TaskCheckpoint.KeyOf(notes.Attempt), checkpoint.Encode());
        return true;
    }

    private void Append(WorkflowCells cells, AttemptNotes notes)
    {
        var stored = LogPage.CellsOf(cells, notes.Attempt).OrderByDescending(static cell => cell.Timestamp).ToList();

        // The newest page is continued. Subkey C of its cell is its index in the ring.
        var (page, ringIndex) = stored is [var newest, ..]
            ? (LogPage.Of(newest), (int)newest.Key.Subkey.C)
            : (new LogPage(0, notes.Source, 0, []), 0);

        // `Source` identifies one stay of the attempt on one executor, and each source numbers its entries separately.
        var expectedNumber = stored.Select(LogPage.Of).FirstOrDefault(storedPage => storedPage.Source == notes.Source)?.SourceNext ?? 0;
        var remaining = new Queue<LogEntry>(notes.Entries.Where((_, index) => notes.First + index >= expectedNumber));
        for (var dropped = Math.Max(0, notes.First - expectedNumber); remaining.Count > 0; dropped = 0)
        {
            var bytes = page.Entries.Sum(static entry => entry.Bytes);

            // A page has consecutive entries from one source, so a gap or a new source starts a new page.
            if (dropped > 0 || page.Source != notes.Source || bytes >= LogPage.FullBytes)
                (page, ringIndex, bytes) = (new LogPage(page.Next + dropped, 0, 0, []), (ringIndex + 1) % LogPage.RingSize, 0);
            for (; bytes < LogPage.FullBytes && remaining.TryDequeue(out var entry); bytes += entry.Bytes) page.Entries.Add(entry);
            page = page with { Source = notes.Source, SourceNext = notes.First + notes.Entries.Count - remaining.Count };
            writes.Write(LogPage.KeyOf(notes.Attempt, ringIndex), page.Encode());
        }
    }
}
