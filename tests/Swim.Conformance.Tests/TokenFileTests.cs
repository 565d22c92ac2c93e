namespace Swim.Conformance.Tests;

[Trait("Speed", "Slow")]
public sealed class TokenFileTests(ITestOutputHelper output) : ConformanceCases(output)
{
    [Theory, CSharp, TypeScript, Python, Covers("Connect")]
    public async Task A_worker_switches_to_a_changed_token_if_a_node_accepts_it_and_keeps_its_attempts(Language language)
    {
        var key = new ClusterKey();
        var node = new ScriptedNode { CertificateFor = key.Certificates() };
        var session = NewSession(await ScriptedCluster.StartAsync(node));
        session.Environment["SWIM_TOKEN_FILE"] = session.WriteFile("token", key.NewToken());
        await session.StartWorkerAsync(language);
        var first = await session.AcceptAsync();
        var running = await session.StartGatedAsync();

        var token = key.NewToken();
        session.WriteFile("token", token);
        var second = await session.AcceptAsync();
        Assert.Equal($"Bearer {token}", second.Authorization);
        Assert.Equal([running.Token], second.Hello.Tokens);
        Assert.Contains(first.Received.Items, static message => message.Stalled);

        node.OnlyAuthorization = second.Authorization;
        session.WriteFile("token", key.NewToken());
        Assert.Equal($"Bearer {token}", (await session.AcceptAsync()).Authorization);
        await running.AssertStillRunsAsync();
    }
}
