using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Client;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Reads the JSON options that an application has configured for its Swim client, without starting the embedded node or waiting for it.
/// </summary>
internal static class ClientJsonOptionsReader
{
    public static JsonSerializerOptions? Read(IServiceProvider services)
    {
        if (services.GetService<ILocalNodes>() is not { HasStarted: false })
            return services.GetService<IOptions<SwimClientOptions>>()?.Value.Json;
        var steps = services.GetServices<IConfigureOptions<SwimClientOptions>>().Where(static step => !NeedsNode(step));
        var postSteps = services.GetServices<IPostConfigureOptions<SwimClientOptions>>();
        return new OptionsFactory<SwimClientOptions>(steps, postSteps).Create(Options.DefaultName).Json;
    }

    // The configuration step that points the client at the embedded node has that node as a generic dependency, and may start the node to
    // get its address.
    private static bool NeedsNode(object step) => step.GetType().GenericTypeArguments.Any(typeof(ILocalNodes).IsAssignableFrom);
}
