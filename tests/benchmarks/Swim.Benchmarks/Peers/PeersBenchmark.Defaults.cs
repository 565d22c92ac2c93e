using System.Diagnostics;

namespace Swim.Benchmarks.Peers;

// This part measures EnqueueAsync with the default settings of Swim and of an ASP.NET Core application.
internal sealed partial class PeersBenchmark
{
    private const string EnqueuedCall = "call";

    private async Task DefaultsAsync()
    {
        await RunPartAsync(OneWithDefaultsAsync);
        await RunPartAsync(ThreeWithDefaultsAsync);
    }

    // A process that has run a workflow method listens to thread pool events from then on, which also affects its jobs.
    private async Task OneWithDefaultsAsync()
    {
        var plain = new Engine([await StartWithDefaultsAsync()]);
        var tracking = new Engine([await StartWithDefaultsAsync()]);
        await tracking.RunAsync(FiveInMethod, 1, TimeSpan.Zero);
        await plain.WarmAsync(EnqueuedCall);
        await tracking.WarmAsync(EnqueuedCall);
        var loaded = await Engine.AlternateAsync(EnqueuedCall, (plain, InFlight), (tracking, InFlight));
        var alone = await Engine.AlternateAsync(EnqueuedCall, (plain, 1));
        Add("defaults/one/per_s", loaded[0].PerSecond, "wf/s", Better.Higher);
        Add("defaults/one/p50_ms", alone[0].P50Ms, "ms", Better.Lower);
        Add("defaults/one/cpu_with_escape_tracking", loaded[1].ProcessorMs / loaded[0].ProcessorMs, "times", Better.Lower);
    }

    private async Task ThreeWithDefaultsAsync()
    {
        var first = await StartWithDefaultsAsync();
        var engine = new Engine([first, await StartWithDefaultsAsync(first.Address), await StartWithDefaultsAsync(first.Address)]);
        await engine.WarmAsync(EnqueuedCall);
        var figures = await Engine.AlternateAsync(EnqueuedCall, (engine, InFlight), (engine, 1));
        Add("defaults/three/per_s", figures[0].PerSecond, "wf/s", Better.Higher);
        Add("defaults/three/p50_ms", figures[1].P50Ms, "ms", Better.Lower);
    }

    private Task<LoadProcess> StartWithDefaultsAsync(params string[] seeds) =>
        StartAsync(DefaultStartOf(today, ["app", NewDirectory(), .. seeds]));

    /// <summary>Describes a process with the runtime settings that an ASP.NET Core application has by default.</summary>
    public static ProcessStartInfo DefaultStartOf(string load, params string[] arguments)
    {
        var start = StartOf(load, hasProfiles: true, arguments);
        start.Environment["DOTNET_gcServer"] = "1";
        return start;
    }
}
