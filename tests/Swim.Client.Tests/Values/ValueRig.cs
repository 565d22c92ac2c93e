using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Handlers;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>The client and the handlers of one application. Between them, JSON is changed as a node changes it.</summary>
internal sealed class ValueRig : IDisposable
{
    private readonly ServiceProvider _services;

    public ValueRig(Action<SwimBuilder> add)
    {
        var services = new ServiceCollection().AddLogging().AddMetrics().AddSwimClient();
        add(new SwimBuilder(services));
        _services = services.BuildServiceProvider();
        _services.GetRequiredService<HandlerTable>().CheckAsync().GetAwaiter().GetResult();
    }

    public SwimClient Client => _services.GetRequiredService<SwimClient>();

    public static string ThroughNode(string json)
    {
        Assert.True(JsonDocumentReader.Read(Encoding.UTF8.GetBytes(json)).TryGet(out var root, out var error), $"{error} in {json}");
        return Encoding.UTF8.GetString(CanonicalJson.Write(root));
    }

    public Task<V1.WorkerMessage> RunAsync(string tool, string arguments = "{}", CancellationToken stop = default) =>
        _services.GetRequiredService<AttemptRunner>().RunAsync(
            new V1.Assignment { Tool = tool, ArgumentsJson = ThroughNode(arguments) }, "n", new AttemptOutbox("", static _ => { }), stop);

    public async Task<string> OutputAsync(string tool, string arguments = "{}")
    {
        var end = await RunAsync(tool, arguments);
        Assert.True(end.HasOutputJson, end.ToString());
        return ThroughNode(end.OutputJson);
    }

    public void Dispose() => _services.Dispose();
}
