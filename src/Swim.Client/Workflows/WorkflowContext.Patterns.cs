using System.Runtime.CompilerServices;
using Swim.Client.Flows;

namespace Swim.Client.Workflows;

/// <content>Contains helpers that combine ordinary steps, and add nothing else to the journal.</content>
public sealed partial class WorkflowContext
{
    /// <summary>Waits for a signal, without throwing an exception if the timeout expires.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="event">The signal to wait for.</param>
    /// <param name="timeout">
    /// The time to wait, measured from <see cref="Now"/>. Use <see cref="TimeSpan.Zero"/> to receive only a signal that is already stored.
    /// </param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>
    /// A task whose result is <c>(true, payload)</c> for the oldest unreceived signal, or <c>(false, default)</c> after the timeout.
    /// </returns>
    /// <exception cref="OperationCanceledException">The wait or the run was cancelled.</exception>
    /// <remarks>The rules of <see cref="WaitForAsync"/> also apply to this method.</remarks>
    public Task<(bool Received, T Payload)> TryWaitForAsync<T>(
        SwimEvent<T> @event, TimeSpan timeout,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        CatchTimeoutAsync(WaitForAsync(@event, timeout, cancel, file, line));

    /// <summary>Waits for a signal that arrives before a deadline, without throwing an exception if there is none.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="event">The signal to wait for.</param>
    /// <param name="deadline">
    /// The time before which Swim must have stored the signal. It can be in the past. <see cref="DateTimeOffset.MinValue"/> is equivalent
    /// to a timeout of zero.
    /// </param>
    /// <param name="cancel">A token that cancels the wait.</param>
    /// <param name="file">The caller's source file, for diagnostics. The compiler supplies this value.</param>
    /// <param name="line">The caller's line number, for diagnostics. The compiler supplies this value.</param>
    /// <returns>
    /// A task whose result is <c>(true, payload)</c> for the oldest unreceived signal from before the deadline, or <c>(false, default)</c>
    /// if there is none.
    /// </returns>
    /// <exception cref="OperationCanceledException">The wait or the run was cancelled.</exception>
    /// <example>
    /// <code>
    /// var bids = new SwimEvent&lt;decimal&gt;("bid");
    /// var closesAt = wf.Now.AddHours(1);
    /// var highest = 0m;
    /// while (await wf.TryWaitForAsync(bids, closesAt) is (true, var bid)) highest = Math.Max(highest, bid);
    /// </code>
    /// </example>
    public Task<(bool Received, T Payload)> TryWaitForAsync<T>(
        SwimEvent<T> @event, DateTimeOffset deadline,
        CancellationToken cancel = default, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        ArgumentNullException.ThrowIfNull(@event);

        // No signal can precede the minimum value, so programs use it to mean "don't wait".
        if (deadline == DateTimeOffset.MinValue) return TryWaitForAsync(@event, TimeSpan.Zero, cancel, file, line);
        return CatchTimeoutAsync(_run.Steps.Wait(@event, deadline, isPoll: false, new(file, line), cancel));
    }

    /// <summary>Runs a function for each item in a collection, with limited parallelism.</summary>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="items">The items to process. They start in order.</param>
    /// <param name="limit">The maximum number of items in progress at once.</param>
    /// <param name="body">The function to run for each item. Like the rest of the workflow method, it must be deterministic.</param>
    /// <returns>A task that completes when all items have been processed.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="limit"/> is less than 1.</exception>
    /// <remarks>
    /// <para>
    /// When an item throws, no more items start. A step failure or cancellation is rethrown after the items in progress have finished. Any
    /// other exception is rethrown immediately.
    /// </para>
    /// <para>The limit determines when steps start, so it must not change during a run. Guard a new limit with <see cref="Since"/>.</para>
    /// </remarks>
    /// <example>
    /// <code>
    /// await wf.ForEachAsync([7, 8, 9], limit: 2, userId => wf.CallAsync("mail:welcome", new { userId }));
    /// </code>
    /// </example>
    public Task ForEachAsync<T>(IEnumerable<T> items, int limit, Func<T, Task> body)
    {
        ArgumentNullException.ThrowIfNull(items);
        ArgumentNullException.ThrowIfNull(body);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        return new FanOut<T>(items, body).RunAsync(limit);
    }

    /// <summary>Runs a function for each item in a collection, with limited parallelism, and returns the results.</summary>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <typeparam name="TOut">The type of each result.</typeparam>
    /// <param name="items">The items to process. They start in order.</param>
    /// <param name="limit">The maximum number of items in progress at once.</param>
    /// <param name="body">The function to run for each item. Like the rest of the workflow method, it must be deterministic.</param>
    /// <returns>A task whose result contains one value for each item, in the order of <paramref name="items"/>.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="limit"/> is less than 1.</exception>
    /// <remarks>Exceptions and the limit work as they do in <see cref="ForEachAsync"/>.</remarks>
    public async Task<TOut[]> MapAsync<T, TOut>(IEnumerable<T> items, int limit, Func<T, Task<TOut>> body)
    {
        ArgumentNullException.ThrowIfNull(items);
        ArgumentNullException.ThrowIfNull(body);
        var indexed = items.Index().ToList();
        var results = new TOut[indexed.Count];
        await ForEachAsync(indexed, limit,
            async entry => results[entry.Index] = await body(entry.Item).ConfigureAwait(true)).ConfigureAwait(true);
        return results;
    }

    private static async Task<(bool Received, T Payload)> CatchTimeoutAsync<T>(Task<T> wait)
    {
        try
        {
            return (true, await wait.ConfigureAwait(true));
        }
        catch (StepFailedException failed) when (failed.Code == SwimErrorCodes.Timeout)
        {
            return (false, default!);
        }
    }
}
