using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Admits what an open workflow sends, although a limit rejects new work. The sender can't finish before that is stored, so a node that is
/// full of senders would otherwise never recover. The node and each namespace have an <see cref="Allowance"/> for such work, which lasts
/// until their limits accept new work again. Design: docs/internals/full-nodes.md.
/// </summary>
internal sealed class AcceptedWorkGate(TurnContext turn, CellStore store, OwnerMemoryMonitor memory)
{
    // A limit on a number of tasks or workflows has an allowance of an eighth of that number, within these bounds.
    private const int CountMin = 4;
    private const int CountMax = 4_096;

    // Finishing frees no disk space, so this part of the disk's reserve is available only once in each shortage.
    private const long DiskBytesMax = 16 << 20;

    private readonly Dictionary<string, Allowance> _allowanceByNamespace = new(StringComparer.Ordinal);
    private Allowance? _nodeAllowance;
    private long _diskBytes;

    /// <summary>Returns true if the workflow is running in the namespace, and so may be waiting for a submission.</summary>
    public static bool CanSend(WorkflowCells sender, string @namespace) => sender.Submission?.Namespace == @namespace
        && DerivedRun.Of(sender).IsOpen && (sender.MethodRoot is not null || sender.HasStarted || sender.Phase != WorkflowPhase.Active);

    /// <summary>Returns true if a sender may be waiting for this workflow to make room in the node's allowance.</summary>
    public bool IsInAllowance(WorkflowCells cells) => _nodeAllowance?.HasRecipient(cells.RootId) == true;

    /// <summary>Returns true if the submission may be stored, although the node would reject new work in this way.</summary>
    public bool MayExceed(Refused overload, SubmitCommand submit) =>
        SenderOf(submit) is { } sender && HasRoomOnNode(sender, submit.Bucket) && !(IsAboutDisk(overload) && _diskBytes >= DiskBytesMax);

    /// <summary>Returns the submission's sender if only other nodes can check it, and they understand the question.</summary>
    public WorkflowId? FindRemoteSender(SubmitCommand submit) =>
        submit.EnqueuedBy is { } id && store.Find(id) is null && store.System.Level.IsActive(ClusterVersion.V7) ? id : null;

    /// <summary>Returns true if the submission may be stored, even if its namespace has too many workflows or tasks.</summary>
    public bool MayExceedNamespace(SubmitCommand submit) => SenderOf(submit) is { } sender
        && _allowanceByNamespace.GetValueOrDefault(submit.Namespace)?.HasRoom(sender, submit.Bucket) != false;

    /// <summary>Records a stored submission, with the rejection that the node would have given to new work, if any.</summary>
    public void OnStored(SubmitCommand submit, Refused? overload, bool exceedsNamespace)
    {
        if (exceedsNamespace) AllowanceOf(submit.Namespace).Add(submit.EnqueuedBy!.Value, store.Find(submit.Id)!);
        else if (_allowanceByNamespace.Count > 0) _allowanceByNamespace.Remove(submit.Namespace);
        if (overload is null)
        {
            (_nodeAllowance, _diskBytes) = (null, 0);
            return;
        }

        var cells = store.Find(submit.Id)!;
        NodeAllowance().Add(submit.EnqueuedBy!.Value, cells);
        if (!IsAboutDisk(overload)) return;
        _diskBytes += (cells.MemoryBytes + submit.Definition.Length) * turn.Placement.ActingOwners(cells.Bucket).Length;
    }

    /// <summary>Counts a run's signal and returns true if it may be stored, although an owner has no memory for other signals.</summary>
    public bool TryAdmitSignal(WorkflowId sender, WorkflowCells mailbox, int payloadBytes)
    {
        if (!HasRoomOnNode(sender, mailbox.Bucket)) return false;

        // Receiving the signal copies it into a new entry of the journal.
        NodeAllowance().Add(sender, mailbox, (2L * payloadBytes) + MemoryAccount.PerJournalEvent + MemoryAccount.PerJournalEntry);
        return true;
    }

    private static bool IsAboutDisk(Refused overload) => overload.Code == "DISK_FULL";

    // Any client can name a sender, and only the sender's owners can tell whether it is running. `SubmissionServer` asks them.
    private WorkflowId? SenderOf(SubmitCommand submit) => submit.EnqueuedBy is { } id
        && (store.Find(id) is { } sender ? CanSend(sender, submit.Namespace) : !turn.Placement.Acts(Buckets.BucketOf(id.Place)))
        ? id
        : null;

    private bool HasRoomOnNode(WorkflowId sender, int bucket) =>
        memory.IsFreedByFinishing(bucket) && _nodeAllowance?.HasRoom(sender, bucket) != false;

    private Allowance NodeAllowance() => _nodeAllowance ??= CreateAllowance(turn.Settings.BacklogMax);

    private Allowance AllowanceOf(string @namespace)
    {
        if (_allowanceByNamespace.TryGetValue(@namespace, out var allowance)) return allowance;
        var limits = store.System.Limits.GetValueOrDefault(@namespace);
        return _allowanceByNamespace[@namespace] = CreateAllowance(limits is { Workflows: > 0 } ? limits.Workflows : limits?.Queued ?? 0);
    }

    private Allowance CreateAllowance(long limit) => new(turn, store, memory, Math.Clamp(limit / 8, CountMin, CountMax));
}
