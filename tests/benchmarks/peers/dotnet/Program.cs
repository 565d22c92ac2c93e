using Swim.Load;

// peer-load hangfire|temporal PORT: the work of Swim.Load on another engine, whose server listens on that port of loopback.
// peer-load hangfire-on-postgres PORT, or hangfire-on-swim DIRECTORY: the application of `scripts/bench.sh hangfire-adapter`.
await (args[0] switch
{
    "hangfire" => HangfireLoad.ServeAsync(args[1]),
    "hangfire-on-postgres" => HangfireApplication.ServeOnPostgreSqlAsync(args[1]),
    "hangfire-on-swim" => HangfireApplication.ServeOnSwimAsync(args[1]),
    _ => TemporalLoad.ServeAsync(args[1]),
});
