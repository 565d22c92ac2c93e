using System.Collections;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Adds callbacks to System.Text.Json's contracts that observe serialization without changing its output. They feed
/// <c>SerializationTracker</c> and <c>WrittenObjectCollector</c>.
/// </summary>
internal static class WriteRules
{
    public static void Apply(JsonTypeInfo contract)
    {
        if (contract.Kind == JsonTypeInfoKind.None || Nullable.GetUnderlyingType(contract.Type) is not null) return;
        var isList = contract.Kind == JsonTypeInfoKind.Enumerable;
        contract.OnSerializing += value => SerializationTracker.Enter(isLazy: isList && value is not ICollection);
        contract.OnSerialized += static _ => SerializationTracker.Leave();
        if (contract.Kind == JsonTypeInfoKind.Object) contract.OnSerializing += value => WrittenObjectCollector.Record(value, contract);
    }
}
