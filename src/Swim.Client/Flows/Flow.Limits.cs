using System.Linq.Expressions;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <content>When a step runs. These are settings of a step, so that the laws of flows hold.</content>
public static partial class Flow
{
    private const int LimitMax = 100_000;

    /// <summary>Which ready task gets the next free slot.</summary>
    public static FlowStep<TIn, TOut> WithPriority<TIn, TOut>(this FlowStep<TIn, TOut> step, SwimPriority priority)
    {
        ArgumentNullException.ThrowIfNull(step);
        return new(step.Call with { Priority = priority });
    }

    /// <summary>
    /// At most so many attempts of this step's tool run at once in the whole cluster; with <paramref name="by"/>, so many for each
    /// string, integer or <see cref="Guid"/> that it picks. Calls add up.
    /// </summary>
    public static FlowStep<TIn, TOut> WithConcurrency<TIn, TOut>(
        this FlowStep<TIn, TOut> step, int max, Expression<Func<TIn, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(max, LimitMax);
        return new(step.Call with { Concurrency = step.Call.Concurrency.Add(new StepLimit(max, Subjects.Read(by))) });
    }

    /// <summary>The same for the attempts that start in any <paramref name="period"/>: whole seconds, up to a day.</summary>
    public static FlowStep<TIn, TOut> WithRate<TIn, TOut>(
        this FlowStep<TIn, TOut> step, int max, TimeSpan period, Expression<Func<TIn, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(max, LimitMax);
        if (period <= TimeSpan.Zero || period > TimeSpan.FromDays(1) || period.Ticks % TimeSpan.TicksPerSecond != 0)
            throw new ArgumentOutOfRangeException(nameof(period), period, "The period of a rate has whole seconds, from one to a day.");
        var rate = FormattableString.Invariant($"{max}/{period.TotalSeconds}s");
        return new(step.Call with { Rates = step.Call.Rates.Add(new StepLimit(rate, Subjects.Read(by))) });
    }
}
