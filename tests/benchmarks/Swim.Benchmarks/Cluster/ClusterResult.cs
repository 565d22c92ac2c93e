namespace Swim.Benchmarks.Cluster;

/// <summary>The rounds of one workload on one cluster.</summary>
/// <param name="Workload">The workload's name.</param>
/// <param name="Size">The number of nodes.</param>
/// <param name="Version">The name of the build.</param>
/// <param name="IsWarm">False if the warm-up reached its time limit.</param>
internal sealed record ClusterResult(string Workload, int Size, string Version, bool IsWarm)
{
    public List<Sample> Samples { get; } = [];

    /// <summary>The median latency of each round with one caller.</summary>
    public List<double> LatenciesMs { get; } = [];

    /// <summary>Returns the median, over the rounds, of an amount divided by the round's number of jobs.</summary>
    public double PerJob(Func<Sample, double> amount) => Median(sample => amount(sample) / sample.Round.Count);

    public double Median(Func<Sample, double> figure) => Peers.Engine.MedianOf(Samples.Select(figure));
}
