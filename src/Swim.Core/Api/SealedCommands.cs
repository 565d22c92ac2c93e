using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Api;

/// <summary>
/// Delays a command until the archived data that it needs has been loaded from history files into memory. That data is the command's
/// workflow, the workflow that it continues, or the records of its job key.
/// </summary>
internal sealed class SealedCommands(ReplicaCall call, PackLoads loads, KeyHistory keys)
{
    private const string Code = "HISTORY_UNREADABLE";

    // A key's records are read several times, so that one transient error doesn't make a late call overlook a newer one.
    private const int ReadsMax = 4;

    private static readonly Refused Busy = new(
        RefusalReason.ResourceExhausted, "BUSY",
        "Too many requests wait for this node's history files, or it has no memory free for this workflow. Try again later.");

    private static readonly Refused AskAnother = new(
        RefusalReason.Unavailable, Code, "This node cannot read the workflow from its history files. Try again, or use another node.");

    private static readonly Refused Lost = new(
        RefusalReason.FailedPrecondition, Code,
        "The workflow has ended and cannot be read from this node's history files, and no other node stores it. Its key stays taken "
        + "until it expires. To give it up now, stop the node and run 'swim log drop-unreadable'.");

    // Set only while a command is being served without its key's records, because they are unreadable.
    private BucketCommand? _withoutKeyHistory;

    public bool MustWait(BucketCommand command) =>
        LacksWorkflow(command) || (!ReferenceEquals(command, _withoutKeyHistory) && LacksKeyHistory(command));

    /// <summary>
    /// Starts loading, and returns null. <paramref name="serve"/> is then called later, and its reply is sent. If loading can't start, this
    /// returns a rejection.
    /// </summary>
    public Refused? Wait(Origin asker, BucketCommand command, Func<Reply?> serve, int readsLeft = ReadsMax)
    {
        var bytes = command is SubmitCommand submit ? submit.Definition.Length + submit.Input.Length : 0;
        var places = new[] { PlaceOf(command), ParentPlaceOf(command) }.OfType<ulong>().Concat(keys.PlacesFor(command));
        if (loads.TryLoad(places, bytes, isRead => asker.Answer(call, OnRead(isRead)))) return null;
        // The forwarding node tries the next owner only if the reason is Unavailable.
        return call.Placement.ActingOwners(command.Bucket).Length > 1 ? Busy with { Reason = RefusalReason.Unavailable } : Busy;

        Reply? OnRead(bool isRead) => isRead || readsLeft == 1 || LacksWorkflow(command)
            ? Resume(command, isRead, serve)
            : Wait(asker, command, serve, readsLeft - 1);
    }

    private ulong? PlaceOf(BucketCommand command) => command switch
    {
        WorkflowCommand one => one.Id.Place,
        FindCommand find when !keys.HasOpenSuccessor(find) => find.Place,
        _ => null,
    };

    private static ulong? ParentPlaceOf(BucketCommand command) => (command as SubmitCommand)?.Terms?.After?.Place;

    private bool MustLoad(ulong? place) => place is { } known && loads.MustLoad(known);

    private bool LacksWorkflow(BucketCommand command) => MustLoad(PlaceOf(command)) || MustLoad(ParentPlaceOf(command));

    private bool LacksKeyHistory(BucketCommand command)
    {
        foreach (var place in keys.PlacesFor(command))
        {
            if (loads.MustLoad(place)) return true;
        }

        return false;
    }

    // A damaged history file must not block a key, so the command is served without the key's records. Only a bulk retry fails instead,
    // because it could restore an old value.
    private Reply? Resume(BucketCommand command, bool isRead, Func<Reply?> serve)
    {
        var canServe = isRead || (command is not RetryCommand { IsBulk: true } && !LacksWorkflow(command));
        _withoutKeyHistory = isRead ? null : command;
        var reply = WhyNot(command, canServe) ?? serve();
        _withoutKeyHistory = null;
        return reply;
    }

    private Refused? WhyNot(BucketCommand command, bool isRead)
    {
        if (!isRead) return call.Placement.Map.HomeOwners(command.Bucket) is [var only] && only == call.Self ? Lost : AskAnother;
        return call.IsDiskFull ? DiskFull.WhyNot(call, command) : null;
    }
}
