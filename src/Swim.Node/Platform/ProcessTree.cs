using System.ComponentModel;
using System.Diagnostics;

namespace Swim.Node.Platform;

/// <summary>A program whose descendants are found by their parents. One whose parent has ended is not found.</summary>
internal sealed class ProcessTree(Process process) : IRunningProgram
{
    public Process Process => process;

    /// <summary>Ends a program that still runs, and its descendants.</summary>
    public static void Kill(Process root)
    {
        try
        {
            if (!root.HasExited) root.Kill(entireProcessTree: true);
        }
        catch (Exception fault) when (fault is InvalidOperationException or Win32Exception or AggregateException)
        {
            // It ended between the question and the signal.
        }
    }

    public void Terminate() => _ = Libc.SendSignal(process.Id, Libc.SIGTERM);

    public void Kill() => Kill(process);

    public void Release()
    {
        // Nothing ties them to the program any more.
    }
}
