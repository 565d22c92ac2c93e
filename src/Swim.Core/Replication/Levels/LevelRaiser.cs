using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Raises the cluster's language level to this node's level, so that fixes that need the level reach every cluster. It does nothing
/// without <see cref="ReplicaSettings.LevelRaising"/>. See docs/internals/network-and-upgrades.md.
/// </summary>
/// <remarks>
/// A raise is irreversible, and rules out a downgrade. The countdown is a cell in the system bucket, and these rules apply:
/// <list type="number">
/// <item>Nothing is raised or counted while any member, up or down, has a lower level or holds the level back.</item>
/// <item>A node sets the countdown to zero if it sees a member with a lower level, or starts with the data of an older release. It also
/// creates the cell if a member holds the level back.</item>
/// <item>A node without data writes <see cref="NewClusterCell"/> before it serves. That cell counts only while there is neither a countdown
/// nor the cell of any level, so it has no effect on an existing cluster that the node meets later.</item>
/// <item>A node of a new cluster raises the level after its founding delay, if it has repaired with every member.</item>
/// <item>Otherwise the planner of the system bucket adds its running time to the countdown, and raises the level when that is complete.
/// The wall clock isn't used, because one wrong clock could then raise the level. The sides of a partition overwrite each other's count,
/// so no time counts twice.</item>
/// </list>
/// </remarks>
internal sealed class LevelRaiser(
    TurnContext turn, CellStore store, CellWriter writes, Readiness readiness, RepairedPeerTracker repairedPeers)
{
    private const int ResetWaitSecondsMax = 30;

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan NoticePeriod = TimeSpan.FromDays(1);

    // A longer gap between two checks means that the process was suspended.
    private static readonly TimeSpan GapMax = TimeSpan.FromSeconds(5);

    private long? _lastCheckTicks;
    private bool _startedEmpty, _mustReset, _hasSeenCountdown;
    private TimeSpan _resetWait, _foundingWait, _uncounted, _untilNotice;

    /// <summary>The running time until the level rises if no member holds it back. Null if there is nothing to raise.</summary>
    public TimeSpan? Remaining
    {
        get
        {
            if (turn.Settings.LevelRaising is not { } settings || IsReached) return null;
            var remaining = IsNewCluster && HasMetAllMembers
                ? settings.FoundingDelay - _foundingWait
                : settings.UpgradeDelay - (_mustReset ? TimeSpan.Zero : Counted.GetValueOrDefault());
            return remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero;
        }
    }

    /// <summary>True if the cluster was upgraded, and only the countdown keeps it from using this release's level.</summary>
    public bool IsAwaitingCountdown => turn.Settings.LevelRaising is not null && !IsReached && Counted is not null
        && !HasOlderMember && !IsHeldBack;

    private int Level => turn.Settings.Level;

    private bool IsReached => store.System.Level.Value >= Level;

    private TimeSpan? Counted => LevelCountdownCell.Read(store, Level);

    private bool IsNewCluster => !IsReached && !_mustReset && store.System.Level.Read(store) == 0 && Counted is null
        && (_startedEmpty || NewClusterCell.Exists(store, Level));

    private bool MayWrite => readiness.IsReady && !turn.IsDiskFull;

    private bool HasMetAllMembers => turn.Placement.OtherHolders.All(repairedPeers.HasRepairedWith);

    private bool HasOlderMember => turn.Placement.Lowest?.Meta.Level < Level;

    private bool IsHeldBack => turn.Placement.OtherHolders.Append(turn.Self).Any(id => turn.Placement.Find(id)?.Meta.HoldsLevel == true);

    /// <summary>Checks at once, so that a new node without peers has its level before it serves any command.</summary>
    public void OnPlacement() => Check();

    /// <summary>Records that the cluster is new, before any command can store data that would make it look like an existing one.</summary>
    public void OnReady()
    {
        if (MayWrite && IsNewCluster && !NewClusterCell.Exists(store, Level)) WriteMarker(NewClusterCell.KeyOf(Level));
    }

    public void OnTick()
    {
        if (_lastCheckTicks is not { } last || turn.Now.Since(last) >= CheckPeriod) Check();
    }

    private void Check()
    {
        if (turn.Settings.LevelRaising is not { } settings) return;
        if (_lastCheckTicks is null)
        {
            _startedEmpty = store.CellCount == 0;
            _mustReset = settings.IsFirstStartAtLevel && !IsNewCluster;
        }

        // This is the whole migration of an older directory. A node of the previous release takes the level from the cell alone.
        if (store.System.Level.Stored < ClusterVersion.Minimum && MayWrite && !IsNewCluster)
            WriteMarker(SystemCells.KeyOfLevel(ClusterVersion.Minimum));

        var elapsed = turn.Now.Since(_lastCheckTicks ?? turn.Now.Ticks);
        _lastCheckTicks = turn.Now.Ticks;
        if (!IsReached) Advance(settings, elapsed < GapMax ? elapsed : TimeSpan.Zero);
        else if (_hasSeenCountdown)
        {
            _hasSeenCountdown = false;
            turn.Outbox.Notify(new LevelReached(Level));
        }
    }

    private void Advance(LevelRaising settings, TimeSpan elapsed)
    {
        var counted = Counted;
        var isHeldBack = IsHeldBack;
        _mustReset |= HasOlderMember;
        if (!MayWrite) return;
        _hasSeenCountdown |= counted is not null;
        if (_mustReset || (isHeldBack && counted is null)) Reset(counted, elapsed);
        else if (isHeldBack) _untilNotice = TimeSpan.Zero;
        else if (IsNewCluster) Found(settings, elapsed);
        else Count(settings, counted, elapsed);
    }

    // If a member stays unreachable, the first step of the countdown turns this into an existing cluster.
    private void Found(LevelRaising settings, TimeSpan elapsed)
    {
        OnReady();
        if ((_foundingWait += elapsed) < settings.FoundingDelay) return;
        if (HasMetAllMembers) Raise();
        else Count(settings, counted: null, elapsed);
    }

    // Members write one second apart, in the order of their IDs, because one write is enough. The planner of the system bucket can't be
    // relied on, because it may be the older member.
    private void Reset(TimeSpan? counted, TimeSpan elapsed)
    {
        (_uncounted, _untilNotice) = (TimeSpan.Zero, TimeSpan.Zero);
        if (counted != TimeSpan.Zero)
        {
            var earlierWriters = turn.Placement.LivePeers.Count(peer => peer < turn.Self && turn.Placement.Find(peer)?.Meta.Level >= Level);
            if ((_resetWait += elapsed) < TimeSpan.FromSeconds(Math.Min(earlierWriters, ResetWaitSecondsMax))) return;
            WriteCountdown(TimeSpan.Zero);
        }

        (_mustReset, _resetWait) = (false, TimeSpan.Zero);
    }

    private void Count(LevelRaising settings, TimeSpan? counted, TimeSpan elapsed)
    {
        if (counted is not null && (_untilNotice -= elapsed) <= TimeSpan.Zero)
        {
            _untilNotice = NoticePeriod;
            turn.Outbox.Notify(new LevelWillRise(Level, Remaining!.Value));
        }

        _uncounted = turn.Placement.Plans(Buckets.System) ? _uncounted + elapsed : TimeSpan.Zero;
        if (_uncounted < settings.Step) return;
        _uncounted -= settings.Step;
        var total = counted.GetValueOrDefault() + settings.Step;
        if (total < settings.UpgradeDelay) WriteCountdown(total);
        else Raise();
    }

    private void WriteCountdown(TimeSpan counted) => Write(LevelCountdownCell.KeyOf(Level), LevelCountdownCell.Encode(counted));

    private void Raise() => WriteMarker(SystemCells.KeyOfLevel(Level));

    private void WriteMarker(CellKey key) => Write(key, SystemCells.Encode(turn.Self, turn.Now.WallMs));

    private void Write(CellKey key, byte[] payload)
    {
        store.CloseRecordIfLarge();
        writes.WriteSystem(key, payload);
    }
}
