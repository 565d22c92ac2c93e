using System.Reflection;
using Hangfire.States;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire;

/// <summary>Specifies which methods Hangfire jobs can call, and which queues this process serves.</summary>
public sealed class HangfireJobsOptions
{
    private const int WorkersMax = 10_000;

    internal HangfireJobsOptions()
    {
    }

    /// <summary>Gets or sets a value indicating whether calls inside a <c>TransactionScope</c> take effect immediately.</summary>
    /// <remarks>
    /// By default, such a call is saved in the outbox, or throws if there is none. Set this property only if your previous storage didn't
    /// take part in transactions either.
    /// </remarks>
    public bool IgnoreTransactions { get; set; }

    /// <summary>Gets or sets the <c>DbContext</c> type whose outbox is used. Set it if you call <c>AddOutbox</c> for several.</summary>
    public Type? OutboxContext { get; set; }

    /// <summary>Gets or sets a value indicating whether the timeout of <c>[DisableConcurrentExecution]</c> is ignored.</summary>
    /// <remarks>The process that holds a lock times out the jobs that wait for it, so set this property in every process.</remarks>
    public bool IgnoreLockTimeouts { get; set; }

    /// <summary>Gets or sets a value indicating whether a job runs only where a majority of the nodes that store it agree.</summary>
    /// <remarks>
    /// By default, both sides of a network partition keep running jobs, so a job can run twice. With this setting, the smaller side waits.
    /// Use at least three nodes with persistent disks, because with two, jobs wait whenever either is down. The setting is stored with
    /// each new job and recurring job, so set it in every process.
    /// </remarks>
    public bool NeedsMajority { get; set; }

    internal HashSet<string> TrustedFilters { get; } = [];

    internal HashSet<Assembly> Assemblies { get; } = [];

    internal HashSet<Type> Types { get; } = [];

    internal List<ServerSetup> Servers { get; } = [];

    /// <summary>Allows jobs to call the public methods, and to pass the types, of the assembly that contains a type.</summary>
    /// <typeparam name="T">Any type in the assembly, such as <c>Program</c>.</typeparam>
    /// <returns>The same options, so that you can chain calls.</returns>
    public HangfireJobsOptions Allow<T>() => Allow(typeof(T).Assembly);

    /// <summary>Allows jobs to call the public methods, and to pass the types, of an assembly.</summary>
    /// <param name="assembly">One of your application's assemblies.</param>
    /// <returns>The same options, so that you can chain calls.</returns>
    public HangfireJobsOptions Allow(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        Assemblies.Add(assembly);
        return this;
    }

    /// <summary>Allows a single type, without the rest of its assembly. Use this method for types of .NET or a library.</summary>
    /// <param name="type">The type, or a generic type definition.</param>
    /// <returns>The same options, so that you can chain calls.</returns>
    public HangfireJobsOptions AllowType(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        Types.Add(type);
        return this;
    }

    /// <summary>Declares that a filter elects no custom state, and keeps no locks or data of its own in Hangfire's storage.</summary>
    /// <remarks>
    /// A dry run then doesn't name the filter, and Swim doesn't ask you to keep the storage for it. Filters run either way. Pass
    /// <c>Hangfire.Tags</c> to let a process start with that extension, although the extension can't create jobs on Swim.
    /// </remarks>
    /// <param name="name">The class name of a filter or a filter provider, with or without its namespace.</param>
    /// <returns>The same options, so that you can chain calls.</returns>
    public HangfireJobsOptions TrustFilter(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        TrustedFilters.Add(name);
        return this;
    }

    /// <summary>Runs the jobs of the <c>default</c> queue, with five workers per CPU core and at most 20.</summary>
    /// <returns>The same options, so that you can chain calls.</returns>
    public HangfireJobsOptions Serve() => Serve(Math.Min(5 * Environment.ProcessorCount, 20));

    /// <summary>Runs jobs in this process. Call this method once for each <c>AddHangfireServer</c> call that it replaces.</summary>
    /// <param name="workers">The number of jobs that run at the same time, from 1 to 10,000.</param>
    /// <param name="queues">The queues that share these workers. If you pass none, the queue is <c>default</c>.</param>
    /// <returns>The same options, so that you can chain calls.</returns>
    /// <exception cref="ArgumentException">The number of workers is out of range, or a queue name is invalid.</exception>
    public HangfireJobsOptions Serve(int workers, params string[] queues)
    {
        ArgumentNullException.ThrowIfNull(queues);
        ArgumentOutOfRangeException.ThrowIfLessThan(workers, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(workers, WorkersMax - Servers.Sum(static server => server.Workers));
        foreach (var queue in queues) Tools.CheckQueue(queue);
        Servers.Add(new ServerSetup(workers, queues.Length > 0 ? [.. queues.Distinct()] : [EnqueuedState.DefaultQueue]));
        return this;
    }
}

/// <summary>The workers and queues of one <c>Serve</c> call, which corresponds to one Hangfire server.</summary>
internal sealed record ServerSetup(int Workers, IReadOnlyList<string> Queues);
