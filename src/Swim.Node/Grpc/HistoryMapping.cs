using System.Globalization;
using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Calls;

namespace Swim.Node.Grpc;

/// <summary>
/// Converts the request and response of <c>GetHistory</c>, which lists the events of one workflow. A page token is the timestamp of the
/// previous page's last entry, in hexadecimal.
/// </summary>
internal static class HistoryMapping
{
    public static HistoryCommand FromProto(V1.GetHistoryRequest request, string @namespace, WorkflowId id)
    {
        const int PageSizeMax = HistoryCommand.LimitMax;
        if (request.PageSize is < 0 or > PageSizeMax)
            throw ApiErrors.Invalid($"page_size {request.PageSize} is out of range: give 1 to {PageSizeMax}.");
        if (!ulong.TryParse("0" + request.PageToken, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var after))
            throw ApiErrors.Invalid("page_token is not valid. Leave it empty for the first page.");
        var pageSize = request.PageSize == 0 ? PageSizeMax : request.PageSize;
        return new HistoryCommand(@namespace, id, new HlcTimestamp(after), pageSize, request.TaskId) { WithSignals = request.WithSignals };
    }

    public static V1.GetHistoryResponse ToProto(HistoryShown page) => new()
    {
        Entries = { page.Entries.Select(ToProto) },
        NextPageToken = page is { HasMore: true, Entries: [.., var last] } ? ProtoMapping.Hex(last.Timestamp.Value) : "",
        WithSignals = page.WithSignals,
    };

    private static V1.HistoryEntry ToProto(HistoryEntry entry) => new()
    {
        UnixMs = entry.Timestamp.PhysicalMs,
        Kind = (V1.HistoryKind)entry.Kind,
        Task = entry.Task,
        Generation = entry.Generation,
        Attempt = entry.Attempt,
        Executor = entry.Executor == NodeId.None ? "" : entry.Executor.ToString(),
        By = entry.By,
        Text = entry.Text,
        SignalName = entry.SignalName,
        SignalJson = Encoding.UTF8.GetString(entry.SignalJson.Span),
    };
}
