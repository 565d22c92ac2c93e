using System.Security.Cryptography;
using Swim.Client;
using Swim.Client.Security;
using Swim.Node;
using Swim.Node.Embedding;
using Swim.Node.Encryption;
using Swim.Node.Trust;

namespace Swim.Hangfire.Tests.Support;

/// <summary>A cluster key, and the tokens that are signed with it.</summary>
internal static class TestKeys
{
    private static readonly string Key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    /// <summary>The settings of a node that belongs to a cluster with TLS.</summary>
    public static string[] Settings => ["Swim:Node:Tls=On", $"Swim:Node:Keys={Key}"];

    public static string Token(string grants) => new Authority(KeysFile.ParseList("keys", Key).Primary).Sign(
        new ClusterToken(ClusterToken.UserPrefix, ClusterToken.NewId(), DateTimeOffset.UtcNow.AddDays(1)) { Name = "test", Grants = grants });

    public static NodeHost Node(this TestHost host) => host.Get<EmbeddedNode>().Started!;

    public static ServerAddress Address(this TestHost host) => new("127.0.0.1", host.Node().GrpcPort);

    /// <summary>Connects to a node's own port, with these grants or without a token.</summary>
    public static SwimClient Connect(this TestHost host, string? grants) =>
        new(new SwimClientOptions { Servers = [host.Address()], Token = grants is null ? "" : Token(grants) });
}
