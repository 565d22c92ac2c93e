using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Api;

/// <summary>
/// Takes the commands that are passed to this node as an owner. Refuses or keeps those that it cannot serve now, and gives the others to
/// <paramref name="serve"/>, which returns the reply, or null and sends it later.
/// </summary>
internal sealed class CommandServer(
    ReplicaCall call, CellStore store, Readiness readiness, InitialSync initialSync, Offenders offenders, SealedCommands history,
    Func<Origin, BucketCommand, Reply?> serve)
{
    private List<(Origin Asker, BucketCommand Command)> _deferred = [];

    public void OnForward(Origin asker, BucketCommand command) =>
        asker.Answer(call, readiness.IsStrangerTo(asker.Node) ? OwnerRefusals.NotYet : Serve(asker, command));

    /// <summary>The node became ready: what waited for it goes on.</summary>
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
        // Also by a node that is not ready: that may be the reason.
        if (command is ExplainCommand) return serve(asker, command);
        if (readiness is { HasState: true, IsClockOff: true } && !command.IsRead) return readiness.Clock.Refusal;
        if (!readiness.HasState || (!readiness.IsReady && !command.IsRead))
        {
            if (_deferred.Count < CommandRelay.PendingMax) _deferred.Add((asker, command));
            return null;
        }

        // It does not know yet what the former owners know: neither what there is nor who has a key.
        if (initialSync.IsUnderWay(command.Bucket)) return OwnerRefusals.NotYet;
        offenders.Delete(command, id);
        return serve(asker, command);
    }
}
