using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Modifies System.Text.Json's contracts for deserialization, so that values round-trip where they otherwise wouldn't. It restores
/// read-only members and the order of stacks.
/// </summary>
/// <param name="appOptions">The application's options, which determine what is written.</param>
internal sealed class ReadRules(JsonSerializerOptions appOptions)
{
    private static readonly Type[] Stacks = [typeof(Stack), typeof(Stack<>), typeof(ConcurrentStack<>)];

    public void Apply(JsonTypeInfo contract)
    {
        if (contract.Kind == JsonTypeInfoKind.Enumerable && IsStack(contract.Type)) contract.OnDeserialized += ReverseStack;
        if (contract.Kind != JsonTypeInfoKind.Object || contract.Properties.All(static property => property.Set is not null)) return;
        var members = new ReadOnlyMembers(appOptions.GetTypeInfo(contract.Type));
        foreach (var property in contract.Properties)
        {
            if (members.RestoreTargets.GetValueOrDefault(property.Name) is { } target) Restore(property, target);
        }
    }

    private static bool IsStack(Type? type) =>
        type is not null && (Stacks.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type) || IsStack(type.BaseType));

    // A stack is written from the top down and pushed in that order, so it is deserialized in reverse.
    private static void ReverseStack(object stack)
    {
        var items = ((IEnumerable)stack).Cast<object?>().ToList();
        var push = stack.GetType().GetMethods().First(static method => method.Name == nameof(Stack.Push));
        stack.GetType().GetMethod(nameof(Stack.Clear), Type.EmptyTypes)!.Invoke(stack, null);
        foreach (var item in items) push.Invoke(stack, [item]);
    }

    // Refills the collection that the constructor created, which keeps its comparer, views and listeners. It is cleared first, because its
    // initial elements were serialized too.
    private static bool TryRefill<T>(object? target, object? read)
    {
        if (target is not ICollection<T> { IsReadOnly: false } collection || read is not IEnumerable<T> items) return false;
        collection.Clear();
        foreach (var item in items) collection.Add(item);
        return true;
    }

    private static Func<object?, object?, bool>? RefillOf(FieldInfo field)
    {
        var elements = field.FieldType.GetInterfaces().Append(field.FieldType)
            .FirstOrDefault(static type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>));
        if (elements is null || field.FieldType.IsValueType || !BackingFields.IsUnshared(field)) return null;
        return typeof(ReadRules).GetMethod(nameof(TryRefill), BindingFlags.NonPublic | BindingFlags.Static)!
            .MakeGenericMethod(elements.GenericTypeArguments).CreateDelegate<Func<object?, object?, bool>>();
    }

    private void Restore(JsonPropertyInfo property, MemberInfo target)
    {
        var set = target is FieldInfo field
            ? SetterOf(field, property)
            : (owner, value) => ((MethodInfo)target).Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null);
        var mayBeNull = property.IsGetNullable;
        // A typed flow passes null for a member that its source lacks. That must not overwrite a non-nullable member.
        property.Set = (owner, value) =>
        {
            if (value is not null || mayBeNull) set(owner, value);
        };
        if (!property.PropertyType.IsValueType || mayBeNull) property.IsSetNullable = true;
    }

    private Action<object, object?> SetterOf(FieldInfo field, JsonPropertyInfo property)
    {
        var refill = RefillOf(field);
        return (owner, value) =>
        {
            if (value is not null && ReferenceEquals(value, field.GetValue(owner))) return;
            if (refill?.Invoke(field.GetValue(owner), value) == true) return;
            // The property may expose the elements as a different collection type than the field has.
            if (value is not null && !field.FieldType.IsInstanceOfType(value))
                value = JsonSerializer.SerializeToElement(value, appOptions).Deserialize(field.FieldType, property.Options);
            field.SetValue(owner, value);
        };
    }
}
