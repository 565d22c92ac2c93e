using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;

namespace Swim.Core.Tests.Kernel;

/// <summary>One node without slots, whose turns and syncs end only when the test says so.</summary>
internal sealed class LoneKernel
{
    private static readonly NodeId Self = new(1);

    private static readonly ReplicaSettings Settings = new(Self, 7)
    {
        Forgetting = new() { Grace = TimeSpan.FromSeconds(1), HintTtl = TimeSpan.FromSeconds(0.5), Retention = TimeSpan.FromSeconds(3) },
    };

    private long _ticks = TimeSpan.TicksPerSecond;
    private long _command;

    public LoneKernel()
    {
        Kernel = new StateKernel(Self, Replica, new SchedulerCore(0)) { HasLongTurns = true };
        var meta = new MemberMeta("n1", "h", 1, 2, 3, "", 0) { Level = ClusterVersion.Latest };
        Kernel.Start(Now);
        Kernel.OnMembers(Now, MembersSnapshot.Of([new MemberRecord(Self, 1, 0, MemberState.Alive, meta)]));
        Settle();
        Records.Clear();
    }

    public ReplicaCore Replica { get; } = new(Settings, new Prng(1));

    public StateKernel Kernel { get; }

    /// <summary>Those since the start.</summary>
    public List<Persist> Records { get; } = [];

    /// <summary>Those that have left the node.</summary>
    public List<Answer> Answers { get; } = [];

    public Now Now => new(_ticks, 1_700_000_000_000 + (_ticks / Now.TicksPerMs));

    public void Ask(Command command) => Do(kernel => kernel.OnCommand(Now, ++_command, command));

    public void Tick()
    {
        _ticks += 100 * Now.TicksPerMs;
        Do(kernel => kernel.OnTimer(Now, ReplicaInputs.Tick));
    }

    public void EndTurn() => Do(kernel => kernel.EndTurn(Now));

    /// <summary>Ends turns and syncs until nothing is left.</summary>
    public void Settle()
    {
        EndTurn();
        while (Kernel.Durable < Kernel.Appended)
        {
            Do(kernel => kernel.OnPersisted(Now, kernel.Appended));
            EndTurn();
        }
    }

    /// <summary>What the records so far make of a node that starts with them.</summary>
    public ReplicaCore Replayed()
    {
        var core = new ReplicaCore(Settings, new Prng(2));
        foreach (var record in Records) core.Recover(record.Record);
        return core;
    }

    public void Do(Action<StateKernel> input)
    {
        input(Kernel);
        while (Kernel.TryTake(out var output))
        {
            if (output is Persist record) Records.Add(record);
            if (output is Answer answer) Answers.Add(answer);
        }
    }
}
