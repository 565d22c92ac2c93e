using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Hangfire;
using Hangfire.Common;
using Hangfire.Server;
using Swim.Client;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
using Swim.Client.Jobs;
using Swim.V1;

namespace Swim.Hangfire.Jobs;

/// <summary>
/// Builds the requests that store Hangfire jobs as Swim jobs. It also builds links, which are the tasks that release a continuation when
/// its parent has finished.
/// </summary>
internal static class JobRequests
{
    private const int InputBytesMax = 2_000_000, NameLengthMax = 100, ArgumentLengthMax = 48, CallLengthMax = 160, TemplatesMax = 1_000;

    // With the usual backoff, a link looks for a job that is still in an outbox for about two days.
    private const int LinkAttempts = 60;

    private const string LinkKeyPrefix = "hf-link/";
    private const string KeyPlaceholder = "swim-key-placeholder";

    // In Swim, a late success overrides a cancellation unless the task has this argument. A deleted Hangfire job must stay deleted.
    private const string CancellationWinsArgument = "swim-cancellation-wins";

    private static readonly ConcurrentDictionary<Shape, string> Templates = new();

    // A link needs no majority. Releasing a continuation twice changes nothing, and the continuation waits for its own majority.
    private static readonly string LinkTemplate = DocumentSyntax.TextOf(DocumentOf(Tools.Link, TaskOf(Tools.Link, LinkAttempts)));

    /// <summary>Returns the request for a job. <paramref name="resource"/> is the name of its lock, if it has one.</summary>
    /// <exception cref="ArgumentException">The queue name is invalid, or the arguments are too large.</exception>
    public static Submission ForJob(JobPayload payload, Job job, string? resource, bool needsMajority = false)
    {
        Tools.CheckQueue(payload.Queue);
        var due = payload is { Parent: null, DueAt: { } at } && at > DateTime.UnixEpoch
            ? at.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)
            : null;
        var shape = new Shape(NameOf(job), payload.Queue, payload.Parent is not null, due is not null, resource is not null, needsMajority);
        var input = StoredJson.InputOf(payload, ArgumentsOf(job, payload.Call), due);
        if (input.Length > InputBytesMax)
            throw new ArgumentException($"The arguments of {shape.Name} take more than 2 MB. Pass an ID, and load the data in the job.");

        if (Templates.Count > TemplatesMax) Templates.Clear();
        var request = new SubmitWorkflowRequest
        {
            Document = WithLock(Templates.GetOrAdd(shape, TemplateOf), resource),
            InputJson = Encoding.UTF8.GetString(input),
            Format = "json",
            IdempotencyKey = JobIds.KeyOf(payload.Id),
        };
        if (payload.Parent is { } parent) request.Labels[Tools.ParentLabel] = parent.Id;
        return new Submission(request) { Name = shape.Name, HasBusinessKey = true, OwnsRequest = true };
    }

    /// <summary>Returns the request for the link that will release a continuation.</summary>
    /// <param name="link">The continuation and its parent.</param>
    /// <param name="parentRun">The workflow of the parent, or null if the link has to find it.</param>
    /// <param name="previousLink">The workflow of the link that hands over to this one, if any.</param>
    public static Submission ForLink(Link link, string? parentRun, string previousLink = "")
    {
        var request = new SubmitWorkflowRequest
        {
            Document = LinkTemplate,
            InputJson = Encoding.UTF8.GetString(StoredJson.InputOf(link, $"{link.Child} after {link.Parent}")),
            Format = "json",
            IdempotencyKey = $"{LinkKeyPrefix}{link.Child}/{previousLink}",
            After = parentRun ?? "",
            EvenIfCancelled = parentRun is not null,
            FailureHandler = Tools.LinkFailed,
        };
        return new Submission(request) { Name = Tools.Link, HasBusinessKey = true, OwnsRequest = true };
    }

    /// <summary>Returns the continuation that the link with this key releases, or null for another key.</summary>
    public static string? ChildOf(string key) => key.StartsWith(LinkKeyPrefix, StringComparison.Ordinal)
        && key.LastIndexOf('/') is var end && end > LinkKeyPrefix.Length ? key[LinkKeyPrefix.Length..end] : null;

    public static JsonObject DocumentOf(string name, params JsonObject[] tasks) =>
        new() { ["name"] = name, ["tasks"] = new JsonArray(tasks), ["output"] = $"$OUTPUT[{JobDocument.TaskId}]" };

    public static string TextOf(JsonObject document, bool needsMajority)
    {
        if (needsMajority) document.Insert(0, "consistency", "majority");
        return DocumentSyntax.TextOf(document);
    }

    public static JsonObject TaskOf(string tool, int attempts, TimeSpan? backoff = null) => JobDocument.AddAttempts(
        new JsonObject { ["id"] = JobDocument.TaskId, ["tool"] = tool, ["arguments"] = StoredJson.References },
        new JobOptions { Attempts = attempts, Backoff = backoff, MaxBackoff = backoff, Timeout = HandlerValidator.TimeoutMax },
        new SwimTaskAttribute(tool),
        attempts);

    public static string NameOf(Job job) => Shorten($"{job.Type.Name.Split('`')[0]}.{job.Method.Name}", NameLengthMax);

    /// <summary>Returns the arguments for display, without those that Hangfire supplies when the job runs.</summary>
    public static string ArgumentsOf(Job job, MethodCall call)
    {
        var shown = job.Method.GetParameters().Zip(SerializationHelper.Deserialize<string?[]>(call.Arguments) ?? [])
            .Where(static pair => !IsSupplied(pair.First.ParameterType))
            .Select(static pair => Shorten(pair.Second ?? "null", ArgumentLengthMax));
        return Shorten(string.Join(", ", shown), CallLengthMax);
    }

    private static bool IsSupplied(Type type) =>
        type == typeof(CancellationToken) || type == typeof(PerformContext) || type == typeof(IJobCancellationToken);

    public static string Shorten(string text, int length) => text.Length <= length
        ? text
        : string.Concat(text.AsSpan(0, char.IsHighSurrogate(text[length - 2]) ? length - 2 : length - 1), "…");

    private static string WithLock(string template, string? resource)
    {
        if (resource is null) return template;
        var index = template.LastIndexOf(KeyPlaceholder, StringComparison.Ordinal);
        return string.Concat(template.AsSpan(0, index), ConcurrencyKeyOf(resource), template.AsSpan(index + KeyPlaceholder.Length));
    }

    private static string ConcurrencyKeyOf(string resource) =>
        resource.Length <= NameLengthMax && resource.All(static unit => char.IsAsciiLetterOrDigit(unit) || unit is '.' or '-' or '_' or ':')
            ? $"hf:{resource}"
            : $"hf.{JobIds.HashOf(resource)}";

    private static string TemplateOf(Shape shape)
    {
        // Hangfire decides whether and when to retry, so Swim's own policy must never be the limit.
        var task = TaskOf(Tools.OfQueue(shape.Queue), HandlerValidator.AttemptsMax, TimeSpan.Zero);
        task["arguments"]![CancellationWinsArgument] = true;
        if (shape.HasLock) task["concurrency"] = KeyPlaceholder;
        var wait = shape.IsContinuation ? new JsonObject { ["event"] = Tools.Release }
            : shape.IsDelayed ? new JsonObject { ["time"] = JobArguments.ReferenceTo("swim-due") }
            : null;
        var document = wait is null ? DocumentOf(shape.Name, task) : DocumentOf(shape.Name, WaitBefore(task, shape, wait), task);
        // The placeholder of the concurrency key must come after all text that the application has chosen.
        document.Insert(0, "labels", new JsonObject { [Tools.QueueLabel] = shape.Queue });
        return TextOf(document, shape.NeedsMajority);
    }

    private static JsonObject WaitBefore(JsonObject task, Shape shape, JsonObject wait)
    {
        var id = shape.IsContinuation ? "parent" : "delay";
        task["depends_on"] = new JsonArray(id);
        return new JsonObject { ["id"] = id, ["wait_for"] = wait };
    }

    private readonly record struct Shape(string Name, string Queue, bool IsContinuation, bool IsDelayed, bool HasLock, bool NeedsMajority);
}

/// <summary>The payload of a link, which is the task that releases a continuation when its parent has finished.</summary>
internal sealed record Link(string Child, string Parent);
