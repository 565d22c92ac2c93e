using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Serves the commands that change cluster-wide state, such as removing a member, raising the language level or pausing a pool. That state
/// is stored in the system bucket, which is written by its home owners, or by a stand-in if they are down. A reply is sent once the write
/// is on two disks, or after a timeout with the durability level reached so far.
/// </summary>
internal sealed class SystemHandler(
    TurnContext turn, CellStore store, RunWriter writes, ReplicationAcks acks, RepairedPeerTracker repairedPeers)
{
    private readonly List<Wait> _waits = [];

    // Error: TOO_MANY_REVOKED (cluster state). The list of revoked tokens is full.
    // Remedy: Rotate the cluster key, which invalidates all tokens.
    private static Refused TooManyRevoked => new(RefusalReason.FailedPrecondition, "TOO_MANY_REVOKED",
        $"A cluster keeps {RevokedTokenCache.Max} revoked tokens. Change its key instead: that ends all tokens.");

    // Error: TOO_MANY_NAMESPACES (cluster state). The maximum number of namespaces already have limits.
    // Remedy: Share a namespace that has limits.
    private static Refused TooManyNamespaces =>
        new(RefusalReason.FailedPrecondition, "TOO_MANY_NAMESPACES", $"{NamespaceLimits.CountMax} namespaces can have limits.");

    // Error: TOO_MANY_PAUSES (cluster state). Too many pools and handlers are or have been [paused](docs/guide/pausing.md#limitations).
    // Remedy: Resume some, or pause a pool instead of its handlers.
    private static Refused TooManyPauses => new(RefusalReason.FailedPrecondition, "TOO_MANY_PAUSES",
        $"A cluster can pause or throttle {PoolPauseTable.ActiveMax} names at a time, and {PoolPauseTable.StoredMax} different names in total. "
        + "Resume some, or pause a whole pool instead of its handlers.");

    private Refused? NotOwnerRejection => turn.Placement.Acts(Buckets.System) ? null : OwnerRejections.NotOwner;

    /// <summary>Removes a member that is dead or has left, and rejects the removal of any other member.</summary>
    public Reply? Serve(CommandOrigin caller, RemoveMemberCommand command)
    {
        if ((NotOwnerRejection ?? ValidateRemoval(command)) is { } rejection) return rejection;
        var member = turn.Placement.Find(command.Node)!;
        var key = SystemCells.KeyOfRemoval(member.Id, member.Epoch);
        var isAlreadyRemoved = store.Find(Buckets.System)?.Find(SystemCells.Id)?.Find(key.Kind, key.Subkey) is not null;
        if (!isAlreadyRemoved) WriteMarker(key);
        var (live, total) = (turn.Placement.LiveMembers, turn.Placement.Map.Members.Length);
        return ReplyWhenDurable(caller, level => new MemberRemoved(member.Id, member.Epoch, isAlreadyRemoved, level, live, total));
    }

    /// <summary>Raises the cluster's language level, provided that every member supports the new level.</summary>
    public Reply? Serve(CommandOrigin caller, RaiseLevelCommand command)
    {
        if (NotOwnerRejection is { } rejection) return rejection;
        if (!store.System.Level.IsActive(command.Level) && LevelRequirements.CheckMembers(turn, command.Level) is { } tooOld)
            return tooOld;

        // The minimum level is active even before its cell exists, but the reply says how durable that cell is.
        if (store.System.Level.Stored < command.Level) WriteMarker(SystemCells.KeyOfLevel(command.Level));
        return ReplyWhenDurable(caller, level => new LevelAccepted(command.Level, level));
    }

    /// <summary>Lists the limits of all namespaces, or sets the limits of one.</summary>
    public Reply? Serve(CommandOrigin caller, NamespacesCommand command)
    {
        var existing = store.System.Limits;
        if (command.Set is not { } limits) return new NamespacesShown([.. existing.Values]);
        if (NotOwnerRejection is { } rejection) return rejection;
        if (existing.Count >= NamespaceLimits.CountMax && !existing.ContainsKey(limits.Name)) return TooManyNamespaces;
        writes.WriteSystem(NamespaceLimitsCache.KeyOf(limits.Name), CellPayloads.Write(limits.Write));
        return ReplyWhenDurable(caller, _ => new NamespacesShown([limits]));
    }

    /// <summary>Lists or changes pool pauses. A repeated request is written too, so the latest one wins after a partition.</summary>
    public Reply? Serve(CommandOrigin caller, PoolPausesCommand command)
    {
        var pauses = store.System.Pause.Pools;
        var active = pauses.Active.Where(pause => pause.Namespace == command.Namespace).ToList();
        if (command.Set is not { } change) return new PoolPausesShown(active, AckLevel.None);
        if (NotOwnerRejection is { } rejection) return rejection;
        var key = PoolPauseTable.KeyOf(change);
        var addsCell = store.Find(Buckets.System)?.Find(SystemCells.Id)?.Find(key.Kind, key.Subkey) is null;
        var addsPause = change.IsActive && !active.Exists(pause => pause.Name == change.Name);
        if ((addsCell && pauses.StoredCount >= PoolPauseTable.StoredMax) || (addsPause && pauses.Active.Count >= PoolPauseTable.ActiveMax))
            return TooManyPauses;
        writes.WriteSystem(key, CellPayloads.Write((ref writer) => PoolPause.Form.Write(ref writer, change)));
        return ReplyWhenDurable(caller, level => new PoolPausesShown(active, level));
    }

    /// <summary>Revokes a token ID. Tokens aren't stored, so there is no check that such a token exists.</summary>
    public Reply? Serve(CommandOrigin caller, RevokeTokenCommand command)
    {
        var revoked = store.System.RevokedTokens;
        if (NotOwnerRejection is { } rejection) return rejection;
        if (revoked.Count >= RevokedTokenCache.Max) return TooManyRevoked;
        if (!revoked.Contains(command.Token)) WriteMarker(RevokedTokenCache.KeyOf(command.Token));
        return ReplyWhenDurable(caller, static level => new TokenRevoked(level));
    }

    /// <summary>
    /// Stores the votes that have changed, and returns the count of all votes. The result is only advice, so the reply doesn't wait for a
    /// second disk.
    /// </summary>
    public Reply Serve(ElectCommand command)
    {
        if (NotOwnerRejection is { } rejection) return rejection;
        foreach (var (voter, candidate) in command.Ballots.Where(ballot => turn.Placement.Find(ballot.Voter) is not null))
        {
            var totals = Election.TotalsOf(store, voter);
            if (!totals.IsFor(candidate)) writes.WriteSystem(VoterTotals.KeyOf(voter), CellPayloads.Write(totals.VoteFor(candidate).Write));
        }

        return new VotesCounted(Election.Count(store, turn.Placement));
    }

    /// <summary>
    /// Ends the pause of a restored cluster. A paused member accepts this command even if it isn't an owner: see <see cref="PauseSearch"/>.
    /// </summary>
    public Reply? Resume(CommandOrigin caller)
    {
        // The forwarding node may repeat this request. The repetition would find the pause already ended and reply "not paused", which
        // contradicts the first reply that is still waiting for acknowledgments.
        if (_waits.Exists(wait => wait.Caller == caller)) return null;
        var wasPaused = store.System.Pause.IsPaused;
        if (!wasPaused && NotOwnerRejection is { } rejection) return rejection;
        // An owner writes even if it knows of no pause, because the only member that knows of it may be unreachable.
        writes.WriteSystem(ClusterPause.Key, ClusterPause.Encode(isPaused: false));
        return ReplyWhenDurable(caller, level => new ClusterResumed(wasPaused, level));
    }

    /// <summary>Replies to the commands whose writes are now durable enough, or that have timed out.</summary>
    public void Reevaluate()
    {
        if (_waits.Count == 0) return;
        var cells = store.Find(Buckets.System)!.Find(SystemCells.Id)!;
        var level = acks.LevelOf(cells);

        // `AckLevel.K` means that the write is on two disks.
        var mayBecomeMoreDurable = level < AckLevel.K && !acks.LacksOnlyDownOwners(Buckets.System, cells.LastWrites);
        _waits.RemoveAll(wait =>
        {
            if (mayBecomeMoreDurable && turn.Now.Ticks < wait.Deadline) return false;
            wait.Caller.SendReply(turn, wait.Reply(level));
            return true;
        });
    }

    private Reply? ReplyWhenDurable(CommandOrigin caller, Func<AckLevel, Reply> reply)
    {
        _waits.Add(new Wait(caller, reply, turn.Now.After(turn.Settings.AckTimeout)));
        Reevaluate();
        return null;
    }

    private void WriteMarker(CellKey key) => writes.WriteSystem(key, SystemCells.Encode(turn.Self, turn.Now.WallMs));

    private Refused? ValidateRemoval(RemoveMemberCommand command)
    {
        var placement = turn.Placement;
        if (placement.Find(command.Node) is not { } member)
            return new Refused(RefusalReason.NotFound, "NO_SUCH_MEMBER", $"There is no member {command.Node}. 'swim members' shows them.");
        if (command.Node == turn.Self || member.State is MemberState.Alive or MemberState.Suspect)
        {
            // Error: MEMBER_NOT_DEAD (cluster state). You tried to remove a running member.
            // Remedy: Use `swim leave`.
            return new Refused(RefusalReason.FailedPrecondition, "MEMBER_NOT_DEAD",
                $"Member {member.Meta.Name} is still {EnumName.Of(member.State)}. Take it out with 'swim leave {member.Meta.Name}'.");
        }

        var (live, total) = (placement.LiveMembers, placement.Map.Members.Length);

        // Error: NO_MAJORITY (cluster state). You tried to remove a member while a majority is unreachable.
        // Remedy: Restore connectivity. Use `--force` only if the missing members are permanently gone.
        return repairedPeers.MayRemove(command.Node) || command.Force ? null : new Refused(RefusalReason.FailedPrecondition, "NO_MAJORITY",
            $"Only {live} of {total} members can be reached; the others may still be running. With --force the member is removed anyway, but 'consistency: majority' is not guaranteed until most members are connected again.");
    }

    private sealed record Wait(CommandOrigin Caller, Func<AckLevel, Reply> Reply, long Deadline);
}
