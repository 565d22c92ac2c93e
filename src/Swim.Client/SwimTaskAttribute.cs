namespace Swim.Client;

/// <summary>
/// Marks a method as the handler of a task. It may take an input, a <see cref="TaskContext"/> and a <see cref="CancellationToken"/>, in
/// any order. What it returns is the task's output.
/// </summary>
/// <param name="name"><c>pool:task</c>, as workflows name it in <c>tool</c>.</param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class SwimTaskAttribute(string name) : Attribute
{
    /// <summary><c>pool:task</c>.</summary>
    public string Name => name;

    /// <summary>Failures after which the task is FAILED, unless the workflow says otherwise. 1 to 1,000; default 1.</summary>
    public int Attempts { get; set; } = 1;

    /// <summary>
    /// How long an attempt may run, such as <c>2h</c>, unless the workflow says otherwise. At most 7 days; default 30 s.
    /// </summary>
    public string? Timeout { get; set; }

    /// <summary>How long an attempt may go without reporting progress or a checkpoint. Default no limit.</summary>
    public string? HeartbeatTimeout { get; set; }
}
