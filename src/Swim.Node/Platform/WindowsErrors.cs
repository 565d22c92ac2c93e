using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>
/// Classifies Windows error codes, which .NET stores in the lower 16 bits of an exception's HResult, and retries file operations that
/// another program blocks.
/// </summary>
internal static class WindowsErrors
{
    public const int InvalidFunction = 1, AccessDenied = 5, SharingViolation = 32, NotSupported = 50;

    private const int LockViolation = 33, HandleDiskFull = 39, DiskFull = 112, UserMappedFile = 1224, QuotaExceeded = 1295;
    private const int Facility = unchecked((int)0x80070000);

    // Virus scanners and indexers briefly open new files.
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(2), RetryDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>Creates the exception that .NET would throw for an error code.</summary>
    public static IOException Of(int error) => new(Marshal.GetPInvokeErrorMessage(error), Facility | error);

    /// <summary>Returns an exception's Windows error code, or 0 if it has none.</summary>
    public static int CodeOf(Exception failure) => (failure.HResult & ~0xFFFF) == Facility ? failure.HResult & 0xFFFF : 0;

    public static bool IsDiskFull(Exception failure) => CodeOf(failure) is HandleDiskFull or DiskFull or QuotaExceeded;

    /// <summary>Retries a file operation for up to two seconds while another program has the file open.</summary>
    /// <param name="operation">The operation, which must change nothing if it fails.</param>
    /// <param name="sleep">The callback that waits between attempts.</param>
    public static T RetryWhileBlocked<T>(Func<T> operation, Action<TimeSpan> sleep)
    {
        for (var waited = TimeSpan.Zero; ; waited += RetryDelay)
        {
            try
            {
                return operation();
            }
            catch (Exception failure) when (waited < RetryTimeout && IsBlocked(failure))
            {
                sleep(RetryDelay);
            }
        }
    }

    // Windows also reports "access denied" for an attempt to replace a file that is open.
    private static bool IsBlocked(Exception failure) =>
        CodeOf(failure) is AccessDenied or SharingViolation or LockViolation or UserMappedFile;
}
