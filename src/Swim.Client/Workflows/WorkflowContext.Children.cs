using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Swim.Client.Flows;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <content>Contains the overloads for typed flows, and for compensations that another class declares.</content>
public sealed partial class WorkflowContext
{
    /// <summary>Runs a typed flow as a single step, and returns its output.</summary>
    /// <typeparam name="TIn">The flow's input type.</typeparam>
    /// <typeparam name="TOut">The type of the step's result.</typeparam>
    /// <param name="name">The name that identifies the flow in a replay.</param>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The flow's input.</param>
    /// <param name="options">The step's options. <see cref="StepOptions"/> lists the options that a flow accepts.</param>
    /// <param name="cancel">A token that cancels the step. A cancelled step may still take effect.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes with the step's result.</returns>
    /// <exception cref="StepFailedException">The step failed permanently.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    /// <remarks>
    /// A replay compares only the flow's name and input, so you can change the flow's steps while runs are in progress. See
    /// docs/guide/child-workflows.md.
    /// </remarks>
    public Task<TOut> CallAsync<TIn, TOut>(
        string name, Flow<TIn, TOut> flow, TIn input, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CallFlow(name, flow, input, null, options, new(file, line), cancel);

    /// <summary>Runs a typed flow as a single step with a compensation, and returns the flow's output.</summary>
    /// <typeparam name="TIn">The flow's input type.</typeparam>
    /// <typeparam name="TOut">The type of the step's result.</typeparam>
    /// <typeparam name="TTasks">The class or interface that declares the compensation's handler.</typeparam>
    /// <param name="name">The name that identifies the flow in a replay.</param>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The flow's input.</param>
    /// <param name="undo">
    /// The compensation: a handler call that runs if this step succeeds and the run later fails or is cancelled. Its arguments can include
    /// the step's result or properties of the result.
    /// </param>
    /// <param name="options">The step's options. <see cref="StepOptions"/> lists the options that a flow accepts.</param>
    /// <param name="cancel">A token that cancels the step. A cancelled step may still take effect.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes with the step's result.</returns>
    /// <exception cref="StepFailedException">The step failed permanently.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    [OverloadResolutionPriority(-1)]
    public Task<TOut> CallAsync<TIn, TOut, TTasks>(
        string name, Flow<TIn, TOut> flow, TIn input, Expression<Action<TTasks, TOut>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CallFlow(name, flow, input, undo, options, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TIn, TOut, TTasks}(string, Flow{TIn, TOut}, TIn,
    ///     Expression{Action{TTasks, TOut}}, StepOptions, CancellationToken, string, int)"/>
    public Task<TOut> CallAsync<TIn, TOut, TTasks>(
        string name, Flow<TIn, TOut> flow, TIn input, Expression<Func<TTasks, TOut, object?>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CallFlow(name, flow, input, undo, options, new(file, line), cancel);

    /// <summary>Runs a handler or child workflow as a step with a compensation from another class, and returns the step's result.</summary>
    /// <typeparam name="TCalled">The class or interface that declares the method to call.</typeparam>
    /// <typeparam name="TOut">The type of the step's result.</typeparam>
    /// <typeparam name="TTasks">The class or interface that declares the compensation's handler.</typeparam>
    /// <param name="call">A lambda that calls the method. Swim evaluates the arguments immediately, but never executes the lambda.</param>
    /// <param name="undo">
    /// The compensation: a handler call that runs if this step succeeds and the run later fails or is cancelled. Its arguments can include
    /// the step's result or properties of the result.
    /// </param>
    /// <param name="options">The step's retries, timeout and limits, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that cancels the step. A cancelled step may still take effect.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes with the step's result.</returns>
    /// <exception cref="StepFailedException">The step failed permanently.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    /// <remarks>
    /// Specify the parameter types of the compensation's lambda, as in <c>undo: (Depot d, Parcel p) => d.RecallAsync(p.Id)</c>.
    /// </remarks>
    [OverloadResolutionPriority(-3)]
    public Task<TOut> CallAsync<TCalled, TOut, TTasks>(
        Expression<Func<TCalled, Task<TOut>>> call, Expression<Func<TTasks, TOut, object?>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TCalled, TOut, TTasks}(Expression{Func{TCalled, Task{TOut}}},
    ///     Expression{Func{TTasks, TOut, object}}, StepOptions, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(-4)]
    public Task<TOut> CallAsync<TCalled, TOut, TTasks>(
        Expression<Func<TCalled, Task<TOut>>> call, Expression<Action<TTasks, TOut>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a handler or child workflow as a step that returns no result, with a compensation from another class.</summary>
    /// <typeparam name="TCalled">The class or interface that declares the method to call.</typeparam>
    /// <typeparam name="TTasks">The class or interface that declares the compensation's handler.</typeparam>
    /// <param name="call">A lambda that calls the method. Swim evaluates the arguments immediately, but never executes the lambda.</param>
    /// <param name="undo">The compensation: a handler call that runs if this step succeeds and the run later fails or is cancelled.</param>
    /// <param name="options">The step's retries, timeout and limits, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that cancels the step. A cancelled step may still take effect.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes when the step has succeeded.</returns>
    /// <exception cref="StepFailedException">The step failed permanently.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    [OverloadResolutionPriority(-3)]
    public Task CallAsync<TCalled, TTasks>(
        Expression<Func<TCalled, Task>> call, Expression<Func<TTasks, object?>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TCalled, TTasks}(Expression{Func{TCalled, Task}},
    ///     Expression{Func{TTasks, object}}, StepOptions, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(-4)]
    public Task CallAsync<TCalled, TTasks>(
        Expression<Func<TCalled, Task>> call, Expression<Action<TTasks>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    private Task<TOut> CallFlow<TIn, TOut>(
        string name, Flow<TIn, TOut> flow, TIn input, LambdaExpression? undo, StepOptions? options, SourceLine location,
        CancellationToken cancel) =>
        _run.Steps.Call<TOut>(() => _run.Calls.Read(name, flow, input, undo, _run.Scheduler.RunOutside), options, location, cancel);
}
