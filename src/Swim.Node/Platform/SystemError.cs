using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>Formats the error message for a failed system call.</summary>
internal static class SystemError
{
    /// <summary>Describes the error of the last system call on this thread.</summary>
    public static string Describe(string what) => Describe(what, Marshal.GetLastPInvokeError());

    public static string Describe(string what, int error) => $"{what}: {Marshal.GetPInvokeErrorMessage(error).TrimEnd('.')} (error {error}).";
}
