using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Asks a home owner what it has of a bucket that the sender stores but doesn't own, and wants to drop. See <c>Handoff</c>.
/// </summary>
/// <param name="Request">The number of the offer, which the response echoes.</param>
/// <param name="Bucket">The number of the bucket.</param>
internal sealed record HandoffOffer(long Request, int Bucket) : PeerMessage;

/// <summary>Responds to a <c>HandoffOffer</c> with a summary of what the sender has on disk for the bucket.</summary>
/// <param name="Request">The number of the <see cref="HandoffOffer"/>.</param>
/// <param name="Bucket">The number of the bucket.</param>
/// <param name="IsHome">
/// True if the sender considers itself a home owner of the bucket. It then won't drop the bucket unless other nodes have it.
/// </param>
/// <param name="Digest">The digest of all cells that the sender has in the bucket.</param>
/// <param name="Context">All writes that the sender has seen in the bucket.</param>
internal sealed record HandoffAnswer(long Request, int Bucket, bool IsHome, UInt128 Digest, DotContext Context) : PeerMessage;
