using Swim.Core.State;
using Swim.Node.Configuration;

namespace Swim.Cli.Logs;

/// <summary>
/// Creates the error for a <c>swim log</c> command that can't load a data directory into memory. Nothing has changed at that point, because
/// those commands write their changes last, as one checkpoint.
/// </summary>
internal static class OutOfMemoryError
{
    public static BadInputException Create(string directory, Exception failure)
    {
        var detail = failure is InsufficientMemoryException ? $" {failure.Message}" : "";
        return new BadInputException(
            $"{directory} does not fit into the {MemoryShares.Text(new NodeOptions().Memory.Bytes)} of memory of this process.{detail} "
            + "Nothing was changed. Run the command with more memory.");
    }
}
