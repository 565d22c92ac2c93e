using System.Text;
using System.Text.Json;
using Swim.Client.Security;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Configuration;

namespace Swim.Node.Security.Joining;

/// <summary>
/// The information that is needed to reach a cluster. A node saves it as JSON in its data directory, and it is embedded in the tokens that
/// are created there.
/// </summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Addresses">The comma-separated gRPC addresses of up to three members, as many as fit in a token.</param>
/// <param name="Bind">The local address through which this machine reaches the cluster.</param>
internal sealed record ClusterContact(string Cluster, string Addresses, string Bind)
{
    private const int AddressesMax = 3;
    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };

    /// <summary>Returns the contact information of a running node's cluster, with that node's address first.</summary>
    public static ClusterContact Of(NodeOptions options, NodeId self, MembersSnapshot known, int grpcPort)
    {
        var members = known.Live.OrderBy(member => member.Id != self).Select(static live => live.Meta.GrpcAddress);
        var addresses = members.Any() ? members : [$"{new HostPort(AdvertisedHost.HostOf(options), grpcPort)}"];
        return new ClusterContact(options.Cluster, JoinWithinLimit(addresses), options.Bind);
    }

    public static string JoinWithinLimit(IEnumerable<string> addresses)
    {
        var remainingBytes = ClusterToken.TextBytesMax + 1;
        return string.Join(
            ',', addresses.Distinct().Take(AddressesMax)
                .TakeWhile(address => (remainingBytes -= Encoding.UTF8.GetByteCount(address) + 1) >= 0));
    }

    /// <summary>Reads a saved file. Returns null if the file doesn't exist.</summary>
    public static ClusterContact? Read(string path)
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize<ClusterContact>(File.ReadAllText(path), Json) : null;
        }
        catch (JsonException exception)
        {
            throw new IOException(
                $"{path} is damaged in line {exception.LineNumber + 1}. Delete it, and give its settings as options.", exception);
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json) + "\n";

    /// <summary>Creates an unsigned token for this cluster.</summary>
    public ClusterToken NewToken(string prefix, DateTimeOffset expires) =>
        new(prefix, ClusterToken.NewId(), expires) { Cluster = Cluster, Addresses = Addresses };
}
