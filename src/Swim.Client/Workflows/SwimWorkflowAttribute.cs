namespace Swim.Client.Workflows;

/// <summary>Marks an asynchronous method as a workflow method, which continues after crashes and deployments.</summary>
/// <param name="name">The workflow's name. Runs of a workflow named <c>checkout</c> are stored as <c>workflows:checkout</c>.</param>
/// <remarks>
/// <para>
/// Swim resumes a run by replaying the method with the stored results of its steps, so the method must be deterministic. Put I/O in
/// handlers, and use <see cref="WorkflowContext"/> to call them, read the time and create IDs.
/// </para>
/// <para>
/// Register the class with <c>AddWorkflows</c>, and enqueue the method like a job. You can also apply this attribute to an interface
/// method. See docs/guide/workflow-methods.md.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddSwimNode().AddWorkflows&lt;Trial&gt;();
///
/// public class Trial(WorkflowContext wf)
/// {
///     [SwimWorkflow("trial")]
///     public async Task RunAsync(int userId)
///     {
///         await wf.DelayAsync(TimeSpan.FromDays(14));
///         await wf.CallAsync("accounts:end-trial", new { userId });
///     }
/// }
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SwimWorkflowAttribute(string name) : Attribute
{
    internal const string Prefix = "workflows:";

    // The timeout of one attempt of the method. It is long, because an attempt may have to read and replay the largest possible journal.
    private const string DecisionTimeout = "10m";

    /// <summary>Gets the workflow's name, without the <c>workflows:</c> prefix.</summary>
    public string Name { get; } = name;

    /// <summary>Gets or sets additional workflow names that this method handles. The list is empty by default.</summary>
    /// <remarks>When you rename a workflow, add its previous name here so that existing runs can continue.</remarks>
    public string[] Aliases { get; set; } = [];

    /// <summary>Gets or sets the version of the method's code. The default is 1.</summary>
    /// <remarks>
    /// Increase the version for each change that you guard with <see cref="WorkflowContext.Since"/>. Never decrease it. See
    /// docs/guide/changing-workflows.md.
    /// </remarks>
    public int Version { get; set; } = 1;

    /// <summary>
    /// Gets or sets a value indicating whether each request and signal that the method handles is a separate piece of work. The default
    /// is <see langword="true"/>.
    /// </summary>
    /// <remarks>
    /// If this is <see langword="false"/>, the steps of handlers belong to the run. They have the run's headers, and are compensated only
    /// with the run. Any exception in a signal's handler is thrown from <c>WaitUntilAsync</c>. An unexpected exception in a request's
    /// handler blocks the run, which keeps the request until you deploy a fix. An open run keeps the rule for signals that applied when it
    /// registered its first signal handler, and a run that started before version 0.8 never isolates them. See docs/guide/entities.md.
    /// </remarks>
    public bool IsolateRequests { get; set; } = true;

    /// <summary>
    /// Gets or sets the handlers that the method's steps may use even if the token that submitted the run has no grant for them, such as
    /// <c>"bank:charge depot:*"</c>. By default, a step needs the submitter's grant.
    /// </summary>
    /// <remarks>
    /// Grants apply only with TLS. The list can't contain <c>shell:exec</c>, <c>http:private</c>, secrets or Hangfire pools. If an override
    /// and its base method or interface both set a list, the override's list applies. See docs/guide/workflow-methods.md.
    /// </remarks>
    public string? Grants { get; set; }

    internal SwimTaskAttribute ToTask() => new(Prefix + Name)
    {
        Aliases = [.. (Aliases ?? []).Select(static alias => Prefix + alias)],
        Timeout = DecisionTimeout,
        IsWorkflow = true,
        Version = Version,
        KeepsRequestsInRun = !IsolateRequests,
        Grants = Grants,
    };
}
