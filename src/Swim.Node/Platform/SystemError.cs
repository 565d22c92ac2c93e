using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>Words for the failure of a system call.</summary>
internal static class SystemError
{
    /// <summary>Of the last call of this thread.</summary>
    public static string Describe(string what) => Describe(what, Marshal.GetLastPInvokeError());

    public static string Describe(string what, int error) => $"{what}: {Marshal.GetPInvokeErrorMessage(error).TrimEnd('.')} (error {error}).";
}
