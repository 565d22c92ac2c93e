using System.Linq.Expressions;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <content>Contains priorities and limits. They apply to single steps, so that regrouping a flow can't change them.</content>
public static partial class Flow
{
    private const int LimitMax = 100_000;

    /// <summary>Sets the step's priority, which determines the order in which queued tasks start.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="step">The step to configure.</param>
    /// <param name="priority">The priority, which overrides <see cref="FlowOptions.Priority"/>.</param>
    /// <returns>A copy of the step with the priority.</returns>
    public static FlowStep<TIn, TOut> WithPriority<TIn, TOut>(this FlowStep<TIn, TOut> step, SwimPriority priority)
    {
        ArgumentNullException.ThrowIfNull(step);
        return new(step.Call with { Priority = priority });
    }

    /// <summary>Limits the number of concurrent attempts of the step's handler across the cluster.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="step">The step to configure.</param>
    /// <param name="max">The maximum number of concurrent attempts, from 1 to 100,000.</param>
    /// <param name="by">
    /// A lambda that selects a string, integer or <see cref="Guid"/> from the input, so that each value has its own limit. By default, the
    /// limit applies to the handler as a whole.
    /// </param>
    /// <returns>A copy of the step with the limit. Limits that you added earlier still apply.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="max"/> is out of range.</exception>
    /// <remarks>Don't use the limit as a lock. It can be exceeded, for example during a network partition.</remarks>
    public static FlowStep<TIn, TOut> WithConcurrency<TIn, TOut>(
        this FlowStep<TIn, TOut> step, int max, Expression<Func<TIn, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(max, LimitMax);
        return new(step.Call with { Concurrency = step.Call.Concurrency.Add(new StepLimit(max, SubjectNames.Read(by))) });
    }

    /// <summary>Adds a cluster-wide rate limit for the step's handler.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="step">The step to configure.</param>
    /// <param name="max">The maximum number of attempts that can start in any period, from 1 to 100,000.</param>
    /// <param name="period">The length of the period. It must be a whole number of seconds, from one second to one day.</param>
    /// <param name="by">
    /// A lambda that selects a string, integer or <see cref="Guid"/> from the input, so that each value has its own limit. By default, the
    /// limit applies to the handler as a whole.
    /// </param>
    /// <returns>A copy of the step with the limit. Limits that you added earlier still apply.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="max"/> or <paramref name="period"/> is invalid.</exception>
    public static FlowStep<TIn, TOut> WithRate<TIn, TOut>(
        this FlowStep<TIn, TOut> step, int max, TimeSpan period, Expression<Func<TIn, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(max, LimitMax);
        if (period <= TimeSpan.Zero || period > TimeSpan.FromDays(1) || period.Ticks % TimeSpan.TicksPerSecond != 0)
            throw new ArgumentOutOfRangeException(nameof(period), period, "The period of a rate has whole seconds, from one to a day.");
        var rate = FormattableString.Invariant($"{max}/{period.TotalSeconds}s");
        return new(step.Call with { Rates = step.Call.Rates.Add(new StepLimit(rate, SubjectNames.Read(by))) });
    }
}
