using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Receives the commands that are forwarded to this node as an owner of their bucket, and rejects or defers those that it can't serve now.
/// The others go to <paramref name="serve"/>, which returns the reply, or null if it replies later. <c>CommandRelay</c> is the counterpart
/// on the forwarding node.
/// </summary>
internal sealed class CommandServer(
    TurnContext turn, CellStore store, Readiness readiness, InitialSync initialSync, CrashQuarantine quarantine,
    ArchiveLoadGate archiveGate, DemotedWork demoted, Func<CommandOrigin, BucketCommand, Reply?> serve)
{
    // Error: CUT_OFF (unavailable). The node can't call the other members. Either they have taken over the workflow, or its certificate has
    // been rejected since it started. Clients normally see `NO_REPLICA_REACHABLE` instead.
    // Remedy: [Repair its links](docs/operations/troubleshooting.md#a-link-is-broken), or use another node.
    private static readonly Refused LeftToOthers = new(
        RefusalReason.Unavailable, "CUT_OFF", "This node is cut off, and the other members run the workflow. Use one of them.");

    private List<(CommandOrigin Caller, BucketCommand Command)> _deferred = [];

    public void OnForward(CommandOrigin caller, BucketCommand command) =>
        caller.SendReply(turn, readiness.IsUnknownCaller(caller.Node) ? OwnerRejections.NotYet : Serve(caller, command));

    /// <summary>Serves the commands that were deferred until the node was ready.</summary>
    public void OnReady()
    {
        (var deferred, _deferred) = (_deferred, []);
        foreach (var (caller, command) in deferred) caller.SendReply(turn, Serve(caller, command));
    }

    private Reply? Serve(CommandOrigin caller, BucketCommand command) => Serve(caller, command, turn.Now.Ticks);

    private Reply? Serve(CommandOrigin caller, BucketCommand command, long sinceTicks)
    {
        // The other owners have continued without this node, so whatever it stores may be outdated.
        if (turn.Placement.Withdrawn.Contains(turn.Self)) return OwnerRejections.NotOwner;
        // The caller has its reply by now, which may be a rejection of another copy of the command. So the change must not be made anymore.
        var timeout = turn.Settings.CommandTimeout + command.ServiceTime + command.TransferTime;
        if (!command.IsRead && turn.Now.Since(sinceTicks) >= timeout) return archiveGate.RejectAsBusy(command);
        if (archiveGate.MustWait(command)) return archiveGate.LoadAndServe(caller, command, () => Serve(caller, command, sinceTicks));
        var id = command.Subject.Id;
        using var subjectScope =
            store.CurrentWork.BeginScope(new Subject(store.Find(id)?.RootId ?? id, (command as ScheduleCommand)?.Name));
        if (quarantine.Validate(command, id) is { } quarantined) return quarantined;
        // A node that isn't ready still serves `explain`, because that may be why the task waits.
        if (command is ExplainCommand) return serve(caller, command);
        if (readiness is { HasState: true, IsClockOff: true } && !command.IsRead) return readiness.Clock.Rejection;
        if (readiness.FirstContact.IsClockInDoubt && !command.IsRead) return FirstContact.Rejection;
        // The change would have no effect until the links are repaired.
        if (NeedsPlanner(command) && demoted.IsLeftToOthers(store.Find(id))) return LeftToOthers;
        if (!readiness.HasState || (!readiness.IsReady && !command.IsRead))
        {
            if (_deferred.Count < CommandRelay.PendingMax) _deferred.Add((caller, command));
            return null;
        }

        // Until the bucket is copied from its former owners, this node can't tell which workflows exist or which keys are taken.
        if (initialSync.IsInProgress(command.Bucket)) return OwnerRejections.NotYet;
        quarantine.DeleteIfQuarantined(command, id);
        return serve(caller, command);
    }

    // Applications save their schedules at every start, which must succeed on a node that is cut off too.
    private static bool NeedsPlanner(BucketCommand command) => !command.IsRead
        && command is WorkflowCommand or ScheduleCommand { Action: not (ScheduleAction.Create or ScheduleAction.Replace) };
}
