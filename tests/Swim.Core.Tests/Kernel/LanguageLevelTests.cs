using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>One language level for the cluster: docs/internals/network-and-upgrades.md.</summary>
public sealed class LanguageLevelTests
{
    private const string Document = """{"name":"next","tasks":[{"id":"a","tool":"builtin:trial","arguments":{"value":7}}]}""";

    private static readonly SubmitCommand Submission = KernelCluster.Submission(Document, level: ClusterVersion.Trial);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_raise_is_rejected_with_the_name_of_an_older_member_even_while_it_is_down(bool isDown)
    {
        var cluster = new KernelCluster(4, levels: static node => node == 3 ? ClusterVersion.Latest : ClusterVersion.Trial);
        if (isDown) cluster.Kill(3);
        var refused = Assert.IsType<Refused>(cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.Trial)));
        Assert.Equal((RefusalReason.FailedPrecondition, "MEMBER_TOO_OLD"), (refused.Reason, refused.Code));
        Assert.Contains("n3", refused.Message, StringComparison.Ordinal);
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(ClusterVersion.Minimum, replica.ClusterLevel));
    }

    [Fact]
    public void A_raised_level_is_stored_and_its_features_run()
    {
        var cluster = StartRaised(4);
        Assert.IsType<Submitted>(cluster.Ask(1, Submission));
        Assert.Equal("7", OutputOf(cluster, 2));
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(ClusterVersion.Trial, replica.ClusterLevel));
        Assert.Equal(ClusterVersion.Trial, LevelInLogOf(cluster, 1));
    }

    [Fact]
    public void What_needs_nothing_new_raises_nothing()
    {
        var cluster = new KernelCluster(3, levels: static _ => ClusterVersion.Trial);
        Assert.IsType<Submitted>(cluster.Ask(1, KernelCluster.Submission(Document.Replace("trial", "echo", StringComparison.Ordinal))));
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(ClusterVersion.Minimum, replica.ClusterLevel));
    }

    [Fact]
    public void An_owner_that_has_not_heard_of_the_level_stores_nothing_that_needs_it()
    {
        var cluster = new KernelCluster(3, levels: static _ => ClusterVersion.Trial);
        var refused = Assert.IsType<Refused>(cluster.AskOwner(1, Submission));
        Assert.Equal("LEVEL_NOT_YET_HERE", refused.Code);
    }

    [Fact]
    public void A_plan_is_stored_beside_the_document_only_where_it_differs()
    {
        var cluster = StartRaised(3);
        var written = Encoding.UTF8.GetBytes($$"""{"$level":{{ClusterVersion.Trial}},"tasks":[{"id":"a","sugar":7}]}""");
        var id = WorkflowId.FromKey("default", "k", written, []);
        var other = WorkflowId.FromKey("default", "other", Submission.Definition.Span, []);
        Assert.IsType<Submitted>(
            cluster.Ask(1, new SubmitCommand(id, "default", "k", written, default, AckLevel.All) { Plan = Submission.Definition }));
        Assert.Equal("7", OutputOf(cluster, 3, id));
        Assert.IsType<Submitted>(cluster.Ask(1, Submission with { Key = "other", Id = other, Ack = AckLevel.All }));
        foreach (var replica in cluster.Replicas.Values)
        {
            Assert.Equal(Submission.Definition.Length, PlanOf(replica.Find(id)!).Length);
            Assert.Equal(0, PlanOf(replica.Find(other)!).Length);
        }
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Document_input_and_plan_together_have_16_MiB(int more, bool fits)
    {
        var quarter = new byte[WorkflowLimits.DefinitionBytesMax / 4];
        Assert.Equal(fits, CanonicalWorkflow.CheckSize(quarter, quarter, new byte[(2 * quarter.Length) + more]) is null);
    }

    [Theory]
    [InlineData("""{"$level":1,"tasks":[]}""", 1)]
    [InlineData("""{"$level":12,"consistency":"majority","tasks":[]}""", 12)]
    [InlineData("""{"consistency":"majority","tasks":[]}""", 0)]
    [InlineData("""{"$level":"x","tasks":[]}""", int.MaxValue)]
    [InlineData("""{"$level":-1,"tasks":[]}""", int.MaxValue)]
    [InlineData("""{"$level":1""", int.MaxValue)]
    [InlineData("", 0)]
    public void The_level_of_a_document_is_found_at_its_start(string canonical, int level)
    {
        Assert.Equal(level, CanonicalWorkflow.LevelOf(Encoding.UTF8.GetBytes(canonical)));
        Assert.Equal(
            canonical.Contains("majority", StringComparison.Ordinal), CanonicalWorkflow.IsMajority(Encoding.UTF8.GetBytes(canonical)));
    }

    [Fact]
    public void A_document_says_its_level_only_where_it_needs_one()
    {
        Assert.StartsWith($$"""{"$level":{{ClusterVersion.Trial}},"name":"next",""",
            Encoding.UTF8.GetString(Submission.Definition.Span), StringComparison.Ordinal);
        var plain = Document.Replace("trial", "echo", StringComparison.Ordinal);
        Assert.Equal(KernelCluster.Submission(plain).Id, KernelCluster.Submission(plain, level: ClusterVersion.Trial).Id);
    }

    [Theory]
    [InlineData(Document, "no tool 'builtin:trial'")]
    [InlineData("""{"$level":1,"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":7}}]}""", "no field '$level'")]
    public void Who_submits_is_told_what_this_version_does_not_know(string json, string message)
    {
        var errors = WorkflowReader.Read(JsonDocumentReader.Read(Encoding.UTF8.GetBytes(json)).Root!).Errors;
        Assert.Contains(message, Assert.Single(errors).Message, StringComparison.Ordinal);
    }

    private static KernelCluster StartRaised(int nodes)
    {
        var cluster = new KernelCluster(nodes, levels: static _ => ClusterVersion.Trial);
        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.Trial)));
        cluster.RunFor(1_000);
        return cluster;
    }

    private static Blob PlanOf(WorkflowCells cells) => CellPayloads.Plan(cells.Find(CellKind.Plan, default)!);

    private static int LevelInLogOf(KernelCluster cluster, int node) =>
        cluster.Recovered(node).Held.SelectMany(static bucket => bucket.Cells)
        .Where(static cell => cell.Key.Kind == CellKind.LevelRaised).Max(static cell => (int)cell.Key.Subkey.A);

    private static string OutputOf(KernelCluster cluster, int node, WorkflowId? id = null, string task = "a")
    {
        var view = Assert.IsType<Shown>(cluster.Ask(node, new GetCommand("default", id ?? Submission.Id, TimeSpan.FromSeconds(5)))).View;
        Assert.Equal(WorkflowState.Succeeded, view.State);
        return Encoding.UTF8.GetString(view.Tasks.Single(shown => shown.Id == task).Output.Span);
    }
}
