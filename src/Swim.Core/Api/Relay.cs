using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>A command on its way from owner to owner.</summary>
internal sealed record Relay(long Request, BucketCommand Command, Action<Reply> Answer, long BegunTicks)
{
    public required NodeId[] Owners { get; set; }

    /// <summary>False where a part of this core asks.</summary>
    public bool IsOfClient { get; init; }

    /// <summary>True where it comes straight from the API, so that it need not wait for the disk if this node serves it.</summary>
    public bool IsOfApi { get; init; }

    /// <summary>The index of the owner to ask next.</summary>
    public int Next { get; set; }

    public bool HasNext => Next < Owners.Length;

    /// <summary>How often all owners were asked in vain.</summary>
    public int Rounds { get; set; }

    public NodeId? Asked { get; set; }

    public long AskedTicks { get; set; }

    /// <summary>True where the last owner has refused.</summary>
    public bool IsRefused { get; set; }

    /// <summary>The owners that do not know what it is about.</summary>
    public SortedSet<NodeId> Strangers => field ??= [];

    /// <summary>The answer of most owners that it does not exist. It stands unless another owner of this round knows better.</summary>
    public Refused? Denial { get; set; }

    /// <summary>True once the owner that was asked last has answered.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>The owners that were asked before that one, and have not answered.</summary>
    public SortedSet<NodeId> Overdue => field ??= [];

    /// <summary>True where an owner has a part of the workflow, which therefore exists.</summary>
    public bool IsOnItsWay { get; private set; }

    public void OnAnswered(NodeId owner, Reply reply)
    {
        if (reply is not Refused refusal) return;
        IsAnswered |= owner == Asked;
        Overdue.Remove(owner);
        IsOnItsWay |= refusal.Code == "INCOMPLETE";
        if (IsOnItsWay) Denial = null;
    }

    /// <summary>Asks no further owner. The refusal stands unless one that has yet to answer knows better.</summary>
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
