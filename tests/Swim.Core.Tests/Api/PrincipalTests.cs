using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

public sealed class PrincipalTests
{
    private const string Document = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":7}}]}""";

    [Fact]
    public void Every_node_shows_the_submitter()
    {
        var cluster = new KernelCluster(3);
        var submit = KernelCluster.Submission(Document) with { By = new Principal("ada", "submit") };
        Assert.IsType<Submitted>(cluster.Ask(1, submit));

        var get = new GetCommand("default", submit.Id, TimeSpan.FromSeconds(5));

        for (var node = 1; node <= 3; node++) Assert.Equal("ada", Assert.IsType<Shown>(cluster.Ask(node, get)).View.SubmittedBy);
    }

    [Fact]
    public void A_revocation_reaches_all_within_five_seconds_and_one_that_was_cut_off_when_it_is_back()
    {
        var cluster = new KernelCluster(7);
        cluster.Cut(7);
        Assert.IsType<TokenRevoked>(cluster.Ask(1, new RevokeTokenCommand(9)));
        cluster.RunFor(5_000);
        Assert.Equal(6, Refusing());
        cluster.Heal();
        cluster.RunFor(5_000);
        Assert.Equal(7, Refusing());

        int Refusing() => cluster.Replicas.Values.Count(static replica => replica.RevokedTokens.Contains(9));
    }

    [Fact]
    public void Envelopes_do_not_nest()
    {
        var nested = Enumerable.Repeat<byte[]>([0x92, 60], 500_000).SelectMany(static head => head).ToArray();
        Assert.False(PeerCodec.TryDecode(nested, out _));
    }
}
