using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Methods;

/// <summary>Makes the calls of an application for one run, repeats them until they are answered, and keeps reading the run.</summary>
internal sealed class MethodClient(MethodLedger ledger, SubmittedRun run)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(1);

    // Timers that began on a clock so far ahead would outlast the simulation.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Caller _caller = new(ledger.Cluster, $"client of {run.Id}");

    public SubmittedRun Run => run;

    private Simulator Cluster => ledger.Cluster;

    public void Follow()
    {
        ledger.Runs.Add(run);
        _caller.Repeat(Period, Read);
    }

    public void Submit()
    {
        Follow();
        Insist(run.Submit, reply =>
        {
            if (reply is Submitted { Id: var id } && id.Place == run.Id.Place && ledger.Find(id) is null) FollowLateCall(id);
            run.IsAcknowledged |= reply is Submitted submitted && submitted.Id == run.Id;
            return run.IsAnswered |= reply is Submitted or Refused { Reason: RefusalReason.AlreadyExists };
        });
    }

    /// <summary>Sends a new event. Some answers are lost, so that it is sent again after its acknowledgement.</summary>
    public SentEvent Signal()
    {
        var sent = new SentEvent($"e{run.Events.Count}-{run.Id.Content:x}", Cluster.TrueMs);
        run.Events.Add(sent);
        Insist(new SignalCommand(Caller.Namespace, run.Id, MethodDocuments.Approval, sent.Id, CanonicalJson.Write(sent.Id)), reply =>
        {
            sent.WasTooLate |= reply is Refused { Code: "WORKFLOW_ENDED" };
            if (reply is not Submitted) return IsFinal(reply);
            sent.Acknowledged ??= (Cluster.Elapsed, Cluster.TrueMs);
            return _caller.Prng.Chance(700);
        });
        return sent;
    }

    public void Discard(SentEvent sent)
    {
        sent.MayBeDiscarded = true;
        Insist(new DiscardSignalCommand(Caller.Namespace, run.Id, MethodDocuments.Approval, sent.Id), reply =>
        {
            sent.IsDiscarded |= reply is Operated;
            return IsFinal(reply);
        });
    }

    public SentAct Cancel() => Act(
        run.Cancels,
        new CancelCommand(Caller.Namespace, run.Id),
        static reply => reply is CancelAccepted { State: var state } && !state.IsTerminal(),
        static successor => successor.Cancel());

    public SentAct Force(bool keepsEffects = false) => Act(
        run.Forces,
        new ForceCancelCommand(Caller.Namespace, run.Id, keepsEffects),
        static reply => reply is Operated,
        successor => successor.Force(keepsEffects));

    public SentAct Retry() => Act(
        run.Retries,
        new RetryCommand(Caller.Namespace, run.Id) { RequestId = $"retry-{run.Retries.Count}" },
        static reply => reply is Operated done && done.Tasks.Contains("run"));

    /// <summary>Reads the run straight from a node, without a request. Returns false unless that node has seen it finish.</summary>
    public bool TryReadFinalState(SimNode node)
    {
        if (Owners.Cells(node, run.Id) is not { IsOpen: false, Method.Journal.IsBehind: false } cells) return false;
        OnView(new Shown(node.Replica!.Peek(run.Id)!), isLate: false);
        OnStatus(JournalViews.StatusOf(cells, new RunStatusCommand(Caller.Namespace, run.Id)));
        OnJournal(JournalViews.PageOf(cells, new ReadJournalCommand(Caller.Namespace, run.Id, 0, 0)));
        return true;
    }

    private static bool IsFinal(Reply reply) => reply is not Refused { Reason: RefusalReason.Unavailable or RefusalReason.ResourceExhausted };

    // A late Replace call runs the program of a newer one.
    private void FollowLateCall(WorkflowId id)
    {
        var submit = ledger.Runs.First(newer => newer.Id.Content == id.Content).Submit with { Id = id, Options = run.Submit.Options };
        new MethodClient(ledger, new SubmittedRun(submit) { IsAnswered = true, IsAcknowledged = true }).Follow();
    }

    private SentAct Act(List<SentAct> acts, Command command, Predicate<Reply> acknowledges, Action<MethodClient>? repeat = null)
    {
        var sent = new SentAct(command, Cluster.Elapsed);
        acts.Add(sent);
        Insist(command, reply =>
        {
            if (acknowledges(reply)) sent.AcknowledgedAt ??= Cluster.Elapsed;
            if (!IsFinal(reply)) return false;
            if (sent.Answer is null && reply is Refused { Successor: { } id } && ledger.Find(id) is { } successor)
                _caller.After(RoundTrip, () => repeat?.Invoke(new MethodClient(ledger, successor)));
            sent.Answer ??= reply;
            run.View = null;
            return true;
        });
        return sent;
    }

    private void Insist(Command command, Func<Reply, bool> settles)
    {
        var isSettled = false;
        Try();
        _caller.Repeat(Period, Try);

        bool Try()
        {
            if (!isSettled) _caller.Ask(command, reply => isSettled |= settles(reply));
            return !isSettled;
        }
    }

    private bool Read()
    {
        if ((run.HasEnded && !Cluster.IsHealed) || (run.IsSettled && _caller.Prng.Chance(900))) return true;
        var isLate = Cluster.IsHealed && run.IsAnswered;
        _caller.Ask(new GetCommand(Caller.Namespace, run.Id, default), reply => OnView(reply, isLate));
        if (run.View is null) return true;
        _caller.Ask(new RunStatusCommand(Caller.Namespace, run.Id), OnStatus);
        if (run.HasEnded) _caller.Ask(new ReadJournalCommand(Caller.Namespace, run.Id, 0, 0), OnJournal);
        else if (Cluster.IsHealed && Cluster.Elapsed - Cluster.HealedAt > Patience) Intervene();
        return true;
    }

    // An operator ends a run that can't finish by itself, as the health check advises.
    private void Intervene()
    {
        if (run.Parent is null && HasLateTimers()) CancelLateRun();
        if (!ledger.HasOperator || run.Forces.Exists(static force => force.Answer is null)) return;
        var hasLostDecision = Cluster.Evidence.Writes.Of(run.Id).Any(static write => write is { Kind: CellKind.JournalEntry, IsLost: true })
            && Cluster.UpNodes.Any(node => Owners.Cells(node, run.Id)?.Method?.JournalIfRead?.IsBehind == true);
        if (hasLostDecision && Cluster.Evidence.LostQuorum(run.Id) && Cluster.Excuses.Use(Excuse.QuorumLost, run.Id)) Force();
    }

    // A run may also wait for an earlier one with the same key.
    private bool HasLateTimers() => ledger.Runs.Exists(other =>
        other.Submit.Key == run.Submit.Key && Cluster.Evidence.ClockErrorMsOf(other.Id) > Patience.TotalMilliseconds);

    private void CancelLateRun()
    {
        Cluster.Excuses.Use(Excuse.StampsInFuture, run.Id);
        _caller.Ask(new CancelCommand(Caller.Namespace, run.Id));
    }

    private void OnView(Reply reply, bool isLate)
    {
        if (reply is not (Shown or Refused { Reason: RefusalReason.NotFound })) return;
        run.View = (reply as Shown)?.View;
        run.IsMissing = isLate && run.View is null;
        if (run.View is not { } view) return;
        run.HasShownFork |= view.Merges?.Fork is not null;
        ledger.OnShown(view.Output);
        foreach (var task in view.Tasks) ledger.OnCarriedOut(MethodJson.Hex(task.Failure?.Message));
    }

    private void OnStatus(Reply reply)
    {
        if (reply is not RunStatus status) return;
        run.Status = status;
        run.HasShownFork |= run.IsHalted;
        ledger.OnShown(status.Json);
        if (run is { IsHalted: true, Parent: null } && ledger.HasOperator && run.Forces.TrueForAll(static force => force.Answer is not null))
            Force(keepsEffects: _caller.Prng.Chance(500));
    }

    private void OnJournal(Reply reply)
    {
        if (reply is not JournalPage page) return;

        // The planner ends a run by itself that is stopped before its first decision, or by force.
        run.HasEndedWithoutCode = page.Decisions is [.., { Inputs: [], Commands: [{ Kind: CommandKind.Cancelled }] }];
        run.Journal = [.. page.Decisions.SkipLast(run.HasEndedWithoutCode ? 1 : 0)];
        foreach (var decision in page.Decisions) ledger.OnCarriedOut(decision.Id);
    }
}
