using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Kernel;

public sealed class ClusterVersionTests
{
    [Fact]
    public void No_gate_remains_at_or_below_the_minimum() => Assert.Equal([],
        from gate in typeof(ClusterVersion).GetFields()
        where gate.Name is not (nameof(ClusterVersion.Minimum) or nameof(ClusterVersion.Latest))
        where (int)gate.GetRawConstantValue()! <= ClusterVersion.Minimum
        select gate.Name);

    [Fact]
    public void Every_document_format_has_a_version_that_can_become_active() =>
        Assert.InRange(DocumentFormat.Latest, 1, ClusterVersion.Latest);
}
