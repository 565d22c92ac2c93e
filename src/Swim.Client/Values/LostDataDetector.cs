using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Modifies System.Text.Json's contracts so that they throw <see cref="LostDataException"/> for a value that would be written without an
/// error, but wouldn't be read back equal. Most types are known to round-trip from their declaration, and need only a check of the runtime
/// type. A value of any other type is copied through JSON, and compared with its copy.
/// </summary>
/// <param name="plain">The application's options.</param>
/// <param name="reading">The options that deserialize values.</param>
internal sealed class LostDataDetector(JsonSerializerOptions plain, JsonSerializerOptions reading)
{
    private readonly ConcurrentDictionary<Type, DataFields> _fields = new();

    private JsonSerializerOptions Copying => field ??= LazySequenceSkipper.CreateOptions(plain, OmitFromCopy);

    public void Watch(JsonTypeInfo contract)
    {
        if (contract.Kind == JsonTypeInfoKind.None || Nullable.GetUnderlyingType(contract.Type) is not null) return;
        if (contract.Kind != JsonTypeInfoKind.Object)
        {
            if (CollectionLosses.CheckFor(contract) is { } findLoss) contract.OnSerializing += value => Reject(findLoss(value));
            if (ComparerLosses.AppliesTo(contract.Type))
                contract.OnSerializing += value => Reject(ComparerLosses.FindLoss(value, contract));
            WatchPrivateData(contract);
            return;
        }

        if (DataFields.IsLazyValue(contract.Type))
        {
            contract.OnSerializing += static _ => Reject("Lazy<T> would lose its value. Pass the value itself, or use [JsonIgnore].");
            return;
        }

        var (type, fields) = (contract.Type, FieldsOf(contract.Type));
        RemoveUnnamedDerivedTypes(contract);
        if (!type.IsSealed) contract.OnSerializing += value => Reject(CopyComparer.FindDerivedLoss(value, type));
        if (fields.MayChange) contract.OnSerializing += value => Reject(FindLoss(value, fields));
        MarkComputedMembers(contract, fields);
    }

    /// <summary>Throws if there is a loss, unless it is in JSON that isn't read back.</summary>
    public static void Reject(string? loss)
    {
        if (loss is not null && !WriteScope.Current.IsInComputedMember) throw new LostDataException(loss);
    }

    public static bool HasAttribute(MemberInfo member, params string[] fullNames) =>
        member.CustomAttributes.Any(attribute => fullNames.Contains(attribute.AttributeType.FullName));

    // A derived type without a discriminator is written in full, but would be read as its base. Falling back to the base's
    // contract makes that contract reject it. An abstract base needs no check, because reading it throws.
    private static void RemoveUnnamedDerivedTypes(JsonTypeInfo contract)
    {
        if (contract.Type.IsAbstract || contract.PolymorphismOptions is not { DerivedTypes: var derivedTypes } options) return;
        foreach (var unnamed in derivedTypes.Where(static derived => derived.TypeDiscriminator is null).ToList())
            derivedTypes.Remove(unnamed);
        options.UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType;
        if (derivedTypes.Count == 0) contract.PolymorphismOptions = null;
    }

    // The serializer has no callback for a member, so each getter tells the scope which kind of member comes next.
    private static void MarkComputedMembers(JsonTypeInfo contract, DataFields fields)
    {
        if (!contract.Properties.Any(property => IsComputed(property) && !IsNumberOrDate(property.PropertyType))) return;
        contract.OnSerializing += static _ => WriteScope.Current.EnterObject();
        contract.OnSerialized += static _ => WriteScope.Current.LeaveObject();
        foreach (var property in contract.Properties)
        {
            if (property.Get is not { } get || IsNumberOrDate(property.PropertyType)) continue;
            var isComputed = IsComputed(property);
            property.Get = owner =>
            {
                WriteScope.Current.EnterMember(isComputed);
                return get(owner);
            };
        }

        bool IsComputed(JsonPropertyInfo property) =>
            fields.NotReadBack.Contains(property.Name) && BackingFields.Of(property.AttributeProvider as MemberInfo) is null;

        static bool IsNumberOrDate(Type type) => Type.GetTypeCode(type) is not (TypeCode.Object or TypeCode.String or TypeCode.Char);
    }

    // A member that is declared as an interface promises only its elements.
    private void WatchPrivateData(JsonTypeInfo collection)
    {
        if (collection.Type.IsInterface || collection.Type.IsArray) return;
        var plainType = DataFields.IsFramework(collection.Type) ? collection.Type : null;
        collection.OnSerializing += value =>
        {
            var type = value.GetType();
            if (type == plainType || DataFields.IsFramework(type) || !plain.TryGetTypeInfo(type, out var actual)) return;
            if (actual.Kind != JsonTypeInfoKind.None) Reject(FindLoss(value, FieldsOf(type)));
        };
    }

    private DataFields FieldsOf(Type type) =>
        _fields.GetOrAdd(type, static (type, options) => new DataFields(options.GetTypeInfo(type)), plain);

    private string? FindLoss(object value, DataFields fields)
    {
        var scope = WriteScope.Current;
        if (!fields.NeedsCopy(value) || scope.IsInComputedMember || scope.Verified.Contains(value)) return null;
        try
        {
            if (fields.CanBeCreated)
            {
                var json = JsonSerializer.SerializeToUtf8Bytes(value, Copying.GetTypeInfo(fields.Type));
                var copy = JsonSerializer.Deserialize(json, reading.GetTypeInfo(fields.Type))!;
                return new CopyComparer(plain, FieldsOf, scope).FindLoss(value, copy);
            }
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Getters and constructors may throw anything. The real write or read then throws too, and reports it.
            scope.Uncopyable.Add(value);
        }

        // This type can't be read back, but a reader with other types can still use its JSON, if that has all of its data.
        return fields.All.Find(data => !data.IsWritten && !data.HasDefault(value))?.DescribeLoss();
    }

    private void OmitFromCopy(JsonTypeInfo contract)
    {
        if (Nullable.GetUnderlyingType(contract.Type) is not null) return;
        // Otherwise, each object of a cycle would copy the whole graph, only to fail for the same reason.
        if (contract.Kind != JsonTypeInfoKind.None && plain.ReferenceHandler is not null)
        {
            contract.OnSerializing += static value =>
            {
                if (WriteScope.Current.Uncopyable.Contains(value)) throw new NotSupportedException("A part of the value can't be copied.");
            };
        }

        foreach (var property in contract.Properties.Where(property => FieldsOf(contract.Type).NotReadBack.Contains(property.Name)))
            property.ShouldSerialize = static (_, _) => false;
    }
}
