using Swim.Core.Scheduling;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.Node.Security.Joining;

namespace Swim.Cli.Commands;

/// <summary>
/// Starts a node for <c>swim node</c>. With <c>--join</c>, it retries with a backoff while no member responds, because the members may be
/// slow or may start later.
/// </summary>
internal static class NodeStarter
{
    /// <summary>
    /// Starts the node, and throws the same exceptions as <see cref="NodeHost.StartAsync(NodeOptions, CancellationToken)"/>. The retries
    /// end when the join token expires.
    /// </summary>
    public static async Task<NodeHost> StartAsync(NodeOptions options, TextWriter error, CancellationToken cancel)
    {
        var backoff = new RestartPause();
        while (true)
        {
            try
            {
                return await NodeHost.StartAsync(options, cancel).ConfigureAwait(false);
            }
            catch (JoinUnansweredException exception)
            {
                var delay = backoff.Next(hadConnected: false);
                await error.WriteLineAsync($"swim node: {exception.Message} Trying again in {delay.TotalSeconds} s.").ConfigureAwait(false);
                await Task.Delay(delay, cancel).ConfigureAwait(false);
            }
        }
    }
}
