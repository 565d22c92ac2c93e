namespace Swim.Conformance.Tests;

[Trait("Speed", "Slow")]
public sealed class ElasticPoolTests(ITestOutputHelper output) : ConformanceCases(output)
{
    [Theory, CSharp, TypeScript, Python, Covers("Run in an elastic pool")]
    public async Task A_child_process_uses_its_nodes_variables_and_rereads_the_files_for_each_connection(Language language)
    {
        var (oldKey, newKey) = (new ClusterKey(), new ClusterKey());
        var (parent, other) = (new ScriptedNode { CertificateFor = oldKey.Certificates() }, new ScriptedNode());
        var session = NewSession(await ScriptedCluster.StartAsync(parent, other));
        var token = oldKey.NewToken(other.Address);
        session.Environment["SWIM_SERVER"] = other.Address;
        session.Environment["SWIM_WORKER_NODE"] = parent.Address;
        session.Environment["SWIM_WORKER_ID"] = "pool-test-7";
        session.Environment["SWIM_TOKEN_FILE"] = session.WriteFile("token", $"{token}\n");
        session.Environment["SWIM_CA_FILE"] = session.WriteFile("ca.pem", oldKey.RootPem);
        await session.StartWorkerAsync(language);
        var stream = await session.AcceptAsync();
        Assert.Equal(("pool-test-7", $"Bearer {token}"), (stream.Hello.WorkerId, stream.Authorization));

        session.WriteFile("token", token = oldKey.NewToken());
        stream.Close();
        Assert.Equal($"Bearer {token}", (await session.AcceptAsync()).Authorization);

        parent.CertificateFor = newKey.Certificates();
        session.WriteFile("ca.pem", newKey.RootPem);
        session.WriteFile("token", token = newKey.NewToken());
        parent.CutConnections();
        Assert.Equal($"Bearer {token}", (await session.AcceptAsync()).Authorization);

        await session.Program.SendSigtermAsync();
        await session.Stream.Received.WaitAsync("drain", static message => message.Drain);
        session.Stream.IsDrained = true;
        Assert.Equal(0, await session.Program.WaitForExitAsync());
        Assert.Empty(other.Connections.Items);
    }
}
