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
    public string Name => name;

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

    /// <summary>False while <see cref="Attempts"/> is its default.</summary>
    internal bool HasAttempts { get; private set; }

    internal bool HasSettings => HasAttempts || Timeout is not null || HeartbeatTimeout is not null || RetryInvalidArguments;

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
    };
}
