using Swim.Core.Pools.Elastic;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.Node.Security.Joining;

namespace Swim.Cli.Commands;

/// <summary>Starts a node. With <c>--join</c> it waits for members that are slow, or that start later than this one.</summary>
internal static class NodeStart
{
    /// <summary>Throws as <see cref="NodeHost.StartAsync(NodeOptions, CancellationToken)"/> does. The token's life bounds it.</summary>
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
