using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using Xunit;

namespace Swim.Node.Tests.Hosting;

/// <summary>A node starts with old work and no origin.</summary>
[Trait("Speed", "Slow")]
public sealed class OriginMembersTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("swim-origin-");

    public void Dispose() => _home.Delete(recursive: true);

    [Fact]
    public async Task Its_members_of_that_start_outlast_a_later_list()
    {
        var options = new NodeOptions { DataDirectory = _home.FullName, GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogLevel = LogLevel.None };
        await using (var node = await NodeHost.StartAsync(options))
        {
            using var client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", node.GrpcPort)] });
            await client.RunAsync(new V1.SubmitWorkflowRequest { Document = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]" });
        }

        Assert.False(File.Exists(Path.Combine(_home.FullName, OriginMembers.FileName)));
        var grace = TimeSpan.FromSeconds(2);
        await Task.Delay(grace * 0.75);
        await (await NodeHost.StartAsync(options with { Forgetting = new() { Grace = grace, HintTtl = grace / 2 } })).DisposeAsync();

        using var disk = LinuxDisk.OpenDirectory(_home.FullName);
        var identity = NodeIdentity.Open(disk);
        MemberRecord[] joined = [.. identity.SavedMembers, new(new NodeId(7), 1, 0, MemberState.Alive, new MemberMeta("other", "h", 1, 2, 3, "", 1))];
        var settings = OriginMembers.Load(disk, identity with { SavedMembers = joined }, new ReplicaSettings(identity.Id, 1));
        Assert.True(settings.HasPendingOrigin);
        Assert.Equal([identity.Id], settings.KnownMembers);
    }
}
