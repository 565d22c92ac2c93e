namespace Swim.Node.Configuration;

/// <summary>Whether a node asks to be the centre of its cluster: the one that plans workflows for all.</summary>
public enum OrchestratorMode
{
    /// <summary>It plans its share, as every node does.</summary>
    Decentralized,

    /// <summary>It plans all workflows while it is up.</summary>
    Centralized,

    /// <summary>It plans <see cref="NodeOptions.CentreShare"/> of them, and all nodes share the rest.</summary>
    Hybrid,
}
