using Swim.Core.Membership;

namespace Swim.Core.Placement;

/// <summary>Describes broken links for operators.</summary>
internal static class LinkText
{
    private const int NamedMax = 3;

    /// <summary>Returns sentences about the first few links, or null if there are none.</summary>
    public static string? Describe(IReadOnlyList<ReportedLink> links) => links.Count == 0
        ? null
        : string.Join(' ', links.Take(NamedMax).Select(Describe))
            + (links.Count > NamedMax ? $" 'swim reach' lists {links.Count - NamedMax} more." : "");

    public static string Describe(ReportedLink link) =>
        $"{link.From.Meta.Name} can't call {link.To.Meta.Name} at {link.To.Meta.GrpcAddress}: {Describe(link.Error)}.";

    /// <summary>Returns the error and what to check, as the end of a sentence.</summary>
    public static string Describe(LinkError error) => error switch
    {
        LinkError.NoResponse => "no response (check the firewall and the MTU)",
        LinkError.Refused => "connection refused (check the firewall and the advertised address)",
        LinkError.NoRoute => "no route or unknown host (check DNS and the advertised address)",
        LinkError.Certificate => "TLS failed (check that both use TLS and the same keys)",
        LinkError.Clock => "a certificate isn't valid at this time (one of the two clocks is wrong)",
        LinkError.WrongServer => "another server responded (check DNS and the advertised address)",
        _ => "the call failed (see the caller's log)",
    };
}
