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
        options = (options ?? FlowOptions.Default).For(client);
        // An output type without JSON is refused before anything runs.
        options.Json.GetTypeInfo(typeof(TOut));
        var json = client.Json.With(options.Json);
        var request = new V1.SubmitWorkflowRequest
        {
            Document = flow.ToDocument(options),
            Format = "json",
            InputJson = json.Write(input, typeof(TIn)),
            Namespace = options.Namespace,
            IdempotencyKey = options.IdempotencyKey,
            Labels = { options.Labels?.ToDictionary() ?? [] },
        };
        return new FlowHandle<TOut>(await client.StartAsync(request, cancel).ConfigureAwait(false), json);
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
