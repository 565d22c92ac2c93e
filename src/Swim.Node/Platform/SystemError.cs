using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>Formats the error message for a failed system call.</summary>
internal static class SystemError
{
    /// <summary>Describes the error of the last system call on this thread.</summary>
    public static string Describe(string operation) => Describe(operation, Marshal.GetLastPInvokeError());

    public static string Describe(string operation, int error) =>
        $"{operation}: {Marshal.GetPInvokeErrorMessage(error).TrimEnd('.')} (error {error}).";
}
