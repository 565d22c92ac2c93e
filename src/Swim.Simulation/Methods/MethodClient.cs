using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Documents;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;

namespace Swim.Simulation.Methods;

/// <summary>Makes the calls of an application for one run, repeats them until they are answered, and keeps reading the run.</summary>
internal sealed class MethodClient(MethodLedger ledger, SubmittedRun run)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    // Timers that began on a clock so far ahead would outlast the simulation.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Caller _caller = new(ledger.Cluster, $"client of {run.Id}");

    public SubmittedRun Run => run;

    private Simulator Cluster => ledger.Cluster;

    public void Submit()
    {
        ledger.Runs.Add(run);
        _caller.Repeat(Period, Read);
        Insist(run.Submit, reply =>
        {
            run.IsAcknowledged |= reply is Submitted submitted && submitted.Id == run.Id;
            return run.IsAnswered |= reply is Submitted or Refused { Reason: RefusalReason.AlreadyExists };
        });
    }

    /// <summary>Sends a new event. Some answers are lost, so that it is sent again after its acknowledgement.</summary>
    public SentEvent Signal()
    {
        var sent = new SentEvent($"e{run.Events.Count}", Cluster.Elapsed);
        run.Events.Add(sent);
        Insist(new SignalCommand(Caller.Namespace, run.Id, MethodDocuments.Approval, sent.Id, CanonicalJson.Write(sent.Id)), reply =>
        {
            if (reply is not Submitted) return IsFinal(reply);
            sent.Acknowledged ??= (Cluster.Elapsed, Cluster.TrueMs);
            return _caller.Prng.Chance(700);
        });
        return sent;
    }

    public void Cancel() => Insist(new CancelCommand(Caller.Namespace, run.Id), reply =>
    {
        if (reply is CancelAccepted accepted && !accepted.State.IsTerminal()) run.CancelledAt ??= Cluster.Elapsed;
        return IsFinal(reply);
    });

    private static bool IsFinal(Reply reply) => reply is not Refused { Reason: RefusalReason.Unavailable or RefusalReason.ResourceExhausted };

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
        if (run.HasEnded && !Cluster.IsHealed) return true;
        var isLate = Cluster.IsHealed && run.IsAnswered;
        _caller.Ask(new GetCommand(Caller.Namespace, run.Id, default), reply => OnView(reply, isLate));
        if (run.View is null) return true;
        _caller.Ask(new RunStatusCommand(Caller.Namespace, run.Id), OnStatus);
        if (run.HasEnded) _caller.Ask(new ReadJournalCommand(Caller.Namespace, run.Id, 0, 0), OnJournal);
        else if (Cluster.IsHealed && Cluster.Elapsed - Cluster.HealedAt > Patience && Cluster.Skew > Patience) CancelLateRun();
        return true;
    }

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
        ledger.OnShown(view.Output);
        foreach (var task in view.Tasks) ledger.OnCarriedOut(MethodJson.Hex(task.Failure?.Message));
    }

    private void OnStatus(Reply reply)
    {
        if (reply is not RunStatus status) return;
        run.Status = status;
        ledger.OnShown(status.Json);
    }

    private void OnJournal(Reply reply)
    {
        if (reply is not JournalPage page) return;

        // The planner ends a run by itself that is stopped before its first decision.
        run.Journal = page.Decisions is [{ Inputs: [], Commands: [{ Kind: CommandKind.Cancelled }] }] ? [] : page.Decisions;
        foreach (var decision in page.Decisions) ledger.OnCarriedOut(decision.Id);
    }
}
