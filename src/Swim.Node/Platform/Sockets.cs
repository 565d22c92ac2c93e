using System.Net.Sockets;

namespace Swim.Node.Platform;

/// <summary>Has the sockets of Windows behave as those of the other systems do.</summary>
internal static class Sockets
{
    private const int SIO_UDP_CONNRESET = unchecked((int)0x9800000C);

    /// <summary>Otherwise each packet to a port where nothing listens fails a later receive on Windows.</summary>
    public static void IgnoreClosedPorts(Socket datagrams)
    {
        if (OperatingSystem.IsWindows()) datagrams.IOControl(SIO_UDP_CONNRESET, new byte[sizeof(int)], null);
    }
}
