using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Api;

/// <summary>
/// Delays a command until the archived data that it needs has been loaded from history files into memory. That data is the command's
/// workflow, the workflow that it continues, or the records of its job key.
/// </summary>
internal sealed class ArchiveLoadGate(TurnContext turn, ArchiveLoader loads, KeyHistory keyHistory)
{
    private const string Code = "HISTORY_UNREADABLE";

    // A key's records are read several times, so that one transient error doesn't make a late call overlook a newer one.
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

    public bool MustWait(BucketCommand command) =>
        IsWorkflowArchived(command) || (!ReferenceEquals(command, _commandWithoutKeyHistory) && IsKeyHistoryArchived(command));

    /// <summary>
    /// Starts loading, and returns null. <paramref name="serve"/> is then called later, and its reply is sent. If loading can't start, this
    /// returns a rejection.
    /// </summary>
    public Refused? LoadAndServe(CommandOrigin caller, BucketCommand command, Func<Reply?> serve, int readsLeft = ReadsMax)
    {
        var bytes = command is SubmitCommand submit ? submit.Definition.Length + submit.Input.Length : 0;
        var places = new[] { PlaceOf(command), ParentPlaceOf(command) }.OfType<ulong>().Concat(keyHistory.PlacesFor(command));
        if (loads.TryLoad(places, bytes, isRead => caller.SendReply(turn, OnRead(isRead)))) return null;
        // The forwarding node tries the next owner only if the reason is Unavailable.
        return turn.Placement.ActingOwners(command.Bucket).Length > 1 ? Busy with { Reason = RefusalReason.Unavailable } : Busy;

        Reply? OnRead(bool isRead) => isRead || readsLeft == 1 || IsWorkflowArchived(command)
            ? Resume(command, isRead, serve)
            : LoadAndServe(caller, command, serve, readsLeft - 1);
    }

    private ulong? PlaceOf(BucketCommand command) => command switch
    {
        WorkflowCommand workflowCommand => workflowCommand.Id.Place,
        FindCommand find when !keyHistory.HasOpenSuccessor(find) => find.Place,
        _ => null,
    };

    private static ulong? ParentPlaceOf(BucketCommand command) => (command as SubmitCommand)?.Options?.After?.Place;

    private bool MustLoad(ulong? place) => place is { } known && loads.MustLoad(known);

    private bool IsWorkflowArchived(BucketCommand command) => MustLoad(PlaceOf(command)) || MustLoad(ParentPlaceOf(command));

    private bool IsKeyHistoryArchived(BucketCommand command)
    {
        foreach (var place in keyHistory.PlacesFor(command))
        {
            if (loads.MustLoad(place)) return true;
        }

        return false;
    }

    // A damaged history file must not block a key, so the command is served without the key's records. Only a bulk retry fails instead,
    // because it could restore an old value.
    private Reply? Resume(BucketCommand command, bool isRead, Func<Reply?> serve)
    {
        var canServe = isRead || (command is not RetryCommand { IsBulk: true } && !IsWorkflowArchived(command));
        _commandWithoutKeyHistory = isRead ? null : command;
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
