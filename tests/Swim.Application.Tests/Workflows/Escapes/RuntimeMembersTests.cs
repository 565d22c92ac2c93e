using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Handlers;
using Swim.Client.Workflows.Escapes;
using Swim.Client.Workflows.Serving;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Workflows.Escapes;

public sealed class RuntimeMembersTests
{
    [Fact]
    public async Task This_runtime_has_every_private_member() => Assert.Empty(await WarningsAsync(RuntimeMembers.Current));

    [Theory]
    [InlineData("+CallbackNode", "CallbackNode.CallbackState", RuntimeMembers.TimerCheck)]
    [InlineData(".TaskExceptionHolder", "m_isHandled", RuntimeMembers.ExceptionCheck)]
    [InlineData(".EventSource", EventErrorGuard.FlagName, RuntimeMembers.FullHeapCheck)]
    public async Task One_warning_names_a_missing_member_and_its_check(string changedType, string member, string check)
    {
        var runtime = new RuntimeMembers(
            name => name.EndsWith(changedType, StringComparison.Ordinal) ? typeof(object) : typeof(object).Assembly.GetType(name));

        var warning = Assert.Single(await WarningsAsync(runtime));

        Assert.Contains(member, warning["Members"]);
        Assert.Equal((2131, check, false), (warning.Event, warning["Checks"], runtime.Supports(check)));
    }

    [Fact]
    public async Task One_warning_names_all_checks_that_are_off() => Assert.StartsWith(
        $"{RuntimeMembers.TimerCheck}; {RuntimeMembers.AwaitCheck}; {RuntimeMembers.ExceptionCheck}; {RuntimeMembers.FullHeapCheck}",
        Assert.Single(await WarningsAsync(new RuntimeMembers(static _ => null)))["Checks"]);

    private static async Task<IReadOnlyCollection<KeptLine>> WarningsAsync(RuntimeMembers runtime)
    {
        using var log = new KeptLines();
        await using var program = PlayedRun.NewProgram();
        var handlers = program.GetRequiredService<HandlerTable>();
        var worker = new WorkflowRunner(
            handlers, program.GetRequiredService<ILoggerFactory>(), program.GetRequiredService<IMeterFactory>())
        {
            Escapes = new(handlers, log.CreateLogger("test"), runtime),
        };

        var runs = Enumerable.Range(0, 3).Select(_ => new PlayedRun(static wf => wf.DelayAsync(TimeSpan.Zero)) { Worker = worker });
        Assert.Equal(["", "", ""], await Task.WhenAll(runs.Select(static run => run.FinishAsync())));
        return log.All;
    }
}
