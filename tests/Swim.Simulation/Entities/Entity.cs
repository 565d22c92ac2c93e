namespace Swim.Simulation.Entities;

/// <summary>Everything that clients and workers have done under one entity's key.</summary>
internal sealed class Entity(string key, bool isReusable)
{
    public string Key => key;

    /// <summary>True if its first runs are submitted with a key rule, so that the key may have several chains.</summary>
    public bool IsReusable => isReusable;

    /// <summary>The first runs that were submitted, including rivals, and the successors that nodes have written.</summary>
    public List<EntityRun> Runs { get; } = [];

    public List<EntityMessage> Messages { get; } = [];

    public List<KeyCancellation> KeyCancellations { get; } = [];

    /// <summary>The number of calls that are still waiting for a final response.</summary>
    public int PendingCalls { get; set; }

    public override string ToString() => key;
}

/// <summary>A cancellation by key that a client repeats until it is acknowledged.</summary>
internal sealed class KeyCancellation(TimeSpan sentAt)
{
    public TimeSpan SentAt => sentAt;

    public TimeSpan? AcknowledgedAt { get; set; }
}
