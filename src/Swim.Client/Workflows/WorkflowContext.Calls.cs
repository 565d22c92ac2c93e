using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <content>The calls of handlers, for each kind of result that a handler and its undo can have.</content>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in the types of their lambdas, and the place is optional.")]
public sealed partial class WorkflowContext
{
    /// <summary>Runs a handler or workflow method as a step, as in <c>(Bank b) => b.ChargeAsync(id)</c>, and returns its result.</summary>
    /// <param name="call">Names the handler. Its arguments are evaluated now, and the lambda itself is never run.</param>
    /// <param name="options">The step's retries and limits.</param>
    /// <param name="undo">Names the handler that runs if the run fails or is cancelled later. It may pick from the step's result.</param>
    /// <param name="cancel">Stops the step, which may still take effect.</param>
    /// <param name="file">The compiler fills this in.</param>
    /// <param name="line">The compiler fills this in.</param>
    /// <exception cref="StepFailedException">The step's last attempt has failed.</exception>
    /// <exception cref="OperationCanceledException">The step or the run was cancelled.</exception>
    [OverloadResolutionPriority(1)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, Task<TOut>>> call, StepOptions? options = null, Expression<Func<TTasks, TOut, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs an asynchronous handler as a step.</summary>
    [OverloadResolutionPriority(1)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, ValueTask<TOut>>> call, StepOptions? options = null, Expression<Func<TTasks, TOut, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a synchronous handler as a step.</summary>
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, TOut>> call, StepOptions? options = null, Expression<Func<TTasks, TOut, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs an asynchronous handler without a result as a step.</summary>
    public Task CallAsync<TTasks>(
        Expression<Func<TTasks, Task>> call, StepOptions? options = null, Expression<Func<TTasks, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs an asynchronous handler without a result as a step.</summary>
    public Task CallAsync<TTasks>(
        Expression<Func<TTasks, ValueTask>> call, StepOptions? options = null, Expression<Func<TTasks, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a synchronous handler without a result as a step.</summary>
    public Task CallAsync<TTasks>(
        Expression<Action<TTasks>> call, StepOptions? options = null, Expression<Func<TTasks, object?>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs an asynchronous handler as a step, with an undo that returns nothing.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, Task<TOut>>> call, StepOptions? options = null, Expression<Action<TTasks, TOut>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs an asynchronous handler as a step, with an undo that returns nothing.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, ValueTask<TOut>>> call, StepOptions? options = null, Expression<Action<TTasks, TOut>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a synchronous handler as a step, with an undo that returns nothing.</summary>
    [OverloadResolutionPriority(-2)]
    public Task<TOut> CallAsync<TTasks, TOut>(
        Expression<Func<TTasks, TOut>> call, StepOptions? options = null, Expression<Action<TTasks, TOut>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs an asynchronous handler without a result as a step, with an undo that returns nothing.</summary>
    [OverloadResolutionPriority(-1)]
    public Task CallAsync<TTasks>(
        Expression<Func<TTasks, Task>> call, StepOptions? options = null, Expression<Action<TTasks>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs an asynchronous handler without a result as a step, with an undo that returns nothing.</summary>
    [OverloadResolutionPriority(-1)]
    public Task CallAsync<TTasks>(
        Expression<Func<TTasks, ValueTask>> call, StepOptions? options = null, Expression<Action<TTasks>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a synchronous handler without a result as a step, with an undo that returns nothing.</summary>
    [OverloadResolutionPriority(-1)]
    public Task CallAsync<TTasks>(
        Expression<Action<TTasks>> call, StepOptions? options = null, Expression<Action<TTasks>>? undo = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs any tool by its name, such as <c>http:get</c>. The properties of the object are its arguments.</summary>
    public Task<TOut> CallAsync<TOut>(
        string tool, object? arguments = null, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        _run.Steps.Call<TOut>(() => _run.Calls.Read(tool, arguments), options, new(file, line), cancel);

    /// <summary>Runs any tool by its name, and ignores its result.</summary>
    public Task CallAsync(
        string tool, object? arguments = null, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CallAsync<NoResult>(tool, arguments, options, cancel, file, line);

    private Task<T> Call<T>(LambdaExpression call, StepOptions? options, LambdaExpression? undo, SourceLine at, CancellationToken cancel) =>
        _run.Steps.Call<T>(() => _run.Calls.Read(call, undo, typeof(T)), options, at, cancel);
}
