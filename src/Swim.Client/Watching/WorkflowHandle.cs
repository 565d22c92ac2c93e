using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Swim.Client.Flows.Compiling;
using Swim.Client.Signals;
using Swim.Client.Values;
using Swim.V1;

namespace Swim.Client;

/// <summary>Represents a job or workflow that you can wait for, inspect, signal or cancel.</summary>
/// <remarks>
/// A handle doesn't cache the workflow's state, and a workflow can have any number of handles. A handle is thread-safe, and works until its
/// client is disposed. To get a handle from an ID, call <see cref="SwimClient.Workflow"/>.
/// </remarks>
/// <example>
/// <code>
/// WorkflowHandle job = await swim.EnqueueAsync&lt;Exporter&gt;(e => e.ExportAsync(42));
/// string? downloadUrl = await job.ResultAsync&lt;string&gt;();
/// </code>
/// </example>
public sealed class WorkflowHandle
{
    private readonly SwimClient _client;

    // This is null for work that was saved in the outbox, because the cluster assigns the ID.
    private readonly string? _id;

    internal WorkflowHandle(SwimClient client, string? id, string @namespace) => (_client, _id, Namespace) = (client, id, @namespace);

    internal bool IsInOutbox => _id is null;

    internal SwimClient Client => _client;

    internal SignalTarget Signals => field ??= new(_client, Namespace, _ => System.Threading.Tasks.Task.FromResult(Id));

    /// <summary>
    /// Gets the workflow ID, which has 32 hexadecimal digits. Any client can find the workflow by this ID and <see cref="Namespace"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The work was enqueued inside a <c>TransactionScope</c>, so it was saved in the outbox and has no ID. The handle's methods throw too.
    /// </exception>
    public string Id => _id ?? throw CreateNoIdError();

    /// <summary>Gets the workflow's namespace. An empty string means the default namespace.</summary>
    public string Namespace { get; }

    /// <summary>
    /// Gets a value indicating whether the submission was skipped as a duplicate because of its job key or idempotency key. If so, this
    /// handle refers to the existing workflow.
    /// </summary>
    public bool IsExisting { get; internal init; }

    /// <summary>Gets the replication level that the submission had reached when it was acknowledged.</summary>
    /// <remarks>
    /// The value is <see cref="AckLevel.Unspecified"/> for a handle from <see cref="SwimClient.Workflow"/> or <c>FindAsync</c>.
    /// </remarks>
    public AckLevel Acked { get; internal init; }

    /// <summary>
    /// Gets a value indicating whether no majority of the nodes has confirmed the workflow's key yet. If so, the workflow is stored, and
    /// normally waits for a majority. It is cancelled if a workflow from the other side of a network partition gets the key.
    /// </summary>
    /// <remarks>The value is always <see langword="false"/> in a cluster of one or two nodes.</remarks>
    public bool IsKeyUnconfirmed { get; internal init; }

    /// <summary>Gets the warnings about a new submission, such as a task that no worker can currently run.</summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>Gets the current state of the workflow.</summary>
    /// <remarks>For a workflow method that has continued as a new run, this is the newest run.</remarks>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A snapshot of the workflow and its tasks.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public Task<Workflow> StatusAsync(CancellationToken cancel = default) => _client.GetCurrentAsync(Id, Namespace, cancel);

    /// <summary>Gets the custom status that a workflow method last published with <c>SetStatus</c>.</summary>
    /// <remarks>
    /// If the method has continued as a new run, this is the latest status that any run of the chain has published.
    /// </remarks>
    /// <typeparam name="T">The type to deserialize to.</typeparam>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The status, or the default value of <typeparamref name="T"/> if the method hasn't published one.</returns>
    /// <exception cref="JsonException">The status can't be deserialized as <typeparamref name="T"/>.</exception>
    /// <exception cref="SwimException">The workflow doesn't exist or isn't a workflow method, or the cluster is unavailable.</exception>
    public async Task<T?> StatusAsync<T>(CancellationToken cancel = default)
    {
        var request = new GetWorkflowStatusRequest { Namespace = Namespace, WorkflowId = Id, FollowChain = true };
        var status = await _client.GetStatusAsync(request, cancel).ConfigureAwait(false);
        MaskedValues.ThrowIf(status.Masked);
        return status.StatusJson.Length > 0 ? _client.Json.ForHandlers.Read<T>(status.StatusJson) : default;
    }

    /// <summary>Streams the state of the workflow until it finishes.</summary>
    /// <remarks>
    /// If a node fails, the stream resumes on another node without a gap. A slow reader can miss intermediate states, but not the final
    /// state.
    /// </remarks>
    /// <param name="cancel">A token to stop waiting. It doesn't cancel the workflow.</param>
    /// <returns>A sequence of snapshots: the current state, and then the state after each change.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public IAsyncEnumerable<Workflow> WatchAsync(CancellationToken cancel = default) => _client.WatchAsync(Id, Namespace, cancel);

    /// <summary>Waits for the workflow to finish, whether it succeeds, fails or is cancelled.</summary>
    /// <remarks>If a node fails, the wait continues on another node.</remarks>
    /// <param name="cancel">A token to stop waiting. It doesn't cancel the workflow.</param>
    /// <returns>The finished workflow.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public Task<Workflow> EndAsync(CancellationToken cancel = default) => _client.WaitAsync(Id, Namespace, cancel);

    /// <summary>Waits for the workflow to finish, and throws if it didn't succeed.</summary>
    /// <remarks>If a node fails, the wait continues on another node.</remarks>
    /// <param name="cancel">A token to stop waiting. It doesn't cancel the workflow.</param>
    /// <returns>The successful workflow.</returns>
    /// <exception cref="WorkflowFailedException">The workflow failed, partially succeeded or was cancelled.</exception>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public async Task<Workflow> ResultAsync(CancellationToken cancel = default)
    {
        var workflow = await EndAsync(cancel).ConfigureAwait(false);
        return workflow.State == WorkflowState.Succeeded ? workflow : throw new WorkflowFailedException(workflow);
    }

    /// <summary>Waits for the workflow to succeed, and deserializes its output.</summary>
    /// <typeparam name="T">The type to deserialize to.</typeparam>
    /// <param name="options">The serializer options, or <see langword="null"/> to use <see cref="SwimClientOptions.Json"/>.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't cancel the workflow.</param>
    /// <returns>The workflow's output. For a job, this is the handler's return value.</returns>
    /// <exception cref="WorkflowFailedException">The workflow failed, partially succeeded or was cancelled.</exception>
    /// <exception cref="JsonException">The output can't be deserialized as <typeparamref name="T"/>.</exception>
    /// <exception cref="InvalidOperationException">The workflow defines no output, or its output couldn't be evaluated.</exception>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    [RequiresUnreferencedCode("Deserializes the output by reflection. Instead, pass a JsonTypeInfo.")]
    [RequiresDynamicCode("Deserializes the output by reflection. Instead, pass a JsonTypeInfo.")]
    public Task<T?> ResultAsync<T>(JsonSerializerOptions? options = null, CancellationToken cancel = default) =>
        ResultAsync(output => _client.Json.Read<T>(output, options), cancel);

    /// <summary>Waits for the workflow to succeed, and deserializes its output with source-generated metadata.</summary>
    /// <remarks>Use this overload in applications that are trimmed or compiled ahead of time.</remarks>
    /// <typeparam name="T">The type to deserialize to.</typeparam>
    /// <param name="contract">The serialization metadata for <typeparamref name="T"/>.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't cancel the workflow.</param>
    /// <returns>The workflow's output. For a job, this is the handler's return value.</returns>
    /// <exception cref="WorkflowFailedException">The workflow failed, partially succeeded or was cancelled.</exception>
    /// <exception cref="JsonException">The output can't be deserialized as <typeparamref name="T"/>.</exception>
    /// <exception cref="InvalidOperationException">The workflow defines no output, or its output couldn't be evaluated.</exception>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public Task<T?> ResultAsync<T>(JsonTypeInfo<T> contract, CancellationToken cancel = default) =>
        ResultAsync(output => _client.Json.ReadWith(output, contract), cancel);

    /// <summary>Requests cancellation of the workflow.</summary>
    /// <remarks>
    /// This method returns when the request is stored, and doesn't wait for the workflow to stop. Running handlers are notified through
    /// their <see cref="CancellationToken"/>, and may still complete their work. Cancelling a finished workflow has no effect,
    /// unless it has continued as a new run. The newest run is then cancelled.
    /// </remarks>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The workflow's state after the request was stored.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public async Task<WorkflowState> CancelAsync(CancellationToken cancel = default) =>
        (await _client.CancelAsync(Id, Namespace, cancel).ConfigureAwait(false)).State;

    /// <summary>Skips the rest of the workflow's delay, retry delay or snooze, so that it can run now.</summary>
    /// <remarks>
    /// This method doesn't affect a delay inside a workflow method. To end such a wait early, use <c>TryWaitForAsync</c> and send a signal.
    /// </remarks>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns><see langword="true"/> if the workflow was waiting for one of those delays; otherwise, <see langword="false"/>.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public Task<bool> RunNowAsync(CancellationToken cancel = default) => RescheduleAsync(DateTimeOffset.UnixEpoch, cancel);

    /// <summary>Changes when the workflow's delay, retry delay or snooze ends.</summary>
    /// <remarks>
    /// The workflow keeps its ID and its count of failed attempts. This method doesn't affect a delay inside a workflow method.
    /// </remarks>
    /// <param name="at">The new due time. A time in the past means now.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns><see langword="true"/> if the workflow was waiting for one of those delays; otherwise, <see langword="false"/>.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="at"/> is more than 3,650 days in the future.</exception>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    public async Task<bool> RescheduleAsync(DateTimeOffset at, CancellationToken cancel = default)
    {
        if (at - _client.Environment.Time.GetUtcNow() > DocumentSyntax.WaitMax)
        {
            throw new ArgumentOutOfRangeException(
                nameof(at), at, $"A job can wait for {DocumentSyntax.WaitMax.Days} days. Choose an earlier time.");
        }

        var atMs = Math.Max(0, at.ToUnixTimeMilliseconds());
        var request = new RescheduleWorkflowRequest { Namespace = Namespace, WorkflowId = Id, AtUnixMs = atMs };
        return (await _client.RescheduleAsync(request, cancel).ConfigureAwait(false)).Moved;
    }

    /// <summary>Sends a signal to the workflow. The signal is kept until the workflow waits for it.</summary>
    /// <remarks>
    /// Each call sends a new signal. To make the call idempotent, use <see cref="SwimClient.SignalAsync"/> with an <c>EventId</c>. If a
    /// workflow method has continued as a new run, that run gets the signal.
    /// </remarks>
    /// <param name="name">The signal name. In YAML, this is the event in a task's <c>wait_for</c>.</param>
    /// <param name="payloadJson">
    /// The payload as up to 32 KiB of JSON, or an empty string for no payload. It becomes the waiting task's output.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The signal's event ID, and the replication level that was reached.</returns>
    /// <exception cref="SwimException">
    /// The workflow doesn't exist or has finished, none of its tasks can wait for this signal, or the cluster is unavailable.
    /// </exception>
    public Task<SignalWorkflowResponse> SignalAsync(string name, string payloadJson = "", CancellationToken cancel = default) =>
        Signals.SendAsync(name, payloadJson, eventId: null, waitsForReply: false, cancel);

    /// <summary>Returns the workflow ID.</summary>
    /// <returns>The value of <see cref="Id"/>.</returns>
    public override string ToString() => _id ?? "(in the outbox)";

    internal static InvalidOperationException CreateNoIdError() => new(
        "This job was enqueued inside a TransactionScope, so it was saved in the outbox and has no ID. To look it up, give it a job key, "
        + "and call FindAsync after the commit.");

    internal async Task<T?> ResultAsync<T>(Func<string, T?> read, CancellationToken cancel)
    {
        var workflow = await ResultAsync(cancel).ConfigureAwait(false);
        MaskedValues.ThrowIf(workflow.Masked);
        if (workflow.OutputError.Length > 0) throw new InvalidOperationException($"Workflow {Id} has no output. {workflow.OutputError}");
        if (workflow.OutputJson.Length == 0)
            throw new InvalidOperationException($"Workflow {Id} has no output. Define one in its document, as in 'output: $OUTPUT[task]'.");
        try
        {
            return read(workflow.OutputJson);
        }
        catch (JsonException exception)
        {
            throw new JsonException($"The output of workflow {Id} is not a valid {typeof(T).Name}: {exception.Message}", exception);
        }
    }
}
