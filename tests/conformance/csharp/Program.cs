using System.Globalization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Conformance;

var servers = Environment.GetEnvironmentVariable("SWIM_SERVER")?.Split(',') ?? [];
if (Environment.GetEnvironmentVariable("CONFORMANCE_MODE") == "client")
{
    var options = new SwimClientOptions();
    if (ServerAddress.TryParseList(string.Join(',', servers), out var addresses, out _) && addresses.Count > 0) options.Servers = addresses;
    using var client = new SwimClient(options);
    while (Console.ReadLine() is { } line) Console.WriteLine(await new Commands(client).ReplyAsync(line));
    return;
}

if (Environment.GetEnvironmentVariable("CONFORMANCE_MODE") == "values")
{
    await ValuesProgram.RunAsync(servers);
    return;
}

var drainMs = int.Parse(Environment.GetEnvironmentVariable("CONFORMANCE_DRAIN_MS")!, CultureInfo.InvariantCulture);
var builder = Host.CreateEmptyApplicationBuilder(null);
builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
builder.Services.AddSwimWorker(servers).AddTasks<Handlers>().Configure(worker =>
{
    worker.Slots = 32;
    worker.TotalSlots = 24;
    worker.Capabilities = ["conformance"];
    worker.DrainTimeout = TimeSpan.FromMilliseconds(drainMs);
});
await builder.Build().RunAsync();
