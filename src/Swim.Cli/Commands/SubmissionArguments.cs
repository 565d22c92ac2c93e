using System.CommandLine;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Defines the arguments and options that <c>swim submit</c> and <c>swim run</c> share, and builds the submission request from them.
/// </summary>
internal sealed class SubmissionArguments
{
    /// <summary>The order matches the values of <c>AckLevel</c>, starting at 1.</summary>
    private static readonly string[] AckLevelNames = ["hinted", "local", "k", "all"];

    private readonly DocumentFile _document;
    private readonly InputOption _input;
    private readonly OrderingOptions _ordering;
    private readonly HandlerOptions _handlers;
    private readonly Option<string[]> _labels = LabelOption.Create();
    private readonly Option<string> _key = new("--key")
    {
        Description = "Idempotency key: the same key returns the same workflow, on any node.",
        HelpName = "KEY",
        DefaultValueFactory = _ => "",
    };
    private readonly Option<string?> _ack = new("--ack")
    {
        Description = "How many disks must store the workflow before the command returns. Default: k.",
        HelpName = string.Join('|', AckLevelNames),
    };

    private readonly Option<string> _consistency = new("--consistency")
    {
        Description = "majority: tasks start only with a quorum. any: no quorum is required. Default: the document's setting.",
        HelpName = "any|majority",
        DefaultValueFactory = _ => "",
    };

    public SubmissionArguments(Command command)
    {
        _document = new DocumentFile(command);
        _input = new InputOption(command);
        command.Add(_key);
        _ordering = new OrderingOptions(command);
        command.Add(_labels);
        _handlers = new HandlerOptions(command);
        _ack.CompletionSources.Add(AckLevelNames);
        command.Add(_ack);
        _consistency.CompletionSources.Add("any", "majority");
        command.Add(_consistency);
        command.Add(Namespace);
    }

    public Option<string> Namespace { get; } = NamespaceOption.Create();

    /// <summary>Reads the document and its input, and builds the request.</summary>
    /// <exception cref="BadInputException">A file can't be read, or an option is invalid.</exception>
    public async Task<SubmitWorkflowRequest> ReadAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        var terminal = run.Terminal;
        if (_document.Name(parsed) == "-" && _input.IsStandardInput(parsed))
            throw new BadInputException("Standard input cannot be both the document and its input. Use a file for one of them.");
        var request = new SubmitWorkflowRequest
        {
            Namespace = parsed.GetValue(Namespace),
            Format = _document.Format(parsed),
            InputJson = await _input.ReadAsync(parsed, terminal, cancel).ConfigureAwait(false),
            IdempotencyKey = parsed.GetValue(_key),
            Consistency = parsed.GetRequiredValue(_consistency).ToLowerInvariant(),
            Labels = { LabelOption.Read(parsed.GetValue(_labels)) },
            Headers = { _handlers.Headers(parsed) },
            FailureHandler = _handlers.FailureHandler(parsed),
            Ack = ParseAckLevel(parsed.GetValue(_ack)),
            Document = await _document.ReadAsync(parsed, terminal, cancel).ConfigureAwait(false),
        };
        request.Documents.Add(await _document.ReadIncludedAsync(parsed, request.Document, cancel).ConfigureAwait(false));
        await _ordering.ApplyAsync(run, parsed, request, cancel).ConfigureAwait(false);
        return request;
    }

    private static AckLevel ParseAckLevel(string? text) =>
        text is null ? AckLevel.Unspecified
        : Array.IndexOf(AckLevelNames, text.ToLowerInvariant()) is >= 0 and var level ? (AckLevel)(level + 1)
        : throw new BadInputException($"--ack '{text}' is not a level: use {string.Join(", ", AckLevelNames)}.");
}
