using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>An entity property that a job's arguments use.</summary>
internal readonly record struct UsedValue(object Entity, IProperty Property);

/// <summary>
/// Rejects an <c>Enqueue</c> call whose arguments contain a value that the database hasn't generated yet, so that no job runs for order ID
/// 0.
/// </summary>
internal sealed partial class GeneratedValues(DbContext db)
{
    public const string Advice = "Begin a transaction, call SaveChanges, then Enqueue, then SaveChanges again, and commit. "
        + "Or use a value that the application makes, such as a Guid.";

    private readonly List<UsedValue> _mayChangeOnSave = [];

    // The unsaved properties that a method reads only on some of its paths.
    private readonly List<IProperty> _possiblyRead = [];

    /// <summary>The JSON names of the unsaved keys and foreign keys that were written as members of entities.</summary>
    public HashSet<string> WrittenKeys { get; } = [];

    /// <summary>
    /// Unset values of entities that the context doesn't track. They are errors only if the entity is added later. Otherwise, the entity is
    /// plain data for the handler to save.
    /// </summary>
    public List<UsedValue> Untracked { get; } = [];

    /// <summary>True if the call uses a value that was created earlier, into which an ID may have been copied.</summary>
    public bool MayHaveCopies { get; private set; }

    /// <summary>The names of the parameters whose argument is a literal 0, which can't be a copied ID.</summary>
    public IEnumerable<string> LiteralZeros { get; init; } = [];

    public static InvalidOperationException CreateException(IProperty property) =>
        new($"{NameOf(property)} has no value yet: the database generates it. {Advice}");

    /// <summary>Rejects the <see cref="Untracked"/> values of entities that the context is now going to insert.</summary>
    public static void CheckStillUntracked(DbContext db, List<UsedValue> values)
    {
        // An entity that was put in a collection of a tracked entity becomes Added only when changes are detected.
        if (values.Count > 0 && db.ChangeTracker.AutoDetectChangesEnabled) db.ChangeTracker.DetectChanges();
        using var pause = new ChangeDetectionPause(db);
        foreach (var (entity, property) in values)
        {
            if (db.Entry(entity).State == EntityState.Added) throw CreateException(property);
        }
    }

    public void RecordVariable(object? value) => MayHaveCopies |= value is not (null or DbContext) && EntityTypeOf(value) is null;

    /// <summary>Checks the primary key of an argument, if the argument is an entity.</summary>
    public void CheckKeyOf(object? value)
    {
        if (EntityTypeOf(value) is not { } type || type.IsOwned()) return;
        foreach (var key in type.FindPrimaryKey()!.Properties) CheckRead(value, key.Name);
    }

    /// <summary>Checks a member that the lambda reads directly.</summary>
    public void CheckRead(object? value, string member)
    {
        if (EntityTypeOf(value) is not { } type || type.FindProperty(member) is not { } property) return;
        if (type.IsOwned() && property.IsShadowProperty()) return;
        var isGeneratedKey = !type.IsOwned() && property.IsPrimaryKey() && property.ValueGenerated.HasFlag(ValueGenerated.OnAdd);
        if (isGeneratedKey && !EntryOf(value!, property).EntityEntry.IsKeySet) throw CreateException(property);
        Check(value!, property);
    }

    /// <summary>
    /// Checks the members that a method reads from the argument at the given position. In an instance method, <c>this</c> has position 0.
    /// </summary>
    public void CheckPassed(object? value, MethodBase method, int position)
    {
        if (EntityTypeOf(value) is not { } type) return;
        var reads = MemberReads.Of(value!.GetType(), method, position);
        foreach (var property in type.GetProperties())
        {
            if (!reads.TryGetValue(property.Name, out var isCertain) && !reads.TryGetValue(property.FieldInfo?.Name ?? "", out isCertain))
                continue;
            if (isCertain) Check(value, property);
            else if (IsUnsaved(EntryOf(value, property))) _possiblyRead.Add(property);
        }
    }

    /// <summary>
    /// Rejects the unsaved values that a method may have read. An unsaved number is 0, so it wasn't used if the input has no such number.
    /// </summary>
    public void CheckPossiblyRead(string inputJson)
    {
        if (_possiblyRead.Count == 0) return;
        var hasZero = Zero().IsMatch(TimeOrGuid().Replace(inputJson, ""));
        if (_possiblyRead.Find(property => hasZero || property.Sentinel is not (0 or 0L)) is { } used) throw CreateException(used);
    }

    /// <summary>
    /// Runs the checks that need change detection, which reveals the entities that are added, modified or moved to another parent.
    /// </summary>
    public void CheckChanges()
    {
        if (_mayChangeOnSave.Count > 0 && db.ChangeTracker.AutoDetectChangesEnabled) db.ChangeTracker.DetectChanges();
        foreach (var (entity, property) in _mayChangeOnSave)
        {
            var value = EntryOf(entity, property);
            if (value.IsTemporary) throw CreateException(property);
            var isOutdated = value.EntityEntry.State == EntityState.Modified && property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate);
            if (isOutdated && !property.IsConcurrencyToken)
                throw new InvalidOperationException($"{NameOf(property)} is out of date: the database updates it in this save. {Advice}");
        }

        CheckStillUntracked(db, Untracked);
    }

    /// <summary>Checks an object that was serialized to JSON, at any depth of the arguments.</summary>
    public void CheckWritten(object value, JsonTypeInfo contract)
    {
        if (EntityTypeOf(value) is not { } type) return;
        foreach (var written in contract.Properties)
        {
            if (written is not { Get: not null, AttributeProvider: MemberInfo member }) continue;
            var property = type.FindProperty(member.Name);
            if (property is null && member is PropertyInfo { GetMethod: { } computed }) CheckPassed(value, computed, 0);
            // Concurrency tokens are ignored, because every copy of an entity has one, and it is outdated after any save.
            if (property is not { IsConcurrencyToken: false }) continue;
            Check(value, property);
            if ((property.IsKey() || property.IsForeignKey()) && Equals(written.Get(value), property.Sentinel))
                WrittenKeys.Add(written.Name);
        }
    }

    [GeneratedRegex(@"(?<![0-9.])0+(?![0-9]|\.[0-9])")]
    private static partial Regex Zero();

    [GeneratedRegex(@"\d\d:\d\d(:[\d.]+)?|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex TimeOrGuid();

    private static string NameOf(IProperty property) => $"{property.DeclaringType.ClrType.Name}.{property.Name}";

    private static bool IsGeneratedByInsert(PropertyEntry value)
    {
        var property = value.Metadata;
        if (!property.ValueGenerated.HasFlag(ValueGenerated.OnAdd)) return false;
        if (property.GetBeforeSaveBehavior() == PropertySaveBehavior.Ignore) return true;
        var equalsDatabaseDefault = (property.TryGetDefaultValue(out var constant) && Equals(constant, value.CurrentValue))
            || property.GetDefaultValueSql()?.Trim('(', ')').ToUpperInvariant() is "0" or "FALSE" or "NULL";
        return property.GetValueComparer().Equals(value.CurrentValue, property.Sentinel) && !equalsDatabaseDefault;
    }

    private static bool IsUnsaved(PropertyEntry value) =>
        value.IsTemporary || (value.EntityEntry.State == EntityState.Added && IsGeneratedByInsert(value));

    private PropertyEntry EntryOf(object entity, IProperty property)
    {
        using var pause = new ChangeDetectionPause(db);
        return db.Entry(entity).Property(property);
    }

    private void Check(object entity, IProperty property)
    {
        if (property.ValueGenerated == ValueGenerated.Never && !property.IsForeignKey()) return;
        var value = EntryOf(entity, property);
        var entry = value.EntityEntry;
        var used = new UsedValue(entity, property);
        if (property.IsForeignKey() || property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate)) _mayChangeOnSave.Add(used);
        var isUnset = property.IsForeignKey() && !property.IsNullable && Equals(value.CurrentValue, property.Sentinel);
        if (IsUnsaved(value)) throw CreateException(property);
        if (entry.State == EntityState.Detached && (isUnset || IsGeneratedByInsert(value))) Untracked.Add(used);
    }

    private IEntityType? EntityTypeOf(object? value) =>
        value is not null && db.Model.FindRuntimeEntityType(value.GetType()) is { HasSharedClrType: false } type
            && type.FindPrimaryKey() is not null ? type : null;
}
