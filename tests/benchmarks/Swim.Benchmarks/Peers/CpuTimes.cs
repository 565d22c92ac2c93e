namespace Swim.Benchmarks.Peers;

/// <summary>CPU times in milliseconds.</summary>
/// <param name="Total">The time of all threads.</param>
/// <param name="State">The time of the nodes' state threads.</param>
/// <param name="Jit">The time of the threads on which the runtime optimizes frequently called methods.</param>
internal readonly record struct CpuTimes(double Total, double State, double Jit)
{
    public static CpuTimes operator +(CpuTimes a, CpuTimes b) => new(a.Total + b.Total, a.State + b.State, a.Jit + b.Jit);

    public static CpuTimes operator -(CpuTimes a, CpuTimes b) => new(a.Total - b.Total, a.State - b.State, a.Jit - b.Jit);

    public static CpuTimes Sum(IEnumerable<CpuTimes> times) => times.Aggregate(default(CpuTimes), static (sum, one) => sum + one);
}
