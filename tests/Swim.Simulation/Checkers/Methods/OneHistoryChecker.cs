using Swim.Core.Contract;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>
/// All decisions that were carried out under one key lie on one chain, and that is the journal in the end. A retry by hand makes those
/// void that follow the last call or reply of a run that has ended. No fork is reported.
/// </summary>
internal sealed class OneHistoryChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    private readonly Dictionary<(ulong Place, ulong After), MadeDecision> _successors = [];
    private readonly HashSet<MadeDecision> _replaced = [];

    public override string Name => "OneHistory";

    public override void Look(Simulator cluster)
    {
        base.Look(cluster);
        foreach (var run in Ledger.Runs.Where(static run => run.HasShownFork)) Note(run.Id, run, "is shown as forked");
    }

    protected override string? OfDecision(MadeDecision made)
    {
        if (IsIrrevocable(made) && made.Chain.Any(_replaced.Contains)) return "was carried out on a branch that another has replaced";
        var position = (made.Run.Place, made.Request.After);
        if (_successors.TryAdd(position, made)) return null;
        var rival = _successors[position];
        var (earlier, later) = rival.At <= made.At ? (rival, made) : (made, rival);
        _successors[position] = later;
        if (made.Before is null && Ledger.WasDeleted(earlier.Run, since: earlier.At)) return null;
        if (made.Before is null && earlier.Run != later.Run && Ledger.HasReleasedKey(earlier.Run)) return null;
        _replaced.Add(earlier);
        return made.Run == rival.Run && MayBeVoid(earlier, later.At)
            ? null
            : $"and {rival} both follow {made.Request.After:x} and were carried out";
    }

    protected override string? OfRun(SubmittedRun run)
    {
        var carriedOut = Ledger.HeadOf(run)?.Chain.ToList() ?? [];
        var stored = run.Journal!.Select(static decision => decision.Id).ToList();
        if (run.HasEndedWithoutCode && stored.Count < carriedOut.Count && MayBeVoid(carriedOut[stored.Count], TimeSpan.MaxValue))
            carriedOut = carriedOut[..stored.Count];
        return carriedOut.Select(static made => made.Request.Id).SequenceEqual(stored)
            ? null
            : $"has a journal of {stored.Count} decisions, which are not the {carriedOut.Count} that were carried out";
    }

    private static bool IsIrrevocable(MadeDecision made) =>
        made.HasEffects || made.HasSuccessor || made is { End.Kind: CommandKind.Return, Continues: false };

    private bool MayBeVoid(MadeDecision first, TimeSpan by)
    {
        var run = Ledger.Find(first.Run)!;
        var retriesNeeded = 1 + _replaced.Count(other => other.Run == run.Id && other.At < first.At && !Ledger.WasDeleted(run.Id, other.At));
        var branch = Ledger.Decisions.Where(made => made.Run == run.Id && made.Chain.Contains(first)).ToList();
        return run.Root.Retries.Count(retry => retry.SentAt < by) >= retriesNeeded
            && first.Before is not { HasEffects: false }
            && (run.MayBeForced || branch.Exists(static made => made.End is not null))
            && !branch.Exists(static made => made.IsCarriedOut && IsIrrevocable(made));
    }
}
