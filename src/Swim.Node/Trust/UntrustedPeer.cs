using Swim.Client.Security;

namespace Swim.Node.Trust;

/// <summary>A node that responds, but whose certificate this node rejects because their cluster keys or their clocks differ.</summary>
/// <param name="Address">The address that was called.</param>
/// <param name="HasOtherKey">True if the cluster keys differ, and false if the clocks do.</param>
internal sealed record UntrustedPeer(string Address, bool HasOtherKey)
{
    /// <summary>Describes the node at the other end of a failed handshake. Returns null if the failure has another cause.</summary>
    public static UntrustedPeer? Of(string address, HandshakeException failure)
    {
        var hasOtherKey = failure.Message.EndsWith(NodeCertificateCheck.OtherKey, StringComparison.Ordinal);
        return hasOtherKey || failure.Message.EndsWith(NodeCertificateCheck.WrongClock, StringComparison.Ordinal)
            ? new UntrustedPeer(address, hasOtherKey)
            : null;
    }
}
