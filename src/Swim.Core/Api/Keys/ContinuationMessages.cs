using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Asks a member for its active continuations with a job key that were requested before a call. It needs level 7.</summary>
internal sealed record ContinuationsRequest(long Request, string Namespace, string Key, CallId Before) : PeerMessage
{
    internal static WireForm<ContinuationsRequest> Form => new(
        4,
        static (ref to, message) =>
        {
            to.Write(message.Request);
            to.Write(message.Namespace);
            to.Write(message.Key);
            message.Before.Write(ref to);
        },
        static (ref from) => new(from.ReadInt64(), from.ReadText(1_024), from.ReadText(1_024), CallId.Read(ref from)));
}

/// <summary>The reply to a <see cref="ContinuationsRequest"/>. If it has <see cref="IdsMax"/> IDs, there may be more.</summary>
internal sealed record ContinuationsResponse(long Request, IReadOnlyList<WorkflowId> Ids) : PeerMessage
{
    public const int IdsMax = 1_000;

    internal static WireForm<ContinuationsResponse> Form => new(
        2,
        static (ref to, message) =>
        {
            to.Write(message.Request);
            to.WriteList(message.Ids, static (ref inner, id) => inner.WriteId(id));
        },
        static (ref from) => new(from.ReadInt64(), from.ReadList(static (ref inner) => inner.ReadId(), IdsMax)));
}
