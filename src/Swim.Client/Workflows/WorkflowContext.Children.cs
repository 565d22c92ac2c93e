using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Swim.Client.Flows;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <content>The calls of flows, and of workflow methods with an undo, which is a handler of another class.</content>
public sealed partial class WorkflowContext
{
    /// <summary>Runs a flow as one step. A replay knows it by its name and input, so its own steps may change.</summary>
    public Task<TOut> CallAsync<TIn, TOut>(
        string name, Flow<TIn, TOut> flow, TIn input, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CallFlow(name, flow, input, null, options, new(file, line), cancel);

    /// <summary>Runs a flow as one step. The undo runs if the flow has succeeded, and this run fails or is cancelled.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<TOut> CallAsync<TIn, TOut, TTasks>(
        string name, Flow<TIn, TOut> flow, TIn input, Expression<Action<TTasks, TOut>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CallFlow(name, flow, input, undo, options, new(file, line), cancel);

    /// <summary>Runs a flow as one step, with an undo that is asynchronous or has a result.</summary>
    public Task<TOut> CallAsync<TIn, TOut, TTasks>(
        string name, Flow<TIn, TOut> flow, TIn input, Expression<Func<TTasks, TOut, object?>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CallFlow(name, flow, input, undo, options, new(file, line), cancel);

    /// <summary>Runs a step with an undo of another class, as in <c>undo: (Depot d, Parcel p) => d.RecallAsync(p.Id)</c>.</summary>
    [OverloadResolutionPriority(-3)]
    public Task<TOut> CallAsync<TCalled, TOut, TTasks>(
        Expression<Func<TCalled, Task<TOut>>> call, Expression<Func<TTasks, TOut, object?>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a step with an undo of another class that returns nothing.</summary>
    [OverloadResolutionPriority(-4)]
    public Task<TOut> CallAsync<TCalled, TOut, TTasks>(
        Expression<Func<TCalled, Task<TOut>>> call, Expression<Action<TTasks, TOut>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<TOut>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a step without a result, with an undo of another class.</summary>
    [OverloadResolutionPriority(-3)]
    public Task CallAsync<TCalled, TTasks>(
        Expression<Func<TCalled, Task>> call, Expression<Func<TTasks, object?>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    /// <summary>Runs a step without a result, with an undo of another class that returns nothing.</summary>
    [OverloadResolutionPriority(-4)]
    public Task CallAsync<TCalled, TTasks>(
        Expression<Func<TCalled, Task>> call, Expression<Action<TTasks>> undo, StepOptions? options = null,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Call<NoResult>(call, options, undo, new(file, line), cancel);

    private Task<TOut> CallFlow<TIn, TOut>(
        string name, Flow<TIn, TOut> flow, TIn input, LambdaExpression? undo, StepOptions? options, SourceLine at, CancellationToken cancel) =>
        _run.Steps.Call<TOut>(() => _run.Calls.Read(name, flow, input, undo, _run.Scheduler.RunOutside), options, at, cancel);
}
