using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Delays a command until the archived data that it needs has been loaded from history files into memory. That data is the command's
/// workflow, the parent that a submitted continuation waits for, or the records of the latest calls with the command's job key. Archived
/// data is addressed by its place, which is the placement hash that forms the first half of a workflow ID.
/// </summary>
internal sealed class ArchiveLoadGate(TurnContext turn, CellStore store, ArchiveLoader loads, KeyHistory keyHistory, KeyRenewer renewer)
{
    // Error: HISTORY_UNREADABLE (workflow state). The only copy of the workflow is in a damaged history file.
    // Remedy: [Repair or discard the file](docs/operations/troubleshooting.md#a-history-file-is-damaged).
    private const string Code = "HISTORY_UNREADABLE";

    // If only a key's records are unreadable, the read is tried this many times before the command is served without them. Without the
    // records, a delayed `Replace` submission can't tell that a newer one has already run, and would run with its outdated arguments.
    private const int ReadsMax = 4;

    private static readonly Refused Busy = new(
        RefusalReason.ResourceExhausted, "BUSY",
        "Too many requests wait for this node's history files, or it has no memory free for this workflow. Try again later.");

    private static readonly Refused TryAnotherOwner = new(
        RefusalReason.Unavailable, Code, "This node cannot read the workflow from its history files. Try again, or use another node.");

    private static readonly Refused Lost = new(
        RefusalReason.FailedPrecondition, Code,
        "The workflow has ended and cannot be read from this node's history files, and no other node stores it. Its key stays taken "
        + "until it expires. To give it up now, stop the node and run 'swim log drop-unreadable'.");

    // Set only while a command is being served without its key's records, because they are unreadable.
    private BucketCommand? _commandWithoutKeyHistory;

    /// <summary>Returns true if the command needs data that isn't in memory.</summary>
    public bool MustWait(BucketCommand command) =>
        IsWorkflowArchived(command) || (!ReferenceEquals(command, _commandWithoutKeyHistory) && IsKeyHistoryArchived(command));

    /// <summary>
    /// Starts loading, and returns null. <paramref name="serve"/> is then called later, and its reply is sent. If loading can't start, this
    /// returns a rejection.
    /// </summary>
    public Refused? LoadAndServe(CommandOrigin caller, BucketCommand command, Func<Reply?> serve, int readsLeft = ReadsMax)
    {
        var bytes = command is SubmitCommand submit ? submit.Definition.Length + submit.Input.Length : 0;
        var places = new[] { PlaceOf(command), ParentPlaceOf(command), DormantKeyOf(command) }.OfType<ulong>()
            .Concat(KeyPlacesOf(command));
        var isUrgent = command is GetCommand { IsUrgent: true };
        if (loads.TryLoad(places, bytes, wasLoaded => caller.SendReply(turn, OnRead(wasLoaded)), isUrgent)) return null;
        return RejectAsBusy(command);

        Reply? OnRead(bool wasLoaded) => wasLoaded || readsLeft == 1 || IsWorkflowArchived(command)
            ? Resume(command, wasLoaded, serve)
            : LoadAndServe(caller, command, serve, readsLeft - 1);
    }

    /// <summary>
    /// Returns the rejection for a command whose data can't be loaded in time. The forwarding node tries the next owner only if the reason
    /// is <c>Unavailable</c>.
    /// </summary>
    public Refused RejectAsBusy(BucketCommand command) =>
        turn.Placement.ActingOwners(command.Bucket).Length > 1 ? Busy with { Reason = RefusalReason.Unavailable } : Busy;

    private ulong? PlaceOf(BucketCommand command) => command switch
    {
        WorkflowCommand workflowCommand => workflowCommand.Id.Place,
        // A lookup by key needs no history file if it can be answered with an open run that a workflow method has continued as.
        FindCommand find when !keyHistory.HasOpenSuccessor(find) => find.Place,
        _ => null,
    };

    private static ulong? ParentPlaceOf(BucketCommand command) => (command as SubmitCommand)?.Options?.After?.Place;

    private IEnumerable<ulong> KeyPlacesOf(BucketCommand command) => keyHistory.PlacesFor(command).Concat(renewer.PlacesFor(command));

    private bool MustLoad(ulong? place) => place is { } known && loads.MustLoad(known);

    private bool IsWorkflowArchived(BucketCommand command) =>
        MustLoad(PlaceOf(command)) || MustLoad(ParentPlaceOf(command)) || DormantKeyOf(command) is not null;

    // Returns the place of the command's key if a dormant run with that key must be loaded. The rules of keys need all open runs.
    private ulong? DormantKeyOf(BucketCommand command)
    {
        if (!store.History.HasDormantFiles) return null;
        var keyPlace = command switch
        {
            SubmitCommand { Options.IsReusable: true } submit => submit.KeyPlace,
            KeyCommand key => key.Place,
            WorkflowCommand { Id: var id } when store.Find(id)?.Root is { HasReusableKey: true } root => root.KeyPlace,
            _ => (ulong?)null,
        };
        return keyPlace is { } place && store.Find(command.Bucket)?.HasUnloadedDormantAt(place) == true ? place : null;
    }

    private bool IsKeyHistoryArchived(BucketCommand command)
    {
        foreach (var place in KeyPlacesOf(command))
        {
            if (loads.MustLoad(place)) return true;
        }

        return false;
    }

    // A damaged history file must not block a key, so the command is served without the key's records. Only a bulk retry fails instead. It
    // couldn't tell whether a newer job has replaced the failed one, and rerunning the failed job could overwrite that newer job's work.
    private Reply? Resume(BucketCommand command, bool wasLoaded, Func<Reply?> serve)
    {
        var canServe = wasLoaded || (command is not RetryCommand { IsBulk: true } && !IsWorkflowArchived(command));
        _commandWithoutKeyHistory = wasLoaded ? null : command;
        var reply = Validate(command, canServe) ?? serve();
        _commandWithoutKeyHistory = null;
        return reply;
    }

    private Refused? Validate(BucketCommand command, bool canServe)
    {
        if (!canServe) return turn.Placement.Map.HomeOwners(command.Bucket) is [var only] && only == turn.Self ? Lost : TryAnotherOwner;
        return turn.IsDiskFull ? DiskFullRejections.Validate(turn, command) : null;
    }
}
