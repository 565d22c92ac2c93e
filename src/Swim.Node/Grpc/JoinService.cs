using Google.Protobuf;
using Grpc.Core;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>
/// Implements the <c>Join</c> gRPC service, which gives the cluster key to a new node. The <c>AccessGate</c> has already verified the
/// node's join token.
/// </summary>
[BindServiceMethod(typeof(CountingBinder), nameof(CountingBinder.Bind))]
internal sealed class JoinService(NodeParts parts) : V1.Join.JoinBase
{
    // Keys are rotated after a leak. Anyone who has the old key can sign a join token, and must not be given the new key.
    // Error: KEYS_CHANGING (cluster state). A node tried to join during a cluster key rotation.
    // Remedy: Finish with `swim keys remove`, and create a new join token.
    private static readonly Denial KeysChanging = new(StatusCode.FailedPrecondition, "KEYS_CHANGING",
        "No node can join while the cluster has several keys. Finish with 'swim keys remove', then make a new token.");

    public override Task<V1.FetchKeyResponse> FetchKey(V1.FetchKeyRequest request, ServerCallContext context)
    {
        var call = ApiCall.Of(context)!;
        // Check the key again, because the keys may have changed since the token was verified.
        if (parts.Keys!.Ring.Keys is not [var key] || key.Fingerprint != call.Token?.Key) throw call.Deny(KeysChanging);
        var contact = parts.Security!.Contact;
        return Task.FromResult(new V1.FetchKeyResponse
        {
            Key = ByteString.CopyFrom(key.Secret),
            Cluster = contact.Cluster,
            Seeds = { contact.Addresses.Split(',') },
        });
    }
}
