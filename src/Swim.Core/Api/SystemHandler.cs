using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;

namespace Swim.Core.Api;

/// <summary>
/// Takes in the commands that write the system bucket, on one of its home owners or, where those are down, on a stand-in: the removal of
/// a member, and another language level. Answers once the write is on two disks, or after a while with what was reached.
/// </summary>
internal sealed class SystemHandler(ReplicaCall call, CellStore store, RunWriter writes, ReplicationAcks acks)
{
    private readonly List<Wait> _waits = [];

    /// <summary>Removes a member that is Dead or Left; refuses any other.</summary>
    public void Serve(RemoveMemberCommand command, Action<Reply> reply)
    {
        if (WhyNot(command) is { } refusal)
        {
            reply(refusal);
            return;
        }

        var member = call.Placement.Find(command.Node)!;
        var key = SystemCells.KeyOfRemoval(member.Id, member.Epoch);
        var isKnown = store.Find(Buckets.System)?.Find(SystemCells.Id)?.Find(key.Kind, key.Subkey) is not null;
        if (!isKnown) Write(key);
        var answer = new MemberRemoved(member.Id, member.Epoch, isKnown, AckLevel.None, call.Placement.LiveMembers, call.Placement.Map.Members.Length);
        Await(level => reply(answer with { Acked = level }));
    }

    /// <summary>Raises the cluster's language level, where every member understands that one.</summary>
    public void Serve(RaiseLevelCommand command, Action<Reply> reply)
    {
        if ((call.Placement.Acts(Buckets.System) ? NeededLevel.WhyNot(call, command.Level) : CommandHandler.NotOwner) is { } refusal)
        {
            reply(refusal);
            return;
        }

        if (store.System.Level.Value < command.Level) Write(SystemCells.KeyOfLevel(command.Level));
        Await(level => reply(new LevelAccepted(command.Level, level)));
    }

    /// <summary>Shows the limits of namespaces, or sets those of one.</summary>
    public void Serve(NamespacesCommand command, Action<Reply> reply)
    {
        if (command.Set is not { } limits) reply(new NamespacesShown([.. store.System.Limits.Values]));
        else if (!call.Placement.Acts(Buckets.System)) reply(CommandHandler.NotOwner);
        else if (store.System.Limits.Count >= NamespaceLimits.CountMax && !store.System.Limits.ContainsKey(limits.Name))
            reply(new Refused(
                RefusalReason.FailedPrecondition, "TOO_MANY_NAMESPACES", $"{NamespaceLimits.CountMax} namespaces can have limits."));
        else
        {
            writes.WriteSystem(LimitedNamespaces.KeyOf(limits.Name), CellPayloads.Write(limits.Write));
            Await(_ => reply(new NamespacesShown([limits])));
        }
    }

    /// <summary>Revokes a token, whether or not one has that ID: tokens are not stored.</summary>
    public void Serve(RevokeTokenCommand command, Action<Reply> reply)
    {
        var revoked = store.System.Revocations;
        if (!call.Placement.Acts(Buckets.System)) reply(CommandHandler.NotOwner);
        else if (revoked.Count >= Revocations.Max) reply(TooManyRevoked);
        else
        {
            if (!revoked.Contains(command.Token)) Write(Revocations.KeyOf(command.Token));
            Await(level => reply(new TokenRevoked(level)));
        }
    }

    /// <summary>True for the commands of the system bucket.</summary>
    public static bool Serves(Command command) =>
        command is RemoveMemberCommand or RaiseLevelCommand or RevokeTokenCommand or NamespacesCommand;

    private static Refused TooManyRevoked => new(RefusalReason.FailedPrecondition, "TOO_MANY_REVOKED",
        $"A cluster keeps {Revocations.Max} revoked tokens. Change its key instead: that ends all tokens.");

    private void Await(Action<AckLevel> reply)
    {
        _waits.Add(new Wait(reply, call.Now.After(call.Settings.AckTimeout)));
        Review();
    }

    /// <summary>Time has passed, or somebody has acknowledged something: answers whoever waited for that.</summary>
    public void Review()
    {
        if (_waits.Count == 0) return;
        var cells = store.Find(Buckets.System)!.Find(SystemCells.Id)!;
        var level = acks.LevelOf(cells);
        _waits.RemoveAll(wait =>
        {
            if (level < AckLevel.K && call.Now.Ticks < wait.Deadline) return false;
            wait.Reply(level);
            return true;
        });
    }

    private void Write(CellKey key) => writes.WriteSystem(key, SystemCells.Encode(call.Self, call.Now.WallMs));

    private Refused? WhyNot(RemoveMemberCommand command)
    {
        var placement = call.Placement;
        if (!placement.Acts(Buckets.System)) return CommandHandler.NotOwner;
        if (placement.Find(command.Node) is not { } member)
            return new Refused(RefusalReason.NotFound, "NO_SUCH_MEMBER", $"There is no member {command.Node}. 'swim members' shows them.");
        if (command.Node == call.Self || member.State is MemberState.Alive or MemberState.Suspect)
        {
            return new Refused(RefusalReason.FailedPrecondition, "MEMBER_NOT_DEAD",
                $"Member {member.Meta.Name} is still {EnumName.Of(member.State)}. Take it out with 'swim leave {member.Meta.Name}'.");
        }

        var (live, all) = (placement.LiveMembers, placement.Map.Members.Length);
        return live * 2 > all || command.Force ? null : new Refused(RefusalReason.FailedPrecondition, "NO_MAJORITY",
            $"Only {live} of {all} members can be reached; the others may still be running. With --force the member is removed anyway, but 'consistency: majority' is not guaranteed until most members are connected again.");
    }

    private sealed record Wait(Action<AckLevel> Reply, long Deadline);
}
