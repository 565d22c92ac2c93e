namespace Swim.Client;

/// <summary>Specifies how a process runs the handlers of one pool.</summary>
public sealed class SwimPoolOptions
{
    /// <summary>
    /// Gets or sets how many tasks of the pool this process runs at once, from 1 to 10,000. If null, the value comes from the configuration
    /// key <c>Swim:Worker:Pools:NAME:Slots</c>, or else from <see cref="SwimWorkerOptions.Slots"/>.
    /// </summary>
    public int? Slots { get; set; }
}
