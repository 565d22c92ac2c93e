using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.Client.Flows;

/// <summary>Submits flows, and serves their steps.</summary>
public static class FlowRuns
{
    /// <summary>Stores the flow as a workflow with this input.</summary>
    /// <exception cref="SwimException">The workflow is refused, or no server answered.</exception>
    public static async Task<FlowHandle<TOut>> StartAsync<TIn, TOut>(
        this SwimClient client, Flow<TIn, TOut> flow, TIn input, FlowOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(flow);
        options = (options ?? FlowOptions.Default).For(client.Json);
        var json = client.Json.With(options.Json);
        var submission = client.Surroundings.Hooks.Apply(Write(flow, input, options, json, client.Handlers), client.Handlers);
        return new FlowHandle<TOut>(await submission.StartAsync(client, cancel).ConfigureAwait(false), json);
    }

    /// <summary>Starts the flow and waits for its output. <paramref name="cancel"/> ends the wait, not the workflow.</summary>
    /// <exception cref="WorkflowFailedException">A step failed, or the workflow was cancelled.</exception>
    /// <exception cref="SwimException">The workflow is refused, or no server answered.</exception>
    public static async Task<TOut> RunAsync<TIn, TOut>(
        this SwimClient client, Flow<TIn, TOut> flow, TIn input, FlowOptions? options = null, CancellationToken cancel = default) =>
        await (await client.StartAsync(flow, input, options, cancel).ConfigureAwait(false)).ResultAsync(cancel).ConfigureAwait(false);

    /// <summary>Adds a lambda as the handler of a step. It must have the step's types.</summary>
    public static SwimBuilder AddStep<TIn, TOut>(this SwimBuilder swim, FlowStep<TIn, TOut> step, Func<TIn, TaskContext, Task<TOut>> run)
    {
        ArgumentNullException.ThrowIfNull(swim);
        ArgumentNullException.ThrowIfNull(step);
        return swim.AddTask(step.Tool, run);
    }

    /// <summary>Sends an event to the flow that waits for it. It is kept, so it may come before the wait.</summary>
    /// <param name="workflow">The run.</param>
    /// <param name="event">With its subject, if the wait has one.</param>
    /// <param name="payload">What the wait gives.</param>
    /// <param name="options">Needed only if the flow was started with its own <see cref="FlowOptions.Json"/>.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <exception cref="SwimException">The workflow has ended or has no such wait, or no server answered.</exception>
    public static Task<V1.SignalWorkflowResponse> SignalAsync<T>(
        this WorkflowHandle workflow, SwimEvent<T> @event, T payload, FlowOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        ArgumentNullException.ThrowIfNull(@event);
        var json = workflow.Client.Json.With((options ?? FlowOptions.Default).For(workflow.Client.Json).Json);
        return workflow.SignalAsync(@event.Name, WithPlainVerdict(json.Write(payload, typeof(T))), cancel);
    }

    internal static Submission Write<TIn, TOut>(
        Flow<TIn, TOut> flow, TIn input, FlowOptions options, ValueJson json, HandlerLookup handlers, ValueJson? constants = null)
    {
        if (options.FaultInKey is { } fault) throw new ArgumentException(fault, nameof(options));
        // An output type without JSON is refused before anything runs.
        options.Json.GetTypeInfo(typeof(TOut));
        var warnings = new List<string>();
        var request = new V1.SubmitWorkflowRequest
        {
            Document = FlowConstants.Compile(flow, options.For(handlers) with { OnWarning = warnings.Add }, constants ?? json),
            Format = "json",
            InputJson = json.Write(input, typeof(TIn)),
            Namespace = options.Namespace,
            IdempotencyKey = options.Key ?? options.IdempotencyKey,
            Labels = { options.Labels?.ToDictionary() ?? [] },
        };
        warnings.ForEach(json.WarnOfFlow);
        return new Submission(request)
        {
            Name = options.Name,
            HasBusinessKey = options.Key is not null,
            Headers = options.Headers,
            Warnings = warnings,
        };
    }

    // Nodes before 0.4 know a rejection only by 'approved' in lower case.
    private static string WithPlainVerdict(string payload)
    {
        const string Verdict = "approved";
        if (JsonNode.Parse(payload) is not JsonObject members || members.ContainsKey(Verdict)) return payload;
        var given = members.FirstOrDefault(static member => member.Key.Equals(Verdict, StringComparison.OrdinalIgnoreCase));
        return given.Value is null ? payload : Spelling.TextOf(members.With(Verdict, given.Value.DeepClone()));
    }
}

/// <summary>A flow that was started.</summary>
public sealed class FlowHandle<TOut>
{
    private readonly ValueJson _json;

    internal FlowHandle(WorkflowHandle workflow, ValueJson json) => (Workflow, _json) = (workflow, json);

    /// <summary>Its workflow, to watch, signal or cancel.</summary>
    public WorkflowHandle Workflow { get; }

    /// <summary>Waits for its output.</summary>
    /// <exception cref="WorkflowFailedException">A step failed, or the workflow was cancelled.</exception>
    /// <exception cref="InvalidOperationException">The output is too large, or a last Select reads a property of null.</exception>
    public async Task<TOut> ResultAsync(CancellationToken cancel = default) =>
        (await Workflow.ResultAsync(_json.Read<TOut>, cancel).ConfigureAwait(false))!;
}
