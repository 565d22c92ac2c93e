using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>Converts the cluster's broken links to API messages. They come from the member list, so no member has to be called.</summary>
internal static class LinkMapping
{
    public static IEnumerable<LinkProblem> BrokenLinksOf(NodeParts parts) => parts.Membership.Links.BrokenLinks.Select(
        link => ToProto(link, link.From.Id == parts.Self ? parts.Membership.Links.Tester.LastErrorOf(link.To.Id) : null));

    private static LinkProblem ToProto(ReportedLink link, string? lastError) => new()
    {
        FromNodeId = link.From.Id.ToString(),
        FromName = link.From.Meta.Name,
        ToNodeId = link.To.Id.ToString(),
        ToName = link.To.Meta.Name,
        Address = link.To.Meta.GrpcAddress,
        Error = ToProto(link.Error),
        Description = LinkText.Describe(link),
        LastError = lastError ?? "",
    };

    private static LinkErrorKind ToProto(LinkError error) => error switch
    {
        LinkError.NoResponse => LinkErrorKind.NoResponse,
        LinkError.Refused => LinkErrorKind.Refused,
        LinkError.NoRoute => LinkErrorKind.NoRoute,
        LinkError.Certificate => LinkErrorKind.Certificate,
        LinkError.Clock => LinkErrorKind.Clock,
        LinkError.WrongServer => LinkErrorKind.WrongServer,
        _ => LinkErrorKind.Other,
    };
}
