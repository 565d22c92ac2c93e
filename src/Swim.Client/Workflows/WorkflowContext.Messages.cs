using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Swim.Client.Jobs;
using Swim.Client.Workflows.Calls;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <content>Contains the members that signal, ask and start other workflows.</content>
public sealed partial class WorkflowContext
{
    /// <summary>Returns a reference to an entity, which the first message starts. This method starts no step.</summary>
    /// <typeparam name="TWorkflow">The class or interface that declares the entity's workflow method.</typeparam>
    /// <param name="key">The entity's job key.</param>
    /// <param name="start">A lambda that calls the workflow method with its initial state. It is used only if the key is free.</param>
    /// <param name="options">The options of the entity's first run, such as its labels. They can't name another namespace.</param>
    /// <returns>A reference through which this run can send signals and requests.</returns>
    /// <example>
    /// <code>
    /// var account = wf.Entity("account-7", (Account a) => a.RunAsync(0));
    /// await account.SignalAsync(Account.Deposit, 50m);
    /// </code>
    /// </example>
    public WorkflowReference Entity<TWorkflow>(string key, Expression<Func<TWorkflow, Task>> start, JobOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(start);
        return new WorkflowReference(_run, new Recipient(key, IsKey: true) { Start = start, Options = options });
    }

    /// <summary>Returns a reference to the workflow with an ID. This method starts no step.</summary>
    /// <param name="id">The ID of any run of the workflow. Messages go to its newest run.</param>
    /// <returns>A reference through which this run can send signals and requests.</returns>
    public WorkflowReference Workflow(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return new WorkflowReference(_run, new Recipient(id, IsKey: false));
    }

    /// <summary>Returns a reference to the workflow with a job key, without ever starting it. This method starts no step.</summary>
    /// <param name="key">The workflow's job key. It is looked up for each message.</param>
    /// <returns>A reference through which this run can send signals and requests.</returns>
    public WorkflowReference WorkflowWithKey(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new WorkflowReference(_run, new Recipient(key, IsKey: true));
    }

    /// <summary>Enqueues a job or a workflow method that is independent of this run, and can outlive it.</summary>
    /// <typeparam name="TTasks">The class or interface that declares the handler or workflow method.</typeparam>
    /// <param name="call">A lambda that calls the method. Swim evaluates the arguments immediately, but never executes the lambda.</param>
    /// <param name="options">The job's options, or <see langword="null"/> to use the defaults. They can't name another namespace.</param>
    /// <param name="step">The options of the step that enqueues the job, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that stops waiting for the step. It doesn't withdraw the job.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task whose result is the ID of the new job, or of the existing job if this one was skipped as a duplicate.</returns>
    /// <exception cref="StepFailedException">
    /// Another kind of work has the job key, the job's parent doesn't exist, the arguments are too large, or a key, ID, due time, label
    /// or header is invalid.
    /// </exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    /// <remarks>
    /// The job is enqueued exactly once. It inherits the run's headers and failure handler, but isn't cancelled or compensated with the
    /// run. See docs/guide/workflow-messages.md.
    /// </remarks>
    /// <example>
    /// <code>
    /// string id = await wf.EnqueueAsync&lt;Mailer&gt;(m => m.SendWelcomeAsync(7), new JobOptions { Delay = TimeSpan.FromDays(1) });
    /// </code>
    /// </example>
    public Task<string> EnqueueAsync<TTasks>(
        Expression<Action<TTasks>> call, JobOptions? options = null, SendStepOptions? step = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Enqueue(call, options, step, new(file, line), cancel);

    /// <inheritdoc cref="EnqueueAsync{TTasks}(Expression{Action{TTasks}}, JobOptions, SendStepOptions, CancellationToken, string, int)"/>
    public Task<string> EnqueueAsync<TTasks>(
        Expression<Func<TTasks, Task>> call, JobOptions? options = null, SendStepOptions? step = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Enqueue(call, options, step, new(file, line), cancel);

    /// <inheritdoc cref="EnqueueAsync{TTasks}(Expression{Action{TTasks}}, JobOptions, SendStepOptions, CancellationToken, string, int)"/>
    public Task<string> EnqueueAsync<TTasks>(
        Expression<Func<TTasks, ValueTask>> call, JobOptions? options = null, SendStepOptions? step = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Enqueue(call, options, step, new(file, line), cancel);

    private Task<string> Enqueue(
        LambdaExpression call, JobOptions? options, SendStepOptions? step, SourceLine location, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(call);
        return _run.Steps.Send<string>(() => _run.Messages.Enqueue(call, options ?? JobOptions.Default), step, location, cancel);
    }
}
