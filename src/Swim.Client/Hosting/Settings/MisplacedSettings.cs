using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Swim.Client.Hosting.Settings;

/// <summary>
/// Stops an application that runs handlers if a setting of its node or worker is where Swim doesn't read it. It validates the worker's
/// options because those are read before a node opens its directory or ports. Errors contain no values, because one may be a key.
/// </summary>
/// <remarks>
/// The node's keys are known only in an application that has a node. So a worker or tool can share that application's configuration.
/// </remarks>
internal sealed class MisplacedSettings(IEnumerable<SettingSection> sections, IConfiguration? configuration = null)
    : IValidateOptions<SwimWorkerOptions>
{
    private const string Root = "Swim", Node = "Node", Worker = "Worker", Pools = nameof(SwimWorkerOptions.Pools);

    private static readonly string[] SectionSuffixes = ["", "s", "Options", "Settings"];

    private readonly SettingSection? _node = sections.FirstOrDefault(static section => section.Name == Node);

    private IEnumerable<string> NodeKeys => _node?.Keys ?? [];

    // Of two settings with the same name, the worker's is the one that applies to the application's handlers.
    private IEnumerable<string> KnownPaths => PathsOf(Worker, WorkerOptionsBinder.Keys).Concat(PathsOf(Node, NodeKeys));

    public ValidateOptionsResult Validate(string? name, SwimWorkerOptions options)
    {
        if (configuration is null || name != Options.DefaultName) return ValidateOptionsResult.Skip;
        List<string> errors =
        [
            .. configuration.GetSection(WorkerOptionsBinder.Section).SetChildren().SelectMany(setting => CheckInWorker(setting, options)),
            .. configuration.GetSection($"{Root}:{Node}").SetChildren().Select(CheckInNode).OfType<string>(),
            .. FindStraySettings(configuration).Select(setting => CheckStray(setting, options)).OfType<string>(),
        ];
        return errors.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(errors);
    }

    private static IEnumerable<string> PathsOf(string section, IEnumerable<string> keys) => keys.Select(key => $"{Root}:{section}:{key}");

    // Matches names such as Nodes, NodeOptions, SwimNode and Swim.Node.
    private static bool Resembles(string name, string section) =>
        string.Concat(name.Where(char.IsLetter)) is var letters
        && SectionSuffixes.Any(suffix => letters.Equals(section + suffix, StringComparison.OrdinalIgnoreCase));

    // An application's own section may well have a key such as Name or Retention, but hardly one of these.
    private static bool IsDistinctive(string key) => key is "Tls" or "Seeds" || (key is not "LogLevel" && key.Count(char.IsUpper) > 1);

    private static IEnumerable<string> CheckPools(IConfigurationSection pools)
    {
        if (!pools.SetChildren().Any()) yield return $"{pools.Path} needs a pool's name. Did you mean {pools.Path}:NAME:Slots?";
        foreach (var pool in pools.SetChildren())
        {
            if (!pool.SetChildren().Any()) yield return $"{pool.Path} isn't a setting. Did you mean {pool.Path}:Slots?";
            foreach (var setting in pool.SetChildren().Where(static setting => !setting.HasKey(nameof(SwimPoolOptions.Slots))))
            {
                yield return $"{setting.Path} isn't a setting of a pool. " + (SettingSuggestion.For(setting.Key, [$"{pool.Path}:Slots"])
                    ?? "A pool's only setting is Slots. Set rate limits and concurrency limits with [SwimTask].");
            }
        }
    }

    // The node rejects the other unknown keys itself. It has some settings with the same names as the worker's, and its Pools is a file.
    private static string? CheckInNode(IConfigurationSection setting)
    {
        var isOfNode = setting.HasKey("Slots", "Capabilities", "DrainTimeout") || (setting.HasKey(Pools) && !setting.SetChildren().Any());
        var advice = setting.HasKey(ClientOptionsBinder.Keys)
            ? UnboundSettings.AdviceForClient(setting.Key)
            : SettingSuggestion.ForTypo(setting.Key, PathsOf(Worker, WorkerOptionsBinder.Keys).Append(WorkerOptionsBinder.Section));
        return isOfNode || advice is null ? null : $"{setting.Path} isn't a setting of the node. {advice}";
    }

    private IEnumerable<string> CheckInWorker(IConfigurationSection setting, SwimWorkerOptions options)
    {
        if (setting.HasKey(Pools)) return CheckPools(setting);
        if (setting.HasKey(WorkerOptionsBinder.Keys)) return [];
        if (setting.HasKey("EnforceLimits"))
            return [$"{setting.Path} has been removed, because a handler's limits always apply to every caller. Delete the setting."];
        if (setting.HasKey(nameof(options.Json)))
        {
            return setting.SetChildren().DefaultIfEmpty(setting).Where(option => !SettingSection.HasValue(options.Json, option))
                .Select(static option => $"{option.Path} isn't read. Set SwimWorkerOptions.Json in code.");
        }

        var advice = setting.HasKey(ClientOptionsBinder.Keys) ? UnboundSettings.AdviceForClient(setting.Key)
            : SettingSuggestion.For(setting.Key, KnownPaths) ?? $"Use {string.Join(", ", WorkerOptionsBinder.Keys)}.";
        return [$"{setting.Path} isn't a setting of the worker. {advice}"];
    }

    // Returns the settings outside Swim:Node and Swim:Worker that may have been meant for one of them.
    private IEnumerable<IConfigurationSection> FindStraySettings(IConfiguration all)
    {
        var besideRoot = all.GetChildren()
            .Where(static section => Resembles(section.Key, Root + Node) || Resembles(section.Key, Root + Worker));
        var belowRoot = all.GetSection(Root).SetChildren().Where(static setting => !setting.HasKey(Node, Worker));
        return besideRoot.SelectMany(static section => section.SetChildren())
            .Concat(belowRoot.SelectMany(setting => HoldsSettingsOfSwim(setting) ? setting.SetChildren() : [setting]));
    }

    private bool HoldsSettingsOfSwim(IConfigurationSection section)
    {
        if (Resembles(section.Key, Node) || Resembles(section.Key, Worker)) return true;
        var (known, settings) = (WorkerOptionsBinder.Keys.Concat(NodeKeys).ToList(), section.SetChildren().ToList());
        var isClient = section.HasKey("Client");
        return settings.TrueForAll(setting => isClient || setting.HasKey(known))
            && settings.Exists(setting => setting.HasKey(known.Where(IsDistinctive)));
    }

    private string? CheckStray(IConfigurationSection setting, SwimWorkerOptions options)
    {
        // The application may have bound its own section to the options, or copied the value in code.
        if (SettingSection.HasValue(options, setting) || _node?.IsInEffect(setting) == true) return null;
        return SettingSuggestion.ForTypo(setting.Key, KnownPaths) is { } advice ? $"{setting.Path} isn't read by Swim. {advice}" : null;
    }
}
