using Swim.Core.Contract;
using Swim.Core.Tests.Kernel;
using Swim.Core.Tests.Workflows;
using Xunit;

namespace Swim.Core.Tests.Api;

public sealed class PageTests
{
    [Fact]
    public void An_owner_shows_only_the_page()
    {
        var cluster = new KernelCluster(4);
        var submit = KernelCluster.Submission(ReadingSupport.Graph("a", "b", "c", "d: c"));
        cluster.Ask(1, submit);
        var get = new GetCommand(submit.Namespace, submit.Id, TimeSpan.FromSeconds(5));

        var page = (Shown)cluster.Ask(2, get with { Page = (1, 2) });

        Assert.Equal(["b", "c"], page.View.Tasks.Select(static task => task.Id));
        Assert.Equal((1, 4), page.Page);
        Assert.Equal(((Shown)cluster.Ask(2, get)).View.FinishedUnixMs, page.View.FinishedUnixMs);
    }
}
