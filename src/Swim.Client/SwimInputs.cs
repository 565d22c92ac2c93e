using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Swim.V1;

namespace Swim.Client;

/// <summary>Reads what a workflow or a task was given. Secrets stay names.</summary>
public static class SwimInputs
{
    private const string Reflection = "Deserializes the value by reflection. Instead, call GetInputAsync.";

    /// <summary>The input and the document of a workflow, or the arguments of one attempt, as JSON.</summary>
    /// <exception cref="SwimException">As <c>GetInput</c> in workflows.proto says, or no server answered.</exception>
    public static Task<GetInputResponse> GetInputAsync(this SwimClient client, GetInputRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).GetInputAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>The input of the workflow; the default if it has none. That of a job is an object with its arguments.</summary>
    /// <exception cref="JsonException">The input is no <typeparamref name="T"/>.</exception>
    /// <exception cref="SwimException">The workflow cannot be read, or no server answered.</exception>
    [RequiresUnreferencedCode(Reflection)]
    [RequiresDynamicCode(Reflection)]
    public static async Task<T?> InputAsync<T>(this WorkflowHandle workflow, CancellationToken cancel = default)
    {
        var given = await AskAsync(workflow, "", 0, cancel).ConfigureAwait(false);
        return given.InputJson.Length == 0 ? default : workflow.Client.Json.ForHandlers.Read<T>(given.InputJson);
    }

    /// <summary>The arguments of a task, as its latest attempt got them, or the one with that number.</summary>
    /// <exception cref="JsonException">They are no <typeparamref name="T"/>.</exception>
    /// <exception cref="SwimException">
    /// There is no such task or attempt, its arguments are not known yet, or no server answered.
    /// </exception>
    [RequiresUnreferencedCode(Reflection)]
    [RequiresDynamicCode(Reflection)]
    public static async Task<T?> ArgumentsAsync<T>(
        this WorkflowHandle workflow, string task, int attempt = 0, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(task);
        var given = await AskAsync(workflow, task, attempt, cancel).ConfigureAwait(false);
        return workflow.Client.Json.ForHandlers.Read<T>(given.ArgumentsJson);
    }

    private static Task<GetInputResponse> AskAsync(WorkflowHandle workflow, string task, int attempt, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        var request = new GetInputRequest { Namespace = workflow.Namespace, WorkflowId = workflow.Id, TaskId = task, Attempt = attempt };
        return workflow.Client.GetInputAsync(request, cancel);
    }
}
