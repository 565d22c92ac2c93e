using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Everything;

/// <summary>
/// The features and settings of one run. Each feature has random numbers of its own, so leaving one out changes little of the others.
/// </summary>
internal sealed class Recipe
{
    // This is still so short that the collector comes round to the children of what was deleted.
    private static readonly ForgettingOptions LongerThanRun =
        new() { Retention = TimeSpan.FromSeconds(600), Grace = TimeSpan.FromSeconds(280), HintTtl = TimeSpan.FromSeconds(200) };

    private readonly ulong _seed;
    private readonly SortedSet<Feature> _features;

    public Recipe(ulong seed, int nodes, IEnumerable<Feature> without)
    {
        _seed = seed;
        Nodes = nodes;
        _features = [.. Enum.GetValues<Feature>().Except(without).Where(feature => Draw($"has {feature}").Chance(PerMille(feature)))];
        int[] otherReplicas = [1, 2, ReplicaSettings.AllMembers];
        Replicas = Has(Feature.OtherReplicas) ? otherReplicas[Draw("replicas").Next(otherReplicas.Length)] : 3;
        HealAt = TimeSpan.FromSeconds(Draw("has ShortRetention").Chance(PerMille(Feature.ShortRetention)) ? 90 : 40);

        // Pods come and go by their platform, and refuse majority workflows.
        if (Has(Feature.Ephemeral)) _features.ExceptWith([Feature.Majority, Feature.Leave, Feature.Remove]);
        else _features.Remove(Feature.Discovery);
        if (nodes == 1) _features.Remove(Feature.Leave);
        // Each of two clusters has its own voters and keys, and may have a single copy.
        if (nodes == 1 || LosesDisk || _features.Overlaps([Feature.Ephemeral, Feature.Majority, Feature.Leave]))
            _features.Remove(Feature.SeparateStart);
        if (Has(Feature.SeparateStart)) _features.ExceptWith([Feature.Keys, Feature.ReusableKeys, Feature.Methods, Feature.Entities]);
        if (Has(Feature.SeparateStart)) _features.Remove(Feature.Messages);

        // A frame that has outlived its workflow is like an old copy of a directory, which must not return during a join.
        if (Has(Feature.SeparateStart) && Has(Feature.ShortRetention)) _features.Remove(Feature.LateFrames);
        // One disk may be lost where there is a second copy.
        if (Math.Min(nodes, Replicas) == 1) _features.ExceptWith([Feature.DiskLoss, Feature.Remove]);
        if (Has(Feature.Remove)) _features.Remove(Feature.DiskLoss);
        // The oracle of these schedules knows no large steps of a clock, no lost change and no refused tick.
        if (_features.Overlaps([Feature.ClockStep, Feature.ClockCorrection, Feature.DiskLoss, Feature.Remove, Feature.Ephemeral,
            Feature.SmallMemory, Feature.ShortDisk, Feature.SeparateStart]))
            _features.Remove(Feature.ScheduleEdits);
        if ((nodes < 3 && LosesDisk) || MayLeave == 0) _features.Remove(Feature.Leave);

        // Each task that shares its worker with the killer needs a trial, and many would take ten minutes.
        if (_features.Overlaps([Feature.Workers, Feature.StubbornHandlers])) _features.Remove(Feature.Killer);

        // In a node's process, the killer would end the nodes themselves, beyond the faults that were planned.
        if (Has(Feature.Killer)) _features.Remove(Feature.InProcessWorkers);
        if (!IsLone) _features.ExceptWith([Feature.CutLog, Feature.UnreadableHistory]);
        if (!Has(Feature.History) || Has(Feature.ScheduleEdits)) _features.Remove(Feature.UnreadableHistory);
    }

    public IReadOnlyCollection<Feature> Features => _features;

    public int Nodes { get; }

    public int Replicas { get; }

    public TimeSpan HealAt { get; }

    /// <summary>True if one machine has the only copy of everything throughout the run.</summary>
    public bool IsLone => Nodes == 1 && !Has(Feature.Ephemeral);

    public bool LosesDisk => Has(Feature.Remove) || Has(Feature.DiskLoss);

    /// <summary>How many members may leave. A majority workflow cannot continue once all of its voters are gone.</summary>
    public int MayLeave => Has(Feature.Majority) ? Math.Min(Nodes, Replicas) - (Has(Feature.Remove) ? 2 : 1) : Nodes;

    /// <summary>The machines for one rollout of pods, and for one pod that is lost.</summary>
    public int Spares => Has(Feature.Ephemeral) ? Nodes + 1 : 0;

    public int Workers => Has(Feature.Workers) || Has(Feature.StubbornHandlers) ? 2 : Has(Feature.Killer) ? 1 : 0;

    /// <summary>A task starts only if a quarter of this has room for the largest result, so it cannot be much less.</summary>
    public long MemoryBytes => Has(Feature.SmallMemory) ? 14 << 20 : MemoryShares.Unbounded;

    /// <summary>The grace has to be longer than the usual faults delay a message or set a clock off.</summary>
    public ForgettingOptions Forgetting => Has(Feature.ShortRetention)
        ? ForgetScenario.Options with
        {
            Retention = TimeSpan.FromSeconds(41 + Draw("retention").Next(15)),
            FailedRetention = Has(Feature.FailedRetention) ? TimeSpan.FromSeconds(70) : null,
        }
        : Has(Feature.Delete) || Has(Feature.Retry) ? LongerThanRun
        : new ForgettingOptions();

    public SealingOptions? Sealing => Has(Feature.History) ? SealedScenarios.DrawOptions(Draw("history"))
        : Has(Feature.SmallMemory) ? new SealingOptions()
        : null;

    public bool Has(Feature feature) => _features.Contains(feature);

    public Prng Draw(string purpose) => new(StableHash.Of(purpose, _seed));

    // What excuses much or takes long is rarer.
    private static int PerMille(Feature feature) => feature switch
    {
        Feature.FaultMix or Feature.Discovery => 650,
        Feature.ShortRetention or Feature.History or Feature.Keys or Feature.Delete or Feature.Methods => 500,
        Feature.SmallMemory or Feature.BrokenLinks or Feature.SlowLinks => 250,
        Feature.Ephemeral or Feature.Remove or Feature.ClockStep or Feature.ClockCorrection or Feature.SlowLoop => 150,
        Feature.Backup or Feature.ShortDisk => 80,
        Feature.Leave or Feature.Centre or Feature.Weights or Feature.DiskLoss or Feature.LongOutage or Feature.LateFrames => 200,
        Feature.SeparateStart or Feature.Killer or Feature.CutLog or Feature.HungDisk or Feature.Isolation => 200,
        _ => 350,
    };
}
