using System.CommandLine;
using Grpc.Core;
using Swim.Client;
using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// The <c>--header</c> option, which selects workflows by the exact value of a header. Lists don't include headers, so a text search finds
/// the candidates, and their headers are then read and compared.
/// </summary>
internal sealed class HeaderFilter
{
    private const int MaxConcurrency = 32;

    private readonly Option<string[]> _option =
        new("--header") { Description = "Only workflows with exactly this header. Repeatable.", HelpName = "NAME=VALUE" };

    public HeaderFilter(Command command) => command.Add(_option);

    public bool IsSet(ParseResult parsed) => parsed.GetResult(_option) is { Implicit: false };

    /// <summary>
    /// Reads up to <paramref name="limit"/> candidates like <see cref="WorkflowPages"/>, and returns those that have the headers.
    /// </summary>
    public async Task<ListWorkflowsResponse> ReadAsync(
        CommandRun run, ParseResult parsed, ListWorkflowsRequest request, int limit, CancellationToken cancel)
    {
        if (!IsSet(parsed)) return await WorkflowPages.ReadWithProgressAsync(run, request, limit, cancel).ConfigureAwait(false);
        var wanted = (parsed.GetValue(_option) ?? []).DefaultIfEmpty("").Select(Parse).ToList();
        if (request.Search.Length == 0) request = new(request) { Search = SearchTextOf(wanted[0]) };
        var list = await WorkflowPages.ReadWithProgressAsync(run, request, limit, cancel).ConfigureAwait(false);
        var isMatch = new bool[list.Workflows.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancel };
        await Parallel.ForAsync(0, isMatch.Length, options, async (index, token) =>
            isMatch[index] = await HasAllAsync(run.Client, list.Workflows[index], wanted, token).ConfigureAwait(false))
            .ConfigureAwait(false);
        var matches = list.Workflows.Where((_, index) => isMatch[index]).ToList();
        list.Workflows.Clear();
        list.Workflows.AddRange(matches);
        return list;
    }

    // A search finds neither an empty value nor Swim's own headers.
    private static (string Name, string Value) Parse(string text) =>
        text.Split('=', 2) is [[_, ..] name, [_, ..] value] && !name.StartsWith("swim-", StringComparison.Ordinal)
            ? (name, value)
            : throw new BadInputException($"--header '{text}' needs NAME=VALUE, with a value, and a name that doesn't start with swim-.");

    // A search sees only the start of a long value.
    private static string SearchTextOf((string Name, string Value) header) =>
        header.Value.Length <= SearchableValues.ValueLengthMax ? $"{header.Name}: {header.Value}" : $"{header.Name}:";

    private static async Task<bool> HasAllAsync(
        SwimClient client, WorkflowSummary workflow, List<(string Name, string Value)> wanted, CancellationToken cancel)
    {
        try
        {
            var request = new GetInputRequest { Namespace = workflow.Namespace, WorkflowId = workflow.WorkflowId };
            var headers = (await client.GetInputAsync(request, cancel).ConfigureAwait(false)).Headers;
            return wanted.TrueForAll(header => headers.TryGetValue(header.Name, out var value) && value == header.Value);
        }
        catch (SwimException failure) when (failure.Status == StatusCode.NotFound)
        {
            // The workflow has been deleted since it was listed.
            return false;
        }
    }
}
