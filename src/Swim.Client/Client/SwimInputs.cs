using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Swim.Client.Values;
using Swim.V1;

namespace Swim.Client;

/// <summary>Provides extension methods that read a workflow's input and a task's arguments.</summary>
/// <remarks>A reference to a secret is returned as the secret's name, not its value.</remarks>
public static class SwimInputs
{
    private const string ReflectionWarning = "Deserializes the value by reflection. Instead, call GetInputAsync.";

    /// <summary>Gets a workflow's input and document, or the arguments of one attempt, as JSON.</summary>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="request">The workflow ID and, to get arguments, the task ID and attempt number.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The arguments if <c>TaskId</c> is set; otherwise, the workflow's input, document and headers.</returns>
    /// <exception cref="SwimException">
    /// The workflow, task or attempt doesn't exist, the arguments aren't known yet, or the cluster is unavailable.
    /// </exception>
    public static Task<GetInputResponse> GetInputAsync(this SwimClient client, GetInputRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return client.Caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).GetInputAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Gets and deserializes the input of a job or workflow. A job's input is an object that contains its arguments.</summary>
    /// <typeparam name="T">The type to deserialize to.</typeparam>
    /// <param name="workflow">The handle to the workflow.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The input, or the default value of <typeparamref name="T"/> if the workflow has no input.</returns>
    /// <exception cref="JsonException">The input can't be deserialized as <typeparamref name="T"/>.</exception>
    /// <exception cref="SwimException">The workflow doesn't exist, or the cluster is unavailable.</exception>
    [RequiresUnreferencedCode(ReflectionWarning)]
    [RequiresDynamicCode(ReflectionWarning)]
    public static async Task<T?> InputAsync<T>(this WorkflowHandle workflow, CancellationToken cancel = default)
    {
        var response = await FetchInputAsync(workflow, "", 0, cancel).ConfigureAwait(false);
        MaskedValues.ThrowIf(response.Masked);
        return response.InputJson.Length == 0 ? default : workflow.Client.Json.ForHandlers.Read<T>(response.InputJson);
    }

    /// <summary>Gets and deserializes the arguments that an attempt of a task received.</summary>
    /// <typeparam name="T">The type to deserialize to.</typeparam>
    /// <param name="workflow">The handle to the workflow.</param>
    /// <param name="task">The ID of the task within the workflow.</param>
    /// <param name="attempt">The attempt number, starting at 1, or 0 for the latest attempt.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The deserialized arguments.</returns>
    /// <exception cref="ArgumentException"><paramref name="task"/> is <see langword="null"/> or empty.</exception>
    /// <exception cref="JsonException">The arguments can't be deserialized as <typeparamref name="T"/>.</exception>
    /// <exception cref="SwimException">
    /// The workflow, task or attempt doesn't exist, the arguments aren't known yet, or the cluster is unavailable.
    /// </exception>
    [RequiresUnreferencedCode(ReflectionWarning)]
    [RequiresDynamicCode(ReflectionWarning)]
    public static async Task<T?> ArgumentsAsync<T>(
        this WorkflowHandle workflow, string task, int attempt = 0, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(task);
        var response = await FetchInputAsync(workflow, task, attempt, cancel).ConfigureAwait(false);
        MaskedValues.ThrowIf(response.Masked);
        return workflow.Client.Json.ForHandlers.Read<T>(response.ArgumentsJson);
    }

    private static Task<GetInputResponse> FetchInputAsync(WorkflowHandle workflow, string task, int attempt, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        var request = new GetInputRequest { Namespace = workflow.Namespace, WorkflowId = workflow.Id, TaskId = task, Attempt = attempt };
        return workflow.Client.GetInputAsync(request, cancel);
    }
}
