using System.Net;
using Swim.Client;
using Swim.Node.Configuration;

namespace Swim.Cli;

/// <summary>
/// Finds the gRPC address of the node that runs in the same environment, such as the same container. The node's command line can override
/// the port in the environment variables, so the node writes its actual address to a file in its data directory.
/// </summary>
internal static class LocalNodeAddress
{
    private const string FileName = "address";

    /// <summary>Records in the data directory that the node listens on <paramref name="grpcPort"/>.</summary>
    public static void Save(NodeOptions options, int grpcPort)
    {
        try
        {
            File.WriteAllText(Path.Combine(options.DataDirectory, FileName), $"{AddressOf(options, grpcPort)}\n");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // If the disk is full, for example, `Find` falls back to the port in the environment variables.
        }
    }

    /// <summary>
    /// Returns the address that is saved in the configured data directory, or else the address that the environment variables configure.
    /// </summary>
    public static ServerAddress Find(Func<string, string?> environment)
    {
        var options = NodeSettings.Read(new Dictionary<string, string>(), environment, []);
        try
        {
            if (ServerAddress.TryParse(File.ReadAllText(Path.Combine(options.DataDirectory, FileName)), out var saved)) return saved;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The node hasn't started yet.
        }

        return AddressOf(options, options.GrpcPort);
    }

    /// <summary>Returns the address to connect to. A node that is bound to all interfaces is reached through loopback.</summary>
    private static ServerAddress AddressOf(NodeOptions options, int grpcPort) => new(
        !IPAddress.TryParse(options.Bind, out var bind) || bind.Equals(IPAddress.Any)
            ? $"{IPAddress.Loopback}"
            : bind.Equals(IPAddress.IPv6Any) ? $"{IPAddress.IPv6Loopback}" : $"{bind}", grpcPort);
}
