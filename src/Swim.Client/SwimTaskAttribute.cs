using System.Diagnostics.CodeAnalysis;

namespace Swim.Client;

/// <summary>
/// Marks a method as the handler of a task. It may take one record or plain parameters, a <see cref="TaskContext"/> and a
/// <see cref="CancellationToken"/>, in any order. What it returns is the task's output.
/// </summary>
/// <param name="name"><c>pool:task</c>, as workflows name it in <c>tool</c>.</param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class SwimTaskAttribute(string name) : Attribute
{
    /// <summary><c>pool:task</c>.</summary>
    public string Name { get; } = name;

    /// <summary>Further names that the handler serves, such as the one that it had before. New work uses <see cref="Name"/>.</summary>
    [SuppressMessage("Performance", "CA1819", Justification = "An attribute can have no other kind of list.")]
    public string[] Aliases { get; set; } = [];

    /// <summary>
    /// Failures after which the task is FAILED, unless the workflow says otherwise. 1 to 1,000; default 1, and 15 for a job.
    /// </summary>
    public int Attempts { get; set => (field, HasAttempts) = (value, true); } = 1;

    /// <summary>
    /// How long an attempt may run, such as <c>2h</c>, unless the workflow says otherwise. At most 7 days; default 30 s, and 30 minutes
    /// for a job.
    /// </summary>
    public string? Timeout { get; set; }

    /// <summary>How long an attempt may go without reporting progress or a checkpoint. Default no limit.</summary>
    public string? HeartbeatTimeout { get; set; }

    /// <summary>
    /// True: arguments that do not fit fail only the attempt, so that another version of the application can take the next one. Default
    /// false; jobs always do that.
    /// </summary>
    public bool RetryInvalidArguments { get; set; }

    /// <summary>
    /// Gets or sets how many attempts of this handler may run at once in a namespace of the cluster, from 1 to 100,000. It applies to jobs,
    /// schedules and steps that name the handler in a lambda. The default, 0, means no limit.
    /// </summary>
    public int Concurrency { get; set; }

    /// <summary>
    /// Gets or sets the name of a parameter, or of a property of the handler's only record. Each of its values then has its own limit of
    /// <see cref="Concurrency"/>. Null and absent values share one limit.
    /// </summary>
    public string? ConcurrencyBy { get; set; }

    /// <summary>
    /// Gets or sets whether a method of a class inherits the attempts, timeouts and <see cref="RetryInvalidArguments"/> that it doesn't set
    /// from its interface's attribute. The default is true, with a warning at startup unless you set it explicitly. Concurrency limits are
    /// always inherited, and a job that is enqueued through the interface always uses both attributes.
    /// </summary>
    public bool InheritInterfaceSettings { get => ExplicitInheritance ?? true; set => ExplicitInheritance = value; }

    /// <summary>Null while <see cref="InheritInterfaceSettings"/> has its default.</summary>
    internal bool? ExplicitInheritance { get; private set; }

    /// <summary>The index of the input that <see cref="ConcurrencyBy"/> names in the marked method; null if it names none.</summary>
    internal int? LimitInput { get; init; }

    /// <summary>What the keys of its limit begin with. A call under an alias keeps it, and so shares the limit.</summary>
    internal string LimitName { get; private init; } = name;

    /// <summary>True where it stands for a <see cref="Workflows.SwimWorkflowAttribute"/>.</summary>
    internal bool IsWorkflow { get; init; }

    /// <summary>The version of a workflow method. It is 0 for a handler.</summary>
    internal int Version { get; init; }

    internal bool HasLimit => Concurrency != 0 || ConcurrencyBy is not null;

    /// <summary>False while <see cref="Attempts"/> is its default.</summary>
    internal bool HasAttempts { get; private set; }

    internal bool HasSettings => HasAttempts || Timeout is not null || HeartbeatTimeout is not null || RetryInvalidArguments || HasLimit;

    /// <summary>The name, and then the aliases.</summary>
    internal IEnumerable<string> Names => (Aliases ?? []).Prepend(Name).Distinct();

    /// <summary>Gives the same settings under another name. All other names become aliases.</summary>
    internal SwimTaskAttribute Renamed(string newName, IEnumerable<string> moreNames) => new(newName)
    {
        Aliases = [.. Names.Concat(moreNames).Except([newName])],
        Attempts = Attempts,
        HasAttempts = HasAttempts,
        Timeout = Timeout,
        HeartbeatTimeout = HeartbeatTimeout,
        RetryInvalidArguments = RetryInvalidArguments,
        Concurrency = Concurrency,
        ConcurrencyBy = ConcurrencyBy,
        LimitInput = LimitInput,
        LimitName = LimitName,
        IsWorkflow = IsWorkflow,
        Version = Version,
    };
}
