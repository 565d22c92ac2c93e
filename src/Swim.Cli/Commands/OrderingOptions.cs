using System.CommandLine;
using Swim.Cli.Output;
using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// The submission options that relate a workflow to other workflows: how to handle a duplicate key, and which workflow must finish first.
/// </summary>
internal sealed class OrderingOptions
{
    private static readonly Dictionary<string, IfKeyExists> Rules = Enum.GetValues<IfKeyExists>()
        .Where(static rule => rule != IfKeyExists.Unspecified)
        .ToDictionary(static rule => EnumText.Of(rule).ToLowerInvariant());

    private readonly Option<string> _rule =
        new("--if-key-exists")
        {
            Description = $"How to handle a duplicate --key: '{string.Join("', '", Rules.Keys)}'. Default: 'once'.",
            HelpName = "RULE",
        };

    private readonly Option<string> _after = new("--after")
    {
        Description = "Starts after the specified workflow succeeds.",
        HelpName = "ID",
    };
    private readonly Option<bool> _evenIfFailed = new("--even-if-failed")
    {
        Description = "With --after, starts even if that workflow fails.",
    };

    private readonly Option<bool> _evenIfCancelled = new("--even-if-cancelled")
    {
        Description = "With --after, starts even if that workflow is cancelled.",
    };

    private readonly Option<string> _maxDelay = new("--max-delay")
    {
        Description = "With '--if-key-exists replace', limits how long replacements extend the initial delay.",
        HelpName = "TIME",
    };

    public OrderingOptions(Command command)
    {
        _rule.CompletionSources.Add([.. Rules.Keys]);
        command.Add(_rule);
        command.Add(_after);
        command.Add(_evenIfFailed);
        command.Add(_evenIfCancelled);
        command.Add(_maxDelay);
    }

    /// <summary>Copies the options to a request. The request's key and namespace must already be set.</summary>
    /// <exception cref="BadInputException">An option is invalid, or requires an option that is absent.</exception>
    public async System.Threading.Tasks.Task ApplyAsync(
        CommandRun run, ParseResult parsed, SubmitWorkflowRequest request, CancellationToken cancel)
    {
        request.IfKeyExists = ParseRule(parsed.GetValue(_rule));
        request.EvenIfFailed = parsed.GetValue(_evenIfFailed);
        request.EvenIfCancelled = parsed.GetValue(_evenIfCancelled);
        if (parsed.GetValue(_maxDelay) is { } delay) request.MaxDelayMs = ParseMilliseconds(delay);
        var parent = parsed.GetValue(_after)?.Trim();
        if (FindUsageError(request, parent) is { } error) throw new BadInputException(error);
        if (parent is null) return;
        request.After = await WorkflowIdArgument.ResolveAsync(run, parent, request.Namespace, requireCertainty: true, cancel)
            .ConfigureAwait(false);
    }

    private static string? FindUsageError(SubmitWorkflowRequest request, string? parent) => request switch
    {
        { IfKeyExists: not IfKeyExists.Unspecified, IdempotencyKey: "" } => "--if-key-exists needs --key.",
        { IfKeyExists: > IfKeyExists.Once } when parent is not null => "--after cannot be combined with --if-key-exists.",
        { EvenIfFailed: true } when parent is null => "--even-if-failed needs --after.",
        { EvenIfCancelled: true } when parent is null => "--even-if-cancelled needs --after.",
        { MaxDelayMs: > 0, IfKeyExists: not IfKeyExists.Replace } => "--max-delay needs --if-key-exists replace.",
        _ => null,
    };

    private static IfKeyExists ParseRule(string? text) =>
        text is null ? IfKeyExists.Unspecified
        : Rules.FirstOrDefault(rule => NormalizeRuleName(rule.Key) == NormalizeRuleName(text)) is { Key: not null } match ? match.Value
        : throw new BadInputException($"--if-key-exists '{text}' is not a valid rule: use {string.Join(", ", Rules.Keys)}.");

    private static long ParseMilliseconds(string text) => DurationText.TryParse(text, out var delay) && delay.TotalMilliseconds >= 1
        ? (long)delay.TotalMilliseconds
        : throw new BadInputException($"--max-delay '{text}' is not a positive duration, such as 30s or 5m.");

    private static string NormalizeRuleName(string word) => string.Concat(word.Where(char.IsLetter)).ToUpperInvariant();
}
