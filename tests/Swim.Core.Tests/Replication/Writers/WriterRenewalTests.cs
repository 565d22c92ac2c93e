using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication.Writers;

/// <summary>A restarted node takes a new writer ID if its log may lack writes that other members have seen.</summary>
public sealed class WriterRenewalTests
{
    private readonly KernelCluster _cluster = new(3);

    public WriterRenewalTests() => _cluster.RunFor(2_000);

    private ulong Writer => _cluster.Replicas[new NodeId(1)].Writer;

    [Fact]
    public void A_node_keeps_its_writer_ID_only_if_all_members_answer_at_startup()
    {
        var original = Writer;
        Restart();
        Assert.Equal(original, Writer);

        _cluster.Kill(3);
        Restart();

        Assert.NotEqual(original, Writer);
    }

    [Fact]
    public void A_node_with_an_old_log_does_not_return_to_a_writer_ID_that_it_has_replaced()
    {
        var (original, records) = (Writer, _cluster.LogOf(1).Count);
        _cluster.Cut(1);
        Restart();
        var replacement = Writer;
        Assert.NotEqual(original, replacement);
        Assert.IsType<Submitted>(_cluster.Ask(1, KernelCluster.Submission(Loose.Json("{tasks: [{id: a, echo(1)}]}"))));
        _cluster.Heal();
        _cluster.RunFor(2_000);

        Restart(records);

        Assert.NotEqual(original, Writer);
        Assert.NotEqual(replacement, Writer);
    }

    private void Restart(int? records = null)
    {
        _cluster.Kill(1);
        _cluster.RunFor(1_000);
        if (records is { } count) _cluster.SetLogBack(1, count);
        _cluster.Reboot(1);
        _cluster.RunFor(2_000);
    }
}
