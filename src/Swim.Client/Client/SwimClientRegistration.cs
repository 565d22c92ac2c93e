using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Hosting;
using Swim.Client.Hosting.Settings;
using Swim.Client.Jobs;

namespace Swim.Client;

/// <summary>Provides extension methods that register a <see cref="SwimClient"/> for dependency injection.</summary>
public static class SwimClientRegistration
{
    /// <summary>Registers <see cref="SwimClient"/> as a singleton and <see cref="ISwimJobs"/> as a scoped service.</summary>
    /// <remarks>
    /// The client uses the application's logging, and is disposed with the service provider. If you call this method more than once, the
    /// delegates configure the same client in order. See docs/guide/client.md.
    /// </remarks>
    /// <param name="services">The application's service collection.</param>
    /// <param name="configure">A delegate that sets the options.</param>
    /// <returns>The same service collection, so that you can chain calls.</returns>
    /// <exception cref="OptionsValidationException">
    /// The options are invalid. The exception is thrown when the host starts or the client is first resolved, and lists all errors.
    /// </exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimClient(options => options.Servers = ServerAddress.ParseList("node1,node2"));
    /// </code>
    /// </example>
    public static IServiceCollection AddSwimClient(this IServiceCollection services, Action<SwimClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        var options = services.AddOptions<SwimClientOptions>().ValidateOnStart();
        if (configure is not null) options.Configure(configure);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<SwimClientOptions>, OptionsValidation>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<SwimClientOptions>, UnboundSettings>());
        services.TryAddSingleton(static provider => new SwimClient(
            provider.GetRequiredService<IOptions<SwimClientOptions>>().Value, provider.GetService<ILoggerFactory>(),
            ClientEnvironment.Of(provider)));
        services.TryAddScoped<ISwimJobs, SwimJobs>();
        services.TryAddSingleton<StartedChecks>();
        services.AddHostedService(static provider => provider.GetRequiredService<StartedChecks>());
        return SwimHookRegistration.AddHooks(services);
    }

    /// <summary>
    /// Registers <see cref="SwimClient"/> as a singleton and <see cref="ISwimJobs"/> as a scoped service, with options from configuration.
    /// </summary>
    /// <remarks>
    /// The setting names are the properties of <see cref="SwimClientOptions"/>, except <c>Json</c> and <c>TokenProvider</c>, and are
    /// case-insensitive. <c>Servers</c> can be an array or a comma-separated string. Write durations as <c>5s</c> or <c>00:00:05</c>.
    /// Missing and empty settings keep their defaults.
    /// </remarks>
    /// <param name="services">The application's service collection.</param>
    /// <param name="section">The configuration section that contains the client's settings.</param>
    /// <returns>The same service collection, so that you can chain calls.</returns>
    /// <exception cref="OptionsValidationException">
    /// A setting is unknown or has an invalid value. The exception is thrown when the host starts or the client is first resolved, and
    /// lists all errors.
    /// </exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimClient(builder.Configuration.GetSection("SwimClient"));
    /// </code>
    /// </example>
    public static IServiceCollection AddSwimClient(this IServiceCollection services, IConfiguration section)
    {
        ArgumentNullException.ThrowIfNull(section);
        services.AddSwimClient(options => ClientOptionsBinder.Apply(section, options));
        if (section is IConfigurationSection { Path: var path }) services.AddSingleton(new BoundClientSection(path));
        return services.AddSingleton<IValidateOptions<SwimClientOptions>>(new SettingsValidation(section));
    }

    /// <summary>
    /// Declares handlers that another application runs, so that this application's jobs and workflow steps call them by the correct names.
    /// </summary>
    /// <remarks>The handlers don't run in this application. See docs/guide/interfaces.md.</remarks>
    /// <typeparam name="T">The type that the other application registers with <c>AddTasks</c>.</typeparam>
    /// <param name="services">The application's service collection.</param>
    /// <param name="suffix">
    /// The suffix that the other application passes to <c>AddTasks</c>, or <see langword="null"/> if it passes none.
    /// </param>
    /// <returns>The same service collection, so that you can chain calls.</returns>
    /// <exception cref="ArgumentException"><paramref name="suffix"/> is empty or white space.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimClient().AddRemoteTasks&lt;Exporter&gt;("archive");
    /// </code>
    /// </example>
    public static IServiceCollection AddRemoteTasks<T>(this IServiceCollection services, string? suffix = null)
        where T : class
    {
        if (suffix is not null) ArgumentException.ThrowIfNullOrWhiteSpace(suffix);
        return services.AddSingleton(new HandlerClass(typeof(T), suffix, IsRemote: true));
    }

    private static ValidateOptionsResult ResultOf(IEnumerable<string> errors) =>
        errors.ToList() is { Count: > 0 } errorList ? ValidateOptionsResult.Fail(errorList) : ValidateOptionsResult.Success;

    private sealed class OptionsValidation : IValidateOptions<SwimClientOptions>
    {
        public ValidateOptionsResult Validate(string? name, SwimClientOptions options) => ResultOf(options.Validate());
    }

    // Binds the section again to find its errors, because a setting that can't be parsed leaves no trace in the options.
    private sealed class SettingsValidation(IConfiguration section) : IValidateOptions<SwimClientOptions>
    {
        public ValidateOptionsResult Validate(string? name, SwimClientOptions options) =>
            ResultOf(ClientOptionsBinder.Apply(section, new SwimClientOptions()));
    }
}
