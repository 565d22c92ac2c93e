using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Planning.Limits;
using Swim.Core.Planning.Majority;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Gossip;
using Swim.Core.Replication.Handoff;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Repair;
using Swim.Core.Replication.Writers;

namespace Swim.Core.Kernel;

/// <content>Who takes what other nodes say.</content>
public sealed partial class ReplicaCore
{
    private void Dispatch(NodeId from, PeerMessage message)
    {
        _views.Note(from, message);
        if (message is RepairGroups or RepairDigests or RepairCells or RepairSymbols) _initialSync.Heard(from);
        if (message is ClockOff { ByMs: ClockOff.StandsStill }) OnFull(from);
        switch (message)
        {
            case PeerBatch m: foreach (var part in m.Messages) Dispatch(from, part); break;
            case PushCells m: OnPush(from, m); break;
            case GossipCells m: _gossip.OnGossip(from, m); break;
            case ContextAsk m: _lost.OnAsk(from, m); break;
            case ContextTell m: _lost.OnTell(from, m); break;
            case ClockAsk m: _clock.OnAsk(from, m); break;
            case ClockTell m: if (_clock.OnTell(from, m)) OnClocks(); break;
            case ClockOff m: if (_clock.OnOff(from, m)) OnClocks(); break;
            case ClockAhead m: _clock.OnAhead(from, m); break;
            case PushAck m: OnAck(from, m); break;
            case RepairOpen m: if (m is { Asked: not null, Groups: null }) _acks.Doubt(from, m.Asked); _repairer.OnOpen(from, m); break;
            case RepairGroups m: _repairer.OnGroups(from, m); break;
            case RepairDigests m: _repairer.OnDigests(from, m); break;
            case RepairAsk m: if (_answers.OnAsk(from, m)) OnToldAll(from, m.Bucket); break;
            case RepairSketchAsk m: _answers.OnSketchAsk(from, m); break;
            case RepairSymbols m: _repairer.OnSymbols(from, m); break;
            case RepairNudge m: _repairer.OnNudge(from, m); break;
            case RepairCells m: OnRepairCells(from, m); break;
            case WorkflowsRefused m: _refusals.OnRefused(from, m); break;
            case WritersRetired m: _retirement.OnRetired(from, m); break;
            case HandoffOffer m: _handoff.OnOffer(from, m); break;
            case HandoffAnswer m: _handoff.OnAnswer(from, m); break;
            case Forward { Command: ListCommand list } m: _lists.OnForward(from, m.Request, list); break;
            case ForwardAnswer { Reply: Listed listed } m: _lists.OnAnswer(from, m.Request, listed); break;
            case Forward m: _commands.OnForward(from, m); break;
            case ForwardAnswer m: _commands.OnAnswer(from, m); break;
            case MemoryReport m: _state.Memory.OnReport(from, m); break;
            case UsageReport m: _commands.Accounts.OnReport(from, m); break;
            case CreditGrant m: _planner.Waiting.Credits.OnGrant(from, m); break;
            case PermitAsks m: _planner.Waiting.Limits.OnAsks(from, m); break;
            case PermitAnswers m: _planner.Waiting.Gates.OnAnswers(from, m); break;
            case MajorityAsk m: _planner.Voter.OnAsk(from, m); break;
            case MajorityVotes m: _dirty.UnionWith(_planner.OnVotes(from, m)); break;
            case AttemptHandedBack m: _planner.Claims.OnHandedBack(m.Attempt); _dirty.Add(m.Attempt.Workflow); break;
            case AttemptsRunning m: _planner.Claims.OnRunning(from, m with { Attempts = [.. m.Attempts.Where(attempt => _duties.Commits(attempt.Workflow))] }); break;
            case AttemptEnded m when _duties.Commits(m.Attempt.Workflow) && _planner.Commits.Commit(from, m): _state.Send(from, new AttemptEndedAck(m.Attempt)); break;
            case AttemptsHeld m: OnHeld(from, m); break;
            case AttemptNotes m when _duties.Commits(m.Attempt.Workflow): _planner.Notes.OnNotes(from, m); break;
            case WorkerCatalog m: OnCatalog(from, m); break;
            default: break;
        }

        // Before anything is written in this call: the number of what was would be one that is taken.
        if (_state.Store.TakeRollback()) OnRollback(from);
        PassOn();
    }

    // What one part has done and others must know of.
    private void PassOn()
    {
        while (_handoff.TryTakeDropped(out var bucket)) OnDropped(bucket);
        while (_repairer.TryTakeSupplied(out var supplied)) _handoff.OnToldAll(supplied.Peer, supplied.Bucket);
        while (_repairer.TryTakeEnded(out var ended)) OnExchanged(ended);
    }

    // It answers no exchange until it has room again, so it is not waited for as a slow member is.
    private void OnFull(NodeId peer)
    {
        _initialSync.OnFull(peer);
        _readiness.OnFull(peer);
    }

    private void OnAck(NodeId from, PushAck ack)
    {
        _acks.OnAck(from, ack.Bucket, ack.Writer, ack.SeenUpTo);
        _planner.Majority.OnAcked(ack.Bucket);
        _commands.OnAcked(ack.Bucket);
        _system.Review();
    }

    private void OnHeld(NodeId from, AttemptsHeld held)
    {
        var progressed = new SortedSet<WorkflowId>();
        foreach (var one in held.Attempts.Where(one => _duties.Commits(one.Attempt.Workflow)))
        {
            if (_planner.Moves.OnHeld(from, held.ExecutorEpoch, one)) progressed.Add(one.Attempt.Workflow);
        }

        _commands.Review(progressed);
    }

    private void OnCatalog(NodeId from, WorkerCatalog catalog)
    {
        _planner.Waiting.Offers.OnCatalog(from, catalog);
        _state.Send(from, new WorkerCatalogAck(_state.Placement.Epoch, catalog.Epoch, catalog.Version));
    }

    private void OnPush(NodeId from, PushCells push)
    {
        for (var at = 0; at < push.Frames.Count; at++)
        {
            var frame = push.Frames[at];
            if (!_intake.TryMerge(from, frame)) continue;
            _state.Send(from, new PushAck(frame.Bucket, frame.Writer, _state.Store.Find(frame.Bucket)!.Context.SeenUpTo(frame.Writer)));
        }

        _state.Memory.OnPushed(from);
    }

    private void OnRepairCells(NodeId from, RepairCells cells)
    {
        if (!_intake.TryMerge(from, _repairer.Settle(from, cells), () => cells)) return;
        _repairer.OnCells(from, cells);
        if (_state.Store.TakeRollback()) OnRollback(from);
        PassOn();
        if (!cells.Last || cells.Frame.Context is null || _state.Store.Find(cells.Frame.Bucket) is not { } bucket) return;
        // What the sender has seen, its disk holds: as good as the ack of a push that was lost.
        _acks.OnAck(from, bucket.Number, _state.Store.Writer, cells.Frame.Context.SeenUpTo(_state.Store.Writer));
        foreach (var writerId in cells.Frame.Context.Vector.Keys.ToList())
            _state.Send(from, new PushAck(bucket.Number, writerId, Math.Max(bucket.Context.SeenUpTo(writerId), _intake.SkippedUpTo(writerId))));
    }

    // Repair that was opened here and hand-off send what a member lacked when it was last heard of: not what it was sent since.
    private void OnToldAll(NodeId peer, int bucket)
    {
        _repairer.OnToldAll(peer, bucket);
        _handoff.OnToldAll(peer, bucket);
    }
}
