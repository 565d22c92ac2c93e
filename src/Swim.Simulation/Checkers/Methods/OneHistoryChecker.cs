using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>All decisions that were carried out under one key lie on one chain, and that is the journal in the end.</summary>
internal sealed class OneHistoryChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    private readonly Dictionary<(ulong Place, ulong After), MadeDecision> _successors = [];

    public override string Name => "OneHistory";

    protected override string? OfDecision(MadeDecision made)
    {
        var position = (made.Run.Place, made.Request.After);
        var rival = _successors.GetValueOrDefault(position);
        _successors[position] = made;
        return rival is null || (made.Before is null && Ledger.WasDeleted(rival.Run, since: rival.At))
            ? null
            : $"and {rival} both follow {made.Request.After:x} and were carried out";
    }

    protected override string? OfRun(SubmittedRun run)
    {
        var carriedOut = Ledger.HeadOf(run)?.Chain.Select(static made => made.Request.Id).ToList() ?? [];
        return carriedOut.SequenceEqual(run.Journal!.Select(static stored => stored.Id))
            ? null
            : $"has a journal of {run.Journal!.Count} decisions, which are not the {carriedOut.Count} that were carried out";
    }
}
