using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>Refuses the values of one call that the database has not generated yet. Otherwise the job would run for order 0.</summary>
internal sealed class GeneratedValues(DbContext db, Action<string> warn)
{
    public const string Advice = "Begin a transaction, call SaveChanges, then Enqueue, then SaveChanges again, and commit. "
        + "Or use a value that the application makes, such as a Guid.";

    /// <summary>Values that are wrong only if their entity is added later. Otherwise it is plain data, for the handler to save.</summary>
    public List<(object Entity, IProperty Property)> Untracked { get; } = [];

    /// <summary>True if the call uses a value that was made before it, into which an ID may have been copied.</summary>
    public bool MayHaveCopies { get; private set; }

    public static InvalidOperationException Refusal(IProperty property) =>
        new($"{NameOf(property)} has no value yet: the database generates it. {Advice}");

    /// <summary>Refuses those of <see cref="Untracked"/> whose entities the context is going to insert.</summary>
    public static void CheckStillUntracked(DbContext db, List<(object Entity, IProperty Property)> values)
    {
        // An entity that was put into a collection of a tracked one is added only when changes are detected.
        if (values.Count > 0 && db.ChangeTracker.AutoDetectChangesEnabled) db.ChangeTracker.DetectChanges();
        if (values.Find(one => db.Entry(one.Entity).State == EntityState.Added).Property is { } added) throw Refusal(added);
    }

    public void NoteVariable(object? value) => MayHaveCopies |= value is not (null or DbContext) && TypeOf(value) is null;

    /// <summary>Checks an argument that may be an entity.</summary>
    public void CheckKeyOf(object? value)
    {
        foreach (var key in TypeOf(value)?.FindPrimaryKey()?.Properties ?? []) CheckRead(value, key.Name);
    }

    /// <summary>Checks a member that the lambda reads itself.</summary>
    public void CheckRead(object? value, string member)
    {
        if (TypeOf(value) is not { } type || type.FindProperty(member) is not { } property) return;
        if (type.IsOwned() && property.IsShadowProperty()) return;
        var isGeneratedKey = !type.IsOwned() && property.IsPrimaryKey() && property.ValueGenerated.HasFlag(ValueGenerated.OnAdd);
        if (isGeneratedKey && !db.Entry(value!).IsKeySet) throw Refusal(property);
        Check(value!, property);
    }

    /// <summary>Checks what a method reads of the value that it gets at that position. Its own object has position 0.</summary>
    public void CheckPassed(object? value, MethodBase method, int position)
    {
        if (TypeOf(value) is not { } type) return;
        var read = MemberReads.Of(method, position);
        foreach (var property in type.GetProperties().Where(one => read.Contains(one.Name) || read.Contains(one.FieldInfo?.Name ?? "")))
            Check(value!, property);
    }

    /// <summary>Checks an object that was written as JSON, at any depth.</summary>
    public void CheckWritten(object value, JsonTypeInfo contract)
    {
        if (TypeOf(value) is not { } type) return;
        var members = contract.Properties.Where(static one => one.Get is not null).Select(static one => one.AttributeProvider);
        foreach (var member in members.OfType<MemberInfo>())
        {
            var property = type.FindProperty(member.Name);
            // A row version is in every copy of an entity, and out of date after any save.
            if (property is { IsConcurrencyToken: false }) Check(value, property);
            else if (property is null && member is PropertyInfo { GetMethod: { } computed }) CheckPassed(value, computed, 0);
        }
    }

    private static string NameOf(IProperty property) => $"{property.DeclaringType.ClrType.Name}.{property.Name}";

    private static bool IsGeneratedByInsert(PropertyEntry value)
    {
        var property = value.Metadata;
        if (!property.ValueGenerated.HasFlag(ValueGenerated.OnAdd)) return false;
        if (property.GetBeforeSaveBehavior() == PropertySaveBehavior.Ignore) return true;
        var isItsOwnDefault = property.TryGetDefaultValue(out var constant) && Equals(constant, value.CurrentValue);
        return property.GetValueComparer().Equals(value.CurrentValue, property.Sentinel) && !isItsOwnDefault;
    }

    private void Check(object entity, IProperty property)
    {
        if (property.ValueGenerated == ValueGenerated.Never && !property.IsForeignKey()) return;
        var entry = db.Entry(entity);
        var value = entry.Property(property);
        var isUnset = property.IsForeignKey() && !property.IsNullable && Equals(value.CurrentValue, property.Sentinel);
        if (value.IsTemporary || (entry.State == EntityState.Added && IsGeneratedByInsert(value))) throw Refusal(property);
        if (entry.State == EntityState.Modified && property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate))
            warn($"{NameOf(property)} is passed as it is now, and the database may change it in this save. {Advice}");
        if (entry.State == EntityState.Detached && (isUnset || IsGeneratedByInsert(value))) Untracked.Add((entity, property));
    }

    private IEntityType? TypeOf(object? value) =>
        value is not null && db.Model.FindRuntimeEntityType(value.GetType()) is { HasSharedClrType: false } type
            && type.FindPrimaryKey() is not null ? type : null;
}
