using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers.Methods;
using Swim.Simulation.Entities;
using Swim.Simulation.Everything;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Entities;

/// <summary>
/// The run that acknowledges a cancellation is the last of its chain, unless it is retried manually. After a cancellation by key, no run
/// of an older chain decides to continue.
/// </summary>
internal sealed class CancelEndsChainChecker(MethodLedger ledger, IReadOnlyList<Entity> entities) : MethodChecker(ledger)
{
    public override string Name => "CancelEndsChain";

    public override void Look(Simulator cluster)
    {
        base.Look(cluster);
        foreach (var run in entities.SelectMany(static entity => entity.Runs))
        {
            if (run.Successors is not [var successor, ..]) continue;
            Note(run.Id, run, OfCancellations(run, successor) ?? OfKeyCancellations(run, successor));
        }
    }

    private static string? OfCancellations(EntityRun run, EntityRun successor) => First(
        from stop in run.Cancels.Concat(run.Forces)
        where stop.Answer is CancelAccepted or Operated && run.Retries.TrueForAll(retry => retry.AcknowledgedAt < stop.SentAt)
        select $"has acknowledged the {stop.Command.GetType().Name} of {stop.SentAt}, but continues as {successor}");

    // A later submission with a key rule takes over an open chain, and a manual retry counts as a new submission.
    private string? OfKeyCancellations(EntityRun run, EntityRun successor)
    {
        var entity = run.Entity;
        if (entity.IsReusable || entity.KeyCancellations is not [{ AcknowledgedAt: { } acknowledgedAt } cancellation]) return null;
        if (successor.Previous?.Decision.At < acknowledgedAt || entity.Runs.Exists(static other => other.Retries.Count > 0)) return null;
        var evidence = Ledger.Cluster.Evidence;
        var skew = TimeSpan.FromMilliseconds(run.RunsOfKey.Max(SkewMsOf));
        if (evidence.Writes.SubmissionsOf(run.First.Id).Any(write => write.At + skew > cancellation.SentAt)) return null;
        var record = CancellationRecord.IdOf(WorkflowId.PlaceOf(Caller.Namespace, entity.Key));
        var wasUninformed = run.RunsOfKey.SelectMany(evidence.Writes.Of)
            .Any(write => write.Kind == CellKind.JournalEntry && evidence.WasUninformed(write, missed => missed.Workflow == record));
        return wasUninformed && Ledger.Cluster.Excuses.Use(Excuse.EachSideRunsKey, entity)
            ? null
            : $"continues as {successor}, although the cancellation of its key was acknowledged at {acknowledgedAt}";
    }
}
