using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Swim.Client.Handlers;

namespace Swim.Node.Platform;

/// <summary>
/// A program on Windows. It is in two jobs: its own, by which it is killed, and one for all programs, which ends with this process. It
/// joins them once it runs, so what it starts in its first instant is in neither.
/// </summary>
[SupportedOSPlatform("windows")]
[SuppressMessage("Design", "CA1001", Justification = "Kill and Release close the job.")]
internal sealed partial class JobProgram : IRunningProgram
{
    private const int CTRL_BREAK_EVENT = 1;

    private static readonly Lazy<JobObject> OfThisProcess = new(static () => new JobObject(killsOnClose: true), LazyThreadSafetyMode.PublicationOnly);

    private JobObject? _job;

    public JobProgram(ProcessStartInfo program)
    {
        var all = OfThisProcess.Value;
        _job = new JobObject(killsOnClose: false);
        // Only a group can be asked to end.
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

        // In this order, so that its own job lies within the other.
        if (all.TryAdd(Process)) _job.TryAdd(Process);
        // Here each of its three pipes blocks a thread of the pool while it waits.
        ThreadReserve.Enter();
    }

    public Process Process { get; }

    /// <summary>As Ctrl-Break does. That needs a console, which a service does not have.</summary>
    public void Terminate() => _ = GenerateConsoleCtrlEvent(CTRL_BREAK_EVENT, Process.Id);

    public void Kill()
    {
        // First, while the parents of those that are in no job can still be told.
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
