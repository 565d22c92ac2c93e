using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Swim.Client.Flows;
using Swim.Client.Workflows.Calls;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <summary>Lets a workflow method send signals and requests to another workflow or entity in its namespace.</summary>
/// <remarks>
/// <para>
/// To get a reference, call <see cref="WorkflowContext.Entity"/>, <see cref="WorkflowContext.Workflow"/> or
/// <see cref="WorkflowContext.WorkflowWithKey"/>. Use it only in the run that created it.
/// </para>
/// <para>
/// Each message is a step that takes effect exactly once, and uses no slot while it waits. The messages of one run reach a recipient in
/// order. A message is delivered even if its step is cancelled or the run finishes first. See docs/guide/workflow-messages.md.
/// </para>
/// </remarks>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public sealed class WorkflowReference
{
    private readonly WorkflowInstance _run;
    private readonly Recipient _recipient;

    internal WorkflowReference(WorkflowInstance run, Recipient recipient) => (_run, _recipient) = (run, recipient);

    /// <summary>Sends a signal as a step.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="event">The signal to send.</param>
    /// <param name="payload">The payload, which can have up to 32 KiB of JSON.</param>
    /// <param name="options">The step's options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that stops waiting for the step. It doesn't withdraw the signal.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes when the recipient has stored the signal.</returns>
    /// <exception cref="StepFailedException">
    /// The recipient is invalid, doesn't exist or has finished, or the payload is too large.
    /// </exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    public Task SignalAsync<T>(
        SwimEvent<T> @event, T payload, SendStepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(@event);
        return _run.Steps.Send<NoResult>(
            () => _run.Messages.Signal(_recipient, @event.Name, payload, typeof(T), isRequest: false), options, new(file, line), cancel);
    }

    /// <summary>Sends a request as a step, and waits for the reply.</summary>
    /// <typeparam name="TPayload">The type of the request's payload.</typeparam>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="request">The request to send.</param>
    /// <param name="payload">The payload, which can have up to 32 KiB of JSON.</param>
    /// <param name="options">The step's options, such as a deadline, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that stops waiting for the reply. It doesn't withdraw the request.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task whose result is the reply.</returns>
    /// <exception cref="StepFailedException">
    /// The recipient replied with an error, is invalid, doesn't exist or has finished, the payload is too large, or the deadline has
    /// passed.
    /// </exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    public Task<TReply> AskAsync<TPayload, TReply>(
        SwimRequest<TPayload, TReply> request, TPayload payload, SendStepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _run.Steps.Send<TReply>(
            () => _run.Messages.Signal(_recipient, request.Name, payload, typeof(TPayload), isRequest: true), options, new(file, line),
            cancel);
    }

    /// <summary>Sends a request that has no payload as a step, and waits for the reply.</summary>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="request">The request to send.</param>
    /// <param name="options">The step's options, such as a deadline, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that stops waiting for the reply. It doesn't withdraw the request.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task whose result is the reply.</returns>
    /// <exception cref="StepFailedException">
    /// The recipient replied with an error, is invalid, doesn't exist or has finished, or the deadline has passed.
    /// </exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    public Task<TReply> AskAsync<TReply>(
        SwimRequest<TReply> request, SendStepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _run.Steps.Send<TReply>(
            () => _run.Messages.Signal(_recipient, request.Name, null, typeof(object), isRequest: true), options, new(file, line), cancel);
    }

    /// <summary>Returns the recipient's job key or ID.</summary>
    /// <returns>The key or the ID with which the reference was created.</returns>
    public override string ToString() => _recipient.Name;
}
