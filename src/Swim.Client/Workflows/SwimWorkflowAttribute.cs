namespace Swim.Client.Workflows;

/// <summary>
/// Marks an asynchronous method as a workflow. It is replayed after a crash, so it must do all that has an effect or can vary through its
/// <see cref="WorkflowContext"/>. The mark may stand on an interface. Manual: docs/guide/workflow-methods.md.
/// </summary>
/// <param name="name">Such as <c>checkout</c>. Its runs are then named <c>workflows:checkout</c>.</param>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SwimWorkflowAttribute(string name) : Attribute
{
    internal const string Prefix = "workflows:";

    // One attempt may have to read and replay the longest journal.
    private const string DecisionTimeout = "10m";

    /// <summary>Gets the name that runs are stored under.</summary>
    public string Name { get; } = name;

    /// <summary>Gets or sets further names whose runs the method continues, such as the one that it had before.</summary>
    public string[] Aliases { get; set; } = [];

    /// <summary>
    /// Gets or sets the version of the method's code, which is 1 by default. Raise it with each change that
    /// <see cref="WorkflowContext.Since"/> guards, and never lower it. Manual: docs/guide/changing-workflows.md.
    /// </summary>
    public int Version { get; set; } = 1;

    internal SwimTaskAttribute ToTask() => new(Prefix + Name)
    {
        Aliases = [.. (Aliases ?? []).Select(static alias => Prefix + alias)],
        Timeout = DecisionTimeout,
        IsWorkflow = true,
        Version = Version,
    };
}
