using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;

namespace Swim.Client.Jobs;

/// <summary>
/// Validates a job's options. The client and the node apply the same rules, but each names the options as its own callers write them.
/// </summary>
/// <param name="nameOf">Returns the caller's name for a C# name, such as that of a property of <see cref="JobOptions"/>.</param>
/// <param name="valueOf">Returns the duration in the named option as the caller has written it.</param>
internal sealed class JobOptionRules(Func<string, string> nameOf, Func<string, TimeSpan, object> valueOf)
{
    private static readonly TimeSpan BackoffMax = TimeSpan.FromDays(1);

    public static JobOptionRules CSharp { get; } = new(static name => name, static (_, time) => time);

    private string Key => nameOf(nameof(JobOptions.Key));

    private string IfKeyExists => nameOf(nameof(JobOptions.IfKeyExists));

    private string After => nameOf(nameof(JobOptions.After));

    /// <summary>
    /// Returns an error message if <see cref="JobOptions.At"/> is too far ahead, or null. Only new calls are checked, because outbox rows,
    /// journals and Hangfire jobs may hold any time.
    /// </summary>
    public static string? FindTimeError(JobOptions options, DateTimeOffset now) => options.At is { } at && at - now > DocumentSyntax.WaitMax
        ? $"At ({JobDocument.TextOf(at)}) is too far ahead. A job can wait for up to {DocumentSyntax.WaitMax.Days} days."
        : null;

    /// <exception cref="ArgumentException"><see cref="JobOptions.At"/> is too far ahead.</exception>
    public static void ValidateTime(JobOptions options, TimeProvider time)
    {
        if (options.At is not null && FindTimeError(options, time.GetUtcNow()) is { } error)
            throw new ArgumentException(error, nameof(options));
    }

    /// <summary>Returns an error message if the options are invalid for a handler or, if so specified, a workflow method.</summary>
    public string? FindError(JobOptions options, bool isWorkflow = false) =>
        (isWorkflow ? FindWorkflowError(options) : FindAttemptError(options)) ?? FindStartError(options) ?? FindRelationError(options);

    /// <summary>Returns an error message if the rule is unknown or lacks a key, and null otherwise.</summary>
    public string? FindRuleError(KeyRule rule, string? key) =>
        !Enum.IsDefined(rule) ? $"{IfKeyExists} ({rule}) is no KeyRule. Use one of its named values."
        : rule != KeyRule.Once && key is null ? $"{IfKeyExists} = {rule} needs a {Key}. Set the key that it is about."
        : null;

    private static bool IsOutside(TimeSpan time, TimeSpan max) => time.TotalMilliseconds < 1 || time > max;

    private string Show(string option, TimeSpan time) => FormattableString.Invariant($"{nameOf(option)} ({valueOf(option, time)})");

    private string? FindWorkflowError(JobOptions options) => options switch
    {
        { Attempts: not null } or { Backoff: not null } or { MaxBackoff: not null } =>
            "A workflow method is not retried as a whole. Set Attempts, Backoff and MaxBackoff in the StepOptions of its calls.",
        { ConcurrencyKey: not null } => $"A workflow method cannot have a {nameOf(nameof(options.ConcurrencyKey))}. "
            + $"Limit its calls, or use a {Key} with {IfKeyExists} for one open run at a time.",
        { Timeout: { } timeout } when IsOutside(timeout, DocumentSyntax.WaitMax) =>
            $"{Show(nameof(options.Timeout), timeout)} must be from 1 ms to {DocumentSyntax.WaitMax.Days} days.",
        _ => null,
    };

    private string? FindAttemptError(JobOptions options) => options switch
    {
        { Attempts: < 1 or > HandlerValidator.AttemptsMax } =>
            $"{nameOf(nameof(options.Attempts))} ({options.Attempts}) must be 1 to {HandlerValidator.AttemptsMax}.",
        { Timeout: { } timeout } when IsOutside(timeout, HandlerValidator.TimeoutMax) =>
            $"{Show(nameof(options.Timeout), timeout)} must be from 1 ms to {HandlerValidator.TimeoutMax.Days} days.",
        { Backoff: { } first } when first < TimeSpan.Zero || first > BackoffMax =>
            $"{Show(nameof(options.Backoff), first)} must be from zero to one day.",
        { MaxBackoff: { } last } when last < TimeSpan.Zero || last > BackoffMax =>
            $"{Show(nameof(options.MaxBackoff), last)} must be from zero to one day.",
        { Backoff: { } first, MaxBackoff: { } last } when last < first =>
            $"{Show(nameof(options.MaxBackoff), last)} is less than {Show(nameof(options.Backoff), first)}, the first wait. "
            + $"Raise it, or lower {nameOf(nameof(options.Backoff))}.",
        { ConcurrencyKey: "" } => "ConcurrencyKey is empty: give a text, or null for none.",
        _ => null,
    };

    private string? FindStartError(JobOptions options) => options switch
    {
        { Delay: not null, At: not null } => $"Set {nameOf(nameof(options.Delay))} or {nameOf(nameof(options.At))}, not both.",
        { Delay: { } delay } when delay > DocumentSyntax.WaitMax =>
            $"{Show(nameof(options.Delay), delay)} can be up to {DocumentSyntax.WaitMax.Days} days.",
        _ => Submission.FindKeyError(options.Key, Key) ?? FindRuleError(options.IfKeyExists, options.Key),
    };

    private string? FindRelationError(JobOptions options) => options switch
    {
        { IfKeyExists: not KeyRule.Once, After: not null } =>
            $"{After} cannot be combined with {IfKeyExists}. Give the continuation a plain {Key}, or none.",
        { EvenIfFailed: true, After: null } =>
            $"{nameOf(nameof(options.EvenIfFailed))} needs {After}. Set that to the Id of the job to wait for.",
        { EvenIfCancelled: true, After: null } =>
            $"{nameOf(nameof(options.EvenIfCancelled))} needs {After}. Set that to the Id of the job to wait for.",
        { MaxDelay: not null, IfKeyExists: not KeyRule.Replace } =>
            $"{nameOf(nameof(options.MaxDelay))} limits a debounce. Set {Key}, and {IfKeyExists} = {nameOf("KeyRule.Replace")}.",
        { MaxDelay: { } max } when IsOutside(max, DocumentSyntax.WaitMax) =>
            $"{Show(nameof(options.MaxDelay), max)} must be from 1 ms to {DocumentSyntax.WaitMax.Days} days.",
        { After: { } id } when !JobRelations.IsId(id) =>
            $"{After} ('{id}') must be the Id of a job, which has {JobRelations.IdLength} hexadecimal digits. "
            + $"To get that for a key, call {nameOf("FindAsync")}.",
        _ => null,
    };
}
