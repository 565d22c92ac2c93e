using System.Runtime.CompilerServices;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows;

/// <summary>Starts test clusters with the shop, and runs lambdas on them as workflow methods.</summary>
internal static class MethodCluster
{
    public static readonly Order Small = new(7, 20, ["book"]);
    public static readonly Order Large = new(7, 2_000, ["piano"]);

    public static SwimTestCluster Start(SwimTestOptions? options = null, Action<SwimBuilder>? more = null) => new(options ?? new(), swim =>
    {
        Scripted.AddTo(swim, new Effects());
        more?.Invoke(swim);
    });

    public static Effects Effects(this SwimTestCluster cluster) => cluster.Services.GetRequiredService<Effects>();

    public static async Task<WorkflowState> StateAsync(this WorkflowHandle run) => (await run.StatusAsync()).State;

    /// <summary>Runs a lambda that returns a string, which becomes the result of the run.</summary>
    public static Task<WorkflowHandle> RunForTextAsync(
        this SwimTestCluster cluster, Func<WorkflowContext, Task<string>> body, [CallerMemberName] string name = "") =>
        cluster.RunAsync(body, name: name);

    public static async Task<WorkflowHandle> RunAsync(
        this SwimTestCluster cluster, Func<WorkflowContext, Task> body, JobOptions? options = null, [CallerMemberName] string name = "")
    {
        Scripted.Set(name, body);
        var run = await cluster.Client.EnqueueAsync<Scripted>(s => s.RunAsync(name), options);
        await cluster.SettleAsync();
        return run;
    }
}
