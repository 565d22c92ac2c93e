using Google.Protobuf;
using Swim.Client;
using Swim.Node.Configuration;
using Swim.Node.Transport.Sealing;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
public sealed class RotationTests
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_day_of_renewals_and_a_change_of_the_key_fail_no_call_and_end_what_the_old_key_opened()
    {
        var clock = new ShiftedClock { By = TimeSpan.FromHours(-12) };
        await using var cluster = await StartAsync(3, options => options with { Clock = clock });
        var (old, fresh) = (cluster.Client(Token()), cluster.Client(Second.Sign(Unsigned("admin"))));
        await using var watch = old.WatchMembersAsync().GetAsyncEnumerator();
        Assert.True(await watch.MoveNextAsync());
        for (var renewal = 0; renewal < 3; renewal++)
        {
            clock.By += TimeSpan.FromHours(8);
            await UnderLoadAsync(old, () => UntilAsync(
                () => !Enumerable.Range(0, 3).Any(node => cluster[node].Parts.Security!.Tls.Trust.IsRenewalDue(clock.GetUtcNow()))));
        }

        var parcel = KeyParcel.Pack(Second.Key, First.Key);
        var install = new V1.InstallKeyRequest { SealedKey = ByteString.CopyFrom(parcel.Bytes.Span), SealedWith = parcel.SealedWith };
        await UnderLoadAsync(old, async () => Assert.True((await old.InstallKeyAsync(install)).Complete));
        await UnderLoadAsync(fresh, async () => Assert.True((await old.UseKeyAsync(new() { Fingerprint = parcel.Fingerprint })).Complete));
        Assert.True((await cluster.Client(Token(), 1).StatusAsync()).Ready);
        await UnderLoadAsync(fresh, async () =>
        {
            Assert.True((await fresh.RemoveKeyAsync(new() { Fingerprint = parcel.SealedWith })).Complete);
            await BreaksAsync(watch).WaitAsync(AtMost);
        });

        Assert.Equal("TOKEN_INVALID", await RefusalAsync(old.StatusAsync()));
        Assert.Equal("TLS_FAILED", await RefusalAsync(cluster.Client(Token()).StatusAsync()));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_open_cluster_moves_to_TLS_and_back_node_by_node_under_load()
    {
        await using var cluster = await StartAsync(2, static options => options with { Tls = null });
        foreach (var mode in new[] { TlsMode.Offer, TlsMode.On, TlsMode.Offer, TlsMode.Off })
        {
            for (var node = 0; node < 2; node++)
            {
                await cluster.StopNodeAsync(node);
                await cluster.StartNodeAsync(node, options => options with { Tls = mode });
                var client = cluster.Client(cluster[1 - node].Parts.Security is null ? "" : Token(), 1 - node);
                await UnderLoadAsync(client, cluster.UntilWholeAsync);
            }
        }
    }

    [Fact]
    public async Task While_TLS_is_offered_all_may_do_all_but_fetch_the_key_and_the_status_names_who_has_no_token()
    {
        await using var cluster = await StartAsync(1, static options => options with { Tls = TlsMode.Offer });
        var reader = cluster.Client(Token("read"));
        Assert.Equal("ada", (await reader.RunAsync(new() { Document = Echo })).SubmittedBy);
        Assert.Empty((await reader.StatusAsync()).UnprovenCallers);
        Assert.Equal(["127.0.0.1"], (await cluster.Client("").StatusAsync()).UnprovenCallers);
        Assert.Equal("TOKEN_REQUIRED", await RoleTests.GrpcAsync(cluster, cluster.Http(), "/swim.v1.Join/FetchKey"));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_revoked_token_is_refused_everywhere_also_in_its_streams_by_who_was_away_and_after_a_restart()
    {
        await using var cluster = await StartAsync(3);
        var token = Unsigned("read");
        await using var watch = cluster.Client(First.Sign(token), 1).WatchMembersAsync().GetAsyncEnumerator();
        Assert.True(await watch.MoveNextAsync());
        await cluster.StopNodeAsync(2);
        await cluster.Client(Token()).RevokeTokenAsync(token.IdText);
        await cluster.StartNodeAsync(2);
        await BreaksAsync(watch).WaitAsync(AtMost);
        for (var node = 0; node < 3; node++)
        {
            await UntilAsync(() => cluster[node].Parts.State.RevokedTokens.Count == 1);
            Assert.Equal("TOKEN_REVOKED", await RefusalAsync(cluster.Client(First.Sign(token), node).StatusAsync()));
        }

        for (var node = 0; node < 3; node++) await cluster.StopNodeAsync(node);
        await cluster.StartNodeAsync(0);
        Assert.Equal("TOKEN_REVOKED", await RefusalAsync(cluster.Client(First.Sign(token)).StatusAsync()));
        Assert.Equal("on", (await cluster.Client(Token("read")).StatusAsync()).Tls);
    }

    private static Task<SwimException> BreaksAsync(IAsyncEnumerator<V1.WatchMembersResponse> watch) =>
        Assert.ThrowsAsync<SwimException>(async () =>
        {
            while (await watch.MoveNextAsync()) continue;
        });

    // One workflow after the other: one before the change, the last one after it.
    private static async Task UnderLoadAsync(SwimClient client, Func<Task> change)
    {
        Task? changing = null;
        for (var isOver = false; !isOver; await Task.Delay(20))
        {
            isOver = changing is { IsCompleted: true };
            Assert.Equal(V1.WorkflowState.Succeeded, (await client.RunAsync(new() { Document = Echo }).WaitAsync(AtMost)).State);
            changing ??= change();
        }

        await changing!;
    }
}
