using Swim.Load;

// peer-load hangfire|temporal PORT: the work of tests/Swim.Load on another engine, whose server listens on that port of loopback.
await (args[0] == "hangfire" ? HangfireLoad.ServeAsync(args[1]) : TemporalLoad.ServeAsync(args[1]));
