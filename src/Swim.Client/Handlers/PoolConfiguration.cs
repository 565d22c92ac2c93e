using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Swim.Client.Handlers;

/// <summary>Completes the options of pools from the application's configuration, if it has one.</summary>
internal sealed class PoolConfiguration(IConfiguration? configuration = null) : IPostConfigureOptions<SwimWorkerOptions>
{
    public void PostConfigure(string? name, SwimWorkerOptions options) => options.Pools.Complete(configuration);
}
