using System.Globalization;
using Grpc.Core;
using Swim.Core.Membership;
using Swim.Node.Calls;

namespace Swim.Node.Grpc;

/// <summary>
/// Resolves a user's reference to a member, which can be the member's ID, the first digits of the ID, its name, or its gRPC address.
/// </summary>
internal static class MemberReference
{
    /// <summary>Returns the member that matches. Throws INVALID_ARGUMENT if several members match, and NOT_FOUND if none does.</summary>
    public static MemberRecord Resolve(IEnumerable<MemberRecord> members, string reference)
    {
        if (reference.Length == 0) throw ApiErrors.Invalid("member is empty. Give a name, a node ID or its first digits, or HOST:PORT.");
        var all = members.ToList();
        var exact = all.Where(member =>
            member.Meta.Name == reference || member.Meta.GrpcAddress == reference || member.Id.ToString() == reference).ToList();
        var matches = exact.Count > 0
            ? exact
            : all.Where(member => member.Id.ToString().StartsWith(reference, StringComparison.OrdinalIgnoreCase)).ToList();
        return matches switch
        {
            [var match] => match,
            [] => throw ApiErrors.Of(
                StatusCode.NotFound, "NO_SUCH_MEMBER", $"There is no member '{reference}'. 'swim members' shows them."),
            _ => throw ApiErrors.Invalid(
                string.Create(CultureInfo.InvariantCulture,
                    $"'{reference}' matches {string.Join(", ", matches.Select(static member => $"{member.Meta.Name} ({member.Id})"))}. Give more digits of the ID.")),
        };
    }
}
