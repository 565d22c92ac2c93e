using Swim.Core.Membership;

namespace Swim.Simulation.Membership;

/// <summary>
/// A node suspects another that was not heard of for a moment, and then its process is stopped for N protocol periods, as one that swaps or collects garbage: when it
/// goes on the suspicion has run out, and that the other has refuted it meanwhile lies unread. It must not hold its own silence against the others, and it
/// must be alive everywhere soon (an observer that slept killed healthy members in the field).
/// </summary>
internal static class PausedScenario
{
    public static readonly FleetScenario Scenario = new("paused", "a node suspects another that was silent for a moment, and is then stopped for 1, 3, 10, 30 and 60 s: whom it kills on waking", 128, Play);

    private static readonly TimeSpan Most = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private static void Play(FleetRun run, int nodes)
    {
        run.Fleet.StartTogether(nodes);
        run.Pass(TimeSpan.FromSeconds(5));
        run.Measure();
        foreach (var seconds in new[] { 1, 3, 10, 30, 60 })
        {
            var (place, silent) = run.Draw(2, nodes) is [var one, var other] ? (one, other) : default;
            run.Tally.MarkFaulty(place);
            run.Fleet.Links.LoseOut(silent, 1000);
            run.Fleet.RunUntil(() => run.Fleet.Nodes[place].Core!.Members.StateOf(run.Fleet.IdOf(silent)) == MemberState.Suspect, Most, Step);
            run.Fleet.Links.LoseOut(silent, 0);
            run.Fleet.Pause(place, TimeSpan.FromSeconds(seconds));
            run.Pass(TimeSpan.FromSeconds(seconds));
            run.PassUntilTrue(TimeSpan.FromSeconds(60));
            run.Pass(TimeSpan.FromSeconds(10));
        }

        run.CheckNoHealthyRemoved();
    }
}
