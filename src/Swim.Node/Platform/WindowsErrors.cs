using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>The error numbers of Windows, which .NET puts into the lower half of an exception's result code.</summary>
internal static class WindowsErrors
{
    public const int InvalidFunction = 1, AccessDenied = 5, SharingViolation = 32, NotSupported = 50;

    private const int LockViolation = 33, HandleDiskFull = 39, DiskFull = 112, UserMappedFile = 1224, QuotaExceeded = 1295;
    private const int Facility = unchecked((int)0x80070000);

    // Virus scanners and indexers open new files for a moment.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2), Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>The exception that .NET would throw.</summary>
    public static IOException Of(int error) => new(Marshal.GetPInvokeErrorMessage(error), Facility | error);

    /// <summary>The error number; 0 where the exception has none.</summary>
    public static int NumberOf(Exception failure) => (failure.HResult & ~0xFFFF) == Facility ? failure.HResult & 0xFFFF : 0;

    public static bool IsDiskFull(Exception failure) => NumberOf(failure) is HandleDiskFull or DiskFull or QuotaExceeded;

    /// <summary>Repeats a file operation for two seconds while another program is in its way.</summary>
    /// <param name="operation">Changes nothing where it fails.</param>
    /// <param name="sleep">Lets time pass.</param>
    public static T WhenFree<T>(Func<T> operation, Action<TimeSpan> sleep)
    {
        for (var waited = TimeSpan.Zero; ; waited += Pause)
        {
            try
            {
                return operation();
            }
            catch (Exception failure) when (waited < Patience && IsBlocked(failure))
            {
                sleep(Pause);
            }
        }
    }

    // "Denied" is also what is said of replacing a file that is open.
    private static bool IsBlocked(Exception failure) => NumberOf(failure) is AccessDenied or SharingViolation or LockViolation or UserMappedFile;
}
