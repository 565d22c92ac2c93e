namespace Swim.Benchmarks.Cluster;

/// <summary>Where the callers of a workload run.</summary>
internal enum Callers
{
    OnAllNodes,
    OnOneNode,
    InClientProcess,
}

/// <summary>A workload of the cluster benchmark.</summary>
/// <param name="Name">The name on the command line and in the results.</param>
/// <param name="Work">The name by which <c>tests/benchmarks/Swim.Load</c> knows what each caller does.</param>
/// <param name="Callers">Where the callers run.</param>
internal sealed record Workload(string Name, string Work, Callers Callers)
{
    /// <summary>
    /// All workloads, in the order in which they run on a cluster. Methods come last, because they turn on escape tracking, which would
    /// add to the cost of later jobs.
    /// </summary>
    public static IReadOnlyList<Workload> All { get; } =
    [
        new("jobs", "call", Callers.OnAllNodes),
        new("keyed", "idempotent", Callers.OnAllNodes),
        new("grpc", "call", Callers.InClientProcess),
        new("one-node", "call", Callers.OnOneNode),
        new("methods", "method/sequential/5", Callers.OnAllNodes),
    ];
}
