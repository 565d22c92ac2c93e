using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Handlers;

/// <summary>
/// Warns about a task's stored arguments that match no parameter of its handler, for example after a rename. It logs each name once per
/// handler.
/// </summary>
internal sealed class IgnoredArguments(JsonSerializerOptions json, ILogger log)
{
    // The names are external input, so these limits keep them from filling the memory or the log.
    private const int WarningsMax = 16;
    private const int NameLengthMax = 64;

    private readonly ConcurrentDictionary<Handler, (HashSet<string>? Taken, HashSet<string> Told)> _byHandler = new();

    public void WarnOf(Handler handler, JsonElement arguments)
    {
        var (taken, told) = _byHandler.GetOrAdd(handler, static (handler, self) => (self.TakenBy(handler.Inputs), []), this);
        if (taken is null) return;
        foreach (var argument in arguments.EnumerateObject())
        {
            if (taken.Contains(argument.Name)) continue;
            var name = string.Concat(argument.Name.EnumerateRunes().Take(NameLengthMax)).ReplaceLineEndings(" ");
            lock (told)
            {
                if (told.Count == WarningsMax) return;
                if (told.Add(name)) WorkerLog.ArgumentIgnored(log, handler.Declared.Name, name);
            }
        }
    }

    // Returns the argument names that the handler accepts, or null if it accepts any name, as a dictionary does.
    private HashSet<string>? TakenBy(HandlerInputs inputs)
    {
        var comparer = json.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        if (inputs.RecordFor(json) is not { } record) return inputs.All.SelectMany(one => inputs.NamesOf(one, json)).ToHashSet(comparer);
        var contract = json.GetTypeInfo(Nullable.GetUnderlyingType(record) ?? record);
        var forms = (contract.PolymorphismOptions?.DerivedTypes ?? []).Select(one => json.GetTypeInfo(one.DerivedType)).Append(contract)
            .ToList();
        var properties = forms.SelectMany(static form => form.Properties).ToList();
        if (forms.Exists(static form => form.Kind != JsonTypeInfoKind.Object) || properties.Exists(static one => one.IsExtensionData))
            return null;
        string[] metadata = [HandlerInputs.NullMark, "$id", contract.PolymorphismOptions?.TypeDiscriminatorPropertyName ?? "$type"];
        return properties.Select(static one => one.Name).Concat(metadata).ToHashSet(comparer);
    }
}
