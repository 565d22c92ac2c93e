using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>The state of one forwarded command.</summary>
internal sealed record Relay(long Request, BucketCommand Command, Action<Reply> Answer, long BegunTicks)
{
    public required NodeId[] Owners { get; set; }

    /// <summary>False if a component of this core sent the command.</summary>
    public bool IsFromClient { get; init; }

    /// <summary>True if this node, as an owner, may serve the command without first waiting for the log.</summary>
    public bool MayServeInTurn { get; init; }

    /// <summary>The index of the owner to ask next.</summary>
    public int Next { get; set; }

    public bool HasNext => Next < Owners.Length;

    /// <summary>How many passes over all owners have timed out.</summary>
    public int Rounds { get; set; }

    public NodeId? Asked { get; set; }

    public long AskedTicks { get; set; }

    /// <summary>True where the last owner has refused.</summary>
    public bool IsRefused { get; set; }

    /// <summary>The owners that have answered "not found".</summary>
    public SortedSet<NodeId> NotFoundBy => field ??= [];

    /// <summary>The provisional "not found" reply. It becomes final unless another owner in this round has the workflow.</summary>
    public Refused? Denial { get; set; }

    /// <summary>Set once an owner has answered a resume with "not paused". From then on, the search decides the reply.</summary>
    public PauseSearch? PauseSearch { get; set; }

    /// <summary>True once the owner that was asked last has answered.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>The owners that were asked before that one, and have not answered.</summary>
    public SortedSet<NodeId> Overdue => field ??= [];

    /// <summary>True where an owner has a part of the workflow, which therefore exists.</summary>
    public bool IsReplicating { get; private set; }

    public void OnAnswered(NodeId owner, Reply reply)
    {
        if (reply is not Refused refusal) return;
        IsAnswered |= owner == Asked;
        Overdue.Remove(owner);
        IsReplicating |= refusal.Code == "INCOMPLETE";
        if (IsReplicating) Denial = null;
    }

    /// <summary>Stops asking more owners. The rejection becomes final unless an overdue owner has the workflow.</summary>
    public void AwaitOverdue(Refused refusal)
    {
        Denial = refusal;
        Next = Owners.Length;
    }

    /// <summary>The owner's reply, with the tasks that it left out since they have not changed.</summary>
    public Reply Complete(Reply reply)
    {
        if (reply is not Shown { IsChanges: true, View: var view } || Command is not GetCommand { Seen: { } seen }) return reply;
        var changed = new Queue<TaskView>(view.Tasks);
        var tasks = seen.Tasks.Select(task => changed.TryPeek(out var next) && next.Id == task.Id ? changed.Dequeue() : task);
        return new Shown(view with { Tasks = [.. tasks] });
    }
}
