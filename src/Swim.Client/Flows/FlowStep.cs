using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <summary>Represents a typed flow that runs a single task. Create one with <c>Flow.Step</c>.</summary>
/// <typeparam name="TIn">The input type.</typeparam>
/// <typeparam name="TOut">The output type.</typeparam>
/// <remarks>A step is immutable, so each method returns a modified copy. Options that you don't set come from the handler.</remarks>
public sealed class FlowStep<TIn, TOut> : Flow<TIn, TOut>
{
    internal FlowStep(ToolCall call)
        : base(call.Apply<TIn, TOut>) => Call = call;

    /// <summary>
    /// Gets the name of the task that the step runs, such as <c>billing:charge</c>. The name doesn't include any suffix that was added when
    /// the handler's class was registered.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The step calls an interface method, and only the implementing class declares the name.
    /// </exception>
    public string Tool => Call.Resolve(FlowOptions.Default).Tool;

    internal ToolCall Call { get; }

    /// <summary>Sets the step's retries, with exponential backoff.</summary>
    /// <param name="attempts">The number of failed attempts after which the step fails.</param>
    /// <param name="backoff">
    /// The delay before the first retry. The delay doubles for each later retry. The default is 200 milliseconds.
    /// </param>
    /// <returns>A copy of the step in which these settings replace any earlier retry policy.</returns>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="attempts"/> is less than 1, or <paramref name="backoff"/> is negative.
    /// </exception>
    public FlowStep<TIn, TOut> WithRetry(int attempts, TimeSpan? backoff = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(attempts, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(backoff ?? TimeSpan.Zero, TimeSpan.Zero, nameof(backoff));
        return new(Call with { Attempts = attempts, Backoff = backoff, Policy = null });
    }

    /// <summary>Sets the time limit for each attempt of the step.</summary>
    /// <param name="timeout">The maximum duration of one attempt.</param>
    /// <returns>A copy of the step with the timeout.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeout"/> is less than 1 millisecond.</exception>
    public FlowStep<TIn, TOut> WithTimeout(TimeSpan timeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.FromMilliseconds(1));
        return new(Call with { Timeout = timeout });
    }

    /// <summary>Makes the step fail instead of running again when an attempt is lost, for example in a crash.</summary>
    /// <returns>A copy of the step with this setting.</returns>
    public FlowStep<TIn, TOut> AtMostOnce() => new(Call with { IsAtMostOnce = true });
}
