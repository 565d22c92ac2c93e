using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <summary>A flow of one task. What is not set here is up to its handler. Each method gives a new step.</summary>
public sealed class FlowStep<TIn, TOut> : Flow<TIn, TOut>
{
    internal FlowStep(ToolCall call)
        : base(call.Apply<TIn, TOut>) => Call = call;

    /// <summary>Its tool, such as <c>billing:charge</c>, without a suffix from the registration of its class.</summary>
    /// <exception cref="ArgumentException">Only the class behind the lambda's interface has the name.</exception>
    public string Tool => Call.BoundIn(FlowOptions.Default).Tool;

    internal ToolCall Call { get; }

    /// <summary>It fails after so many failed attempts. The wait between them begins at <paramref name="backoff"/> and doubles.</summary>
    public FlowStep<TIn, TOut> WithRetry(int attempts, TimeSpan? backoff = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(attempts, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(backoff ?? TimeSpan.Zero, TimeSpan.Zero, nameof(backoff));
        return new(Call with { Attempts = attempts, Backoff = backoff, Policy = null });
    }

    /// <summary>How long one attempt may run.</summary>
    public FlowStep<TIn, TOut> WithTimeout(TimeSpan timeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.FromMilliseconds(1));
        return new(Call with { Timeout = timeout });
    }

    /// <summary>An attempt that is lost fails the task instead of running again.</summary>
    public FlowStep<TIn, TOut> AtMostOnce() => new(Call with { IsAtMostOnce = true });
}
