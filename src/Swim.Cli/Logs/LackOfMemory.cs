using Swim.Core.Cells;
using Swim.Node.Configuration;

namespace Swim.Cli.Logs;

/// <summary>The refusal of a command that cannot hold a directory in memory. Such a command makes its change last, with one checkpoint.</summary>
internal static class LackOfMemory
{
    public static BadInputException Of(string directory, OutOfMemoryException failure)
    {
        var detail = failure is InsufficientMemoryException ? $" {failure.Message}" : "";
        return new BadInputException(
            $"{directory} does not fit into the {MemoryShares.Text(new NodeOptions().Memory.Bytes)} of memory of this process.{detail} "
            + "Nothing was changed. Run the command with more memory.");
    }
}
