using System.ComponentModel;
using System.Diagnostics;

namespace Swim.Node.Platform;

/// <summary>
/// A child process whose descendants are found through their parent IDs. A descendant whose parent has already exited isn't found. It is
/// used on macOS, and as a first step on the other platforms.
/// </summary>
internal sealed class ProcessTree(Process process) : IRunningProgram
{
    public Process Process => process;

    /// <summary>Kills a process and its descendants, if the process is still running.</summary>
    public static void Kill(Process root)
    {
        try
        {
            if (!root.HasExited) root.Kill(entireProcessTree: true);
        }
        catch (Exception exception) when (exception is InvalidOperationException or Win32Exception or AggregateException)
        {
            // The process exited between the check and the signal.
        }
    }

    public void Terminate() => _ = Libc.SendSignal(process.Id, Libc.SIGTERM);

    public void Kill() => Kill(process);

    public void Release()
    {
        // Nothing links the descendants to the program anymore, so there is nothing to release.
    }
}
