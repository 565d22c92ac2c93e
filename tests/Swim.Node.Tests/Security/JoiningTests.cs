using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Swim.Client.Security;
using Swim.Node.Configuration;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
public sealed class JoiningTests
{
    [Fact]
    public async Task A_token_alone_joins_by_any_member_and_the_node_stays_closed_without_it()
    {
        await using var cluster = await StartAsync(1, static options => options with { KeysFile = null, Cluster = "our shop" });
        await cluster.StartNodeAsync(1, Joining(cluster[0].Parts.Security!.NewJoinToken()));
        await cluster.UntilWholeAsync();
        var token = cluster[0].Parts.Security!.NewJoinToken();
        await cluster.StopNodeAsync(0);
        await cluster.StartNodeAsync(2, Joining(token));
        await cluster.UntilWholeAsync();

        foreach (var later in new[] { "swimj_ignored", null })
        {
            await cluster.StopNodeAsync(2);
            await cluster.StartNodeAsync(2, Joining(later));
            Assert.Equal("our shop", cluster[2].Parts.Options.Cluster);
            Assert.Equal("TLS_REQUIRED", await RefusalAsync(cluster.Client("", 2).StatusAsync()));
        }

        Assert.Equal(File.ReadAllText(cluster.Folder["n0/keys"]), File.ReadAllText(cluster.Folder["n2/keys"]));
    }

    [Fact]
    public async Task Each_bad_join_token_is_refused_with_its_reason_and_so_is_a_good_one_while_keys_change()
    {
        await using var cluster = await StartAsync(1);
        var token = cluster[0].Parts.Security!.Contact.NewToken(ClusterToken.JoinPrefix, DateTimeOffset.UtcNow.AddHours(1));
        await cluster.Client(Token()).RevokeTokenAsync((token with { Id = 5 }).IdText);
        await RefusedAsync("expired at", First.Sign(token with { Expires = DateTimeOffset.UtcNow.AddSeconds(-5) }));
        await RefusedAsync("cut off", First.Sign(token)[..^9]);
        await RefusedAsync("is of another cluster", Second.Sign(token));
        await RefusedAsync("for another cluster, 'x'", First.Sign(token with { Cluster = "x" }));
        await RefusedAsync("was altered", ClusterToken.Read(First.Sign(token))!.Sign([1]));
        await RefusedAsync("was revoked", First.Sign(token with { Id = 5 }));
        await RefusedAsync("is a user token", Token());
        cluster[0].Parts.Keys!.Change(static (ring, out changed) => ring.With(Second.Key, out changed));
        await RefusedAsync("several keys", First.Sign(token));

        async Task RefusedAsync(string reason, string text)
        {
            var refusal = await Assert.ThrowsAnyAsync<Exception>(() => cluster.StartNodeAsync(1, Joining(text)));
            Assert.Contains(reason, refusal.Message);
            Assert.DoesNotContain(text[6..40], refusal.ToString());
            Assert.False(File.Exists(cluster.Folder["n1/keys"]));
        }
    }

    [Fact]
    public async Task An_impostor_that_shows_the_true_root_is_sent_nothing()
    {
        await using var cluster = new ClosedCluster();
        using var impostor = new TcpListener(IPAddress.Loopback, 0);
        impostor.Start();
        var token = First.Sign(Unsigned("") with { Prefix = ClusterToken.JoinPrefix, Addresses = $"{impostor.LocalEndpoint}" });
        var joining = cluster.StartNodeAsync(0, Joining(token));
        await using var stream = new SslStream((await impostor.AcceptTcpClientAsync()).GetStream());
        var read = 0;
        await Record.ExceptionAsync(async () =>
        {
            await stream.AuthenticateAsServerAsync(ProofTests.Forged());
            read = await stream.ReadAsync(new byte[1]);
        });

        Assert.Contains("not signed with a known key", (await Assert.ThrowsAsync<IOException>(() => joining)).Message);
        Assert.Equal(0, read);
    }

    [Fact]
    public async Task A_removed_node_is_shut_out_and_does_not_start_again()
    {
        await using var cluster = await StartAsync(2);
        var id = cluster[1].Id;
        await cluster.StopNodeAsync(1);
        await cluster.UntilWholeAsync();
        await cluster.Client(Token("operate")).RemoveMemberAsync(new() { Member = "n1", Force = true });
        await UntilAsync(() => cluster[0].Parts.State.Removals.Count == 1);
        await cluster.StartNodeAsync(1);

        Assert.Contains("not let in again", (await Assert.ThrowsAsync<IOException>(() => cluster[1].Completion.WaitAsync(AtMost))).Message);
        await UntilAsync(() => cluster.Audit().Any(line => $"{line["name"]} {line["result"]}" == $"node {id} NODE_REMOVED"));
        await cluster.StopNodeAsync(1);
        Assert.Contains("not let in again", (await Assert.ThrowsAsync<IOException>(() => cluster.StartNodeAsync(1))).Message);
    }

    [Fact]
    public async Task Nodes_start_again_after_a_year_in_any_order_and_a_wrong_clock_is_named_on_both_sides()
    {
        await using var cluster = await StartAsync(2);
        await Task.WhenAll(cluster.StopNodeAsync(0), cluster.StopNodeAsync(1));
        var lost =
            await Assert.ThrowsAsync<IOException>(() => cluster.StartNodeAsync(0, static options => options with { KeysFile = null }));
        Assert.Contains("would found another", lost.Message);
        await cluster.StartNodeAsync(1, After(365));
        await cluster.StartNodeAsync(0, After(365));
        await cluster.UntilWholeAsync();

        await cluster.StartNodeAsync(2, After(367));
        await cluster.UntilLoggedAsync($"with {cluster.Address()}", "clocks is wrong");
        await cluster.UntilLoggedAsync($"with node {cluster[2].Id}", "clocks is wrong");
        Assert.False(cluster[2].IsReady);

        static Func<NodeOptions, NodeOptions> After(int days) =>
            options => options with { Clock = new ShiftedClock { By = TimeSpan.FromDays(days) } };
    }

    [Fact]
    public async Task A_member_of_a_closed_cluster_does_not_start_open_without_its_keys()
    {
        await using var cluster = await StartAsync(2);
        await UntilAsync(() => Node.Disk.StoredNode.KnowsOthers(cluster.Folder["n1"]));
        await cluster.StopNodeAsync(1);

        var starting = cluster.StartNodeAsync(1, static node => node with { Tls = null, KeysFile = null });

        Assert.Contains("last ran with TLS", (await Assert.ThrowsAsync<IOException>(() => starting)).Message);
        await cluster.StartNodeAsync(1, static node => node with { Tls = null });
        await cluster.UntilWholeAsync();
    }

    [Theory]
    [InlineData("0.0.0.0", null, true, "--keys-file.*--tls to on.*--join.*--tls to off", "^$")]
    [InlineData("0.0.0.0", TlsMode.Offer, true, "^$", "protects nobody")]
    [InlineData("0.0.0.0", TlsMode.Off, true, "^$", "^$")]
    [InlineData("0.0.0.0", TlsMode.On, false, "^$", "^$")]
    [InlineData("::1", null, false, "^$", "^$")]
    public void A_node_is_open_to_the_network_only_on_request(string bind, TlsMode? tls, bool isOpen, string error, string warning)
    {
        var options = new NodeOptions { Bind = bind, Tls = tls };
        Assert.Equal(isOpen, OpenAccessCheck.IsOpen(options));
        Assert.Matches(error, string.Concat(options.Validate()));
        Assert.Matches(warning, OpenAccessCheck.WarningFor(options));
    }

    [Fact]
    public async Task Keys_turn_TLS_on_but_never_cut_a_member_off_from_its_plaintext_cluster()
    {
        await using var cluster = await StartAsync(2, static options => options with { Tls = null });
        Assert.Equal("TLS_REQUIRED", await RefusalAsync(cluster.Client("", 1).StatusAsync()));
        await UntilAsync(() => Node.Disk.StoredNode.KnowsOthers(cluster.Folder["n1"]));
        await RestartAsync(null);
        await RestartAsync(TlsMode.Off);

        Assert.Matches("--tls to off.*offer", (await Assert.ThrowsAsync<IOException>(() => RestartAsync(null))).Message);

        async Task RestartAsync(TlsMode? tls)
        {
            await cluster.StopNodeAsync(1);
            await cluster.StartNodeAsync(1, options => options with { Tls = tls });
        }
    }

    [Theory]
    [InlineData("on", "--seeds", "would found another")]
    [InlineData("off", "--join", "--join needs TLS")]
    [InlineData("maybe", "--name", "must be on, offer or off")]
    public void Settings_that_do_not_fit_say_why(string tls, string option, string fault)
    {
        var faults = new List<string>();
        NodeSettings.Read(new Dictionary<string, string> { ["--tls"] = tls, [option] = "x" }, static _ => null, faults);
        Assert.Contains(fault, faults[0]);
    }

    private static Func<NodeOptions, NodeOptions> Joining(string? token) =>
        options => options with { Tls = null, KeysFile = null, Seeds = [], Join = token };
}
