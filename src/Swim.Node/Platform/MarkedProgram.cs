using System.Diagnostics;

namespace Swim.Node.Platform;

/// <summary>A program on Linux. Its descendants carry its <see cref="ProcessMark"/>, and <see cref="ShellGuard"/> ends them with this process.</summary>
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
        // All that can be found where there are no marks.
        ProcessTree.Kill(Process);
        ProcessMark.Kill(_mark);
    }

    public void Release() => ProcessMark.Release(_mark);
}
