namespace Swim.Node.Platform;

/// <summary>Selects the <see cref="IPlatform"/> for the operating system that this process runs on.</summary>
internal static class HostPlatform
{
    /// <summary>The implementation for this machine.</summary>
    public static IPlatform Current { get; } =
        OperatingSystem.IsWindows() ? new WindowsPlatform() : OperatingSystem.IsMacOS() ? new MacPlatform() : new LinuxPlatform();
}
