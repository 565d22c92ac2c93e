using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning;

/// <summary>Stores the logs and checkpoints of attempts.</summary>
internal sealed class NoteCommits(ReplicaState state)
{
    /// <summary>Bytes of all logs of a workflow.</summary>
    public const int OfWorkflowBytesMax = 16 << 20;

    /// <summary>From here on, only the logs of attempts without a result are stored.</summary>
    public const int FailuresOnlyBytes = 12 << 20;

    /// <summary>Stores the notes of an attempt that runs, and says so.</summary>
    public void OnNotes(NodeId executor, AttemptNotes notes)
    {
        if (state.Store.Find(notes.Attempt.Workflow) is not { Definition: { } definition } cells) return;
        if (notes.Attempt.Task >= definition.Tasks.Count) return;
        var isStored = Keep(cells, executor, notes, isFailure: false);
        var next = notes.First + (isStored ? notes.Entries.Count : 0);
        state.Send(executor, new AttemptNotesAck(notes.Attempt, notes.Source, next, notes.Version, !isStored));
    }

    /// <summary>Stores what is new in them; false where there was no room for the log.</summary>
    public bool Keep(WorkflowCells cells, NodeId executor, AttemptNotes notes, bool isFailure)
    {
        if (notes.Version > 0 && IsNewer(cells, executor, notes))
        {
            var checkpoint = new TaskCheckpoint(notes.Attempt.Attempt, notes.Source, notes.Version, notes.Checkpoint);
            state.Write(TaskCheckpoint.KeyOf(notes.Attempt), checkpoint.Encode());
        }

        if (cells.LogBytes >= (isFailure ? OfWorkflowBytesMax : FailuresOnlyBytes)) return false;
        if (notes.Entries.Count > 0) Append(cells, notes);
        return true;
    }

    // Neither an earlier attempt nor the node that a worker has left may set a task back.
    private static bool IsNewer(WorkflowCells cells, NodeId executor, AttemptNotes notes)
    {
        if (TaskCheckpoint.Of(cells, notes.Attempt) is not { } stored) return true;
        if (stored.Attempt != notes.Attempt.Attempt) return stored.Attempt < notes.Attempt.Attempt;
        return stored.Source == notes.Source ? stored.Version < notes.Version : cells.StatusOf(notes.Attempt.Task)?.Detail.Executor == executor;
    }

    private void Append(WorkflowCells cells, AttemptNotes notes)
    {
        var stored = LogPage.CellsOf(cells, notes.Attempt).OrderByDescending(static cell => cell.Timestamp).ToList();
        var (page, place) = stored is [var newest, ..] ? (LogPage.Of(newest), (int)newest.Key.Subkey.C) : (new LogPage(0, notes.Source, 0, []), 0);
        var expected = stored.Select(LogPage.Of).FirstOrDefault(one => one.Source == notes.Source)?.SourceNext ?? 0;
        if (InjectedBugs.Is(Mutant.LogStoredAgain)) expected = 0;
        var left = new Queue<LogEntry>(notes.Entries.Where((_, index) => notes.First + index >= expected));
        for (var dropped = Math.Max(0, notes.First - expected); left.Count > 0; dropped = 0)
        {
            var bytes = page.Entries.Sum(static entry => entry.Bytes);
            if (dropped > 0 || page.Source != notes.Source || bytes >= LogPage.FullBytes)
                (page, place, bytes) = (new LogPage(page.Next + dropped, 0, 0, []), (place + 1) % LogPage.RingSize, 0);
            for (; bytes < LogPage.FullBytes && left.TryDequeue(out var entry); bytes += entry.Bytes) page.Entries.Add(entry);
            page = page with { Source = notes.Source, SourceNext = notes.First + notes.Entries.Count - left.Count };
            state.Write(LogPage.KeyOf(notes.Attempt, place), page.Encode());
        }
    }
}
