using Swim.Client.Enqueueing;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Signals;
using Swim.Client.Syntax;
using Swim.Client.Values;

namespace Swim.Client.Flows;

/// <summary>Provides extension methods that start typed flows, register handlers for their steps and send signals.</summary>
public static class FlowRuns
{
    /// <summary>Starts a typed flow, without waiting for it to finish.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="client">The client that submits the flow.</param>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The flow's input.</param>
    /// <param name="options">The flow's options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that cancels the request. The run may already have been stored.</param>
    /// <returns>A task that completes when the run is stored. Its result is a handle to the run.</returns>
    /// <exception cref="ArgumentException">
    /// <see cref="FlowOptions.Key"/> is invalid, is set without a name, or is combined with an idempotency key.
    /// </exception>
    /// <exception cref="SwimException">The cluster rejected the workflow, or no server responded.</exception>
    /// <example>
    /// <code>
    /// var flow = Flow.Identity&lt;int&gt;().WaitFor(new SwimEvent&lt;string&gt;("shipped"));
    /// var run = await swim.StartAsync(flow, 7, new FlowOptions { Name = "shipment", Key = "order-7" });
    /// </code>
    /// </example>
    public static async Task<FlowHandle<TOut>> StartAsync<TIn, TOut>(
        this SwimClient client, Flow<TIn, TOut> flow, TIn input, FlowOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(flow);
        options = (options ?? FlowOptions.Default).For(client.Json);
        var json = client.Json.With(options.Json);
        var submission = client.Environment.Hooks.Apply(Write(flow, input, options, json, client.Handlers), client.Handlers);
        return new FlowHandle<TOut>(await submission.StartAsync(client, cancel).ConfigureAwait(false), json);
    }

    /// <summary>Starts a typed flow, and waits for its output.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="client">The client that submits the flow.</param>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The flow's input.</param>
    /// <param name="options">The flow's options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token that stops the wait. It doesn't cancel the run.</param>
    /// <returns>A task whose result is the flow's output.</returns>
    /// <exception cref="ArgumentException">
    /// <see cref="FlowOptions.Key"/> is invalid, is set without a name, or is combined with an idempotency key.
    /// </exception>
    /// <exception cref="SwimException">The cluster rejected the workflow, or no server responded.</exception>
    /// <exception cref="WorkflowFailedException">The run failed or was cancelled.</exception>
    /// <example>
    /// <code>
    /// var quote = Flow.Step&lt;FareRequest, decimal&gt;("delivery:fare");
    /// decimal fare = await swim.RunAsync(quote, new FareRequest("Bonn"));
    ///
    /// public record FareRequest(string Town);
    /// </code>
    /// </example>
    public static async Task<TOut> RunAsync<TIn, TOut>(
        this SwimClient client, Flow<TIn, TOut> flow, TIn input, FlowOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        client.Transactions.Reject("run a flow and wait for it");
        var run = await client.StartAsync(flow, input, options, cancel).ConfigureAwait(false);
        return await run.ResultAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Registers a delegate as the handler of a step.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="swim">The builder to add the handler to.</param>
    /// <param name="step">The step, which determines the handler's name and types.</param>
    /// <param name="run">The delegate that receives the step's input and returns its output.</param>
    /// <returns>The same builder, so that you can chain calls.</returns>
    public static SwimBuilder AddStep<TIn, TOut>(this SwimBuilder swim, FlowStep<TIn, TOut> step, Func<TIn, TaskContext, Task<TOut>> run)
    {
        ArgumentNullException.ThrowIfNull(swim);
        ArgumentNullException.ThrowIfNull(step);
        return swim.AddTask(step.Tool, run);
    }

    /// <summary>Sends a signal to a run of a typed flow or workflow method.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="workflow">The run that receives the signal.</param>
    /// <param name="event">The signal to send. If the wait has a subject, pass the result of the event's <c>For</c> method.</param>
    /// <param name="payload">The value that the wait returns. Its JSON can be up to 32 KiB.</param>
    /// <param name="options">
    /// The flow's options. They are needed only if you started the flow with a custom <see cref="FlowOptions.Json"/>.
    /// </param>
    /// <param name="cancel">A token that cancels the request.</param>
    /// <returns>A task that completes when the signal is stored. Its result is the server's response.</returns>
    /// <exception cref="SwimException">
    /// The run has finished, the flow has no wait for this signal, the payload for an approval is neither a yes nor a no, or no server
    /// responded.
    /// </exception>
    /// <remarks>
    /// You can send a signal before the run waits for it. If no server responds, the signal may still arrive, so calling this method again
    /// can deliver a duplicate. See docs/guide/signals.md.
    /// </remarks>
    /// <example>
    /// <code>
    /// var run = await swim.FindAsync("order-7");
    /// if (run is not null) await run.SignalAsync(new SwimEvent&lt;string&gt;("shipped"), "parcel-42");
    /// </code>
    /// </example>
    public static Task<V1.SignalWorkflowResponse> SignalAsync<T>(
        this WorkflowHandle workflow, SwimEvent<T> @event, T payload, FlowOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        ArgumentNullException.ThrowIfNull(@event);
        return workflow.Signals.SendAsync(
            @event.Name, PayloadOf(workflow.Client, payload, options), eventId: null, waitsForReply: false, cancel);
    }

    internal static SignalPayload PayloadOf<T>(SwimClient client, T payload, FlowOptions? options = null) =>
        SignalPayload.Of(payload, client.Json.With((options ?? FlowOptions.Default).For(client.Json).Json));

    /// <summary>
    /// Compiles a flow and serializes its input into a submission. <c>constants</c>, if given, serializes the constants in the flow's
    /// lambdas instead of <c>json</c>.
    /// </summary>
    internal static Submission Write<TIn, TOut>(
        Flow<TIn, TOut> flow, TIn input, FlowOptions options, ValueJson json, HandlerLookup handlers, ValueJson? constants = null)
    {
        if (options.KeyError is { } error) throw new ArgumentException(error, nameof(options));
        // This throws if the output type can't be serialized, so that the error comes before anything runs.
        options.Json.GetTypeInfo(typeof(TOut));
        var sensitive =
            SensitivePaths.Union(SensitiveMembers.In(typeof(TIn), json.Options), SensitiveMembers.In(typeof(TOut), json.Options));
        var compiling = options.For(handlers) with
        {
            IsSubmission = true,
            OnSensitive = paths => sensitive = SensitivePaths.Union(sensitive, paths),
        };
        var request = new V1.SubmitWorkflowRequest
        {
            Document = FlowConstants.Compile(flow, compiling, constants ?? json),
            Format = "json",
            InputJson = json.Write(input, typeof(TIn)),
            Namespace = options.Namespace,
            IdempotencyKey = options.Key ?? options.IdempotencyKey,
            IfKeyExists = JobRelations.ToProto(options.IfKeyExists),
            Labels = { options.Labels?.ToDictionary() ?? [] },
        };
        return new Submission(request)
        {
            Name = options.Name,
            HasBusinessKey = options is { Key: not null, IfKeyExists: KeyRule.Once },
            Headers = SensitiveHeader.Add(options.Headers, sensitive),
        };
    }
}

/// <summary>Represents a job, or a run of a typed flow or workflow method, whose result you can await.</summary>
/// <typeparam name="TOut">The output type.</typeparam>
public sealed class FlowHandle<TOut>
{
    private readonly ValueJson _json;

    internal FlowHandle(WorkflowHandle workflow, ValueJson json) => (Workflow, _json) = (workflow, json);

    /// <summary>Gets the handle that you can use to watch, signal or cancel the run.</summary>
    public WorkflowHandle Workflow { get; }

    /// <summary>Waits for the run to finish, and returns its output.</summary>
    /// <param name="cancel">A token that stops the wait. It doesn't cancel the run.</param>
    /// <returns>A task whose result is the flow's output.</returns>
    /// <exception cref="WorkflowFailedException">The run failed or was cancelled.</exception>
    /// <exception cref="InvalidOperationException">
    /// The output is too large, or a final <c>Select</c> reads a property of a null value.
    /// </exception>
    public async Task<TOut> ResultAsync(CancellationToken cancel = default) =>
        (await Workflow.ResultAsync(_json.Read<TOut>, cancel).ConfigureAwait(false))!;
}
