using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>A task that nothing can run doesn't keep other tasks from its concurrency key or rate limit.</summary>
public sealed class UnservedLimitTests
{
    private const string Key = "\"concurrency\": \"db\"";
    private const string Rate = "\"rate\": {\"key\": \"db\", \"max\": \"1/h\"}";

    private readonly List<AssignToWorker> _assigned = [];
    private readonly KernelCluster _cluster;

    public UnservedLimitTests()
    {
        _cluster = new KernelCluster(3) { OnAssigned = (_, assignment) => _assigned.Add(assignment) };
        Connect(1, "served");
        _cluster.RunFor(12_000);
    }

    private string Started => string.Join(' ', _assigned.Select(static assignment => assignment.Dispatch.Tool));

    [Theory]
    [InlineData(Key, "missing:job", "")]
    [InlineData(Rate, "missing:job", "")]
    [InlineData(Key, "builtin:echo", "\"capabilities\": [\"gpu\"], \"arguments\": {\"value\": 1},")]
    public void A_later_task_passes_it(string limit, string tool, string fields)
    {
        Submit("first", tool, fields + limit);
        Submit("second", "served:job", limit);

        Assert.Equal("served:job", Started);
    }

    [Fact]
    public void It_gives_up_its_key_when_its_last_worker_disconnects()
    {
        Connect(2, "busy");
        Submit("blocker", "busy:job", "\"priority\": \"normal\"");
        Submit("first", "busy:job", Key);
        Submit("second", "served:job", Key);
        Assert.Equal("busy:job", Started);

        _cluster.Say(1, 2, new WorkerGone());
        _cluster.RunFor(1_000);

        Assert.Equal("busy:job served:job", Started);
    }

    [Fact]
    public void It_waits_for_the_key_once_its_worker_connects()
    {
        Submit("first", "late:job", Key);
        Submit("second", "served:job", Key);
        Connect(2, "late");
        _cluster.RunFor(1_000);
        Assert.Equal("served:job", Started);

        _cluster.Say(1, 1, new ResultInput(_assigned[0].Token, AttemptOutcomeKind.Succeeded, "1"u8.ToArray(), TaskFailure.None));
        _cluster.RunFor(1_000);

        Assert.Equal("served:job late:job", Started);
    }

    private void Connect(long connection, string pool) =>
        _cluster.Say(1, connection, new WorkerHello(pool, [new(pool, 1, [new HandlerOffer($"{pool}:job")])], [], []));

    private void Submit(string key, string tool, string fields)
    {
        var document = $$"""{"tasks": [{"id": "t", "tool": "{{tool}}", {{fields}}}]}""";
        Assert.IsType<Submitted>(_cluster.Ask(1, KernelCluster.Submission(document, key)));
        _cluster.RunFor(1_000);
    }
}
