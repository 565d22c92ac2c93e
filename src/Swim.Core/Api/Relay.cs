using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>A command of this node's own API that is passed to the owners in turn until one answers.</summary>
internal sealed class Relay(long commandId, Command command, NodeId[] owners, long begunTicks)
{
    public static Refused Busy =>
        new(RefusalReason.ResourceExhausted, "BUSY", "Too many requests are waiting on this node. Try again later, or use another node.");

    public long CommandId => commandId;
    public Command Command => command;

    /// <summary>What is asked after it, once it was accepted; null where it was all.</summary>
    public Command? Then { get; init; }
    public NodeId[] Owners { get; set; } = owners;
    public int Next { get; set; }

    // How often all owners were asked in vain.
    public int Rounds { get; set; }
    public NodeId? Asked { get; set; }
    public bool IsRefused { get; set; }
    public long BegunTicks => begunTicks;
    public long AskedTicks { get; set; }
    public SortedSet<NodeId> Strangers { get; } = [];

    /// <summary>What a command may take on an owner that is well: a wait that was asked for, or reading a large document.</summary>
    public static TimeSpan OwnTimeOf(Command asked) => asked switch
    {
        GetCommand get => get.Wait,
        SubmitCommand submit => TimeSpan.FromMilliseconds(1_500 * (submit.Definition.Length >> 20)),
        _ => TimeSpan.Zero,
    };

    /// <summary>The owner's reply, with the tasks that it left out since they have not changed.</summary>
    public Reply Complete(Reply reply)
    {
        if (reply is not Shown { IsChanges: true, View: var view } || command is not GetCommand { Seen: { } seen }) return reply;
        var changed = new Queue<TaskView>(view.Tasks);
        var tasks = seen.Tasks.Select(task => changed.TryPeek(out var next) && next.Id == task.Id ? changed.Dequeue() : task);
        return new Shown(view with { Tasks = [.. tasks] });
    }
}
