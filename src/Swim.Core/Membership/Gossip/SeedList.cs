using Swim.Core.Contract;

namespace Swim.Core.Membership;

/// <summary>Resolve the seeds without calling them, and hand the result to <see cref="MembershipCore.OnSeedsListed"/>, once.</summary>
public sealed record ListSeeds : Output;

/// <summary>What the seeds stand for at one moment. Where a platform keeps a name for all its instances, that is its list of them.</summary>
/// <param name="Addresses">
/// The gRPC addresses that the names resolve to, in the form of <see cref="MemberMeta.GrpcAddress"/>. A seed that is an IP address adds
/// none: no platform keeps it current.
/// </param>
/// <param name="IsOnlySelf">True when every seed, of either kind, leads to this node and to no other.</param>
public sealed record SeedList(IReadOnlySet<string> Addresses, bool IsOnlySelf);
