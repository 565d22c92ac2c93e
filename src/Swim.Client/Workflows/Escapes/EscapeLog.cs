using Microsoft.Extensions.Logging;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows.Escapes;

/// <summary>
/// Defines the warnings about escapes and similar mistakes. An escape is workflow method code that leaves its deterministic scheduler, such
/// as through the thread pool or a system timer.
/// </summary>
internal static partial class EscapeLog
{
    /// <summary>
    /// A task that the method hasn't awaited threw an exception. <see href="docs/guide/workflow-methods.md#await-every-call">Await the
    /// task</see>, or catch the exception inside it.
    /// </summary>
    [LoggerMessage(2110, LogLevel.Warning, "A task in workflow {WorkflowId} threw an exception that the method has not observed. "
        + "Await the task, or catch the exception inside it.")]
    public static partial void UnobservedException(ILogger log, string workflowId, Exception exception);

    /// <summary>
    /// The method starts a system timer in a part of the run that is already recorded. This run continues, but a run that reaches that code
    /// now is blocked. Use <c>WorkflowContext.DelayAsync</c>, and guard the change with <c>Since</c>.
    /// </summary>
    [LoggerMessage(2111, LogLevel.Warning, "Workflow {WorkflowId} started a system timer after {Source}, which every replay restarts. "
        + "Use WorkflowContext.DelayAsync or a step's timeout instead.")]
    public static partial void SystemTimer(ILogger log, string workflowId, SourceLine source);

    /// <summary>
    /// Runtime events are disabled, so Swim may miss <see href="docs/guide/determinism.md">nondeterministic code</see>. Set
    /// <c>EventSourceSupport</c> to <c>true</c> in the project file.
    /// </summary>
    [LoggerMessage(2113, LogLevel.Warning, "Runtime events are unavailable, so workflow code that uses the thread pool or a system timer "
        + "may go unnoticed. Set EventSourceSupport to true in the project file.")]
    public static partial void EventsUnavailable(ILogger log);

    /// <summary>
    /// This version of .NET lacks private members that Swim reads, so the named checks of workflow methods are off. Update the Swim
    /// packages, or use a <see href="docs/operations/systems.md#supported-runtimes">supported runtime</see>. Logged once.
    /// </summary>
    [LoggerMessage(2131, LogLevel.Warning, ".NET {Runtime} lacks private members that Swim reads ({Members}), so these checks of workflow "
        + "methods are off: {Checks}. Update the Swim packages, or use a supported version of .NET.")]
    public static partial void MembersMissing(ILogger log, Version runtime, string members, string checks);

    /// <summary>
    /// Code that the method started ran on another thread. If it raced with a step, the run may have taken the wrong branch. Move I/O and
    /// threads into a handler.
    /// </summary>
    [LoggerMessage(2114, LogLevel.Warning, "Code that workflow {WorkflowId} started ran on another thread after {Source}. "
        + "If it raced a step, the run may have taken the wrong branch. Move I/O and threads into a handler.")]
    public static partial void LateEscape(ILogger log, string workflowId, SourceLine source);

    /// <summary>
    /// The method uses the thread pool in a part of the run that is already recorded. This run continues, but a run that reaches that code
    /// now is blocked. Fix the code, and guard the change with <c>Since</c>.
    /// </summary>
    [LoggerMessage(2115, LogLevel.Warning, "Workflow {WorkflowId} uses the thread pool in decisions that are already stored. "
        + "They stand, but the same code blocks a run that reaches it now. Fix what the analyzer reports, guarded by Since.")]
    public static partial void StoredEscape(ILogger log, string workflowId);
}
