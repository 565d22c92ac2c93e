using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// The state of one command while <c>CommandRelay</c> forwards it to the owners of its bucket: which owner was asked last, and what the
/// owners have replied so far. <c>OnReply</c> is called once with the final reply.
/// </summary>
internal sealed record RelayedCommand(long Request, BucketCommand Command, Action<Reply> OnReply, long StartTicks)
{
    /// <summary>The owners to ask in the current round, in order. A round asks each owner once.</summary>
    public required NodeId[] Owners { get; set; }

    /// <summary>False if a component of this core sent the command.</summary>
    public bool IsFromClient { get; init; }

    /// <summary>True if this node, as an owner, may serve the command without first waiting for the log.</summary>
    public bool MayServeInTurn { get; init; }

    /// <summary>The index of the owner to ask next.</summary>
    public int NextOwnerIndex { get; set; }

    public bool HasNext => NextOwnerIndex < Owners.Length;

    /// <summary>The number of rounds over all owners that have timed out.</summary>
    public int TimedOutRounds { get; set; }

    /// <summary>The owner that was asked last, or null before the first.</summary>
    public NodeId? CurrentOwner { get; set; }

    /// <summary>The time at which the command was sent to <c>CurrentOwner</c>.</summary>
    public long SentTicks { get; set; }

    /// <summary>True if the last owner of this round has rejected the command.</summary>
    public bool IsRoundRejected { get; set; }

    /// <summary>The owners that have replied "not found".</summary>
    public SortedSet<NodeId> NotFoundBy => field ??= [];

    /// <summary>The provisional "not found" reply. It becomes final unless another owner in this round has the workflow.</summary>
    public Refused? PendingNotFound { get; set; }

    /// <summary>
    /// Set once an owner has replied "not paused" to a command that resumes the cluster. From then on, the search decides the reply.
    /// </summary>
    public PauseSearch? PauseSearch { get; set; }

    /// <summary>True once the current owner has replied.</summary>
    public bool HasCurrentReplied { get; set; }

    /// <summary>The owners that were asked before the current one, and haven't replied.</summary>
    public SortedSet<NodeId> Overdue => field ??= [];

    /// <summary>True if an owner has reported that it has a part of the workflow, which proves that the workflow exists.</summary>
    public bool IsKnownToExist { get; private set; }

    /// <summary>Records that an owner has rejected the command. Other replies are ignored here.</summary>
    public void RecordReply(NodeId owner, Reply reply)
    {
        if (reply is not Refused rejection) return;
        HasCurrentReplied |= owner == CurrentOwner;
        Overdue.Remove(owner);
        IsKnownToExist |= rejection.Code == "INCOMPLETE";
        if (IsKnownToExist) PendingNotFound = null;
    }

    /// <summary>Stops asking further owners. The rejection becomes final unless an overdue owner has the workflow.</summary>
    public void AwaitOverdue(Refused rejection)
    {
        PendingNotFound = rejection;
        NextOwnerIndex = Owners.Length;
    }

    /// <summary>Returns the owner's reply, after filling in the tasks that the owner omitted because they haven't changed.</summary>
    public Reply WithUnchangedTasks(Reply reply)
    {
        if (reply is not Shown { IsDelta: true, View: var view } || Command is not GetCommand { Seen: { } seen }) return reply;
        var changed = new Queue<TaskView>(view.Tasks);
        var tasks = seen.Tasks.Select(task => changed.TryPeek(out var next) && next.Id == task.Id ? changed.Dequeue() : task);
        return new Shown(view with { Tasks = [.. tasks] });
    }
}
