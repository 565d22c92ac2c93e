using Swim.Client.Flows.Compiling;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Validates the options that relate a job to other jobs, and copies them into its request. They are the key rule and the parent of a
/// continuation.
/// </summary>
internal static class JobRelations
{
    private const int IdLength = 32;

    /// <summary>Returns an error message if these options are invalid, or null.</summary>
    public static string? FindOptionsError(JobOptions options) => options switch
    {
        _ when FindRuleError(options.IfKeyExists, options.Key) is { } error => error,
        { IfKeyExists: not KeyRule.Once, After: not null } =>
            "After cannot be combined with IfKeyExists. Give the continuation a plain Key, or none.",
        { EvenIfFailed: true, After: null } => "EvenIfFailed needs After. Set that to the Id of the job to wait for.",
        { EvenIfCancelled: true, After: null } => "EvenIfCancelled needs After. Set that to the Id of the job to wait for.",
        { MaxDelay: not null, IfKeyExists: not KeyRule.Replace } =>
            "MaxDelay limits a debounce. Set Key, and IfKeyExists = KeyRule.Replace.",
        { MaxDelay: { } max } when max.TotalMilliseconds < 1 || max > DocumentSyntax.WaitMax =>
            $"MaxDelay ({max}) must be from 1 ms to {DocumentSyntax.WaitMax.Days} days.",
        { After: { } id } when !IsId(id) =>
            $"After ('{id}') must be the Id of a job, which has {IdLength} hexadecimal digits. To get that for a key, call FindAsync.",
        _ => null,
    };

    public static bool IsId(string id) => id.Length == IdLength && id.All(char.IsAsciiHexDigit) && id.Any(static digit => digit != '0');

    public static void AddTo(SubmitWorkflowRequest request, JobOptions options, IEnumerable<string> aliases)
    {
        request.After = options.After ?? "";
        request.EvenIfFailed = options.EvenIfFailed;
        request.EvenIfCancelled = options.EvenIfCancelled;
        request.MaxDelayMs = (long)(options.MaxDelay?.TotalMilliseconds ?? 0);
        request.IfKeyExists = ToProto(options.IfKeyExists);
        if (request.HasKeyRule) request.Aliases.Add(aliases);
    }

    public static IfKeyExists ToProto(KeyRule rule) => rule switch
    {
        KeyRule.SkipWhileOpen => IfKeyExists.SkipWhileOpen,
        KeyRule.SkipUntilStarted => IfKeyExists.SkipUntilStarted,
        KeyRule.Replace => IfKeyExists.Replace,
        _ => IfKeyExists.Unspecified,
    };

    /// <summary>Returns an error message if the rule is unknown or lacks a key, and null otherwise.</summary>
    public static string? FindRuleError(KeyRule rule, string? key) =>
        !Enum.IsDefined(rule) ? $"IfKeyExists ({rule}) is no KeyRule. Use one of its named values."
        : rule != KeyRule.Once && key is null ? $"IfKeyExists = {rule} needs a Key. Set the key that it is about."
        : null;
}
