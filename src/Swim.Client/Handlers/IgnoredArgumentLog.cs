using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Handlers;

/// <summary>
/// Logs a task's stored arguments that match no parameter of its handler, for example because the parameter was removed. It logs each name
/// once per handler.
/// </summary>
internal sealed class IgnoredArgumentLog(JsonSerializerOptions json, ILogger log)
{
    // The names are external input, so these limits keep them from filling the memory or the log.
    private const int WarningsMax = 16;
    private const int NameLengthMax = 64;

    private readonly ConcurrentDictionary<Handler, (HashSet<string>? Accepted, HashSet<string> Logged)> _byHandler = new();

    public void Report(Handler handler, JsonElement arguments)
    {
        var (accepted, logged) = _byHandler.GetOrAdd(handler, static (handler, self) => (self.AcceptedNamesOf(handler.Inputs), []), this);
        if (accepted is null) return;
        foreach (var argument in arguments.EnumerateObject())
        {
            if (accepted.Contains(argument.Name)) continue;
            var name = string.Concat(argument.Name.EnumerateRunes().Take(NameLengthMax)).ReplaceLineEndings(" ");
            lock (logged)
            {
                if (logged.Count == WarningsMax) return;
                if (logged.Add(name)) WorkerLog.ArgumentIgnored(log, handler.Declared.Name, name);
            }
        }
    }

    // Returns the argument names that the handler accepts, or null if it accepts any name, as a dictionary does.
    private HashSet<string>? AcceptedNamesOf(HandlerInputs inputs)
    {
        var comparer = json.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        if (inputs.RecordFor(json) is not { } record)
            return inputs.All.SelectMany(input => inputs.NamesOf(input, json)).ToHashSet(comparer);
        var contract = json.GetTypeInfo(Nullable.GetUnderlyingType(record) ?? record);
        var contracts = (contract.PolymorphismOptions?.DerivedTypes
            ?? []).Select(derived => json.GetTypeInfo(derived.DerivedType)).Append(contract)
            .ToList();
        var properties = contracts.SelectMany(static typeInfo => typeInfo.Properties).ToList();
        if (contracts.Exists(static typeInfo => typeInfo.Kind != JsonTypeInfoKind.Object)
            || properties.Exists(static property => property.IsExtensionData))
            return null;
        var discriminator = contract.PolymorphismOptions?.TypeDiscriminatorPropertyName ?? "$type";
        string[] metadata = [HandlerInputs.NullMarker, HandlerInputs.WholeValue, "$id", discriminator];
        return properties.Select(static property => property.Name).Concat(metadata).ToHashSet(comparer);
    }
}
