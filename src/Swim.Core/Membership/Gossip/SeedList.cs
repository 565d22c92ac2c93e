using Swim.Core.Contract;

namespace Swim.Core.Membership;

/// <summary>
/// Tells the host to resolve the seed names without contacting them, and to pass the result to <see cref="MembershipCore.OnSeedsListed"/>
/// once.
/// </summary>
internal sealed record ListSeeds : Output;

/// <summary>
/// The addresses to which the seeds resolve at one moment. On a platform that keeps one DNS name for all instances, this is the platform's
/// list of instances.
/// </summary>
/// <param name="Addresses">
/// The resolved gRPC addresses, in the form of <see cref="MemberMeta.GrpcAddress"/>. A seed that is an IP address isn't included, because
/// no platform keeps it current.
/// </param>
/// <param name="IsOnlySelf">True if every seed, whether a name or an address, leads to this node and to no other.</param>
internal sealed record SeedList(IReadOnlySet<string> Addresses, bool IsOnlySelf);
