using Swim.Core.Pools.Elastic;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.Node.Security.Joining;

namespace Swim.Cli.Commands;

/// <summary>
/// Starts a node for <c>swim node</c>. With <c>--join</c>, it retries with a backoff while no member responds, because the members may be
/// slow or may start later.
/// </summary>
internal static class NodeStart
{
    /// <summary>
    /// Starts the node, and throws the same exceptions as <see cref="NodeHost.StartAsync(NodeOptions, CancellationToken)"/>. The retries
    /// end when the join token expires.
    /// </summary>
    public static async Task<NodeHost> RunAsync(NodeOptions options, TextWriter error, CancellationToken cancel)
    {
        var pauses = new RestartPause();
        while (true)
        {
            try
            {
                return await NodeHost.StartAsync(options, cancel).ConfigureAwait(false);
            }
            catch (JoinUnansweredException silence)
            {
                var pause = pauses.Next(hadConnected: false);
                await error.WriteLineAsync($"swim node: {silence.Message} Trying again in {pause.TotalSeconds} s.").ConfigureAwait(false);
                await Task.Delay(pause, cancel).ConfigureAwait(false);
            }
        }
    }
}
