using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Api;

public sealed class PrincipalTests
{
    private const string Document = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":7}}]}""";

    [Fact]
    public void The_submitter_is_kept_without_raising_the_level_and_no_older_member_is_sent_what_it_cannot_read()
    {
        var cluster = new KernelCluster(3, levels: static node => node == 3 ? 0 : LanguageLevel.Spoken);
        var toOlder = new List<PeerMessage>();
        cluster.IsLost = (_, to, message) =>
        {
            if (to.Value == 3) toOlder.Add(message);
            return false;
        };
        var names = new SortedSet<string>();
        for (var key = 0; key < 12; key++)
        {
            var submit = KernelCluster.Submission(Document, $"k{key}") with { By = new Principal("ada", "submit") };
            Assert.IsType<Submitted>(cluster.Ask(1, submit));
            var get = new GetCommand("default", submit.Id, TimeSpan.FromSeconds(5));
            names.Add(Assert.IsType<Shown>(cluster.Ask(2, get)).View.SubmittedBy);
            Assert.Equal("", Assert.IsType<Shown>(cluster.Ask(3, get)).View.SubmittedBy);
        }

        Assert.Equal(["", "ada"], names);
        Assert.DoesNotContain(toOlder, static message => message is Forward { Command.By: not null });
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(0, replica.ClusterLevel));
    }

    [Fact]
    public void A_revocation_reaches_all_within_five_seconds_and_one_that_was_cut_off_when_it_is_back()
    {
        var cluster = new KernelCluster(7, levels: static _ => LanguageLevel.Spoken);
        cluster.Cut(7);
        Assert.IsType<TokenRevoked>(cluster.Ask(1, new RevokeTokenCommand(9)));
        cluster.RunFor(5_000);
        Assert.Equal(6, Refusing());
        cluster.Heal();
        cluster.RunFor(5_000);
        Assert.Equal(7, Refusing());
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(0, replica.ClusterLevel));

        int Refusing() => cluster.Replicas.Values.Count(static replica => replica.RevokedTokens.Contains(9));
    }

    [Fact]
    public void Envelopes_do_not_nest()
    {
        var nested = Enumerable.Repeat<byte[]>([0x92, 60], 500_000).SelectMany(static head => head).ToArray();
        Assert.False(PeerCodec.TryDecode(nested, out _));
    }
}
