using System.Text;
using Swim.Client.Enqueueing;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Converts a lambda's call and its options into an <c>EnqueueJob</c> request. The request has none of the handler's limits, which nodes
/// take from the workers' declarations.
/// </summary>
internal static class JobEncoder
{
    /// <summary>A node rejects a due time below this value, which is in April 1970, because it is probably in seconds.</summary>
    public const long LikelySecondsMax = 10_000_000_000;

    /// <summary>Encodes a job that is sent to a node.</summary>
    /// <exception cref="ArgumentException">An option is out of range, or an argument cannot be passed as JSON.</exception>
    public static Submission Encode(JobCall call, HandlerBinding handler, JobOptions options, ValueJson json)
    {
        var request = RequestOf(handler, options);
        if (request.AtUnixMs < LikelySecondsMax) request.AtUnixMs = 0;
        request.ArgumentsJson = Encoding.UTF8.GetString(JobArguments.JsonOf(handler, call.Values, json));
        return SubmissionOf(request, handler, options, json);
    }

    /// <summary>Writes a job as a document, to be stored in the outbox, in a schedule or in a workflow method's journal.</summary>
    /// <exception cref="ArgumentException">An option is out of range, or an argument cannot be passed as JSON.</exception>
    public static Submission Write(JobCall call, HandlerBinding handler, JobOptions options, ValueJson json)
    {
        var request = RequestOf(handler, options);
        var arguments = JobArguments.Of(handler, call.Values, json, JobDocument.ReservedMemberOf(request));
        return SubmissionOf(JobDocument.Write(request, arguments), handler, options, json);
    }

    /// <summary>
    /// Adds the attempts and the timeout in the attribute of a handler that runs in another application, unless the options have their own.
    /// The handler's workers may not declare them, and the defaults could then repeat a call that must not be retried.
    /// </summary>
    public static JobOptions WithSettingsOf(SwimTaskAttribute remote, JobOptions options) =>
        remote is { IsWorkflow: true } or { HasAttempts: false, Timeout: null } ? options : options with
        {
            Attempts = options.Attempts ?? (remote.HasAttempts ? remote.Attempts : null),
            Timeout = options.Timeout
                ?? (HandlerValidator.MillisecondsOf(remote.Timeout) is > 0 and var ms ? TimeSpan.FromMilliseconds(ms) : null),
        };

    private static EnqueueJobRequest RequestOf(HandlerBinding handler, JobOptions options)
    {
        var task = handler.Task;
        if (!handler.IsLocal) options = WithSettingsOf(task, options);
        if (JobOptionRules.CSharp.FindError(options, task.IsWorkflow) is { } error) throw new ArgumentException(error, nameof(options));
        var request = new EnqueueJobRequest
        {
            Handler = task.Name,
            Namespace = options.Namespace,
            Key = options.Key ?? "",
            IfKeyExists = JobRelations.ToProto(options.IfKeyExists),
            DelayMs = MillisecondsOf(options.Delay),
            AtUnixMs = options.At?.ToUnixTimeMilliseconds() ?? 0,
            MaxDelayMs = MillisecondsOf(options.MaxDelay),
            After = options.After ?? "",
            EvenIfFailed = options.EvenIfFailed,
            EvenIfCancelled = options.EvenIfCancelled,
            Priority = DocumentSyntax.Of(options.Priority) ?? "",
            Attempts = options.Attempts ?? 0,
            TimeoutMs = MillisecondsOf(options.Timeout),
            ConcurrencyKey = options.ConcurrencyKey ?? "",
            // Only an application that has the handler knows that it needs no majority.
            Consistency = task.NeedsMajority ? "majority" : handler.IsLocal ? "any" : "",
        };
        if (options.Backoff is not null) request.BackoffMs = MillisecondsOf(options.Backoff);
        if (options.MaxBackoff is not null) request.MaxBackoffMs = MillisecondsOf(options.MaxBackoff);
        if (options.Key is not null) request.Aliases.Add(task.Aliases);
        if (options.Labels is null) return request;
        foreach (var (name, value) in options.Labels) request.Labels.Add(name, value);
        return request;
    }

    private static Submission SubmissionOf(ISubmitRequest request, HandlerBinding handler, JobOptions options, ValueJson json) =>
        new(request)
        {
            Name = handler.Task.Name,
            Aliases = handler.Task.Aliases,
            HasBusinessKey = options is { Key: not null, IfKeyExists: KeyRule.Once },
            ConcurrencyKey = options.ConcurrencyKey,
            Headers = handler.Marks.PathsIn(json.Options) is [_, ..] paths ? SensitiveHeader.Add(options.Headers, paths) : options.Headers,
            OwnsRequest = true,
        };

    private static long MillisecondsOf(TimeSpan? time) => (long)(time?.TotalMilliseconds ?? 0);
}
