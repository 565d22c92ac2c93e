namespace Swim.Conformance.Tests;

/// <summary>
/// A program gets only a token, which lists four addresses. Three of them can't prove that they belong to the cluster. The real node is in
/// the middle of a key rotation, and presents the certificate for the token's key only to a client that asks for it by name.
/// <c>SWIM_CA_FILE</c> has the root of another cluster, and must have no effect.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class TrustTests(ITestOutputHelper output) : ConformanceCases(output)
{
    private readonly ClusterKey _key = new();

    [Theory, CSharp, TypeScript, Python, Covers("Connect")]
    public async Task A_worker_sends_its_token_only_to_a_node_that_the_tokens_root_has_signed(Language language)
    {
        var session = await NewSessionAsync();
        await session.StartWorkerAsync(language);
        var stream = await session.AcceptAsync();
        Expect.Output("7", await session.RunAsync("test:echo", new { value = 7 }));
        Assert.Equal($"Bearer {session.Environment["SWIM_TOKEN"]}", stream.Authorization);
        AssertOnlyTheRealNodeWasCalled(session);
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task A_client_sends_its_token_only_to_a_node_that_the_tokens_root_has_signed(Language language)
    {
        var session = await NewSessionAsync();
        string? authorization = null;
        session.Cluster.Answer = call =>
        {
            authorization = call.Authorization;
            return new SubmitWorkflowResponse { WorkflowId = "job" };
        };
        await session.StartClientAsync(language);
        var reply = await session.Program.RunAsync(new { op = "enqueue", handler = "mail:send", arguments = new object() });
        Expect.Json("""{"id":"job","existing":false}""", reply);
        Assert.Equal($"Bearer {session.Environment["SWIM_TOKEN"]}", authorization);
        AssertOnlyTheRealNodeWasCalled(session);
    }

    private static void AssertOnlyTheRealNodeWasCalled(Session session) =>
        Assert.Equal([false, false, false, true], session.Cluster.Nodes.Select(static node => node.Requests.Items.Count > 0));

    // The real node is unavailable until the program has tried all the others, in whichever order it chooses.
    private async Task<Session> NewSessionAsync()
    {
        var otherCluster = new ClusterKey();
        ScriptedNode[] untrusted =
        [
            new() { CertificateFor = otherCluster.Certificates() },
            new() { CertificateFor = _key.UnsignedCertificate() },
            new() { CertificateFor = null },
        ];
        var real = new ScriptedNode
        {
            CertificateFor = new ClusterKey(other: _key).Certificates(second: _key),
            IsUnavailable = () => untrusted.Any(static node => node.Connections.Items.Count == 0),
        };
        var session = NewSession(await ScriptedCluster.StartAsync([.. untrusted, real]));
        session.Environment.Remove("SWIM_SERVER");
        session.Environment["SWIM_TOKEN"] = _key.NewToken(session.Cluster.Addresses);
        session.Environment["SWIM_CA_FILE"] = session.WriteFile("ca.pem", otherCluster.RootPem);
        return session;
    }
}
