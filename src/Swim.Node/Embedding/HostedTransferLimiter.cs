using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client.Buffers;
using Swim.Core.State;
using Swim.Node.Calls;
using Swim.Node.Observability;

namespace Swim.Node.Embedding;

/// <summary>
/// Applies the memory limits for large requests and responses to the endpoints that <c>MapSwim</c> adds to an application.
/// </summary>
internal sealed class HostedTransferLimiter(IServiceProvider services)
{
    private readonly LargeRequestLimiter _limiter = new(new MemoryShares(MemoryBudget.HeapLimit), MemoryBudget.HeapLimit)
    {
        IsInApplication = true,
        Log = () => new TransferLog(services.GetRequiredService<ILoggerFactory>().CreateLogger("Swim.Node")),
    };

    public RequestDelegate Wrap(MethodRule rule, RequestDelegate serve) => http => _limiter.InvokeAsync(http, rule, serve);
}
