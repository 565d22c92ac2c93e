using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using Swim.Node.Hosting.Discovery;
using Swim.Node.Platform;
using Swim.Node.Startup;
using Xunit;

namespace Swim.Node.Tests.Hosting;

/// <summary>A node starts from the directory of another release. The chaos scenario upgrade-refused has older nodes that respond.</summary>
[Trait("Speed", "Slow")]
public sealed class ReleaseCheckTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("swim-release-");

    // The other member's ports. Nothing listens on the first or reads from the second.
    private readonly Socket _closedPort = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly UdpClient _udp = new(new IPEndPoint(IPAddress.Loopback, 0));

    private NodeOptions Options =>
        new() { DataDirectory = _home.FullName, GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogLevel = LogLevel.None };

    public void Dispose()
    {
        _closedPort.Dispose();
        _udp.Dispose();
        _home.Delete(recursive: true);
    }

    [Fact]
    public async Task A_log_of_a_higher_level_is_refused_before_a_key_is_generated()
    {
        WriteDirectory(ClusterVersion.Trial, isLogMarked: true, memberLevel: ClusterVersion.Latest);
        var before = HashFiles();

        var error = await Assert.ThrowsAsync<LogFormatException>(() => NodeHost.StartAsync(Options with { Tls = TlsMode.On }));

        Assert.Contains("upgrade Swim", error.Message, StringComparison.Ordinal);
        Assert.Equal(before, HashFiles());
    }

    [Theory]
    [InlineData(ClusterVersion.Trial)]
    [InlineData(ClusterVersion.Latest)]
    public async Task A_higher_stored_level_is_refused_even_in_a_log_of_the_first_format(int memberLevel)
    {
        WriteDirectory(ClusterVersion.Trial, isLogMarked: false, memberLevel);
        var before = HashFiles();

        var error = await Assert.ThrowsAsync<IOException>(() => NodeHost.StartAsync(Options));

        Assert.Contains($"uses language level {ClusterVersion.Trial}", error.Message, StringComparison.Ordinal);
        if (memberLevel == ClusterVersion.Trial) Assert.Equal(before, HashFiles());
    }

    [Fact]
    public async Task An_older_member_that_does_not_respond_counts_as_dead()
    {
        WriteDirectory(level: 4, isLogMarked: false, memberLevel: 4);

        await using var node = await NodeHost.StartAsync(Options);

        Assert.Equal(MemberState.Dead, node.Parts.Membership.Members.Members[new NodeId(7)].State);
    }

    [Fact]
    public async Task A_new_node_asks_the_listed_members_before_it_writes_anything()
    {
        using var listed = new TcpListener(IPAddress.Loopback, 0);
        listed.Start();
        var member = new ListedMember("7", "machine", $"{listed.LocalEndpoint}", "7", [], AllEphemeral: true, DateTimeOffset.UtcNow);
        var options = Options with { Discovery = new DiscoveryOptions(new FixedStore(ListedMember.Format([member])), "Production") };

        var check = ReleaseCheck.RunAsync(options, default);

        (await listed.AcceptSocketAsync().WaitAsync(TimeSpan.FromMinutes(1))).Dispose();
        listed.Stop();
        await check;
        Assert.Empty(_home.GetFiles());
    }

    [Fact]
    public async Task A_new_node_that_meets_an_older_one_before_it_has_joined_stops()
    {
        _closedPort.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var options = Options with { Seeds = [new HostPort("127.0.0.1", ((IPEndPoint)_closedPort.LocalEndPoint!).Port)] };
        await using var node = await NodeHost.StartAsync(options);
        var udpPort = ((IPEndPoint)_udp.Client.LocalEndPoint!).Port;
        var meta = new MemberMeta("old", "127.0.0.1", options.Seeds[0].Port, 0, udpPort, "", 1) { Level = ClusterVersion.Minimum - 1 };
        var request = new PushPullCodec(NodeIdentity.ClusterIdOf(options.Cluster), membersMax: 10).Encode(
            new PushPullHead(new NodeId(7), Instance: 1, Round: 1, Fingerprint: 0), new(new NodeId(7), 1, 0, MemberState.Alive, meta), []);

        _ = node.Parts.Membership.OnPushPullAsync(request);

        var error = await Assert.ThrowsAsync<IOException>(() => node.Completion.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Contains("Node old runs a release of Swim with language level 5", error.Message, StringComparison.Ordinal);
        Assert.True(node.HasFailedPermanently);
    }

    private void WriteDirectory(int level, bool isLogMarked, int memberLevel)
    {
        using var disk = LinuxDisk.OpenDirectory(_home.FullName);
        var self = NodeIdentity.Open(disk).Id;
        _closedPort.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)_closedPort.LocalEndPoint!).Port;
        var other = new MemberMeta("other", "127.0.0.1", port, 0, ((IPEndPoint)_udp.Client.LocalEndPoint!).Port, "", 1)
        {
            Level = memberLevel,
        };
        NodeIdentity.SaveMembers(disk, MembersSnapshot.Of([new MemberRecord(new NodeId(7), 1, 0, MemberState.Alive, other)]));

        var (store, outbox, now) = (new CellStore(new HybridLogicalClock()), new Outbox(), HostClock.Now);
        store.UseWriter(WriterId.Next(self, 0, isShared: false, now.WallMs, new Prng(1)));
        var (key, timestamp) = (SystemCells.KeyOfLevel(level), store.Clock.Tick(now));
        store.Write(self, timestamp, dot => new Cell(key, timestamp, self, dot, SystemCells.Encode(self, now.WallMs)), Buckets.System);
        store.Commit(outbox);

        using var log = CellLog.Open(disk, new CellLogOptions { Owner = self, SegmentBytes = 1 << 16 }, static _ => { }, out _);
        if (isLogMarked) log.RequireLevel(level);
        log.Append(outbox.Items.OfType<Persist>().Single().Record.Span);
        log.Flush();
    }

    private List<string> HashFiles() =>
        [.. _home.GetFiles().Select(static file => $"{file.Name} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file.FullName)))}")
            .Order()];

    private sealed class FixedStore(string list) : IMemberStore
    {
        public string Name => "test";

        public string Advice => "";

        public Task<StoredMembers?> ReadAsync(string scope, CancellationToken cancel) =>
            Task.FromResult<StoredMembers?>(new(Guid.Empty, list));

        public Task<bool> TryWriteAsync(string scope, StoredMembers? expected, string text, CancellationToken cancel) =>
            Task.FromResult(false);
    }
}
