using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Everything;

namespace Swim.Simulation.Workloads;

/// <summary>An operator who runs <c>swim level raise</c> about once a second, until the cluster is at the given level.</summary>
internal static class LevelOperator
{
    /// <summary>Starts after the delay, and asks only while <paramref name="mayRaise"/> is true.</summary>
    public static void Start(Simulator cluster, TimeSpan delay, Func<bool> mayRaise, int level = ClusterVersion.Trial)
    {
        var (caller, isRaised) = (new Caller(cluster, "level"), false);
        caller.After(delay, () => caller.Repeat(TimeSpan.FromSeconds(1), () =>
        {
            if (isRaised) return false;
            if (!mayRaise()) return !cluster.IsHealed;
            caller.Ask(new RaiseLevelCommand(level), reply => isRaised |= reply is LevelAccepted);
            return true;
        }));
    }
}
