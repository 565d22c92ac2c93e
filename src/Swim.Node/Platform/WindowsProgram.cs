using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Swim.Client.Handlers;

namespace Swim.Node.Platform;

/// <summary>
/// A child process on Windows, whose descendants are tracked with job objects. It belongs to two jobs: its own, through which it can be
/// killed, and a shared job that kills all programs when this process exits. It joins them only after it has started, so any process that
/// it starts in its first instant belongs to neither.
/// </summary>
[SupportedOSPlatform("windows")]
[SuppressMessage("Design", "CA1001", Justification = "Kill and Release close the job.")]
internal sealed partial class WindowsProgram : IRunningProgram
{
    private const int CTRL_BREAK_EVENT = 1;

    private static readonly Lazy<JobObject> SharedJob = new(static () => new JobObject(killsOnClose: true),
        LazyThreadSafetyMode.PublicationOnly);

    private JobObject? _job;

    public WindowsProgram(ProcessStartInfo program)
    {
        var sharedJob = SharedJob.Value;
        _job = new JobObject(killsOnClose: false);
        // The Ctrl+Break signal that asks a program to exit can be sent only to a process group.
        program.CreateNewProcessGroup = true;
        try
        {
            Process = Process.Start(program)!;
        }
        catch
        {
            _job.Dispose();
            throw;
        }

        // This order nests the program's own job inside the shared job.
        if (sharedJob.TryAdd(Process)) _job.TryAdd(Process);
        // On Windows, reading or writing each of the program's three pipes blocks a thread pool thread.
        ThreadReserve.Enter();
    }

    public Process Process { get; }

    /// <summary>Sends Ctrl+Break. That requires a console, which a Windows service doesn't have.</summary>
    public void Terminate() => _ = GenerateConsoleCtrlEvent(CTRL_BREAK_EVENT, Process.Id);

    public void Kill()
    {
        // Kill the process tree first, while descendants that are in no job can still be found through their parents.
        ProcessTree.Kill(Process);
        using var job = TakeJob();
        job?.Kill();
    }

    public void Release() => TakeJob()?.Dispose();

    private JobObject? TakeJob()
    {
        var job = Interlocked.Exchange(ref _job, null);
        if (job is not null) ThreadReserve.Leave();
        return job;
    }

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GenerateConsoleCtrlEvent(int kind, int group);
}
