using Swim.Core.State;

namespace Swim.Simulation.Evidence;

/// <summary>Counts the workflows to which each kind of evidence applies, whether or not a checker needed it.</summary>
internal static class Exposure
{
    /// <summary>The name under which all top-level workflows are counted.</summary>
    public const string Total = "stored";

    public static IReadOnlyDictionary<string, int> Of(FaultEvidence evidence)
    {
        var runs = evidence.Writes.Runs.ToList();
        return new Dictionary<string, int>
        {
            [Total] = runs.Count,
            ["were deleted on request or expired"] = runs.Count(run => evidence.Deletions.WasDeleted(run)),
            ["lost all copies"] = runs.Count(run => evidence.LostAllCopies(run)),
            ["lost a write"] = runs.Count(evidence.LostWrites),
            ["lost a quorum"] = runs.Count(evidence.LostQuorum),
            ["had two independent writers"] = runs.Count(run => evidence.Diverged(run)),
            ["ran on a disrupted node"] = runs.Count(run => evidence.WasDisrupted(run)),
            ["lacked memory"] = runs.Count(evidence.LackedMemory),
            ["were restamped"] = runs.Count(run => evidence.Writes.OfRun(run).Any(static write => write.WasRestamped)),
            ["were timed by a wrong clock"] = runs.Count(run => evidence.ClockErrorMsOf(run) > HybridLogicalClock.AcceptAheadMs),
        };
    }
}
