namespace Swim.Client;

/// <summary>Specifies the options for one pool, which is a group of handlers whose names have the same prefix before the colon.</summary>
public sealed class SwimPoolOptions
{
    /// <summary>Gets or sets the maximum number of the pool's tasks that this process runs concurrently, from 1 to 10,000.</summary>
    /// <remarks>
    /// The default, <see langword="null"/>, uses the <c>Swim:Worker:Pools:NAME:Slots</c> configuration setting if it exists, or
    /// <see cref="SwimWorkerOptions.Slots"/>.
    /// </remarks>
    public int? Slots { get; set; }
}
