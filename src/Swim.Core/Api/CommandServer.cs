using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Api;

/// <summary>
/// Receives the commands that are forwarded to this node as an owner of their bucket, and rejects or defers those that it can't serve now.
/// The others go to <paramref name="serve"/>, which returns the reply, or null if it replies later. <c>CommandRelay</c> is the counterpart
/// on the forwarding node.
/// </summary>
internal sealed class CommandServer(
    ReplicaCall call, CellStore store, Readiness readiness, InitialSync initialSync, Offenders offenders, SealedCommands history,
    Func<Origin, BucketCommand, Reply?> serve)
{
    private List<(Origin Asker, BucketCommand Command)> _deferred = [];

    public void OnForward(Origin asker, BucketCommand command) =>
        asker.Answer(call, readiness.IsStrangerTo(asker.Node) ? OwnerRefusals.NotYet : Serve(asker, command));

    /// <summary>Serves the commands that were deferred until the node was ready.</summary>
    public void OnReady()
    {
        (var deferred, _deferred) = (_deferred, []);
        foreach (var (asker, command) in deferred) asker.Answer(call, Serve(asker, command));
    }

    private Reply? Serve(Origin asker, BucketCommand command)
    {
        if (history.MustWait(command)) return history.Wait(asker, command, () => Serve(asker, command));
        var id = command.Subject.Id;
        using var holding = store.InHand.Take(new Subject(store.Find(id)?.RootId ?? id, (command as ScheduleCommand)?.Name));
        if (offenders.WhyNot(command, id) is { } setAside) return setAside;
        // A node that isn't ready still serves `explain`, because that may be why the task waits.
        if (command is ExplainCommand) return serve(asker, command);
        if (readiness is { HasState: true, IsClockOff: true } && !command.IsRead) return readiness.Clock.Refusal;
        if (!readiness.HasState || (!readiness.IsReady && !command.IsRead))
        {
            if (_deferred.Count < CommandRelay.PendingMax) _deferred.Add((asker, command));
            return null;
        }

        // Until the bucket is copied from its former owners, this node can't tell which workflows exist or which keys are taken.
        if (initialSync.IsUnderWay(command.Bucket)) return OwnerRefusals.NotYet;
        offenders.Delete(command, id);
        return serve(asker, command);
    }
}
