using System.CommandLine;
using Swim.Cli.Commands;

namespace Swim.Cli.Graphs;

/// <summary>Implements <c>swim graph</c>, which draws the tasks of a workflow document or of a run as text, DOT or SVG.</summary>
internal sealed class GraphCommand
{
    private readonly Command _command = new("graph", "Draws the tasks of a workflow document, or of a run with states, nodes and times.");
    private readonly Option<string> _namespace = NamespaceOption.Create();
    private readonly DocumentFile _document;

    private readonly Option<string?> _as = new("--as")
    {
        Description = "Graph format. Default: text.",
        HelpName = "text|dot|svg",
        CompletionSources = { "text", "dot", "svg" },
    };

    private readonly Option<int?> _elements = new("--elements")
    {
        Description = "Number of elements to draw per loop of a run. Failed and running elements come first.",
        HelpName = "N",
        DefaultValueFactory = static _ => 5,
        CustomParser = static argument => WholeNumber.Read(argument),
    };

    public GraphCommand() => _document = new DocumentFile(_command);

    public Command Create(CommandRunner runner)
    {
        _command.Arguments[0].Description = "A workflow document, or the ID of a workflow, its first digits, or @latest.";
        foreach (var option in new Option[] { _as, _elements, _namespace }) _command.Add(option);
        _command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var write = SelectWriter(parsed.GetValue(_as), run.IsJson);
            if (await ReadAsync(run, parsed, deadline).ConfigureAwait(false) is not { } root) return ExitCode.BadInput;
            write(run.Terminal.Out, root);
            return ExitCode.Ok;
        }, cancel));
        return _command;
    }

    private async Task<DiagramBox?> ReadAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        var (fileOrId, namespaceName) = (_document.Name(parsed), parsed.GetValue(_namespace)!);
        if (parsed.GetValue(_elements) is not (>= 0 and var elements)) throw new BadInputException("--elements must be 0 or more.");
        if (!IsId(fileOrId))
        {
            var definition = await PlanCommand.ReadAsync(run, _document, parsed, cancel).ConfigureAwait(false);
            if (definition is null) return null;
            if (parsed.GetValue(_as)?.ToLowerInvariant() is "svg") new LayoutBudget().Charge(definition.AllTasks.Count(), 0);
            return PlanBoxes.Build(new PlanJson(null).Build(definition));
        }

        var id = await WorkflowIdArgument.ResolveAsync(run, fileOrId, namespaceName, requireCertainty: false, cancel).ConfigureAwait(false);
        return await run.WaitForReplyAsync(new RunBoxes(run, namespaceName, elements).ReadAsync(id, cancel)).ConfigureAwait(false);
    }

    private static bool IsId(string fileOrId) =>
        fileOrId.Length > 0 && (fileOrId[0] == '@' || fileOrId.All(char.IsAsciiHexDigit)) && !File.Exists(fileOrId);

    private static Action<TextWriter, DiagramBox> SelectWriter(string? kind, bool isJson) => (kind?.ToLowerInvariant(), isJson) switch
    {
        (null, true) => static (writer, root) => writer.WriteLine(PlanJson.TextOf(TextGraph.ToJson(root))),
        (_, true) => throw new BadInputException("--as and --output json cannot be combined: give one."),
        (null or "text", _) => TextGraph.Write,
        ("dot", _) => DotGraph.Write,
        ("svg", _) => SvgGraph.Write,
        _ => throw new BadInputException($"--as '{kind}' is not a graph format: use text, dot or svg."),
    };
}
