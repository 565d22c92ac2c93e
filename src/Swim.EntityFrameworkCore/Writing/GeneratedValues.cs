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

    private readonly List<(object Entity, IProperty Property)> _changeable = [];

    /// <summary>Values that are wrong only if their entity is added later. Otherwise it is plain data, for the handler to save.</summary>
    public List<(object Entity, IProperty Property)> Untracked { get; } = [];

    /// <summary>True if the call uses a value that was made before it, into which an ID may have been copied.</summary>
    public bool MayHaveCopies { get; private set; }

    /// <summary>True if an argument is a literal 0, which is no copy.</summary>
    public bool HasLiteralZero { get; set; }

    public static InvalidOperationException Refusal(IProperty property) =>
        new($"{NameOf(property)} has no value yet: the database generates it. {Advice}");

    /// <summary>Refuses those of <see cref="Untracked"/> whose entities the context is going to insert.</summary>
    public static void CheckStillUntracked(DbContext db, List<(object Entity, IProperty Property)> values)
    {
        // An entity that was put into a collection of a tracked one is added only when changes are detected.
        if (values.Count > 0 && db.ChangeTracker.AutoDetectChangesEnabled) db.ChangeTracker.DetectChanges();
        using var pause = new DetectionPause(db);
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
        if (isGeneratedKey && !ValueOf(value!, property).EntityEntry.IsKeySet) throw Refusal(property);
        Check(value!, property);
    }

    /// <summary>Checks what a method reads of the value that it gets at that position. Its own object has position 0.</summary>
    public void CheckPassed(object? value, MethodBase method, int position)
    {
        if (TypeOf(value) is not { } type) return;
        var reads = MemberReads.Of(value!.GetType(), method, position);
        foreach (var property in type.GetProperties())
        {
            if (!reads.TryGetValue(property.Name, out var isCertain) && !reads.TryGetValue(property.FieldInfo?.Name ?? "", out isCertain))
                continue;
            if (isCertain) Check(value, property);
            else if (IsUnsaved(ValueOf(value, property))) warn($"{method.Name} may read {NameOf(property)}, which is unset. {Advice}");
        }
    }

    /// <summary>Checks what shows only when the context detects changes: which entities are added, changed or moved.</summary>
    public void CheckChanges()
    {
        if (_changeable.Count > 0 && db.ChangeTracker.AutoDetectChangesEnabled) db.ChangeTracker.DetectChanges();
        foreach (var (entity, property) in _changeable)
        {
            var value = ValueOf(entity, property);
            if (value.IsTemporary) throw Refusal(property);
            if (value.EntityEntry.State == EntityState.Modified && property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate))
                warn($"{NameOf(property)} is passed as it is now, and the database may change it in this save. {Advice}");
        }

        CheckStillUntracked(db, Untracked);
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
        var isItsOwnDefault = (property.TryGetDefaultValue(out var constant) && Equals(constant, value.CurrentValue))
            || property.GetDefaultValueSql()?.Trim('(', ')').ToUpperInvariant() is "0" or "FALSE" or "NULL";
        return property.GetValueComparer().Equals(value.CurrentValue, property.Sentinel) && !isItsOwnDefault;
    }

    private static bool IsUnsaved(PropertyEntry value) =>
        value.IsTemporary || (value.EntityEntry.State == EntityState.Added && IsGeneratedByInsert(value));

    private PropertyEntry ValueOf(object entity, IProperty property)
    {
        using var pause = new DetectionPause(db);
        return db.Entry(entity).Property(property);
    }

    private void Check(object entity, IProperty property)
    {
        if (property.ValueGenerated == ValueGenerated.Never && !property.IsForeignKey()) return;
        var value = ValueOf(entity, property);
        var entry = value.EntityEntry;
        if (property.IsForeignKey() || property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate)) _changeable.Add((entity, property));
        var isUnset = property.IsForeignKey() && !property.IsNullable && Equals(value.CurrentValue, property.Sentinel);
        if (IsUnsaved(value)) throw Refusal(property);
        if (entry.State == EntityState.Detached && (isUnset || IsGeneratedByInsert(value))) Untracked.Add((entity, property));
    }

    private IEntityType? TypeOf(object? value) =>
        value is not null && db.Model.FindRuntimeEntityType(value.GetType()) is { HasSharedClrType: false } type
            && type.FindPrimaryKey() is not null ? type : null;
}
