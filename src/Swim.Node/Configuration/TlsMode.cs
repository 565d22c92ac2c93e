namespace Swim.Node.Configuration;

/// <summary>Whether a node's TCP ports are closed to strangers.</summary>
public enum TlsMode
{
    /// <summary>Clear text; everybody may do everything.</summary>
    Off,

    /// <summary>TLS and clear text on the same ports; everybody may do everything. For moving a running cluster.</summary>
    Offer,

    /// <summary>TLS only. Nodes need the cluster's key, clients a token.</summary>
    On,
}
