using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Serving;
using Swim.V1;
using ProtoState = Swim.V1.WorkflowState;

namespace Swim.Node.Grpc;

/// <summary>
/// Converts the request and response of <c>ListWorkflows</c>. A page token names the last workflow of the previous page, so new submissions
/// don't shift later pages.
/// </summary>
internal static class ListMapping
{
    private const int PageSizeDefault = 100;
    private const int PrefixLengthMax = 255;
    private const int TimestampDigits = 16;
    private const int SearchLengthMax = 4_096;

    /// <summary>Creates the core's command for a request. Throws INVALID_ARGUMENT with the name of the invalid field.</summary>
    public static ListCommand FromProto(ListWorkflowsRequest request, string @namespace)
    {
        if (request.PageSize is < 0 or > ListCommand.LimitMax)
            throw ApiErrors.Invalid(
                $"page_size {request.PageSize} is out of range: give 1 to {ListCommand.LimitMax}, or 0 for {PageSizeDefault}.");
        if (request.NamePrefix.Length > PrefixLengthMax)
            throw ApiErrors.Invalid($"name_prefix must have at most {PrefixLengthMax} characters.");
        var idPrefix = request.IdPrefix.ToLowerInvariant();
        if (idPrefix.Length > 32 || !idPrefix.All(char.IsAsciiHexDigit))
            throw ApiErrors.Invalid("id_prefix must be at most 32 hexadecimal digits.");
        var limit = request.PageSize == 0 ? PageSizeDefault : request.PageSize;
        RequestText.Check("key", request.Key);
        if (request is { SortByDue: true } and not { Activities.Count: > 0, PageToken: "", Search: "" })
            throw ApiErrors.Invalid("sort_by_due needs activities, and can't be combined with page_token or search.");
        // A key doesn't narrow down the buckets, because a continuation is stored in its parent's bucket.
        var buckets = BucketsOf(idPrefix);
        return new ListCommand(
            @namespace, ParsePageToken(request.PageToken), limit, MaskOf(request.States), request.NamePrefix, idPrefix, buckets)
        {
            Search = SearchOf(request),
            WithDetails = request.Details,
            Focus = OverviewMapping.FocusOf(request),
            Activities = MaskOf(request.Activities),
            Key = request.Key,
            Finished = FilterOf("finished", request.FinishedSinceUnixMs, request.FinishedUntilUnixMs),
            Due = FilterOf("due", request.DueSinceUnixMs, request.DueUntilUnixMs),
            Text = TextOf(request.Search),
            IsByDueTime = request.SortByDue,
        };
    }

    // A blank text is rejected instead of being ignored, because the caller might delete everything that is listed.
    private static string TextOf(string search) => search.Trim() switch
    {
        "" when search.Length > 0 => throw ApiErrors.Invalid("The search text is blank. Enter the text to find, or leave the search out."),
        { Length: > ListCommand.TextLengthMax } =>
            throw ApiErrors.Invalid($"The search text must have at most {ListCommand.TextLengthMax} characters. Search for a part of it."),
        var text => text,
    };

    private static TimeFilter FilterOf(string time, long sinceMs, long untilMs)
    {
        if (sinceMs < 0 || untilMs < 0)
            throw ApiErrors.Invalid($"{time}_{(sinceMs < 0 ? "since" : "until")}_unix_ms is negative. Use 0 for no bound.");
        return untilMs == 0 || sinceMs <= untilMs
            ? new TimeFilter(sinceMs, untilMs)
            : throw ApiErrors.Invalid($"{time}_since_unix_ms is later than {time}_until_unix_ms: swap them.");
    }

    // A complete ID determines the bucket, so only that bucket's owner is queried.
    private static BucketSet BucketsOf(string idPrefix)
    {
        if (!WorkflowId.TryParse(idPrefix, out var id)) return BucketSet.All();
        var buckets = new BucketSet();
        buckets.Add(Buckets.BucketOf(id.Place));
        return buckets;
    }

    // Returns null if the request has none of these filters.
    private static RunSearch? SearchOf(ListWorkflowsRequest request)
    {
        if (request is { Labels.Count: 0, Error: "", SinceUnixMs: 0, UntilUnixMs: 0, Children: false, Paused: false }) return null;
        if (request.Labels.Count > LabelRules.CountMax
            || request.Labels.Sum(static label => label.Length) + request.Error.Length > SearchLengthMax)
            throw ApiErrors.Invalid($"A search has at most {LabelRules.CountMax} labels, and {SearchLengthMax} characters with its error.");
        return new RunSearch(
            [.. request.Labels], request.Error, request.SinceUnixMs, request.UntilUnixMs, request.Children, request.Paused);
    }

    public static ListWorkflowsResponse ToProto(Listed listed, ListCommand list)
    {
        var response = new ListWorkflowsResponse
        {
            Incomplete = !listed.Missing.IsEmpty,
            BucketsUnreachable = listed.Missing.Count,
            NextPageToken = list.IsByDueTime ? "" : NextPageTokenOf(listed),
            SortedByDue = list.IsByDueTime,
            FilteredByTime = list.Finished.IsSet || list.Due.IsSet,
            FilteredBySearch = list.Text.Length > 0,
            SearchedToUnixMs = listed.SearchedTo is { } position ? Math.Max(1, position.Created.PhysicalMs) : 0,
        };
        response.Workflows.AddRange(listed.Workflows.Select(summary => ToProto(summary, list)));
        return response;
    }

    private static V1.WorkflowSummary ToProto(Swim.Core.Contract.WorkflowSummary summary, ListCommand list) => new()
    {
        WorkflowId = summary.Place.Id.ToString(),
        Name = summary.Name,
        Namespace = list.Namespace,
        State = (ProtoState)summary.State,
        Tasks = summary.Tasks,
        TasksDone = summary.TasksDone,
        TasksFailed = summary.TasksFailed,
        CreatedUnixMs = summary.Place.Created.PhysicalMs,
        FinishedUnixMs = summary.FinishedUnixMs,
        Labels = { RunLabels.ToMap(summary.Facts?.Labels ?? []) },
        Paused = summary.Facts?.IsPaused == true,
        Rollback = RollbackMapping.ToProto(summary.Facts?.Rollback),
        ParentId = summary.Facts?.Parent?.ToString() ?? "",
        Details = OverviewMapping.DetailsOf(summary),
        Activity = ProtoMapping.ToProto(summary.Brief?.Activity),
        DueUnixMs = summary.Brief?.DueUnixMs ?? 0,
        Key = list.Key.Length > 0 ? list.Key : summary.Brief?.Key ?? "",
    };

    /// <summary>Returns the token for the next page, or an empty string after the last page.</summary>
    public static string NextPageTokenOf(PageReply page) => page.Next is { } position ? TokenOf(position) : "";

    private static string TokenOf(ListPlace position) => ProtoMapping.Hex(position.Created.Value) + position.Id;

    /// <summary>Returns the position in the list that a token names. Throws INVALID_ARGUMENT if the token is malformed.</summary>
    public static ListPlace ParsePageToken(string token)
    {
        if (token.Length == 0) return ListPlace.Start;
        var isToken = ulong.TryParse(token.AsSpan(0, Math.Min(TimestampDigits, token.Length)), NumberStyles.AllowHexSpecifier,
            CultureInfo.InvariantCulture, out var timestamp)
            & WorkflowId.TryParse(token[Math.Min(TimestampDigits, token.Length)..], out var id);
        return isToken
            ? new ListPlace(new HlcTimestamp(timestamp), id)
            : throw ApiErrors.Invalid("page_token is not valid. Leave it empty for the first page.");
    }

    private static ushort MaskOf(IEnumerable<ProtoState> states)
    {
        var mask = 0;
        foreach (var state in states)
        {
            if (state == ProtoState.Unspecified || !Enum.IsDefined(state))
                throw ApiErrors.Invalid($"states: {(int)state} is not a state. Use the values of WorkflowState.");
            mask |= 1 << (int)state;
        }

        return (ushort)mask;
    }

    private static byte MaskOf(IEnumerable<WorkflowActivity> activities)
    {
        var mask = 0;
        foreach (var activity in activities)
        {
            if (activity == WorkflowActivity.Unspecified || !Enum.IsDefined(activity))
                throw ApiErrors.Invalid($"activities: {(int)activity} is not an activity. Use the values of WorkflowActivity.");
            mask |= 1 << (int)activity;
        }

        return (byte)mask;
    }
}
