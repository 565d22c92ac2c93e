using System.CommandLine;
using Swim.Cli.Commands;

namespace Swim.Cli.Graphs;

/// <summary>Implements <c>swim graph</c>, which draws the tasks of a workflow document or of a run as text, DOT or SVG.</summary>
internal sealed class GraphCommand
{
    private readonly Command _command = new("graph", "Draws the tasks of a workflow document, or of a run with states, nodes and times.");
    private readonly Option<string> _space = NamespaceOption.Create();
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
        CustomParser = static given => WholeNumber.Read(given),
    };

    public GraphCommand() => _document = new DocumentFile(_command);

    public Command Create(CommandRunner runner)
    {
        _command.Arguments[0].Description = "A workflow document, or the ID of a workflow, its first digits, or @latest.";
        foreach (var option in new Option[] { _as, _elements, _space }) _command.Add(option);
        _command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var write = WriterOf(parsed.GetValue(_as), run.IsJson);
            if (await ReadAsync(run, parsed, limit).ConfigureAwait(false) is not { } root) return ExitCode.BadInput;
            write(run.Terminal.Out, root);
            return ExitCode.Ok;
        }, cancel));
        return _command;
    }

    private async Task<Box?> ReadAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        var (given, space) = (_document.Name(parsed), parsed.GetValue(_space)!);
        if (parsed.GetValue(_elements) is not (>= 0 and var elements)) throw new BadInputException("--elements must be 0 or more.");
        if (!IsId(given))
        {
            var definition = await PlanCommand.ReadAsync(run, _document, parsed, cancel).ConfigureAwait(false);
            if (definition is null) return null;
            if (parsed.GetValue(_as)?.ToLowerInvariant() is "svg") new PictureRoom().Take(definition.AllTasks.Count(), 0);
            return PlanBoxes.Of(new Plan(null).Of(definition));
        }

        var id = await WorkflowIdArgument.ResolveAsync(run, given, space, mustBeSure: false, cancel).ConfigureAwait(false);
        return await run.AskAsync(new TraceBoxes(run, space, elements).ReadAsync(id, cancel)).ConfigureAwait(false);
    }

    private static bool IsId(string given) =>
        given.Length > 0 && (given[0] == '@' || given.All(char.IsAsciiHexDigit)) && !File.Exists(given);

    private static Action<TextWriter, Box> WriterOf(string? kind, bool isJson) => (kind?.ToLowerInvariant(), isJson) switch
    {
        (null, true) => static (writer, root) => writer.WriteLine(Plan.TextOf(TextGraph.ToJson(root))),
        (_, true) => throw new BadInputException("--as and --output json cannot be combined: give one."),
        (null or "text", _) => TextGraph.Write,
        ("dot", _) => DotGraph.Write,
        ("svg", _) => SvgGraph.Write,
        _ => throw new BadInputException($"--as '{kind}' is not a kind of drawing: use text, dot or svg."),
    };
}
