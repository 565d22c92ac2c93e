namespace Swim.Node.Platform;

/// <summary>Chooses the <see cref="IPlatform"/>.</summary>
internal static class HostPlatform
{
    /// <summary>That of this machine.</summary>
    public static IPlatform Current { get; } =
        OperatingSystem.IsWindows() ? new WindowsPlatform() : OperatingSystem.IsMacOS() ? new MacPlatform() : new LinuxPlatform();
}
