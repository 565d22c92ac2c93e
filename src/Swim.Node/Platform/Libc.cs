using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Swim.Core.State;

namespace Swim.Node.Platform;

/// <summary>
/// The system calls that .NET doesn't expose, or whose errors it ignores: <c>FileStream.Flush(true)</c> and <c>RandomAccess.FlushToDisk</c>
/// return normally after a failed sync (dotnet/runtime issue 124722). Here, a failure throws an exception with the error number. This class
/// has only the functions and constants that are identical on Linux and macOS.
/// </summary>
internal static partial class Libc
{
    /// <summary>No space on the device.</summary>
    public const int ENOSPC = 28;

    public const int O_RDONLY = 0, SIGKILL = 9, SIGTERM = 15;

    private const int EINTR = 4, EACCES = 13;
    private const int LOCK_EX = 2, LOCK_NB = 4, LOCK_UN = 8;

    // A signal can interrupt a sync, but not this many times in a row.
    private const int AttemptsMax = 100;

    /// <summary>Repeats <paramref name="call"/> while it is interrupted. Any other failure is a <see cref="DiskSyncException"/>.</summary>
    public static void Sync(Func<int> call, string description)
    {
        for (var attempt = 1; call() != 0; attempt++)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error != EINTR || attempt == AttemptsMax) throw new DiskSyncException(SystemError.Describe(description, error));
        }
    }

    /// <summary>
    /// Takes ownership of an open file and locks it. Returns null if another process has the lock, which the platform reports as
    /// <paramref name="wouldBlock"/>.
    /// </summary>
    public static IDisposable? TryLock(SafeFileHandle file, string path, int wouldBlock)
    {
        if (FLock(file, LOCK_EX | LOCK_NB) == 0) return new HeldLock(file);
        var error = Marshal.GetLastPInvokeError();
        file.Dispose();
        // SMB reports a lock that another machine holds as EACCES. A lack of permission would have failed when the file was opened.
        return error == wouldBlock || error == EACCES ? null : throw new DiskException(SystemError.Describe($"flock {path}", error));
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    public static partial int FSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int SendSignal(int process, int signal);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int FLock(SafeFileHandle file, int operation);

    // Unlocks the file explicitly. Closing it isn't enough, because a child process that has just been forked shares the open file until it
    // calls exec.
    private sealed class HeldLock(SafeFileHandle file) : IDisposable
    {
        public void Dispose()
        {
            if (!file.IsClosed) _ = FLock(file, LOCK_UN);
            file.Dispose();
        }
    }
}
