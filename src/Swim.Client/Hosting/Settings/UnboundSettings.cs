using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Swim.Client.Hosting.Settings;

/// <summary>
/// Stops an application whose configuration has settings for its client, outbox or Hangfire adapter that nothing has bound to the options.
/// Errors contain no values, because one may be a token.
/// </summary>
internal sealed class UnboundSettings(
    IEnumerable<SettingSection> sections, IEnumerable<BoundClientSection> bound, IConfiguration? configuration = null)
    : IValidateOptions<SwimClientOptions>
{
    private const string Root = "Swim", Client = "Swim:Client";
    private const string RemovedAdvice = "The setting has been removed, so delete it.";

    private static readonly string[] ConnectionKeys =
        [nameof(SwimClientOptions.Servers), nameof(SwimClientOptions.Token), nameof(SwimClientOptions.TokenFile)];

    private static readonly string[] RemovedKeys =
        ["BackoffMin", "BackoffMax", "RejectsUnsavedMembers", "AnnouncesCluster", "ElectWaitingJobs"];

    public static string AdviceForClient(string key) =>
        $"Use {Client}:{key}, and call AddSwimClient(configuration.GetSection(\"{Client}\")).";

    public ValidateOptionsResult Validate(string? name, SwimClientOptions options)
    {
        if (configuration is null || name != Options.DefaultName) return ValidateOptionsResult.Skip;
        List<string> errors =
        [
            .. CheckClient(configuration.GetSection(Root), options), .. CheckClient(configuration.GetSection(Client), options),
            .. sections.Where(static section => section.Name != "Node").GroupBy(static section => section.Name)
                .SelectMany(named => CheckOptions(configuration.GetSection($"{Root}:{named.Key}"), [.. named])),
        ];
        return errors.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(errors);
    }

    // An application has one set of outbox options for each type of context.
    private static IEnumerable<string> CheckOptions(IConfigurationSection section, List<SettingSection> named) =>
        from setting in section.SetChildren()
        where !named.Exists(options => options.IsInEffect(setting))
        let advice = setting.HasKey(RemovedKeys) ? RemovedAdvice
            : setting.HasKey(named[0].Keys) ? "Set the option in code, or bind the section to the options."
            : SettingSuggestion.ForTypo(setting.Key, named[0].Keys.Select(key => $"{section.Path}:{key}"))
        where advice is not null
        select $"{setting.Path} isn't read by Swim. {advice}";

    private IEnumerable<string> CheckClient(IConfigurationSection section, SwimClientOptions options)
    {
        // A section that was passed to AddSwimClient is validated there.
        if (bound.Any(other => other.Path.Equals(section.Path, StringComparison.OrdinalIgnoreCase))) return [];

        // An application with a node calls that node. A section that says how to connect is for a program that shares the configuration.
        if (sections.Any(static other => other.Name == "Node") && section.SetChildren().Any(static entry => entry.HasKey(ConnectionKeys)))
            return [];
        return
            from setting in section.SetChildren()
            let advice = setting.HasKey(RemovedKeys) ? RemovedAdvice
                : !setting.HasKey(ClientOptionsBinder.Keys)
                ? SettingSuggestion.ForTypo(setting.Key, ClientOptionsBinder.Keys.Select(key => $"{section.Path}:{key}"))
                : ClientOptionsBinder.WouldChangeDefault(setting, options)
                    ? $"Call AddSwimClient(configuration.GetSection(\"{section.Path}\"))."
                    : null
            where advice is not null
            select $"{setting.Path} isn't read by Swim. {advice}";
    }
}
