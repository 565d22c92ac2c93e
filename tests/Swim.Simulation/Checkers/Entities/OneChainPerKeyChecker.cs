using Swim.Core.Contract;
using Swim.Simulation.Checkers.Methods;
using Swim.Simulation.Entities;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Entities;

/// <summary>
/// A run that has continued has exactly one successor, which only a cancellation stops. A key with the default rule has one chain at a
/// time, and the chain's first run isn't deleted while the chain is open.
/// </summary>
internal sealed class OneChainPerKeyChecker(MethodLedger ledger, IReadOnlyList<Entity> entities) : MethodChecker(ledger)
{
    // When each chain first carried out a decision or acknowledged a signal, by its first run.
    private readonly Dictionary<EntityRun, TimeSpan> _begun = [];

    public override string Name => "OneChainPerKey";

    public override void Look(Simulator cluster)
    {
        foreach (var message in entities.SelectMany(static entity => entity.Messages))
        {
            if (message is { TakenBy: { } run, Acknowledged.At: var at }) Note(run.Id, run, OfActivity(run, at, message.SentAt));
        }

        base.Look(cluster);
        foreach (var run in entities.SelectMany(static entity => entity.Runs).Where(static run => run.Successors.Count > 1))
            Note(run.Id, run, $"has the successors {string.Join(" and ", run.Successors)}");
    }

    protected override string? OfDecision(MadeDecision made)
    {
        if (Ledger.Find(made.Run) is not EntityRun run) return null;
        if (run.Previous is not null && made.Request.Inputs.Any(static input => input.Kind == InputKind.Cancelled) && !MayBeCancelled(run))
            return "is cancelled although nobody has asked for that";
        return OfActivity(run, made.At, made.At);
    }

    protected override string? OfRun(SubmittedRun run) => run switch
    {
        EntityRun { HasContinued: true, Successors: [] } => "has continued, but has no successor",
        EntityRun { Successors: [{ Previous.Decision: var made }, ..] } chained when !chained.HasContinued || Ledger.LastOf(run) != made =>
            $"has a successor from {made} which does not end its journal",
        _ => null,
    };

    private bool MayBeCancelled(EntityRun run) => run.Entity.KeyCancellations.Count > 0
        || Ledger.Cluster.Evidence.Requests.WasSent<CancelCommand>(run.Id) || run.Forces.Count > 0;

    // The chain had begun at the first time, and was still open at the second.
    private string? OfActivity(EntityRun run, TimeSpan begunAt, TimeSpan openAt)
    {
        if (run.Entity.IsReusable) return null;
        _begun.TryAdd(run.First, begunAt);
        var deletion = Ledger.Cluster.Evidence.Deletions.Of(run.First.Id)
            .FirstOrDefault(one => one.Tombstone.WasDurable && one.Tombstone.At < openAt);
        if (deletion is not null && run != run.First) return $"is open although its first run was deleted at {deletion.Tombstone.At}";
        return First(
            from other in _begun
            where other.Key.Entity == run.Entity && other.Key != run.First && other.Value >= _begun[run.First] && other.Value < openAt
            select $"is open although the chain of {other.Key} began at {other.Value}");
    }
}
