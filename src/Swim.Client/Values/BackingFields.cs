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
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // The methods that return all elements of a collection unchanged.
    private static readonly HashSet<string> ViewMethods =
    [
        ".ctor", "AsReadOnly", "AsEnumerable", "ToArray", "ToList", "ToHashSet", "ToImmutableArray", "ToImmutableList",
        "ToImmutableHashSet", "ToImmutableDictionary",
    ];

    /// <summary>Returns the field whose value a member exposes unchanged, or null if the member is computed.</summary>
    public static FieldInfo? Of(MemberInfo? member)
    {
        if (member is not PropertyInfo { GetMethod: { } getter } property) return member as FieldInfo;
        if (getter.IsDefined(typeof(CompilerGeneratedAttribute)) && AutoPropertyFieldOf(property) is { } automatic) return automatic;
        var instructions = ILInstruction.Decode(getter);
        var fields = instructions.Select(static instruction => instruction.Member).OfType<FieldInfo>().Distinct().ToList();
        if (fields is not [{ IsStatic: false } field]) return null;
        var isCollection = IsCollection(property.PropertyType) && IsCollection(field.FieldType);
        if (!isCollection && property.PropertyType != field.FieldType) return null;
        return instructions.TrueForAll(instruction => IsPassThrough(instruction) || (isCollection && IsCollectionView(instruction)))
            ? field
            : null;
    }

    /// <summary>
    /// Returns the instance fields that a getter reads, including through other members. A field that the getter also assigns is a cache,
    /// and is omitted.
    /// </summary>
    public static IEnumerable<FieldInfo> ReadBy(MemberInfo? member, Type type)
    {
        if (member is not PropertyInfo { GetMethod: { } getter }) return [];
        var (instructions, seen, pending) =
            (new List<ILInstruction>(), new HashSet<MethodInfo> { getter }, new Stack<MethodInfo>([getter]));
        while (pending.TryPop(out var method))
        {
            var onThisType = ILInstruction.Decode(method)
                .FindAll(instruction => instruction.Member?.DeclaringType?.IsAssignableFrom(type) == true);
            instructions.AddRange(onThisType);
            foreach (var called in onThisType.Select(static instruction => instruction.Member).OfType<MethodInfo>().Where(seen.Add))
                pending.Push(called);
        }

        return instructions.Select(static instruction => instruction.Member).OfType<FieldInfo>().Distinct()
            .Where(field => !field.IsStatic && !instructions.Exists(instruction => instruction.Stores(field)));
    }

    /// <summary>
    /// Returns true for a read-only number or string that deserialization recomputes. That is so if the only constructor computes it from
    /// constants, or from its parameters if it is the constructor that the deserializer calls (<paramref name="jsonConstructor"/>).
    /// </summary>
    public static bool IsRecomputed(FieldInfo field, ConstructorInfo? jsonConstructor)
    {
        var isScalar = Type.GetTypeCode(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType) != TypeCode.Object;
        if (!field.IsInitOnly || !isScalar || ConstructorsOf(field).ToList() is not [var only]) return false;
        var isUsed = jsonConstructor?.HasSameMetadataDefinitionAs(only) == true;
        if (field.DeclaringType!.IsValueType && !isUsed) return false;
        // Skip the first `ldarg` of the assignment, which loads `this`.
        return AssignmentsIn(only, field).ToList() is [var instructions]
            && instructions.SkipWhile(static instruction => !instruction.Is("ldarg")).Skip(1)
            .All(instruction => instruction.Is("ldarg")
                ? isUsed
                : !instruction.Is("ldloc", "ldsfld", "ldfld", "call", "newobj") || IsArithmetic(instruction));
    }

    /// <summary>
    /// Returns true if every constructor that assigns the field creates a new collection, so that no other object shares it.
    /// </summary>
    public static bool IsUnshared(FieldInfo field) =>
        ConstructorsOf(field).SelectMany(constructor => AssignmentsIn(constructor, field)).ToList() is { Count: > 0 } assignments
        && assignments.TrueForAll(static instructions => instructions.Exists(static instruction => instruction.Is("newobj"))
            && !instructions[^1].Is("ldsfld", "ldfld", "ldarg")
            && instructions[^1].Member is not MethodInfo { Name: not ("Add" or "set_Item") });

    private static FieldInfo? AutoPropertyFieldOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", DeclaredMembers);

    private static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    // Returns true for an instruction that only passes a field's value on. A debug build returns through a local variable and a branch.
    private static bool IsPassThrough(ILInstruction instruction) =>
        instruction.Is("nop", "ldarg.0", "ldfld", "stloc", "ldloc", "ret") || instruction.Code == OpCodes.Br_S
            || instruction.Code == OpCodes.Br;

    // Returns true for an instruction that wraps or copies a collection, or creates it at its first use.
    private static bool IsCollectionView(ILInstruction instruction) =>
        instruction.Member is MethodBase called
            ? ViewMethods.Contains(called.Name)
            : instruction.Is("box", "dup", "brtrue", "pop", "stfld");

    private static bool IsArithmetic(ILInstruction instruction) =>
        instruction.Member?.DeclaringType is { } type && (type == typeof(decimal) || type == typeof(string) || type == typeof(Math));

    // Omits the copy constructor that every record has.
    private static IEnumerable<ConstructorInfo> ConstructorsOf(FieldInfo field) => field.DeclaringType!.GetConstructors(DeclaredMembers)
        .Where(constructor => constructor.GetParameters() is not [var only] || only.ParameterType != field.DeclaringType);

    // Returns the instructions of each assignment to the field: those since the previous field assignment, or since the base constructor's
    // call.
    private static IEnumerable<List<ILInstruction>> AssignmentsIn(ConstructorInfo constructor, FieldInfo field)
    {
        var instructions = new List<ILInstruction>();
        foreach (var instruction in ILInstruction.Decode(constructor))
        {
            if (instruction.Stores(field)) yield return instructions;
            if (instruction.Code == OpCodes.Stfld || (instruction.Code == OpCodes.Call && instruction.Member is ConstructorInfo))
                instructions = [];
            else instructions.Add(instruction);
        }
    }
}
