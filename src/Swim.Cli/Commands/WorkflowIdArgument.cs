using System.CommandLine;
using Grpc.Core;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// The <c>ID</c> argument of commands that act on one workflow, together with the <c>--namespace</c> option. The value is a full ID of 32
/// hexadecimal digits, a prefix that is unique in the namespace, or <c>@latest</c> for the namespace's newest workflow.
/// </summary>
internal sealed class WorkflowIdArgument
{
    public const string Latest = "@latest";
    private const int Digits = 32;
    private const int CandidatesMax = 10;

    private readonly Argument<string?> _id;
    private readonly Option<string> _space = NamespaceOption.Create();

    public WorkflowIdArgument(Command command, bool isOptional = false)
    {
        _id = new Argument<string?>("ID")
        {
            Description = $"ID of a workflow, its first digits, or {Latest}.",
            HelpName = "ID",
            Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne,
            CompletionSources = { Latest },
        };
        command.Add(_id);
        command.Add(_space);
    }

    /// <summary>Returns the value of <c>--namespace</c>.</summary>
    public string Namespace(ParseResult parsed) => parsed.GetValue(_space)!;

    /// <summary>
    /// Returns the full ID, or an empty string if the argument is optional and absent. Commands that make changes set
    /// <paramref name="mustBeSure"/>, which rejects a prefix or <c>@latest</c> while some buckets are unreachable, because the intended
    /// workflow might be in one of those buckets.
    /// </summary>
    /// <exception cref="BadInputException">The value isn't an ID, a prefix or <c>@latest</c>.</exception>
    /// <exception cref="AmbiguousIdException">The prefix matches several workflows.</exception>
    /// <exception cref="SwimException">No workflow matches, or no node responded.</exception>
    public Task<string> ResolveAsync(CommandRun run, ParseResult parsed, bool mustBeSure, CancellationToken cancel) =>
        ResolveAsync(run, parsed.GetValue(_id) ?? "", Namespace(parsed), mustBeSure, cancel);

    /// <summary>Resolves an ID that was read from a different argument or option.</summary>
    public static async Task<string> ResolveAsync(CommandRun run, string given, string space, bool mustBeSure, CancellationToken cancel)
    {
        var isHex = given.Length <= Digits && given.All(char.IsAsciiHexDigit);
        if (isHex && given.Length is 0 or Digits) return given.ToLowerInvariant();
        if (!isHex && given != Latest) throw new BadInputException($"'{given}' is not a workflow ID: give {Digits} hexadecimal digits, the first few of them, or {Latest}.");
        var request = new ListWorkflowsRequest { Namespace = space, IdPrefix = isHex ? given.ToLowerInvariant() : "" };
        var found = await run.AskAsync(WorkflowPages.ReadAsync(run.Client, request, isHex ? CandidatesMax : 1, cancel)).ConfigureAwait(false);
        if (found.Workflows.Count > 1) throw new AmbiguousIdException(given, found.Workflows, found.NextPageToken.Length > 0);
        if (found.Workflows.Count == 0 || (mustBeSure && found.Incomplete)) throw NotFound(given, found);
        if (found.Incomplete) await run.Terminal.Error.WriteLineAsync($"swim: {Unreached(found)}; {given} may mean another workflow there").ConfigureAwait(false);
        return found.Workflows[0].WorkflowId;
    }

    private static SwimException NotFound(string given, ListWorkflowsResponse found)
    {
        var what = given == Latest ? "workflow" : $"workflow whose ID starts with '{given}'";
        if (found.Incomplete) return new SwimException(StatusCode.Unavailable, "INCOMPLETE", $"{Unreached(found)}: try again later, or give the whole ID.", true);
        return new SwimException(StatusCode.NotFound, "WORKFLOW_NOT_FOUND", $"This namespace has no {what}. 'swim list' shows its workflows.", false);
    }

    private static string Unreached(ListWorkflowsResponse found) => ListText.Unreached(found);
}
