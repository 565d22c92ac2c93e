using Google.Protobuf;
using Grpc.Core;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>Gives the cluster's key to a node whose join token the gate has verified.</summary>
internal sealed class JoinService(NodeParts parts) : V1.Join.JoinBase
{
    // Whoever stole the old key can sign a join token, and must not be given the new one.
    private static readonly Denial KeysChanging = new(StatusCode.FailedPrecondition, "KEYS_CHANGING",
        "No node can join while the cluster has several keys. Finish with 'swim keys remove', then make a new token.");

    public override Task<V1.FetchKeyResponse> FetchKey(V1.FetchKeyRequest request, ServerCallContext context)
    {
        var call = ApiCall.Of(context)!;
        // Again here: the keys may have changed since the gate let the call begin.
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
