using System.Diagnostics.CodeAnalysis;

namespace Swim.Client;

/// <summary>Marks a method as a handler that jobs and workflow steps can call.</summary>
/// <remarks>
/// <para>
/// A handler takes its input as individual parameters or as one record. It can also take a <see cref="TaskContext"/> and a
/// <see cref="CancellationToken"/>, in any position. Its return value becomes the task's output. Register the class with
/// <see cref="SwimBuilder.AddTasks{T}()"/>.
/// </para>
/// <para>
/// A handler can run more than once for the same job, for example after a crash, so make it idempotent. See docs/guide/handlers.md.
/// </para>
/// </remarks>
/// <param name="name">
/// The handler name in the form <c>pool:task</c>, such as <c>mail:welcome</c>. Each part has 1 to 64 letters, digits, underscores, hyphens
/// or periods. The pools <c>builtin</c>, <c>shell</c>, <c>http</c> and <c>flow</c> are reserved.
/// </param>
/// <example>
/// <code>
/// public class CacheWarmer(HttpClient http)
/// {
///     [SwimTask("cache:warm", Attempts = 5, Timeout = "1m")]
///     public async Task WarmAsync(string url, CancellationToken cancel) => await http.GetStringAsync(url, cancel);
/// }
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class SwimTaskAttribute(string name) : Attribute
{
    /// <summary>Gets the handler name, in the form <c>pool:task</c>. A YAML workflow uses this name as a task's <c>tool</c>.</summary>
    public string Name { get; } = name;

    /// <summary>Gets or sets additional names for the handler. The default is an empty array.</summary>
    /// <remarks>
    /// When you rename a handler, add its previous name here so that stored jobs still run. New jobs use <see cref="Name"/>.
    /// </remarks>
    [SuppressMessage("Performance", "CA1819", Justification = "An attribute can have no other kind of list.")]
    public string[] Aliases { get; set; } = [];

    /// <summary>
    /// Gets or sets the maximum number of attempts, including the first, from 1 to 1,000. A job or workflow can override this value.
    /// </summary>
    /// <remarks>
    /// If you don't set this property, jobs and steps of workflow methods get 15 attempts, recurring jobs get 8, and steps of typed flows
    /// and YAML workflows get 1. An attempt that is interrupted by a crash or a graceful shutdown doesn't count toward the limit. See
    /// docs/guide/retries.md.
    /// </remarks>
    public int Attempts { get; set => (field, HasAttempts) = (value, true); } = 1;

    /// <summary>
    /// Gets or sets the time limit for each attempt, from <c>1ms</c> to <c>7d</c>, such as <c>1h30m</c>. A job or workflow can override
    /// this value.
    /// </summary>
    /// <remarks>
    /// The default is 30 minutes for jobs and steps of workflow methods, and 30 seconds for steps of typed flows and YAML workflows.
    /// </remarks>
    public string? Timeout { get; set; }

    /// <summary>
    /// Gets or sets how long an attempt can run without a heartbeat, from <c>1ms</c> to <c>7d</c>. By default, there is no limit.
    /// </summary>
    /// <remarks>
    /// Each call to <see cref="TaskContext.ReportProgress"/>, <see cref="TaskContext.Checkpoint{T}"/> or
    /// <see cref="TaskContext.ExtendDeadline"/> is a heartbeat. An attempt that exceeds the limit fails with <c>HEARTBEAT_TIMEOUT</c>.
    /// </remarks>
    public string? HeartbeatTimeout { get; set; }

    /// <summary>
    /// Gets or sets the maximum number of concurrent attempts of this handler across the cluster, from 1 to 100,000. The default is 0,
    /// which means no limit.
    /// </summary>
    /// <remarks>
    /// The limit is shared by the jobs, recurring jobs and workflow steps in a namespace that call the handler through a lambda. The limit
    /// is not a distributed lock: it can be exceeded, for example during a network partition. See docs/guide/concurrency.md.
    /// </remarks>
    public int Concurrency { get; set; }

    /// <summary>
    /// Gets or sets the name of a parameter whose values each get a separate <see cref="Concurrency"/> limit. By default, all calls share
    /// one limit.
    /// </summary>
    /// <remarks>
    /// If the handler takes a single record, you can name one of its properties. To use a header, write <c>header:tenant</c>. The value
    /// counts as the handler receives it, so an omitted argument counts as its default. Changes that your own converter or constructor
    /// makes don't count. Calls in which the value is <see langword="null"/> share one limit.
    /// </remarks>
    public string? ConcurrencyBy { get; set; }

    /// <summary>
    /// Gets or sets how many attempts can start in a period across the cluster, such as <c>100/min</c> or <c>5/10s</c>. By default, there
    /// is no limit.
    /// </summary>
    /// <remarks>The count is from 1 to 100,000, and includes retries. The period is a whole number of seconds, up to one day.</remarks>
    public string? Rate { get; set; }

    /// <summary>Gets or sets a parameter, property or header whose values each get a separate <see cref="Rate"/> limit.</summary>
    /// <remarks>The syntax is that of <see cref="ConcurrencyBy"/>.</remarks>
    public string? RateBy { get; set; }

    /// <summary>
    /// Gets or sets a name under which handlers share their <see cref="Concurrency"/> and <see cref="Rate"/> limits. By default, each
    /// handler has its own.
    /// </summary>
    /// <remarks>Give its handlers the same limits. The name has 1 to 64 letters, digits, underscores, hyphens or periods.</remarks>
    public string? LimitGroup { get; set; }

    /// <summary>
    /// Gets or sets a parameter, property or header, such as a tenant's ID, whose values take turns when jobs of one priority are queued.
    /// </summary>
    /// <remarks>The syntax is that of <see cref="ConcurrencyBy"/>.</remarks>
    public string? FairnessBy { get; set; }

    /// <summary>
    /// Gets or sets the name of a circuit breaker, which holds back attempts while a dependency keeps failing. By default, there is none.
    /// </summary>
    /// <remarks>Handlers that use the same name and settings share the breaker. See docs/guide/circuit-breakers.md.</remarks>
    public string? CircuitBreaker { get; set; }

    /// <summary>Gets or sets how many consecutive failures open the <see cref="CircuitBreaker"/>, up to 10,000.</summary>
    /// <remarks>The default value, 0, selects five failures.</remarks>
    public int BreakAfter { get; set; }

    /// <summary>Gets or sets how long the <see cref="CircuitBreaker"/> stays open, from <c>1ms</c> to <c>1d</c>.</summary>
    /// <remarks>The default is 30 seconds.</remarks>
    public string? BreakFor { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether a job runs only while a majority of the nodes that store it are reachable. The default is
    /// <see langword="false"/>.
    /// </summary>
    /// <remarks>This property applies to jobs and recurring jobs. A step follows the rules of its workflow.</remarks>
    public bool NeedsMajority { get; set; }

    /// <summary>
    /// Gets the index of the input that <see cref="ConcurrencyBy"/> names in the attribute's method, or null if it names none.
    /// </summary>
    internal int? LimitInput { get; init; }

    /// <summary>Gets the index of the input that <see cref="RateBy"/> names, or null.</summary>
    internal int? RateInput { get; init; }

    /// <summary>Gets the index of the input that <see cref="FairnessBy"/> names, or null.</summary>
    internal int? FairnessInput { get; init; }

    /// <summary>Gets the prefix of the handler's limit keys. A call through an alias keeps the prefix, and so shares the limit.</summary>
    internal string LimitName { get => LimitGroup is null ? field : $"swim-group:{LimitGroup}"; private init; } = name;

    /// <summary>Gets whether this object was created from a <see cref="Workflows.SwimWorkflowAttribute"/>.</summary>
    internal bool IsWorkflow { get; init; }

    /// <summary>Gets the version of a workflow method, or 0 for a handler.</summary>
    internal int Version { get; init; }

    /// <summary>Gets whether a workflow method has turned off <see cref="Workflows.SwimWorkflowAttribute.IsolateRequests"/>.</summary>
    internal bool KeepsRequestsInRun { get; init; }

    /// <inheritdoc cref="Workflows.SwimWorkflowAttribute.Grants"/>
    internal string? Grants { get; init; }

    internal bool HasLimit => Concurrency != 0 || ConcurrencyBy is not null;

    internal bool HasRate => Rate is not null || RateBy is not null;

    internal bool HasBreaker => CircuitBreaker is not null || BreakAfter != 0 || BreakFor is not null;

    /// <summary>Gets whether anything other than a concurrency limit decides when the handler's jobs start.</summary>
    internal bool HasStartRules => HasRate || HasBreaker || FairnessBy is not null || NeedsMajority;

    /// <summary>Gets whether <see cref="Attempts"/> was set explicitly.</summary>
    internal bool HasAttempts { get; private set; }

    internal bool HasSettings => HasAttempts || Timeout is not null || HeartbeatTimeout is not null || HasLimit
        || HasStartRules || LimitGroup is not null;

    /// <summary>Gets the name, followed by the aliases.</summary>
    internal IEnumerable<string> Names => (Aliases ?? []).Prepend(Name).Distinct();

    /// <summary>Returns a copy with the same settings under another name. All other names become aliases.</summary>
    internal SwimTaskAttribute Renamed(string newName, IEnumerable<string> moreNames) => new(newName)
    {
        Aliases = [.. Names.Concat(moreNames).Except([newName])],
        Attempts = Attempts,
        HasAttempts = HasAttempts,
        Timeout = Timeout,
        HeartbeatTimeout = HeartbeatTimeout,
        Concurrency = Concurrency,
        ConcurrencyBy = ConcurrencyBy,
        LimitInput = LimitInput,
        LimitName = LimitName,
        LimitGroup = LimitGroup,
        Rate = Rate,
        RateBy = RateBy,
        RateInput = RateInput,
        FairnessBy = FairnessBy,
        FairnessInput = FairnessInput,
        CircuitBreaker = CircuitBreaker,
        BreakAfter = BreakAfter,
        BreakFor = BreakFor,
        NeedsMajority = NeedsMajority,
        IsWorkflow = IsWorkflow,
        Version = Version,
        KeepsRequestsInRun = KeepsRequestsInRun,
        Grants = Grants,
    };
}
