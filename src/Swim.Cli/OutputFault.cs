using Swim.Node.Platform;

namespace Swim.Cli;

/// <summary>Standard output that takes nothing more.</summary>
internal static class OutputFault
{
    /// <summary>True for what writing throws: every other file, and the network, has its own exceptions here. A closed output is "denied".</summary>
    public static bool Is(Exception fault) => fault is IOException or UnauthorizedAccessException;

    /// <summary>What to say of it, without the name of the command.</summary>
    public static string Describe(Exception fault) =>
        HostPlatform.Current.IsDiskFull(fault) ? "The output cannot be written: the disk is full." : "The output cannot be written. Check where it goes.";
}
