using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Swim.Client.Handlers;

/// <summary>
/// Fills in the worker's per-pool options from the <c>Swim:Worker:Pools</c> section of the application's configuration, if there is one.
/// </summary>
internal sealed class PoolConfiguration(IConfiguration? configuration = null) : IPostConfigureOptions<SwimWorkerOptions>
{
    public void PostConfigure(string? name, SwimWorkerOptions options) => options.Pools.ApplyConfiguration(configuration);
}
