using System.CommandLine;
using Swim.Node.Configuration;

namespace Swim.Cli.Commands;

/// <summary>
/// Keeps a node that has left its cluster from joining again. Docker starts a container after a reboot only under a policy that also
/// restarts it after a clean exit, so the process must not exit. A file in the data directory keeps later processes idle too.
/// </summary>
internal static class IdleAfterLeave
{
    public const string OptionName = "--idle-after-leave";

    public static Option<bool> CreateOption() => new(OptionName)
    {
        Description = "Stays idle instead of exiting after 'swim leave', even after a restart. For a host that always restarts the node.",
    };

    /// <summary>Returns true if an earlier process with this option left the cluster from this data directory.</summary>
    public static bool IsMarked(NodeOptions options) => File.Exists(MarkerPath(options));

    /// <summary>Marks the data directory, and waits for the stop signal.</summary>
    public static async Task WaitAsync(NodeOptions options, TextWriter error, CancellationToken stop)
    {
        var marker = MarkerPath(options);
        if (!IsMarked(options)) File.Create(marker).Dispose();
        await error.WriteLineAsync(
            $"swim node: This node has left its cluster, and is idle. To join again, delete the file {marker} and restart the node.")
            .ConfigureAwait(false);
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static string MarkerPath(NodeOptions options) => Path.GetFullPath(Path.Combine(options.DataDirectory, "left"));
}
