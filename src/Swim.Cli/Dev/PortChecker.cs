using System.Net;
using System.Net.Sockets;

namespace Swim.Cli.Dev;

/// <summary>
/// Checks that ports are free before <c>swim dev</c> starts any node, so that one message can list all conflicts instead of only the first.
/// </summary>
internal static class PortChecker
{
    /// <summary>Returns the <paramref name="ports"/> that can't be bound on the loopback address for TCP or UDP.</summary>
    public static IReadOnlyList<int> FindInUse(IReadOnlyList<int> ports) =>
        [.. ports.Where(
            static port => !CanBind(port, SocketType.Stream, ProtocolType.Tcp) || !CanBind(port, SocketType.Dgram, ProtocolType.Udp))];

    private static bool CanBind(int port, SocketType type, ProtocolType protocol)
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, type, protocol);
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            if (type == SocketType.Stream) socket.Listen();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
