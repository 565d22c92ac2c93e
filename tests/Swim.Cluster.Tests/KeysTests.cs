using System.Runtime.Versioning;
using Google.Protobuf;
using Swim.Client;
using Swim.Core.Contract;
using Swim.Node.Configuration;
using Swim.Node.Transport.Sealing;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>Real nodes whose packets are sealed.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class KeysTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("swim-keys-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task Nodes_with_keys_in_common_probe_each_other_with_sealed_packets_whichever_key_each_seals_with()
    {
        var (one, two) = (Key(1), Key(2));
        await using var cluster = await TestCluster.StartAsync(
            3, (node, options) => UdpOnly(options, FileOf(node, node == 1 ? [two, one] : [one, two])));
        // The probes alone tell who is dead: only packets that open can say so to every other.
        await cluster.StopNodeAsync(2);
        await cluster.UntilAllSeeAsync(2);
        using var http = new HttpClient();
        foreach (var port in cluster.HttpPorts)
        {
            var metrics = await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"));
            Assert.DoesNotMatch("swim_membership_rejects_total\\{[^}]*reason=\"(Plain|Sealed|UnknownKey|Forged|Replayed)\"[^}]*\\} [1-9]", metrics);
            Assert.Contains("swim_membership_rejects_total", metrics, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Keys_are_rotated_on_all_members_while_they_run_and_written_to_their_files()
    {
        await using var cluster = await TestCluster.StartAsync(3, (node, options) => UdpOnly(options, FileOf(node, [Key(1)])));
        using var client = cluster.Client(0);
        var faults = new List<string>();
        var parcel = KeyParcel.Pack(FileOf(9, [Key(2)]), FileOf(8, [Key(1)]), faults)!;
        var install = new InstallKeyRequest { SealedKey = ByteString.CopyFrom(parcel.Bytes.Span), SealedWith = parcel.SealedWith };
        Assert.Equal(-1, install.SealedKey.Span.IndexOf(Convert.FromBase64String(Key(2))));
        AssertAll(await client.InstallKeyAsync(install), parcel.SealedWith, parcel.Fingerprint);
        AssertAll(await client.InstallKeyAsync(install), parcel.SealedWith, parcel.Fingerprint);
        await RefusedAsync("KEY_IS_PRIMARY", client.RemoveKeyAsync(new RemoveKeyRequest { Fingerprint = parcel.SealedWith }));
        AssertAll(await client.UseKeyAsync(new UseKeyRequest { Fingerprint = parcel.Fingerprint }), parcel.Fingerprint, parcel.SealedWith);
        AssertAll(await client.RemoveKeyAsync(new RemoveKeyRequest { Fingerprint = parcel.SealedWith }), parcel.Fingerprint);
        // What is sealed with a key that is gone: nothing can be brought in by it any more.
        await RefusedAsync("KEY_NOT_SEALED", client.InstallKeyAsync(install));
        Assert.Equal([Key(2)], await File.ReadAllLinesAsync(Path.Combine(_directory.FullName, "keys1")));
        await cluster.StopNodeAsync(1);
        await cluster.UntilAllSeeAsync(2);
        Assert.Equal("MEMBER_DEAD", Assert.Single((await client.KeysAsync()).Members, static member => !member.Done).Code);
    }

    [Fact]
    public async Task A_member_that_lacks_a_key_is_named_and_the_key_does_not_seal_unless_forced()
    {
        await using var cluster = await TestCluster.StartAsync(
            2, (node, options) => UdpOnly(options, FileOf(node, node == 0 ? [Key(1), Key(2)] : [Key(1)])));
        using var client = cluster.Client(0);
        var second = (await client.KeysAsync()).Members.Single(static member => member.Keys.Count == 2).Keys[1];
        var refusal = await RefusedAsync("KEY_NOT_EVERYWHERE", client.UseKeyAsync(new UseKeyRequest { Fingerprint = second }));
        Assert.StartsWith("n1 cannot use this key", refusal.Message, StringComparison.Ordinal);
        await RefusedAsync("INVALID_ARGUMENT", client.RemoveKeyAsync(new RemoveKeyRequest { Fingerprint = second[1..] }));
        await RefusedAsync("KEY_UNKNOWN", client.UseKeyAsync(new UseKeyRequest { Fingerprint = "0123456789abcdef" }));
        var answer = await client.UseKeyAsync(new UseKeyRequest { Fingerprint = second, Force = true });
        Assert.False(answer.Complete);
        Assert.Equal(("n1", "KEY_UNKNOWN"), answer.Members.Where(static member => !member.Done).Select(static member => (member.Name, member.Code)).Single());
    }

    [Fact]
    public async Task A_key_is_not_used_while_a_member_is_down_unless_forced()
    {
        await using var cluster = await TestCluster.StartAsync(
            2, (node, options) => UdpOnly(options, FileOf(node, node == 0 ? [Key(1), Key(2)] : [Key(1)])));
        using var client = cluster.Client(0);
        var keys = (await client.KeysAsync()).Members.Single(static member => member.Name == "n0").Keys;
        await cluster.StopNodeAsync(1);
        await cluster.UntilAllSeeAsync(1);

        var rejection = await RefusedAsync("KEY_NOT_EVERYWHERE", client.UseKeyAsync(new UseKeyRequest { Fingerprint = keys[1] }));
        Assert.Matches("^n1 .* copy the keys file", rejection.Message);
        Assert.Equal(keys, (await client.KeysAsync()).Members.Single(static member => member.Done).Keys);

        var forced = await client.UseKeyAsync(new UseKeyRequest { Fingerprint = keys[1], Force = true });
        Assert.Equal(keys[1], forced.Members.Single(static member => member.Done).Keys[0]);
        Assert.Contains("Copy the keys file", forced.Members.Single(static member => !member.Done).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_node_at_the_address_of_a_member_neither_answers_for_it_nor_is_changed()
    {
        await using var other = await TestCluster.StartAsync(
            1, (_, options) => UdpOnly(options, FileOf(9, [Key(1), Key(2)])) with { Cluster = "other" });
        await using var cluster = await TestCluster.StartAsync(
            1, (node, options) => UdpOnly(options, FileOf(node, node == 0 ? [Key(1), Key(2)] : [Key(1)])));
        await cluster.StartNodeAsync(1);
        using var client = cluster.Client(0);
        using var otherClient = other.Client(0);
        var keys = (await otherClient.KeysAsync()).Members.Single().Keys;
        // The member keeps answering probes, while calls to it reach the other node.
        await cluster[1].Parts.Membership.InspectAsync((core, now) =>
        {
            core.Announce(now, core.Self.Meta with { GrpcPort = checked((ushort)other[0].GrpcPort) }, new Outbox());
            return core;
        });
        await TestCluster.UntilAsync("the member has the other node's address", async () =>
            (await client.MembersAsync()).Members.Any(member => member.GrpcPort == other[0].GrpcPort));

        await RefusedAsync("KEY_NOT_EVERYWHERE", client.UseKeyAsync(new UseKeyRequest { Fingerprint = keys[1] }));
        var forced = await client.UseKeyAsync(new UseKeyRequest { Fingerprint = keys[1], Force = true });

        Assert.Equal("WRONG_NODE", forced.Members.Single(static member => member.Name == "n1").Code);
        Assert.Equal(keys, (await otherClient.KeysAsync()).Members.Single().Keys);
    }

    [Fact]
    public async Task A_key_stays_while_a_member_is_silent_that_may_seal_with_it_unless_forced()
    {
        await using var cluster = await TestCluster.StartAsync(2, (node, options) => UdpOnly(options, FileOf(node, [Key(1), Key(2)])));
        using var client = cluster.Client(0);
        var second = (await client.KeysAsync()).Members[0].Keys[1];
        await cluster.StopNodeAsync(1);
        await cluster.UntilAllSeeAsync(1);
        var refusal = await RefusedAsync("MEMBER_SILENT", client.RemoveKeyAsync(new RemoveKeyRequest { Fingerprint = second }));
        Assert.StartsWith("n1 did not answer", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await client.KeysAsync()).Members.Single(static member => member.Done).Keys.Count);
        Assert.Single((await client.RemoveKeyAsync(new RemoveKeyRequest { Fingerprint = second, Force = true })).Members.Single(static member => member.Done).Keys);
    }

    [Fact]
    public async Task A_node_without_keys_says_so()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var client = cluster.Client(0);
        Assert.Equal("NO_KEYS", Assert.Single((await client.KeysAsync()).Members).Code);
        await RefusedAsync("NO_KEYS", client.RemoveKeyAsync(new RemoveKeyRequest { Fingerprint = "0123456789abcdef" }));
    }

    [Fact]
    public async Task Keys_that_cannot_be_saved_are_used_and_the_answer_says_that_a_restart_loses_them()
    {
        await using var cluster = await TestCluster.StartAsync(1, (node, options) => UdpOnly(options, FileOf(node, [Key(1), Key(2)])));
        using var client = cluster.Client(0);
        var second = Assert.Single((await client.KeysAsync()).Members).Keys[1];
        // What stands in the way of the file that would take its place.
        Directory.CreateDirectory(Path.Combine(_directory.FullName, "keys0.new"));
        var own = Assert.Single((await client.UseKeyAsync(new UseKeyRequest { Fingerprint = second })).Members);
        Assert.Equal((true, false, second), (own.Done, own.Saved, own.Keys[0]));
        Directory.Delete(Path.Combine(_directory.FullName, "keys0.new"));
        Assert.True(Assert.Single((await client.UseKeyAsync(new UseKeyRequest { Fingerprint = second })).Members).Saved);
    }

    private static void AssertAll(KeysResponse answer, params string[] keys)
    {
        Assert.True(answer.Complete);
        Assert.Equal(3, answer.Members.Count);
        Assert.All(answer.Members, member => Assert.Equal(keys, member.Keys));
        Assert.All(answer.Members, static member => Assert.True(member.Done && member.Saved && member.Code.Length == 0));
    }

    private static async Task<SwimException> RefusedAsync(string code, Task<KeysResponse> call)
    {
        var refusal = await Assert.ThrowsAsync<SwimException>(() => call);
        Assert.Equal(code, refusal.Code);
        return refusal;
    }

    // Two that may be in one ring.
    private static string Key(byte number) => Convert.ToBase64String([.. Enumerable.Repeat(number, 32)]);

    private static NodeOptions UdpOnly(NodeOptions options, string keys) => options with { Tls = TlsMode.Off, KeysFile = keys };

    private string FileOf(int node, string[] keys)
    {
        var path = Path.Combine(_directory.FullName, $"keys{node}");
        File.WriteAllLines(path, keys);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return path;
    }
}
