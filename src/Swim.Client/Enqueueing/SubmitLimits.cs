namespace Swim.Client;

/// <summary>
/// Specifies how a client submits workflows. Nodes in the client's own process can replace the defaults through <c>ILocalNodes</c>.
/// </summary>
/// <param name="WaitMs">How long <c>SwimClient.RunAsync</c> asks the node to wait for the result within the submit call.</param>
/// <param name="Concurrency">The number of a batch's entries that can be in progress at once, when they are sent individually.</param>
internal sealed record SubmitLimits(int WaitMs, int Concurrency)
{
    // The wait is short, because it is added to each try's timeout, and the client should soon fail over from a node that hangs.
    public static SubmitLimits Default { get; } = new(WaitMs: 1_000, Concurrency: 16);
}
