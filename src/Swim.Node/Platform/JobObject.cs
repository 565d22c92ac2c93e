using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Swim.Node.Platform;

/// <summary>
/// Wraps a Windows job object, which is a group of processes that can be killed together. Any process that a member starts is a member too,
/// even after its parent has exited.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed partial class JobObject : IDisposable
{
    private const int JobObjectExtendedLimitInformation = 9, JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE = 0x2000;
    private const int KilledExitCode = 137;

    private readonly SafeWaitHandle _handle = Create(0, 0);

    /// <param name="killsOnClose">True to kill the members when the job is disposed, or when this process exits in any way.</param>
    /// <exception cref="Win32Exception">The operating system couldn't create the job.</exception>
    public JobObject(bool killsOnClose)
    {
        if (_handle.IsInvalid) throw new Win32Exception();
        var limits = new ExtendedLimits { Flags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE };
        if (killsOnClose && !SetLimits(_handle, JobObjectExtendedLimitInformation, in limits, Marshal.SizeOf(limits)))
            throw new Win32Exception();
    }

    /// <summary>Adds a process. Returns false if the process has already exited, or if the operating system doesn't allow it.</summary>
    public bool TryAdd(Process process) => Assign(_handle, process.SafeHandle);

    public void Kill() => _ = Terminate(_handle, KilledExitCode);

    public void Dispose() => _handle.Dispose();

    [LibraryImport("kernel32", EntryPoint = "CreateJobObjectW", SetLastError = true)]
    private static partial SafeWaitHandle Create(nint security, nint name);

    [LibraryImport("kernel32", EntryPoint = "SetInformationJobObject", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetLimits(SafeWaitHandle job, int kind, in ExtendedLimits limits, int bytes);

    [LibraryImport("kernel32", EntryPoint = "AssignProcessToJobObject")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Assign(SafeWaitHandle job, SafeProcessHandle process);

    [LibraryImport("kernel32", EntryPoint = "TerminateJobObject")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Terminate(SafeWaitHandle job, int exitCode);

    // JOBOBJECT_EXTENDED_LIMIT_INFORMATION. Only the flags are set.
    [StructLayout(LayoutKind.Sequential)]
    private struct ExtendedLimits
    {
        public long ProcessTime, JobTime;
        public int Flags;
        public nuint WorkingSetMin, WorkingSetMax;
        public int Processes;
        public nuint Affinity;
        public int Priority, Scheduling;
        public long Reads, Writes, Others, BytesRead, BytesWritten, BytesOther;
        public nuint ProcessMemory, JobMemory, ProcessMemoryPeak, JobMemoryPeak;
    }
}
