using System.Collections;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Swim.Client.Values;

/// <summary>
/// Inspects a type's IL to find out which fields its properties expose and its constructors assign. Swim uses this to restore read-only
/// properties that System.Text.Json writes but doesn't read, and to warn about data that would be lost.
/// </summary>
internal static class BackingFields
{
    private const BindingFlags Own = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // The methods that return all elements of a collection unchanged.
    private static readonly HashSet<string> Views =
    [
        ".ctor", "AsReadOnly", "AsEnumerable", "ToArray", "ToList", "ToHashSet", "ToImmutableArray", "ToImmutableList",
        "ToImmutableHashSet", "ToImmutableDictionary",
    ];

    /// <summary>Returns the field whose value a member exposes unchanged, or null if the member is computed.</summary>
    public static FieldInfo? Of(MemberInfo? member)
    {
        if (member is not PropertyInfo { GetMethod: { } getter } property) return member as FieldInfo;
        if (getter.IsDefined(typeof(CompilerGeneratedAttribute)) && AutomaticOf(property) is { } automatic) return automatic;
        var steps = Instruction.Of(getter);
        var used = steps.Select(static step => step.Member).OfType<FieldInfo>().Distinct().ToList();
        if (used is not [{ IsStatic: false } field]) return null;
        var isCollection = IsCollection(property.PropertyType) && IsCollection(field.FieldType);
        if (!isCollection && property.PropertyType != field.FieldType) return null;
        return steps.TrueForAll(step => OnlyPasses(step) || (isCollection && OnlyShows(step))) ? field : null;
    }

    /// <summary>
    /// Returns the instance fields that a getter reads, including through other members. A field that the getter also assigns is a cache,
    /// and is omitted.
    /// </summary>
    public static IEnumerable<FieldInfo> ReadBy(MemberInfo? member, Type type)
    {
        if (member is not PropertyInfo { GetMethod: { } getter }) return [];
        var (steps, seen, open) = (new List<Instruction>(), new HashSet<MethodInfo> { getter }, new Stack<MethodInfo>([getter]));
        while (open.TryPop(out var method))
        {
            var own = Instruction.Of(method).FindAll(step => step.Member?.DeclaringType?.IsAssignableFrom(type) == true);
            steps.AddRange(own);
            foreach (var called in own.Select(static step => step.Member).OfType<MethodInfo>().Where(seen.Add)) open.Push(called);
        }

        return steps.Select(static step => step.Member).OfType<FieldInfo>().Distinct()
            .Where(field => !field.IsStatic && !steps.Exists(step => step.Stores(field)));
    }

    /// <summary>
    /// Returns true for a read-only number or string that deserialization recomputes. That is so if the only constructor computes it from
    /// constants, or from its parameters if it is the constructor that the deserializer calls (<paramref name="reading"/>).
    /// </summary>
    public static bool IsSettled(FieldInfo field, ConstructorInfo? reading)
    {
        var isScalar = Type.GetTypeCode(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType) != TypeCode.Object;
        if (!field.IsInitOnly || !isScalar || ConstructorsOf(field).ToList() is not [var only]) return false;
        var isUsed = reading?.HasSameMetadataDefinitionAs(only) == true;
        if (field.DeclaringType!.IsValueType && !isUsed) return false;
        // Skip the first `ldarg` of the assignment, which loads `this`.
        return AssignmentsIn(only, field).ToList() is [var steps] && steps.SkipWhile(static step => !step.Is("ldarg")).Skip(1)
            .All(step => step.Is("ldarg") ? isUsed : !step.Is("ldloc", "ldsfld", "ldfld", "call", "newobj") || IsArithmetic(step));
    }

    /// <summary>
    /// Returns true if every constructor that assigns the field creates a new collection, so that no other object shares it.
    /// </summary>
    public static bool IsUnshared(FieldInfo field) =>
        ConstructorsOf(field).SelectMany(constructor => AssignmentsIn(constructor, field)).ToList() is { Count: > 0 } all
        && all.TrueForAll(static steps => steps.Exists(static step => step.Is("newobj"))
            && !steps[^1].Is("ldsfld", "ldfld", "ldarg") && steps[^1].Member is not MethodInfo { Name: not ("Add" or "set_Item") });

    private static FieldInfo? AutomaticOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Own);

    private static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    // Returns true for an instruction that only passes a field's value on. A debug build returns through a local variable and a branch.
    private static bool OnlyPasses(Instruction step) =>
        step.Is("nop", "ldarg.0", "ldfld", "stloc", "ldloc", "ret") || step.Code == OpCodes.Br_S || step.Code == OpCodes.Br;

    // Returns true for an instruction that wraps or copies a collection, or creates it at its first use.
    private static bool OnlyShows(Instruction step) =>
        step.Member is MethodBase called ? Views.Contains(called.Name) : step.Is("box", "dup", "brtrue", "pop", "stfld");

    private static bool IsArithmetic(Instruction step) =>
        step.Member?.DeclaringType is { } type && (type == typeof(decimal) || type == typeof(string) || type == typeof(Math));

    // Omits the copy constructor that every record has.
    private static IEnumerable<ConstructorInfo> ConstructorsOf(FieldInfo field) => field.DeclaringType!.GetConstructors(Own)
        .Where(constructor => constructor.GetParameters() is not [var only] || only.ParameterType != field.DeclaringType);

    // Returns the instructions of each assignment to the field: those since the previous field assignment, or since the base constructor's
    // call.
    private static IEnumerable<List<Instruction>> AssignmentsIn(ConstructorInfo constructor, FieldInfo field)
    {
        var steps = new List<Instruction>();
        foreach (var step in Instruction.Of(constructor))
        {
            if (step.Stores(field)) yield return steps;
            if (step.Code == OpCodes.Stfld || (step.Code == OpCodes.Call && step.Member is ConstructorInfo)) steps = [];
            else steps.Add(step);
        }
    }
}
