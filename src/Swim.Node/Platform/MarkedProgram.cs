using System.Diagnostics;

namespace Swim.Node.Platform;

/// <summary>
/// A child process on Linux. Its descendants inherit its <see cref="ProcessMark"/>, by which they can be found and killed.
/// <see cref="ShellGuard"/> kills them when this process exits.
/// </summary>
internal sealed class MarkedProgram : IRunningProgram
{
    private readonly ulong _mark = ProcessMark.Next();

    public MarkedProgram(ProcessStartInfo program)
    {
        ShellGuard.Watch(program);
        Process = ProgramStart.Start(program, _mark);
    }

    public Process Process { get; }

    public void Terminate() => _ = Libc.SendSignal(Process.Id, Libc.SIGTERM);

    public void Kill()
    {
        // On a system that doesn't support marks, the process tree is all that can be found.
        ProcessTree.Kill(Process);
        ProcessMark.Kill(_mark);
    }

    public void Release() => ProcessMark.Release(_mark);
}
