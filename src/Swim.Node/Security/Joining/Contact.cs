using System.Text;
using System.Text.Json;
using Swim.Client.Security;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Configuration;

namespace Swim.Node.Security.Joining;

/// <summary>How to find a cluster.</summary>
/// <param name="Cluster">Its name.</param>
/// <param name="Addresses">gRPC addresses of some members, with commas; as many as a token holds.</param>
/// <param name="Bind">The address of this machine from which it is reached.</param>
internal sealed record Contact(string Cluster, string Addresses, string Bind)
{
    private const int AddressesMax = 3;
    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };

    /// <summary>This node first.</summary>
    public static Contact Of(NodeOptions options, NodeId self, MembersSnapshot known, int grpcPort)
    {
        var members = known.Live.OrderBy(member => member.Id != self).Select(static one => one.Meta.GrpcAddress);
        var addresses = members.Any() ? members : [$"{new HostPort(Advertised.HostOf(options), grpcPort)}"];
        return new Contact(options.Cluster, Fitting(addresses), options.Bind);
    }

    public static string Fitting(IEnumerable<string> addresses)
    {
        var room = ClusterToken.TextBytesMax + 1;
        return string.Join(
            ',', addresses.Distinct().Take(AddressesMax).TakeWhile(one => (room -= Encoding.UTF8.GetByteCount(one) + 1) >= 0));
    }

    /// <summary>Null if there is no such file.</summary>
    public static Contact? Read(string path)
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize<Contact>(File.ReadAllText(path), Json) : null;
        }
        catch (JsonException fault)
        {
            throw new IOException($"{path} is damaged in line {fault.LineNumber + 1}. Delete it, and give its settings as options.", fault);
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json) + "\n";

    /// <summary>A token for this cluster, still to be signed.</summary>
    public ClusterToken NewToken(string prefix, DateTimeOffset expires) =>
        new(prefix, ClusterToken.NewId(), expires) { Cluster = Cluster, Addresses = Addresses };
}
