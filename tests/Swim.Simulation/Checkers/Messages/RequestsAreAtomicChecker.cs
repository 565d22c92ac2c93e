using Swim.Core.Contract;
using Swim.Simulation.Messages;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Messages;

/// <summary>
/// The charges of a request that has succeeded are never refunded, even if its run is cancelled. Those of a request that gets an error or
/// no reply are refunded, and a workflow method sees the error only after that. Signals follow the same rules, and each that
/// fails has a dead letter.
/// </summary>
internal sealed class RequestsAreAtomicChecker : MessageChecker
{
    private static readonly TimeSpan StepTimeMax = TimeSpan.FromSeconds(10);

    private readonly List<MadeCall> _kept = [];
    private readonly HashSet<string> _deadLetters = [];

    public RequestsAreAtomicChecker(MessageLog log)
        : base(log) => Ledger.Cluster.Notices.OnNotice += OnNotice;

    public override string Name => "RequestsAreAtomic";

    public override void Look(Simulator cluster)
    {
        base.Look(cluster);
        foreach (var charge in _kept.Where(charge => RefundOf(charge) is not null))
            Note(charge.By.Run, charge.By, $"has its {charge} refunded, although the request has succeeded");
    }

    protected override string? OfDecision(MadeDecision made)
    {
        _kept.AddRange(made.Commands.Where(KeepsCharges).SelectMany(reply => ChargesOf(made).Where(call => call.Request == reply.Step)));
        return First(
            from input in made.Received
            where input.Code == MessageDocuments.Declined
            let replier = Ledger.DecisionOf(input)
            where replier is not null && !Ledger.Find(replier.Run)!.MayKeepEffects
            from reply in replier.Commands
            from charge in ChargesOf(replier)
            where reply.Kind == CommandKind.Reply && charge.Request == reply.Step
            where IsSeen(charge, replier) && !(RefundOf(charge)?.At <= made.At)
            select Unexcused(made.FindMessage(input.Step), $"sees the error of {replier} before its {charge} is refunded"));
    }

    protected override string? OfRun(SubmittedRun run)
    {
        if (Ledger.LastOf(run) is not { } last) return null;
        var unreported = last.Chain.SelectMany(static made => made.Commands).FirstOrDefault(reply =>
            reply is { Kind: CommandKind.Reply, Name.Length: > 0 }
            && !_deadLetters.Any(letter => letter.Contains($"{run.Id} (step-{reply.Step})", StringComparison.Ordinal)));
        if (unreported is not null) return $"has no dead letter for the failed signal of step {unreported.Step}";
        if (run.MayKeepEffects) return null;
        var kept = last.Chain.SelectMany(static made => made.Commands).Where(KeepsCharges).Select(static reply => reply.Step).ToList();
        return First(
            from charge in ChargesOf(last)
            where !kept.Contains(charge.Request) && RefundOf(charge) is null && (IsSeen(charge, last) || HasSucceededUnseen(charge))
            select $"is {run.View!.State}, and has not refunded {charge} of a request that has failed");
    }

    private static bool KeepsCharges(DecisionCommand command) =>
        command is { Kind: CommandKind.Reply, Code: not MessageDocuments.Declined };

    private static IEnumerable<MadeCall> ChargesOf(MadeDecision head) =>
        head.Chain.SelectMany(static made => made.Calls).Where(static call => call.Request != 0);

    private static bool IsSeen(MadeCall charge, MadeDecision head) => head.FindEnd(charge.Step)?.End.Kind == InputKind.Succeeded;

    private static bool IsOf(MadeCall charge, StepExecution execution) => execution.MadeBy == charge.By && charge.HasPassed(execution.Call);

    private void OnNotice(int node, Notice notice)
    {
        var view = notice is WorkflowEnded ended ? Ledger.Cluster.Nodes[node].Replica?.Peek(ended.Workflow) : null;
        if (view?.Tasks is [{ Failure: { Code: "SIGNAL_FAILED" } failure }]) _deadLetters.Add(failure.Message);
    }

    private StepExecution? RefundOf(MadeCall charge) => Ledger.Executions.Find(execution => IsOf(charge, execution) && execution.IsUndo);

    // A charge can succeed after its run was cancelled. A fault may then keep that success from every owner.
    private bool HasSucceededUnseen(MadeCall charge) => Ledger.Executions.Exists(one =>
        IsOf(charge, one) && one.Attempt.Result?.Kind == AttemptOutcomeKind.Succeeded
        && !(Ledger.Cluster.Evidence.WasDisrupted(one.Attempt.Id, one.At + StepTimeMax)
            && Ledger.Cluster.Excuses.Use(Excuse.StoppedStepTookEffect, one.Key)));
}
