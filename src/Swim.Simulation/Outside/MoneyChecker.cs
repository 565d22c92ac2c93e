using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;
using Swim.Simulation.Checkers;
using Swim.Simulation.Sagas;

namespace Swim.Simulation.Outside;

/// <summary>An order that has succeeded keeps its money. Of any other, each charge is refunded once, or is shown as not undone.</summary>
internal sealed class MoneyChecker(Transcript transcript) : IChecker
{
    private const string Twice = "was refunded twice";

    public string Name => "MoneyBalances";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster)
    {
        if (cluster.Workers.Exists(static worker => worker.IsBusy)) return "a handler still runs";
        var refunds = CallsTo(Bank.Refund).ToLookup(static call => ulong.Parse($"{call.Value["key"]}", NumberStyles.HexNumber, null));
        var charges = CallsTo(Bank.Charge).DistinctBy(static call => call.Key).ToLookup(static call => call.Run);
        var violations =
            from job in transcript.Jobs
            where job is { HasEnded: true, MissingSince: null }
            from charge in charges[$"{job.Id}"]
            let wrong =
                Judge(job, charge, refunds[charge.Key].Where(refund => refund.At >= charge.At).DistinctBy(static one => one.Key).Count())
            where wrong is not null
            where wrong == Twice || transcript.DisksLostSince(job.Submitted) == 0
                || !cluster.Excuses.Use(Excuse.EffectLostWithDisk, charge.Key)
            select $"{job} is {job.View!.State}, and its charge {charge.Key:x16} at {charge.At.TotalSeconds:0.0} s {wrong}";
        return violations.FirstOrDefault();
    }

    private IEnumerable<HandlerCall> CallsTo(string act) => transcript.Calls.Where(call => $"{call.Value["act"]}" == act);

    private string? Judge(Job job, HandlerCall charge, int refunds)
    {
        var shown = job.View!.Facts?.Rollback?.Effects.FirstOrDefault(effect => effect.Key == charge.Key)?.Standing;
        if (refunds > 1) return Twice;
        if (refunds == 1) return shown is null ? "was refunded, which it does not show" : null;
        if (shown == EffectStanding.Failed && charge.Effect is not null) return "has a failed undo, although its handler never fails";
        if (shown is not null) return shown == EffectStanding.Undone ? "is shown as undone, but was not refunded" : null;
        // An element of a loop may be a saga of its own.
        var mayStay = job.View.State == WorkflowState.Succeeded || charge.Value.ContainsKey("index") || HasOnlyCleanUpFailed(job);
        return mayStay || IsOfEarlierOrder(job, charge) || transcript.WasAsked<KeepEffectsCommand>(job)
            ? null
            : "is neither refunded nor shown";
    }

    // An order that is submitted again after its deletion has the same ID, but owes nothing for the one that has succeeded.
    private bool IsOfEarlierOrder(Job job, HandlerCall charge) => charge.At < job.Submitted
        && transcript.Replaced.Exists(earlier => earlier.Id == job.Id && earlier.View!.State == WorkflowState.Succeeded);

    private bool HasOnlyCleanUpFailed(Job job) => transcript.DocumentOf(job).Read.Tasks
        .All(task => task.Flow.Section != Section.Tasks || job.View!.Tasks[task.Index].State is TaskState.Succeeded or TaskState.Skipped);
}
