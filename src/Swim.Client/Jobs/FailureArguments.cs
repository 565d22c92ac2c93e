using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers;
using Swim.Client.Values;

namespace Swim.Client.Jobs;

/// <summary>
/// Loads the arguments of a failed job on first use, for <c>JobFailure.ArgumentsAsync</c>. They can take megabytes, so the failure report
/// doesn't carry them.
/// </summary>
internal sealed class FailureArguments(Func<CancellationToken, Task<string>> loadAsync, ValueJson json)
{
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    private string? _loaded;

    public static FailureArguments Of(object arguments)
    {
        var json = new ValueJson(ValueJson.Complete(new SwimWorkerOptions().Json), NullLogger.Instance);
        var written = json.Write(arguments, arguments.GetType());
        return new FailureArguments(_ => Task.FromResult(written), json);
    }

    public static FailureArguments InCluster(IServiceScopeFactory scopes, string @namespace, string id, ValueJson json) =>
        new(cancel => FetchAsync(scopes, new() { Namespace = @namespace, WorkflowId = id }, cancel), json);

    public async Task<T?> ReadAsync<T>(CancellationToken cancel) => Read<T>(await RootAsync(cancel).ConfigureAwait(false));

    public async Task<T?> ReadAsync<T>(string name, CancellationToken cancel)
    {
        var root = await RootAsync(cancel).ConfigureAwait(false);
        List<string> names = root.ValueKind == JsonValueKind.Object ? [.. root.EnumerateObject().Select(static member => member.Name)] : [];
        var converted = json.Options.PropertyNamingPolicy?.ConvertName(name) ?? name;
        var stored = names.Find(candidate => candidate == converted)
            ?? names.Find(candidate => candidate.Equals(name, StringComparison.OrdinalIgnoreCase));
        return stored is not null ? Read<T>(root.GetProperty(stored)) : throw new ArgumentException(
            $"The failed job has no argument '{name}'. It has {string.Join(", ", names.DefaultIfEmpty("no named arguments"))}. "
            + "Check JobFailure.Name to see which handler failed.", nameof(name));
    }

    private static async Task<string> FetchAsync(IServiceScopeFactory scopes, V1.GetInputRequest request, CancellationToken cancel)
    {
        // The failure may outlive the scope of its attempt.
        using var scope = scopes.CreateScope();
        var client = scope.ServiceProvider.GetRequiredService<SwimClient>();
        var workflow = await client.GetInputAsync(request, cancel).ConfigureAwait(false);
        MaskedValues.ThrowIf(workflow.Masked);
        if (!IsJob(workflow.DocumentJson)) return workflow.InputJson.Length > 0 ? workflow.InputJson : "null";

        // Read the task's arguments instead, because a job's input lacks the value of `SwimJob.Tick`, and can have members that aren't
        // arguments.
        var task = await client.GetInputAsync(new(request) { TaskId = JobDocument.TaskId }, cancel).ConfigureAwait(false);
        MaskedValues.ThrowIf(task.Masked);
        return task.ArgumentsJson;
    }

    private static bool IsJob(string document) => JsonElement.Parse(document, AnyDepth).GetProperty("tasks").EnumerateArray()
        .Any(static task => task.GetProperty("id").ValueEquals(JobDocument.TaskId));

    private async Task<JsonElement> RootAsync(CancellationToken cancel)
    {
        var root = JsonElement.Parse(_loaded ??= await loadAsync(cancel).ConfigureAwait(false), AnyDepth);
        var hasOneMember = root.ValueKind == JsonValueKind.Object && root.GetPropertyCount() == 1;
        return hasOneMember && root.TryGetProperty(HandlerInputs.WholeValue, out var whole) ? whole : root;
    }

    private T? Read<T>(JsonElement value) => json.Read<T>(value.GetRawText());
}
