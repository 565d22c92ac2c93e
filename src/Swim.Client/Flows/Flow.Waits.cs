using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <content>Contains the methods that wait for a time or a signal.</content>
public static partial class Flow
{
    /// <summary>Adds a delay after a flow. The delay survives restarts, and uses no thread or execution slot.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type of the flow before the wait.</typeparam>
    /// <param name="flow">The flow to run before the wait.</param>
    /// <param name="delay">The time to wait, from zero to 3,650 days.</param>
    /// <returns>A flow that returns the output of <paramref name="flow"/> after the delay.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="delay"/> is out of range.</exception>
    public static Flow<TIn, TOut> Delay<TIn, TOut>(this Flow<TIn, TOut> flow, TimeSpan delay)
    {
        ArgumentNullException.ThrowIfNull(flow);
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, DocumentSyntax.WaitMax);
        return flow.Then(new Flow<TOut, TOut>((input, _) => AddWait(input, "delay", FlowValue.Of(DocumentSyntax.Duration(delay)))));
    }

    /// <summary>Adds a delay that lasts until a time in the flow's output.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type of the flow before the wait.</typeparam>
    /// <param name="flow">The flow to run before the wait.</param>
    /// <param name="time">A lambda that selects the time. If the time has passed, the flow continues immediately.</param>
    /// <returns>A flow that returns the output of <paramref name="flow"/> after the delay.</returns>
    /// <exception cref="ArgumentException">The lambda calculates a value from a parameter. Move the calculation to a handler.</exception>
    public static Flow<TIn, TOut> DelayUntil<TIn, TOut>(this Flow<TIn, TOut> flow, Expression<Func<TOut, DateTimeOffset>> time)
    {
        ArgumentNullException.ThrowIfNull(flow);
        var projection = SelectorReader.Read(time);
        return flow.Then(new Flow<TOut, TOut>((input, json) => AddWait(input, "time", projection([input.Value], json))));
    }

    /// <summary>Adds a wait for a signal. The wait survives restarts, and uses no thread or execution slot.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type of the flow before the wait.</typeparam>
    /// <typeparam name="TEvent">The type of the signal's payload.</typeparam>
    /// <param name="flow">The flow to run before the wait.</param>
    /// <param name="event">The signal to wait for. Send it with <see cref="FlowRuns.SignalAsync"/>.</param>
    /// <param name="timeout">The time to wait, from 1 millisecond to 3,650 days, or <see langword="null"/> to wait indefinitely.</param>
    /// <param name="by">
    /// A lambda that selects a string, integer or <see cref="Guid"/> to distinguish the waits in a loop. The sender passes the same value
    /// to the event's <c>For</c> method.
    /// </param>
    /// <returns>A flow that returns the signal's payload.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeout"/> is out of range.</exception>
    /// <remarks>
    /// The run fails with <c>TIMEOUT</c> if no signal arrives in time, and with <c>REJECTED</c> if the payload's <c>Approved</c> property
    /// is <see langword="false"/>. An <see cref="SwimEvent{T}.IsApproval">approval</see> accepts only a clear yes or no. One signal
    /// completes every wait with that name in the flow.
    /// </remarks>
    public static Flow<TIn, TEvent> WaitFor<TIn, TOut, TEvent>(
        this Flow<TIn, TOut> flow, SwimEvent<TEvent> @event, TimeSpan? timeout = null, Expression<Func<TOut, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(flow);
        var eventOf = EventOf(@event, timeout, by);
        return flow.Then(new Flow<TOut, TEvent>((input, json) =>
        {
            var awaited = eventOf(input, json);
            return new PlannedTask(DocumentSyntax.TaskIdPrefixOf(@event.Name), input.Dependencies, document =>
                awaited.Write(document.Options))
            { Event = awaited }.Output;
        }));
    }

    /// <summary>Adds a wait for a signal, and combines the signal's payload with the flow's output.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type of the flow before the wait.</typeparam>
    /// <typeparam name="TEvent">The type of the signal's payload.</typeparam>
    /// <typeparam name="TNext">The type of the combined value.</typeparam>
    /// <param name="flow">The flow to run before the wait.</param>
    /// <param name="event">The signal to wait for. Send it with <see cref="FlowRuns.SignalAsync"/>.</param>
    /// <param name="timeout">The time to wait, from 1 millisecond to 3,650 days, or <see langword="null"/> to wait indefinitely.</param>
    /// <param name="combine">
    /// A lambda that builds a value from the output and the payload, with the same restrictions as in <c>Select</c>.
    /// </param>
    /// <param name="by">
    /// A lambda that selects a string, integer or <see cref="Guid"/> to distinguish the waits in a loop. The sender passes the same value
    /// to the event's <c>For</c> method.
    /// </param>
    /// <returns>A flow that returns the combined value.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeout"/> is out of range.</exception>
    /// <remarks>
    /// The run fails with <c>TIMEOUT</c> if no signal arrives in time, and with <c>REJECTED</c> if the payload's <c>Approved</c> property
    /// is <see langword="false"/>. An <see cref="SwimEvent{T}.IsApproval">approval</see> accepts only a clear yes or no. One signal
    /// completes every wait with that name in the flow.
    /// </remarks>
    public static Flow<TIn, TNext> WaitFor<TIn, TOut, TEvent, TNext>(
        this Flow<TIn, TOut> flow, SwimEvent<TEvent> @event, TimeSpan? timeout, Expression<Func<TOut, TEvent, TNext>> combine,
        Expression<Func<TOut, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(flow);
        return flow.Then(Identity<TOut>().Zip(Identity<TOut>().WaitFor(@event, timeout, by), combine));
    }

    /// <summary>Adds a wait for a signal. A timeout or rejection doesn't fail the run.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type of the flow before the wait.</typeparam>
    /// <typeparam name="TEvent">The type of the signal's payload.</typeparam>
    /// <param name="flow">The flow to run before the wait.</param>
    /// <param name="event">The signal to wait for. Send it with <see cref="FlowRuns.SignalAsync"/>.</param>
    /// <param name="timeout">The time to wait, from 1 millisecond to 3,650 days.</param>
    /// <param name="by">
    /// A lambda that selects a string, integer or <see cref="Guid"/> to distinguish the waits in a loop. The sender passes the same value
    /// to the event's <c>For</c> method.
    /// </param>
    /// <returns>
    /// A flow that returns the payload as the left value, even if the payload is a rejection. After a timeout, it returns the output of
    /// <paramref name="flow"/> as the right value. Use <see cref="Choose"/> to branch on the result.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeout"/> is out of range.</exception>
    public static Flow<TIn, Either<TEvent, TOut>> TryWaitFor<TIn, TOut, TEvent>(
        this Flow<TIn, TOut> flow, SwimEvent<TEvent> @event, TimeSpan timeout, Expression<Func<TOut, object>>? by = null) =>
        flow.TryWaitFor(@event, timeout, static (_, payload) => payload, by);

    /// <summary>
    /// Adds a wait for a signal, and combines its payload with the flow's output. A timeout or rejection doesn't fail the run.
    /// </summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type of the flow before the wait.</typeparam>
    /// <typeparam name="TEvent">The type of the signal's payload.</typeparam>
    /// <typeparam name="TNext">The type of the combined value.</typeparam>
    /// <param name="flow">The flow to run before the wait.</param>
    /// <param name="event">The signal to wait for. Send it with <see cref="FlowRuns.SignalAsync"/>.</param>
    /// <param name="timeout">The time to wait, from 1 millisecond to 3,650 days.</param>
    /// <param name="combine">
    /// A lambda that builds a value from the output and the payload, with the same restrictions as in <c>Select</c>.
    /// </param>
    /// <param name="by">
    /// A lambda that selects a string, integer or <see cref="Guid"/> to distinguish the waits in a loop. The sender passes the same value
    /// to the event's <c>For</c> method.
    /// </param>
    /// <returns>
    /// A flow that returns the combined value as the left value. After a timeout, it returns the output of <paramref name="flow"/> as the
    /// right value. Use <see cref="Choose"/> to branch on the result.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeout"/> is out of range.</exception>
    public static Flow<TIn, Either<TNext, TOut>> TryWaitFor<TIn, TOut, TEvent, TNext>(
        this Flow<TIn, TOut> flow, SwimEvent<TEvent> @event, TimeSpan timeout, Expression<Func<TOut, TEvent, TNext>> combine,
        Expression<Func<TOut, object>>? by = null)
    {
        ArgumentNullException.ThrowIfNull(flow);
        var (eventOf, projection) = (EventOf(@event, timeout, by), SelectorReader.Read(combine));
        return flow.Then(new Flow<TOut, Either<TNext, TOut>>((input, json) =>
        {
            var awaited = eventOf(input, json);
            // With the `until` field, a payload that is a rejection completes the wait like any other payload, instead of failing it.
            var wait = new PlannedTask("event", [], document => awaited.Write(document.Options).With("until", "true"));
            var received = new FlowPort(projection([input.Value, wait.Output.Value], json), [wait]).AsEither<TNext, TOut>(
                isLeft: true, json);
            var timedOut = input.AsEither<TNext, TOut>(isLeft: false, json);
            var name = DocumentSyntax.TaskIdPrefixOf(@event.Name);
            return new PlannedTask(
                name, input.Dependencies, document => document.AddBody([], received).With("fallback", timedOut.Value.Write()))
            {
                Event = awaited,
            }.Output;
        }));
    }

    /// <summary>
    /// Adds a task that waits for a delay or a time. The returned port passes the input on unchanged when that task finishes.
    /// </summary>
    private static FlowPort AddWait(FlowPort input, string field, FlowValue value) => new(
        input.Value,
        [new PlannedTask("delay", input.Dependencies, _ => new() { ["wait_for"] = new JsonObject { [field] = value.Write() } })]);

    private static Func<FlowPort, JsonSerializerOptions, AwaitedEvent> EventOf<TEvent>(
        SwimEvent<TEvent> @event, TimeSpan? timeout, LambdaExpression? by)
    {
        ArgumentNullException.ThrowIfNull(@event);
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout ?? DocumentSyntax.WaitMax, TimeSpan.FromMilliseconds(1), nameof(timeout));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout ?? DocumentSyntax.WaitMax, DocumentSyntax.WaitMax, nameof(timeout));
        var subject = SubjectNames.Read(by);
        return (input, json) =>
            new AwaitedEvent(@event.Name, subject?.Invoke([input.Value], json), timeout, @event.IsApproval, typeof(TEvent));
    }
}
