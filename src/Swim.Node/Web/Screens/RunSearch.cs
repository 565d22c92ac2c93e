using System.Globalization;
using Grpc.Core;
using Swim.Client;
using Swim.Node.Calls;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// Converts the filter and search text in a dashboard URL to a list request, and reads pages of the matching runs. The search text is tried
/// as a job key, then as an ID prefix, and finally as part of the arguments, headers, key, labels or name. The parameter <c>q</c> is
/// tried in the same order, but finally matches only names, because saved links select runs for bulk actions with it.
/// </summary>
internal sealed class RunSearch(Visit visit, ListWorkflowsRequest request)
{
    /// <summary>The query parameter that holds the text of the search box.</summary>
    public const string TextField = "search";

    // An ID prefix must have as many digits as the dashboard shows. Among many runs, almost any year or short word would match some ID.
    private const int IdDigitsMin = 8, IdDigits = 32;
    private const int PageSize = 30;

    private SearchScope _scope;

    /// <summary>The query parameters that filter the list.</summary>
    public static readonly string[] Fields = [TextField, "q", "state", "needs", "key", "label", "error", "tool", "code", "since", "until"];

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

    /// <summary>Creates the search for a bulk action. It interprets the search text in the same way as the list does.</summary>
    public static async Task<RunSearch> CreateAsync(Visit visit)
    {
        var search = new RunSearch(visit, BuildRequest(visit));
        await search.InterpretTextAsync(null).ConfigureAwait(false);
        return search;
    }

    /// <summary>Reads the page that the URL selects. The page is unfinished if a text search needs more than one render.</summary>
    public static async Task<SearchResult> ShowAsync(Visit visit)
    {
        var (search, after) = (new RunSearch(visit, BuildRequest(visit)), visit.Address["after"]);
        var firstPage = await search.InterpretTextAsync(after.Length == 0 ? visit.Search : null).ConfigureAwait(false);
        var page = search._scope != SearchScope.Text ? await search.PageAsync(PageSize, after).ConfigureAwait(false)
            : after.Length == 0 && firstPage is not null ? firstPage
            : await visit.Search.AdvanceAsync(search.QueryFor(PageSize, after), search.ListAsync, static _ => false).ConfigureAwait(false);
        return new SearchResult(page, search._scope);
    }

    /// <summary>Returns the address that stops a search. It names the runs that were found, so that they stay on the page.</summary>
    public static PageAddress StopAddress(PageAddress address, ListWorkflowsResponse page) => address.WithoutDialog.Without("after")
        .With("stopped", page.SearchedToUnixMs.ToString(CultureInfo.InvariantCulture))
        .With("found", string.Join('.', page.Workflows.Select(static run => run.WorkflowId)));

    /// <summary>Returns the submission time that a stopped search had reached, or null if the address isn't that of one.</summary>
    public static long? StoppedAtMs(PageAddress address) =>
        long.TryParse(address["stopped"], NumberStyles.None, CultureInfo.InvariantCulture, out var unixMs)
        && unixMs <= DateTimeOffset.MaxValue.AddDays(-1).ToUnixTimeMilliseconds()
            ? unixMs
            : null;

    /// <summary>Reads a page. It is full unless it is the last one, however long a text search takes.</summary>
    public Task<ListWorkflowsResponse> PageAsync(int size, string token) =>
        _scope == SearchScope.Stopped ? ReadFoundAsync() : SearchPages.FillAsync(QueryFor(size, token), ListAsync);

    private ListWorkflowsRequest QueryFor(int size, string token) => new(request) { PageSize = size, PageToken = token };

    // Adds the search text to the request. Returns the first page of a text search if that had to be read.
    private async Task<ListWorkflowsResponse?> InterpretTextAsync(SearchProgress? progress)
    {
        var lookup = await ClassifyAsync(visit.Address["q"], isSearch: false, null).ConfigureAwait(false);
        AddToRequest(lookup.Scope, lookup.Text);

        // With `q`, the search text isn't tried as a key or an ID, because it would replace that filter instead of narrowing it.
        var (text, match) = (visit.Address[TextField], lookup.Scope == SearchScope.None ? visit.Address["match"] : "text");
        (_scope, text, var firstPage) = match switch
        {
            _ when StoppedAtMs(visit.Address) is not null => (SearchScope.Stopped, "", null),
            "text" when TypedName.Parse(text) is [_, ..] typed => (SearchScope.Text, typed, null),
            "name" when text.Length > 0 => (SearchScope.Names, text, null),
            "text" => (SearchScope.None, "", null),
            _ => await ClassifyAsync(text, isSearch: true, progress).ConfigureAwait(false),
        };
        AddToRequest(_scope, text);
        return firstPage;
    }

    private void AddToRequest(SearchScope scope, string text)
    {
        if (scope == SearchScope.Text) request.Search = text;
        else if (scope == SearchScope.Key) request.Key = text;
        else if (scope == SearchScope.Id) request.IdPrefix = text;
        else if (text.Length > 0) request.NamePart = text;
    }

    private async Task<(SearchScope Scope, string Text, ListWorkflowsResponse? FirstPage)> ClassifyAsync(
        string text, bool isSearch, SearchProgress? progress)
    {
        // Spaces around pasted text are ignored, unless a key has exactly those spaces.
        if (TypedName.Parse(text) is var name && name != text && !await IsKeyAsync(visit, text).ConfigureAwait(false)) text = name;
        if (text.Length == 0) return (SearchScope.None, "", null);
        var id = await FindIdAsync(visit, text).ConfigureAwait(false);
        var mayBeKey = id != text && (request.Key.Length == 0 || request.Key == text);
        if (isSearch && id is null && text == text.Trim())
        {
            var page = await SearchAsync(text, progress, HasKey).ConfigureAwait(false);
            return HasKey(page) || await HasKeyBeyondAsync(page).ConfigureAwait(false)
                ? (SearchScope.Key, text, null)
                : (SearchScope.Text, text, page);
        }

        if (mayBeKey && await HasRunsWithKeyAsync(visit, text).ConfigureAwait(false)) return (SearchScope.Key, text, null);
        return id is not null ? (SearchScope.Id, id, null) : (SearchScope.Names, text, null);

        // Looking up a reusable key finds only its open job. The first page of the search reveals its finished runs without a second scan.
        bool HasKey(ListWorkflowsResponse found) => mayBeKey && found.Workflows.Any(run => run.Key == text);

        // Newer matches, such as `order-70` for `order-7`, can fill the first page.
        async Task<bool> HasKeyBeyondAsync(ListWorkflowsResponse found) =>
            mayBeKey && found.NextPageToken.Length > 0 && !SearchPages.IsUnfinished(found)
            && await HasRunsWithKeyAsync(visit, text).ConfigureAwait(false);
    }

    // Returns the first page. Without `progress`, the page is always finished.
    private Task<ListWorkflowsResponse> SearchAsync(string text, SearchProgress? progress, Predicate<ListWorkflowsResponse> isEnough)
    {
        var query = new ListWorkflowsRequest(request) { Search = text, PageSize = PageSize };
        return progress?.AdvanceAsync(query, ListAsync, isEnough) ?? SearchPages.FillAsync(query, ListAsync);
    }

    private async Task<ListWorkflowsResponse> ReadFoundAsync()
    {
        var page = new ListWorkflowsResponse();
        foreach (var id in visit.Address["found"].Split('.').Where(static id => id.Length == IdDigits).Distinct().Take(PageSize))
        {
            var lookup = new ListWorkflowsRequest(request) { IdPrefix = id };
            page.Workflows.Add((await ListAsync(lookup).ConfigureAwait(false)).Workflows);
        }

        return page;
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

    private async Task<ListWorkflowsResponse> ListAsync(ListWorkflowsRequest query) =>
        await visit.Visitor.Workflows.ListWorkflowsAsync(query, cancellationToken: visit.Aborted).ConfigureAwait(false);
}

/// <summary>A page of the dashboard's list, and how the search text was interpreted for it.</summary>
internal sealed record SearchResult(ListWorkflowsResponse Page, SearchScope Scope);

/// <summary>What the dashboard compares its search text with.</summary>
internal enum SearchScope
{
    None,

    /// <summary>The text is the whole key of some runs.</summary>
    Key,

    /// <summary>The text identifies a run, or is the start of its ID.</summary>
    Id,

    /// <summary>Arguments, headers, keys, labels and names.</summary>
    Text,

    /// <summary>Only names, because the address asks for that, or the text is quoted to keep its surrounding spaces.</summary>
    Names,

    /// <summary>Nothing, because the user has stopped the search. The address names the runs that it had found.</summary>
    Stopped,
}
