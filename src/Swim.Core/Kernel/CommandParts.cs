using Swim.Core.Api;
using Swim.Core.Api.Schedules;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Kernel;

/// <summary>Makes the parts that take commands, and gives each its inputs.</summary>
internal sealed class CommandParts
{
    private readonly CommandHandler _commands;
    private readonly SystemHandler _system;
    private readonly ListHandler _lists;

    public CommandParts(ReplicaParts parts)
    {
        var (call, store, writes, replicator) = (parts.Call, parts.Store, parts.Writes, parts.Replicator);
        _system = new SystemHandler(call, store, writes, replicator.Acks);
        _commands = new CommandHandler(call, store, writes, replicator.Acks, replicator.Readiness, replicator.InitialSync)
        {
            Cap = replicator.Cap,
            System = _system,
            Explainer = new Explainer(call, store, writes, parts.Planner, parts.Duties),
            Planner = parts.Planner,
            Duties = parts.Duties,
        };
        var lister = new WorkflowLister(call, store, replicator.Acks, replicator.InitialSync, parts.Runs, Schedules);
        _lists = new ListHandler(call, replicator.Readiness, lister);
    }

    public ScheduleClock Schedules => _commands.Schedules;

    public Offenders Offenders => _commands.Offenders;

    public void OnCommand(long commandId, Command command)
    {
        if (command is ListCommand list) _lists.OnCommand(commandId, list);
        else _commands.OnCommand(commandId, command);
    }

    public void OnMessage(NodeId from, PeerMessage message)
    {
        if (message is Forward { Command: ListCommand list } asked) _lists.OnForward(from, asked.Request, list);
        else if (message is ForwardAnswer { Reply: Listed listed } part) _lists.OnAnswer(from, part.Request, listed);
        else if (message is Forward forward) _commands.OnForward(from, forward);
        else if (message is ForwardAnswer answer) _commands.OnAnswer(from, answer);
        else if (message is UsageReport report) _commands.Accounts.OnReport(from, report);
    }

    public void OnReady() => _commands.OnReady();

    public void OnDropped(int bucket) => _commands.OnDrop(bucket);

    public void Review(IEnumerable<WorkflowId> changed) => _commands.Review(changed);

    public void OnAcked(int bucket)
    {
        _commands.OnAcked(bucket);
        _system.Review();
    }

    public void Tend(bool isDiskFull)
    {
        _commands.Tend();
        if (!isDiskFull) _system.Review();
        _lists.Tend();
    }
}
