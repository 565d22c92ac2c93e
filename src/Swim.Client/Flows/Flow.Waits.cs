using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <content>Waits for a time or an event. A wait takes no slot and no thread, and outlasts restarts.</content>
public static partial class Flow
{
    /// <summary>Passes the output on after this time, up to ten years.</summary>
    public static Flow<TIn, TOut> Delay<TIn, TOut>(this Flow<TIn, TOut> flow, TimeSpan delay)
    {
        ArgumentNullException.ThrowIfNull(flow);
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, Spelling.WaitMax);
        return flow.Then(new Flow<TOut, TOut>((input, _) => PassAfter(input, "delay", Wire.Of(Spelling.Duration(delay)))));
    }

    /// <summary>Passes the output on at the time that the lambda picks from it; at once if that has passed.</summary>
    /// <exception cref="ArgumentException">The lambda computes something from its parameter.</exception>
    public static Flow<TIn, TOut> DelayUntil<TIn, TOut>(this Flow<TIn, TOut> flow, Expression<Func<TOut, DateTimeOffset>> time)
    {
        ArgumentNullException.ThrowIfNull(flow);
        var shape = Selector.Read(time);
        return flow.Then(new Flow<TOut, TOut>((input, json) => PassAfter(input, "time", shape([input.Value], json))));
    }

    /// <summary>
    /// Waits for an event, and gives its payload. The run fails with TIMEOUT if none comes in time, and with REJECTED if the payload's
    /// <c>Approved</c> is false.
    /// </summary>
    /// <param name="flow">What comes before.</param>
    /// <param name="event">Send it with <see cref="FlowRuns.SignalAsync"/>.</param>
    /// <param name="timeout">Null for no limit.</param>
    /// <param name="by">In a loop: a string, integer or <see cref="Guid"/> that tells the elements apart.</param>
    public static Flow<TIn, TEvent> WaitFor<TIn, TOut, TEvent>(
        this Flow<TIn, TOut> flow, SwimEvent<TEvent> @event, TimeSpan? timeout = null, Expression<Func<TOut, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(flow);
        var eventOf = EventOf(@event, timeout, by);
        return flow.Then(new Flow<TOut, TEvent>((input, json) =>
        {
            var awaited = eventOf(input, json);
            return new PlannedTask(Spelling.NameOf(@event.Name), input.After, _ => awaited.Write()) { Event = awaited }.Output;
        }));
    }

    /// <summary>The same, and <paramref name="combine"/> makes one value of the output and the payload, as in <c>Select</c>.</summary>
    public static Flow<TIn, TNext> WaitFor<TIn, TOut, TEvent, TNext>(
        this Flow<TIn, TOut> flow, SwimEvent<TEvent> @event, TimeSpan? timeout, Expression<Func<TOut, TEvent, TNext>> combine,
        Expression<Func<TOut, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(flow);
        return flow.Then(Identity<TOut>().Zip(Identity<TOut>().WaitFor(@event, timeout, by), combine));
    }

    /// <summary>
    /// Waits for an event, and never fails for the lack of it. Gives the payload as the left case, also that of a rejection; or after
    /// the timeout its own input as the right case. Go on with <see cref="Choose"/>.
    /// </summary>
    public static Flow<TIn, Either<TEvent, TOut>> TryWaitFor<TIn, TOut, TEvent>(
        this Flow<TIn, TOut> flow, SwimEvent<TEvent> @event, TimeSpan timeout, Expression<Func<TOut, object>>? by = null) =>
        flow.TryWaitFor(@event, timeout, static (_, payload) => payload, by);

    /// <summary>The same, and <paramref name="combine"/> makes the left case of the output and the payload.</summary>
    public static Flow<TIn, Either<TNext, TOut>> TryWaitFor<TIn, TOut, TEvent, TNext>(
        this Flow<TIn, TOut> flow, SwimEvent<TEvent> @event, TimeSpan timeout, Expression<Func<TOut, TEvent, TNext>> combine,
        Expression<Func<TOut, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(flow);
        var (eventOf, shape) = (EventOf(@event, timeout, by), Selector.Read(combine));
        return flow.Then(new Flow<TOut, Either<TNext, TOut>>((input, json) =>
        {
            var awaited = eventOf(input, json);
            // With 'until', a rejection ends the wait as any other payload does.
            var wait = new PlannedTask("event", [], _ => awaited.Write().With("until", "true"));
            var came = new Port(shape([input.Value, wait.Output.Value], json), [wait]).AsCase<TNext, TOut>(isLeft: true, json);
            var missed = input.AsCase<TNext, TOut>(isLeft: false, json);
            var name = Spelling.NameOf(@event.Name);
            return new PlannedTask(name, input.After, document => document.AddBody([], came).With("fallback", missed.Value.Write()))
            {
                Event = awaited,
            }.Output;
        }));
    }

    private static Port PassAfter(Port input, string field, Wire value) => new(
        input.Value, [new PlannedTask("delay", input.After, _ => new() { ["wait_for"] = new JsonObject { [field] = value.Write() } })]);

    private static Func<Port, JsonSerializerOptions, AwaitedEvent> EventOf<TEvent>(
        SwimEvent<TEvent> @event, TimeSpan? timeout, LambdaExpression? by)
    {
        ArgumentNullException.ThrowIfNull(@event);
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout ?? Spelling.WaitMax, TimeSpan.FromMilliseconds(1), nameof(timeout));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout ?? Spelling.WaitMax, Spelling.WaitMax, nameof(timeout));
        var subject = Subjects.Read(by);
        return (input, json) => new AwaitedEvent(@event.Name, subject?.Invoke([input.Value], json), timeout, @event.IsApproval);
    }
}
