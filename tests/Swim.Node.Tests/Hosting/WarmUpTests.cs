using Swim.Node.Startup;
using Xunit;

namespace Swim.Node.Tests.Hosting;

public sealed class WarmUpTests
{
    // Nobody else looks at how it ends.
    [Fact]
    public async Task Its_workflow_runs_to_the_end() => Assert.Equal("1", (await WarmUp.RunClusterAsync())?.OutputJson);

    [Fact]
    public async Task That_of_one_node_does_too() => Assert.Equal("1", (await WarmUp.RunSingleNodeAsync())?.OutputJson);
}
