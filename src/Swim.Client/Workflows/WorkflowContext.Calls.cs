using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <content>Contains the overloads for each return type of a handler and its compensation.</content>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in the types of their lambdas, and the place is optional.")]
public sealed partial class WorkflowContext
{
    /// <summary>Runs a handler or child workflow as a step, and returns its result.</summary>
    /// <typeparam name="TTasks">The class or interface that declares the method to call.</typeparam>
    /// <typeparam name="TOut">The type of the step's result.</typeparam>
    /// <param name="call">A lambda that calls the method. Swim evaluates the arguments immediately, but never executes the lambda.</param>
    /// <param name="options">The step's retries, timeout and limits, or <see langword="null"/> to use the defaults.</param>
    /// <param name="undo">
    /// The compensation: a handler call that runs if this step succeeds and the run later fails or is cancelled. Its arguments can include
    /// the step's result or properties of the result.
    /// </param>
    /// <param name="cancel">A token that cancels the step. A cancelled step may still take effect.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes with the step's result.</returns>
    /// <exception cref="StepFailedException">The step failed permanently.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    /// <remarks>
    /// A handler can run more than once, for example after a crash, so make it idempotent. Await every call, because Swim cancels
    /// unfinished steps when the workflow method returns.
    /// </remarks>
    /// <example>
    /// <code>
    /// var chargeId = await wf.CallAsync((CardGateway g) => g.ChargeAsync(25m), undo: (g, id) => g.RefundAsync(id));
    ///
    /// public class CardGateway
    /// {
    ///     [SwimTask("cards:charge")]
    ///     public Task&lt;string&gt; ChargeAsync(decimal amount) => Task.FromResult("charge-1");
    ///
    ///     [SwimTask("cards:refund")]
    ///     public Task RefundAsync(string chargeId) => Task.CompletedTask;
    /// }
    /// </code>
    /// </example>
    [OverloadResolutionPriority(1)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, Task<TOut>>> call, StepOptions? options = null, Expression<Func<TTasks, TOut, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks, TOut}(Expression{Func{TTasks, Task{TOut}}}, StepOptions,
    ///     Expression{Func{TTasks, TOut, object}}, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(1)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, ValueTask<TOut>>> call, StepOptions? options = null, Expression<Func<TTasks, TOut, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks, TOut}(Expression{Func{TTasks, Task{TOut}}}, StepOptions,
    ///     Expression{Func{TTasks, TOut, object}}, CancellationToken, string, int)"/>
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, TOut>> call, StepOptions? options = null, Expression<Func<TTasks, TOut, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a handler or child workflow as a step that returns no result.</summary>
    /// <typeparam name="TTasks">The class or interface that declares the method to call.</typeparam>
    /// <param name="call">A lambda that calls the method. Swim evaluates the arguments immediately, but never executes the lambda.</param>
    /// <param name="options">The step's retries, timeout and limits, or <see langword="null"/> to use the defaults.</param>
    /// <param name="undo">The compensation: a handler call that runs if this step succeeds and the run later fails or is cancelled.</param>
    /// <param name="cancel">A token that cancels the step. A cancelled step may still take effect.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes when the step has succeeded.</returns>
    /// <exception cref="StepFailedException">The step failed permanently.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    /// <remarks>
    /// A handler can run more than once, for example after a crash, so make it idempotent. Await every call, because Swim cancels
    /// unfinished steps when the workflow method returns.
    /// </remarks>
    public Task CallAsync<TTasks>(
        Expression<Func<TTasks, Task>> call, StepOptions? options = null, Expression<Func<TTasks, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks}(Expression{Func{TTasks, Task}}, StepOptions,
    ///     Expression{Func{TTasks, object}}, CancellationToken, string, int)"/>
    public Task CallAsync<TTasks>(
        Expression<Func<TTasks, ValueTask>> call, StepOptions? options = null, Expression<Func<TTasks, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks}(Expression{Func{TTasks, Task}}, StepOptions,
    ///     Expression{Func{TTasks, object}}, CancellationToken, string, int)"/>
    public Task CallAsync<TTasks>(
        Expression<Action<TTasks>> call, StepOptions? options = null, Expression<Func<TTasks, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks, TOut}(Expression{Func{TTasks, Task{TOut}}}, StepOptions,
    ///     Expression{Func{TTasks, TOut, object}}, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(-1)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, Task<TOut>>> call, StepOptions? options = null, Expression<Action<TTasks, TOut>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks, TOut}(Expression{Func{TTasks, Task{TOut}}}, StepOptions,
    ///     Expression{Func{TTasks, TOut, object}}, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(-1)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, ValueTask<TOut>>> call, StepOptions? options = null, Expression<Action<TTasks, TOut>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks, TOut}(Expression{Func{TTasks, Task{TOut}}}, StepOptions,
    ///     Expression{Func{TTasks, TOut, object}}, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(-2)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, TOut>> call, StepOptions? options = null, Expression<Action<TTasks, TOut>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks}(Expression{Func{TTasks, Task}}, StepOptions,
    ///     Expression{Func{TTasks, object}}, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(-1)]
    public Task CallAsync<TTasks>(
        Expression<Func<TTasks, Task>> call, StepOptions? options = null, Expression<Action<TTasks>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks}(Expression{Func{TTasks, Task}}, StepOptions,
    ///     Expression{Func{TTasks, object}}, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(-1)]
    public Task CallAsync<TTasks>(
        Expression<Func<TTasks, ValueTask>> call, StepOptions? options = null, Expression<Action<TTasks>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <inheritdoc cref="CallAsync{TTasks}(Expression{Func{TTasks, Task}}, StepOptions,
    ///     Expression{Func{TTasks, object}}, CancellationToken, string, int)"/>
    [OverloadResolutionPriority(-1)]
    public Task CallAsync<TTasks>(
        Expression<Action<TTasks>> call, StepOptions? options = null, Expression<Action<TTasks>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs the handler, built-in task or MCP tool with the specified name as a step, and returns its result.</summary>
    /// <typeparam name="TOut">The type of the step's result.</typeparam>
    /// <param name="tool">The name of the task, such as <c>http:get</c> or <c>billing:charge</c>.</param>
    /// <param name="arguments">An object whose properties are the task's arguments, or <see langword="null"/> for no arguments.</param>
    /// <param name="options">The step's retries, timeout and limits, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that cancels the step. A cancelled step may still take effect.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes with the step's result.</returns>
    /// <exception cref="StepFailedException">The step failed permanently.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    /// <remarks>
    /// A handler can run more than once, for example after a crash, so make it idempotent. Await every call, because Swim cancels
    /// unfinished steps when the workflow method returns.
    /// </remarks>
    /// <example>
    /// <code>
    /// var price = await wf.CallAsync&lt;decimal&gt;("pricing:quote", new { productId = 42 });
    /// </code>
    /// </example>
    public Task<TOut> CallAsync<TOut>(
        string tool, object? arguments = null, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        _run.Steps.Call<TOut>(() => _run.Calls.Read(tool, arguments), options, new(file, line), cancel);

    /// <summary>Runs the handler, built-in task or MCP tool with the specified name as a step, and ignores its result.</summary>
    /// <param name="tool">The name of the task, such as <c>http:get</c> or <c>billing:charge</c>.</param>
    /// <param name="arguments">An object whose properties are the task's arguments, or <see langword="null"/> for no arguments.</param>
    /// <param name="options">The step's retries, timeout and limits, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that cancels the step. A cancelled step may still take effect.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>A task that completes when the step has succeeded.</returns>
    /// <exception cref="StepFailedException">The step failed permanently.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    /// <remarks>
    /// A handler can run more than once, for example after a crash, so make it idempotent. Await every call, because Swim cancels
    /// unfinished steps when the workflow method returns.
    /// </remarks>
    public Task CallAsync(
        string tool, object? arguments = null, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CallAsync<NoResult>(tool, arguments, options, cancel, file, line);

    private Task<T> Call<T>(
        LambdaExpression call, StepOptions? options, LambdaExpression? undo, SourceLine location, CancellationToken cancel) =>
        _run.Steps.Call<T>(() => _run.Calls.Read(call, undo, typeof(T)), options, location, cancel);
}
