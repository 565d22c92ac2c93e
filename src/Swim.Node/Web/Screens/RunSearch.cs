using Grpc.Core;
using Swim.Client;
using Swim.Node.Calls;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// Converts the filter and search text in a dashboard URL to a list request, and reads pages of the matching runs. The search text is tried
/// as a job key, then as an ID prefix, and finally as part of a name.
/// </summary>
internal sealed class RunSearch(Visit visit, ListWorkflowsRequest request)
{
    // An ID prefix must have as many digits as the dashboard shows. Among many runs, almost any year or short word would match some ID.
    private const int IdDigitsMin = 8, IdDigits = 32;

    /// <summary>The query parameters that filter the list.</summary>
    public static readonly string[] Fields = ["q", "state", "needs", "key", "label", "error", "tool", "code", "since", "until"];

    /// <summary>
    /// The activities in the order in which a job goes through them. The <c>state</c> parameter also accepts their names.
    /// </summary>
    public static readonly WorkflowActivity[] Activities =
    [
        WorkflowActivity.Scheduled, WorkflowActivity.Queued, WorkflowActivity.Running, WorkflowActivity.Retrying, WorkflowActivity.Waiting,
    ];

    public static IReadOnlyList<(string Name, string Label, WorkflowState[] States)> States { get; } =
    [
        ("", "Any state", []),
        ("open", "Unfinished", [WorkflowState.Running, WorkflowState.Cancelling, WorkflowState.RollingBack]),
        ("paused", "Paused", []),
        .. Activities.Select(static activity => (NameOf(activity), $"{activity}", Array.Empty<WorkflowState>())),
        ("succeeded", "Succeeded", [WorkflowState.Succeeded]),
        ("failed", "Failed", [WorkflowState.Failed, WorkflowState.Partial]),
        ("cancelled", "Cancelled", [WorkflowState.Cancelled]),
    ];

    /// <summary>The values of the field <c>time</c>, which selects the time that <c>since</c> and <c>until</c> apply to.</summary>
    public static IReadOnlyList<(string Name, string Label)> Times { get; } = [("", "Submitted"), ("finished", "Finished"), ("due", "Due")];

    public static string NameOf(RunConcern concern) => $"{concern}".ToLowerInvariant();

    public static string NameOf(WorkflowActivity activity) => $"{activity}".ToLowerInvariant();

    public static async Task<RunSearch> CreateAsync(Visit visit)
    {
        var (request, text) = (BuildRequest(visit), visit.Address["q"]);
        // Spaces around pasted text are ignored, unless a key has exactly those spaces.
        if (TypedName.Parse(text) is var name && name != text && !await IsKeyAsync(visit, text).ConfigureAwait(false)) text = name;
        if (text.Length == 0) return new RunSearch(visit, request);
        var id = await FindIdAsync(visit, text).ConfigureAwait(false);
        var mayBeKey = id != text && (request.Key.Length == 0 || request.Key == text);
        if (mayBeKey && await HasRunsWithKeyAsync(visit, text).ConfigureAwait(false)) request.Key = text;
        else if (id is not null) request.IdPrefix = id;
        else request.NamePart = text;
        return new RunSearch(visit, request);
    }

    public async Task<ListWorkflowsResponse> PageAsync(int size, string token)
    {
        var query = new ListWorkflowsRequest(request) { PageSize = size, PageToken = token };
        try
        {
            var page = await ListAsync(query).ConfigureAwait(false);
            return page.Workflows.All(IsMatch) ? page : throw NodeTooOld();
        }
        catch (RpcException failure) when (query.NamePart.Length > 0 && ApiErrors.CodeOf(failure) == "MEMBER_TOO_OLD")
        {
            (query.NamePrefix, query.NamePart) = (query.NamePart, "");
            return await ListAsync(query).ConfigureAwait(false);
        }
    }

    private static ListWorkflowsRequest BuildRequest(Visit visit)
    {
        var address = visit.Address;
        var state = States.FirstOrDefault(entry => entry.Name.Equals(address["state"], StringComparison.OrdinalIgnoreCase));
        var request = new ListWorkflowsRequest
        {
            Namespace = visit.Namespace,
            Details = true,
            States = { state.States ?? throw UnknownValue("state", address["state"], States.Skip(1).Select(static entry => entry.Name)) },
            Paused = state.Name == "paused",
            Activities = { Activities.Where(activity => NameOf(activity) == state.Name) },
            Key = address["key"],
            Concern = ParseConcern(address["needs"]),
            Labels = { address["label"] is [_, ..] label ? [label] : Array.Empty<string>() },
            Error = address["error"],
            FailedTool = address["tool"],
            FailedCode = address["code"],
        };
        SetTimes(visit, request);
        return request;
    }

    private static void SetTimes(Visit visit, ListWorkflowsRequest request)
    {
        var time = visit.Address["time"].ToLowerInvariant();
        var since = visit.Clock.Parse("From", visit.Address["since"], isFuture: time == "due");
        var until = visit.Clock.Parse("To", visit.Address["until"], isFuture: time == "due");
        if (until != 0 && since > until) throw ApiErrors.Invalid("'From' is later than 'To': swap them.");
        if (time is "" or "submitted") (request.SinceUnixMs, request.UntilUnixMs) = (since, until);
        else if (time == "finished") (request.FinishedSinceUnixMs, request.FinishedUntilUnixMs) = (since, until);
        else if (time == "due") (request.DueSinceUnixMs, request.DueUntilUnixMs) = (since, until);
        else throw UnknownValue("time", time, Times.Select(static entry => entry.Label.ToLowerInvariant()));
    }

    private static RpcException NodeTooOld() => ApiErrors.Invalid("This filter needs a node of a later version.");

    private static RunConcern ParseConcern(string name)
    {
        var concerns = Enum.GetValues<RunConcern>();
        var match = Array.Find(concerns, concern => NameOf(concern).Equals(name, StringComparison.OrdinalIgnoreCase));
        return match != default || name.Length == 0 ? match : throw UnknownValue("needs", name, concerns.Skip(1).Select(NameOf));
    }

    private static RpcException UnknownValue(string field, string value, IEnumerable<string> known) =>
        ApiErrors.Invalid($"{field} cannot be '{value}': use {string.Join(", ", known)}.");

    private static async Task<bool> IsKeyAsync(Visit visit, string text) =>
        await FindIdAsync(visit, text).ConfigureAwait(false) is not null || await HasRunsWithKeyAsync(visit, text).ConfigureAwait(false);

    // Looking up a reusable key finds only its open job, so finished runs need a list request.
    private static async Task<bool> HasRunsWithKeyAsync(Visit visit, string text)
    {
        var listing = visit.Visitor.Workflows.ListWorkflowsAsync(new() { Namespace = visit.Namespace, Key = text, PageSize = 1 });
        return (await ApiResult.CaptureAsync(listing).ConfigureAwait(false)).Value?.Workflows is [var run] && run.Key == text;
    }

    // Returns the ID of the run with this key, or else the text itself if it is the prefix of an existing ID, or else null.
    private static async Task<string?> FindIdAsync(Visit visit, string text)
    {
        var api = visit.Visitor.Workflows;
        var byKey =
            await ApiResult.CaptureAsync(api.FindWorkflowAsync(new() { Namespace = visit.Namespace, Key = text })).ConfigureAwait(false);
        if (byKey.Value is { } match) return match.WorkflowId;
        var mayBeId = text.Length is >= IdDigitsMin and <= IdDigits && text.All(char.IsAsciiHexDigit);
        return mayBeId && await visit.SummaryAsync(text).ConfigureAwait(false) is not null ? text : null;
    }

    private async Task<ListWorkflowsResponse> ListAsync(ListWorkflowsRequest query)
    {
        var page = await visit.Visitor.Workflows.ListWorkflowsAsync(query).ConfigureAwait(false);
        return NodeCompatibility.HasTimeFilter(query) && !page.FilteredByTime ? throw NodeTooOld() : page;
    }

    // 'swim ui' may be connected to an older node, which ignores filters that it doesn't know.
    private bool IsMatch(WorkflowSummary run) => run.Name.Contains(request.NamePart, StringComparison.OrdinalIgnoreCase)
        && (request.Activities.Count == 0 || request.Activities.Contains(run.Activity))
        && (request.Key.Length == 0 || request.Key == run.Key)
        && (run.Details is not null || request is { Concern: RunConcern.Unspecified, FailedTool: "", FailedCode: "" });
}
